// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.wsrep.text.SavedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Certificates and keys in PEM form, as tools write and editors save them: with a byte-order mark, any line ends, and text between the
 * blocks. Messages are for the operator, and hold nothing of a key.
 */
final class PemReader {
    private static final int LENGTH_MAX = 1 << 20;
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----(.*?)-----END \\1-----", Pattern.DOTALL);
    private static final byte[] VERSION_0 = {2, 1, 0};

    private PemReader() {
    }

    /** All certificates in {@code file}, at least one. */
    static List<X509Certificate> certificates(final Path file) throws IOException {
        final List<X509Certificate> found = new ArrayList<>();
        final Matcher block = BLOCK.matcher(text(file));
        while (block.find()) {
            if (block.group(1).endsWith("CERTIFICATE")) {
                try {
                    found.add((X509Certificate) CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(bytes(block))));
                } catch (final CertificateException e) {
                    throw new IOException(file + ": certificate " + (found.size() + 1) + " in it is damaged", e);
                }
            }
        }
        if (found.isEmpty()) {
            throw new IOException(file + " holds no whole certificate in PEM form ('-----BEGIN CERTIFICATE-----')");
        }
        return found;
    }

    /** The key in {@code file}, which is to belong to {@code owner}. The first line of {@code passwordFile} opens an encrypted one. */
    static PrivateKey key(final Path file, final PublicKey owner, final @Nullable Path passwordFile) throws IOException {
        final Matcher block = BLOCK.matcher(text(file));
        while (block.find()) {
            if (block.group(1).endsWith("PRIVATE KEY")) {
                return key(file, owner, pkcs8(file, owner, block, passwordFile));
            }
        }
        throw new IOException(file + " holds no whole private key in PEM form ('-----BEGIN PRIVATE KEY-----')");
    }

    private static PrivateKey key(final Path file, final PublicKey owner, final byte[] pkcs8) throws IOException {
        try {
            return KeyFactory.getInstance(owner.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        } catch (final GeneralSecurityException e) {
            // Not as the cause: it may quote the key.
            throw new IOException(file + " is damaged, or of another kind than the certificate's key, " + owner.getAlgorithm());
        }
    }

    /** RSA's and elliptic curves' own forms lack what PKCS#8 says first, the algorithm; the certificate has it in the same form. */
    private static byte[] pkcs8(final Path file, final PublicKey owner, final Matcher block, final @Nullable Path passwordFile)
        throws IOException {
        if (block.group(2).contains("Proc-Type:")) {
            throw new IOException(file + " is encrypted in OpenSSL's old way; convert it with 'openssl pkcs8 -topk8 -v2 aes-256-cbc'");
        }
        return switch (block.group(1)) {
            case "PRIVATE KEY" -> bytes(block);
            case "RSA PRIVATE KEY", "EC PRIVATE KEY" -> DerWriter.value(DerWriter.SEQUENCE, VERSION_0, algorithm(owner),
                DerWriter.value(DerWriter.OCTET_STRING, bytes(block)));
            case "ENCRYPTED PRIVATE KEY" -> decrypted(file, bytes(block), passwordFile);
            default -> throw new IOException(file + ": a key of the kind '" + block.group(1)
                + "' cannot be used; make one of RSA or of an elliptic curve");
        };
    }

    private static byte[] decrypted(final Path file, final byte[] bytes, final @Nullable Path passwordFile) throws IOException {
        if (passwordFile == null) {
            throw new IOException(file + " is encrypted, and no file with its password is configured");
        }
        final PBEKeySpec password = new PBEKeySpec(text(passwordFile).lines().findFirst().orElse("").toCharArray());
        try {
            final EncryptedPrivateKeyInfo encrypted = new EncryptedPrivateKeyInfo(bytes);
            final String algorithm = encrypted.getAlgParameters().toString();
            final Cipher cipher = Cipher.getInstance(algorithm);
            cipher.init(Cipher.DECRYPT_MODE, SecretKeyFactory.getInstance(algorithm).generateSecret(password),
                encrypted.getAlgParameters());
            return encrypted.getKeySpec(cipher).getEncoded();
        } catch (final GeneralSecurityException e) {
            throw new IOException(file + " cannot be decrypted: " + passwordFile + " holds another password, or the file is damaged");
        } finally {
            password.clearPassword();
        }
    }

    private static byte[] bytes(final Matcher block) {
        return Base64.getMimeDecoder().decode(block.group(2));
    }

    private static String text(final Path file) throws IOException {
        final byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(LENGTH_MAX + 1);
        } catch (final NoSuchFileException e) {
            throw new IOException(file + ": there is no such file", e);
        } catch (final AccessDeniedException e) {
            throw new IOException(file + " cannot be read by user '" + System.getProperty("user.name") + "'", e);
        } catch (final IOException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
        if (bytes.length > LENGTH_MAX) {
            throw new IOException(file + " is longer than " + LENGTH_MAX + " bytes; is it the right file?");
        }
        return SavedText.decode(bytes).text();
    }

    /** The first value in the sequence that a public key is. */
    private static byte[] algorithm(final PublicKey owner) {
        final byte[] der = owner.getEncoded();
        final int from = der[1] >= 0 ? 2 : 2 + (der[1] & 0x7f);
        return Arrays.copyOfRange(der, from, from + 2 + der[from + 1]);
    }
}
