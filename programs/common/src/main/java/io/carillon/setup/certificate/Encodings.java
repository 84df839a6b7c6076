// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.certificate;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;

/** Keys and certificates as bytes and as text. It uses only the JDK, so a process that issues nothing does not load Bouncy Castle. */
public final class Encodings {
    public static final int DIGEST_BYTES = 20;
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private Encodings() {
    }

    /** The first 160 bits of the SHA-256, in hexadecimal digits. */
    public static String digest(final byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, DIGEST_BYTES);
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    public static X509Certificate certificate(final byte[] der) throws CertificateException {
        return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
    }

    public static PrivateKey key(final byte[] pkcs8) throws GeneralSecurityException {
        return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    }

    public static byte[] der(final Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (final CertificateException e) {
            throw new IllegalStateException("a certificate that was parsed has an encoding", e);
        }
    }

    public static String certificateAsPem(final byte[] der) {
        return pem("CERTIFICATE", der);
    }

    public static String keyAsPem(final byte[] pkcs8) {
        return pem("PRIVATE KEY", pkcs8);
    }

    private static String pem(final String label, final byte[] bytes) {
        return "-----BEGIN " + label + "-----\n" + LINES.encodeToString(bytes) + "\n-----END " + label + "-----\n";
    }
}
