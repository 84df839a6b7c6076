// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.tls;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Locale;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Private keys as OpenSSL writes them: PKCS#8, and the older forms of RSA (PKCS#1) and elliptic curves (SEC 1), in the clear or under a
 * password. No message holds anything of key or password.
 */
final class PrivateKeyFile {
    private PrivateKeyFile() {
    }

    /** Reads the one key in {@code file}. {@code password} is empty where there is none, and null where no option takes one. */
    static PrivateKey read(final PemFile file, final String password) throws TlsException {
        byte[] curve = null;
        for (final PemFile.Block block : file.blocks()) {
            if (block.label().equals("EC PARAMETERS")) {
                curve = block.bytes();
            } else if (block.label().endsWith("PRIVATE KEY")) {
                return key(file.name(), pkcs8(file.name(), block, curve, password));
            }
        }
        throw new TlsException(file.name() + " holds no private key in PEM form ('-----BEGIN PRIVATE KEY-----'); is it the file of the"
            + " certificate?");
    }

    private static byte[] pkcs8(final String name, final PemFile.Block block, final byte[] curve, final String password)
        throws TlsException {
        final boolean oldEncryption = block.headers().getOrDefault("Proc-Type", "").contains("ENCRYPTED");
        final byte[] bytes = block.bytes();
        try {
            return switch (block.label()) {
                case "PRIVATE KEY" -> bytes;
                case "ENCRYPTED PRIVATE KEY" -> decrypt(name, bytes, password);
                case "RSA PRIVATE KEY" -> oldEncryption ? decryptOld(name, block, password) : TraditionalKeys.rsaAsPkcs8(bytes);
                case "EC PRIVATE KEY" -> oldEncryption ? decryptOld(name, block, password) : TraditionalKeys.ecAsPkcs8(bytes, curve);
                default -> throw new TlsException(name + ": a key of the kind '" + block.label()
                    + "' cannot be used; make one of RSA or of an elliptic curve (openssl genpkey -algorithm EC"
                    + " -pkeyopt ec_paramgen_curve:P-256)");
            };
        } catch (final java.io.IOException e) {
            throw damaged(name, oldEncryption);
        }
    }

    private static PrivateKey key(final String name, final byte[] pkcs8) throws TlsException {
        for (final String algorithm : new String[] {"EC", "RSA"}) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (final InvalidKeySpecException e) {
                continue; // of the other kind, or damaged
            } catch (final GeneralSecurityException e) {
                throw new TlsException(name + ": this Java runtime knows no keys of the kind " + algorithm);
            }
        }
        throw new TlsException(name + " is neither a key of RSA nor of an elliptic curve that this Java runtime knows, or it is damaged;"
            + " look at it with 'openssl pkey -noout -text'");
    }

    private static byte[] decrypt(final String name, final byte[] bytes, final String password) throws TlsException {
        needPassword(name, password);
        try {
            final EncryptedPrivateKeyInfo encrypted = new EncryptedPrivateKeyInfo(bytes);
            final String named = encrypted.getAlgName();
            final String algorithm = named.equals("PBES2") || named.equals("1.2.840.113549.1.5.13")
                ? encrypted.getAlgParameters().toString() : named;
            final PBEKeySpec spec = new PBEKeySpec(password.toCharArray());
            final Cipher cipher = Cipher.getInstance(algorithm);
            cipher.init(Cipher.DECRYPT_MODE, SecretKeyFactory.getInstance(algorithm).generateSecret(spec), encrypted.getAlgParameters());
            spec.clearPassword();
            return encrypted.getKeySpec(cipher).getEncoded();
        } catch (final InvalidKeySpecException e) {
            throw damaged(name, true);
        } catch (final GeneralSecurityException | java.io.IOException e) {
            throw new TlsException(name + " is encrypted in a way that this Java runtime cannot read; convert it with 'openssl pkcs8 -topk8"
                + " -v2 aes-256-cbc'");
        }
    }

    /** As {@code openssl rsa -aes256} did it before PKCS#8. */
    private static byte[] decryptOld(final String name, final PemFile.Block block, final String password)
        throws TlsException, java.io.IOException {
        needPassword(name, password);
        final String info = block.headers().getOrDefault("DEK-Info", "").replace(" ", "").toUpperCase(Locale.ROOT);
        final String kind = info.replaceFirst(",.*", "");
        if (!kind.matches("(AES-(128|192|256)|DES-EDE3)-CBC")) {
            throw new TlsException(name + " is encrypted with '" + kind + "', which cannot be read; convert it with 'openssl"
                + " pkcs8 -topk8 -v2 aes-256-cbc'");
        }
        return TraditionalKeys.Encrypted.asPkcs8(block, info, password);
    }

    private static void needPassword(final String name, final String password) throws TlsException {
        if (password == null) {
            throw new TlsException(name + " is encrypted, and no option takes its password; save it without one: openssl pkey");
        }
        if (password.isEmpty()) {
            throw new TlsException(name + " is encrypted; put its password into the first line of a file, readable for the server's user"
                + " only, and name that in socket.ssl_password_file");
        }
    }

    private static TlsException damaged(final String name, final boolean encrypted) {
        return new TlsException(name + (encrypted ? " cannot be decrypted: socket.ssl_password_file holds another password, or the file is"
            + " damaged" : " is damaged: it is no private key"));
    }
}
