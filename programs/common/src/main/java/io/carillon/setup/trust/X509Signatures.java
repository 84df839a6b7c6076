// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.trust;

import com.google.protobuf.ByteString;
import io.carillon.setup.certificate.Encodings;
import io.carillon.setup.certificate.Issuer;
import io.carillon.setup.roster.Identity;
import io.carillon.setup.roster.RosterMessages.KeyRecord;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.Signatures;
import io.carillon.wsrep.tls.CertifiedKey;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The roster's keys and certificates in X.509. A member's id is the organisation in the subject of its CA. */
public final class X509Signatures implements Signatures {
    private static final Pattern ISSUER = Pattern.compile("CN=Carillon CA [0-9a-f]{40},O=([0-9a-f]{40})");
    private static final String CLIENT_AUTHENTICATION = "1.3.6.1.5.5.7.3.2";
    private static final int AUTHORITY_BYTES_MAX = 1024;
    private static final SecureRandom RANDOM = new SecureRandom();

    @Override
    public KeyRecord firstAuthority() {
        final KeyPair keys = Issuer.newKeys();
        return stored(Issuer.authority(keys, Encodings.digest(keys.getPublic().getEncoded())));
    }

    @Override
    public String idOf(final ByteString authority) {
        try {
            return Encodings.digest(Encodings.certificate(authority.toByteArray()).getPublicKey().getEncoded());
        } catch (final CertificateException e) {
            throw new IllegalArgumentException("that is no certificate", e);
        }
    }

    @Override
    public KeyRecord nextAuthority(final String id) {
        return stored(Issuer.authority(Issuer.newKeys(), id));
    }

    @Override
    public KeyRecord linkCertificate(final KeyRecord authority, final long expiresMs) {
        return stored(Issuer.signedBy(loaded(authority), Issuer.Usage.SERVER_AND_CLIENT, List.of(), Instant.ofEpochMilli(expiresMs)));
    }

    /** It never expires, since the server reads a new one only when it is told to. It opens no link. */
    @Override
    public KeyRecord serverCertificate(final KeyRecord authority) {
        return stored(Issuer.signedBy(loaded(authority), Issuer.Usage.SERVER, List.of(), Issuer.NEVER));
    }

    @Override
    public ByteString sign(final KeyRecord authority, final ByteString message) {
        try {
            final Signature signer = Signature.getInstance(Issuer.SIGNATURE);
            signer.initSign(loaded(authority).key());
            signer.update(message.toByteArray());
            return ByteString.copyFrom(signer.sign());
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime cannot sign: " + e.getMessage(), e);
        }
    }

    @Override
    public boolean verifies(final ByteString authority, final ByteString message, final ByteString signature) {
        try {
            final Signature verifier = Signature.getInstance(Issuer.SIGNATURE);
            verifier.initVerify(Encodings.certificate(authority.toByteArray()).getPublicKey());
            verifier.update(message.toByteArray());
            return verifier.verify(signature.toByteArray());
        } catch (final GeneralSecurityException malformed) {
            return false;
        }
    }

    @Override
    public ByteString random(final int bytes) {
        final byte[] drawn = new byte[bytes];
        RANDOM.nextBytes(drawn);
        return ByteString.copyFrom(drawn);
    }

    /** Checks that {@code chain} is a valid certificate for links, followed by the CA that has signed it. */
    static Identity identify(final Certificate[] chain) throws CertificateException {
        final String id = chain.length == 2 ? claimedId(chain[0]) : "";
        if (id.isEmpty() || !(chain[1].getPublicKey() instanceof ECPublicKey) || chain[1].getEncoded().length > AUTHORITY_BYTES_MAX) {
            throw new CertificateException("its certificate was not made by 'carillon join'");
        }
        // The JDK keeps parsed certificates, and does not verify the same signature again.
        final X509Certificate link = Encodings.certificate(chain[0].getEncoded());
        try {
            link.verify(chain[1].getPublicKey());
        } catch (final GeneralSecurityException e) {
            throw new CertificateException("its certificate is not signed by the CA that it shows", e);
        }
        if (link.getExtendedKeyUsage() == null || !link.getExtendedKeyUsage().contains(CLIENT_AUTHENTICATION)) {
            throw new CertificateException("its certificate is not one for links");
        }
        if (link.getNotAfter().toInstant().isBefore(Instant.now())) {
            throw new CertificateException("its certificate expired at " + link.getNotAfter().toInstant() + ". Check the clocks of both"
                + " machines");
        }
        return new Identity(id, ByteString.copyFrom(chain[1].getEncoded()));
    }

    /** Empty if the certificate names no member. */
    static String claimedId(final Certificate link) {
        final Matcher issuer = ISSUER.matcher(((X509Certificate) link).getIssuerX500Principal().getName());
        return issuer.matches() ? issuer.group(1) : "";
    }

    /** What the member shows on links. */
    static CertifiedKey linkKey(final MemberRecord own) {
        return loaded(own.getLink(), own.getAuthorities(0));
    }

    private static CertifiedKey loaded(final KeyRecord... chain) {
        try {
            final X509Certificate[] certificates = new X509Certificate[chain.length];
            for (int nth = 0; nth < chain.length; nth++) {
                certificates[nth] = Encodings.certificate(chain[nth].getCertificate().toByteArray());
            }
            return new CertifiedKey(Encodings.key(chain[0].getKey().toByteArray()), certificates);
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime cannot read the member's own key", e);
        }
    }

    private static KeyRecord stored(final CertifiedKey key) {
        return KeyRecord.newBuilder().setKey(ByteString.copyFrom(key.key().getEncoded()))
            .setCertificate(ByteString.copyFrom(Encodings.der(key.chain()[0]))).setExpiresMs(key.expiry().toEpochMilli()).build();
    }
}
