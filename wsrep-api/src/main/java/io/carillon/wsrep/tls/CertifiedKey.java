// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.tls;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A private key and its certificate.
 *
 * @param chain the key's certificate first, then those between it and the CA.
 */
public record CertifiedKey(PrivateKey key, X509Certificate[] chain) {
    private static final int SUBJECT_MAX = 200;

    /**
     * Reads both files, and throws if they do not belong together.
     *
     * @param password of the key; empty if none is configured, and null if no option could name one.
     */
    public static CertifiedKey read(final PemFile certificateFile, final PemFile keyFile, final @Nullable String password)
        throws TlsException {
        final X509Certificate[] chain = certificateFile.certificates().toArray(new X509Certificate[0]);
        final PrivateKey key = PrivateKeyFile.read(keyFile, password);
        if (!belongTogether(key, chain[0])) {
            throw new TlsException(keyFile.name() + " is not the key of the certificate " + subject(chain[0]) + " in "
                + certificateFile.name() + ", or that is not the first one in its file; name a pair that belongs together");
        }
        return new CertifiedKey(key, chain);
    }

    /** The subject of a certificate, fit for a line of the log whoever made the certificate. */
    public static String subject(final X509Certificate certificate) {
        final String text = certificate.getSubjectX500Principal().getName().replaceAll("\\p{Cntrl}", "?");
        return "'" + (text.length() > SUBJECT_MAX ? text.substring(0, SUBJECT_MAX) + "..." : text) + "'";
    }

    public Instant expiry() {
        return chain[0].getNotAfter().toInstant();
    }

    /** Whom the certificate names, and until when; nothing of the key. */
    @Override
    public String toString() {
        return subject(chain[0]) + ", valid until " + expiry();
    }

    private static boolean belongTogether(final PrivateKey key, final X509Certificate certificate) throws TlsException {
        final String algorithm = "SHA256with" + (key.getAlgorithm().equals("EC") ? "ECDSA" : key.getAlgorithm());
        try {
            final byte[] anything = certificate.getEncoded();
            final Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(anything);
            final byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(anything);
            return signature.verify(signed);
        } catch (final InvalidKeyException | SignatureException e) {
            return false; // of different kinds, or of different curves
        } catch (final GeneralSecurityException e) {
            throw new TlsException("keys of the kind " + key.getAlgorithm() + " cannot be used: " + e.getMessage(), e);
        }
    }
}
