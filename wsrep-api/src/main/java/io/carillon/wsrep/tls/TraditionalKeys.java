// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.tls;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.jspecify.annotations.Nullable;

/** Converts OpenSSL's traditional forms of keys to the form that the JDK reads. Only such a key makes a process load Bouncy Castle. */
final class TraditionalKeys {
    private TraditionalKeys() {
    }

    static byte[] rsaAsPkcs8(final byte[] pkcs1) throws IOException {
        return new PrivateKeyInfo(new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE), pkcs1).getEncoded();
    }

    /** {@code curve} is the file's block of parameters, if it has one. */
    static byte[] ecAsPkcs8(final byte[] sec1, final byte @Nullable [] curve) throws IOException {
        try {
            final ASN1Encodable parameters = curve != null ? ASN1Primitive.fromByteArray(curve)
                : ECPrivateKey.getInstance(sec1).getParametersObject();
            return new PrivateKeyInfo(new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, parameters), sec1).getEncoded();
        } catch (final RuntimeException malformed) { // the library has several kinds of exception for that
            throw new IOException("the key is malformed", malformed);
        }
    }

    /** A class of its own, so that a key in the clear loads no parser and no ciphers. */
    static final class Encrypted {
        private Encrypted() {
        }

        /** {@code info} names the cipher and its initial vector. The block is written anew, since the parser takes only tidy text. */
        static byte[] asPkcs8(final PemFile.Block block, final String info, final String password) throws IOException {
            final String text = "-----BEGIN %1$s-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: %2$s\n\n%3$s\n-----END %1$s-----\n"
                .formatted(block.label(), info, Base64.getEncoder().encodeToString(block.bytes()));
            // The library takes one byte from each character, and OpenSSL has used the password's bytes in UTF-8.
            final char[] bytes = new String(password.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1).toCharArray();
            try (PEMParser parser = new PEMParser(new StringReader(text))) {
                return ((PEMEncryptedKeyPair) parser.readObject()).decryptKeyPair(new BcPEMDecryptorProvider(bytes)).getPrivateKeyInfo()
                    .getEncoded();
            } catch (final RuntimeException malformed) {
                throw new IOException("the key is malformed", malformed);
            }
        }
    }
}
