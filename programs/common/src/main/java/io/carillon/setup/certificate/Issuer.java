// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.certificate;

import io.carillon.wsrep.tls.CertifiedKey;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** Makes keys and their certificates. All keys are of the curve P-256, since a handshake with RSA holds an event loop for a millisecond. */
public final class Issuer {
    /** RFC 5280 reserves this date for "never". */
    public static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");
    public static final String SIGNATURE = "SHA256withECDSA";
    /** A new certificate must also count on a machine whose clock is behind. */
    private static final Instant VALID_FROM = Instant.parse("2000-01-01T00:00:00Z");
    private static final int SERIAL_BITS = 120;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** At which end of a connection a certificate may be shown. */
    public enum Usage { SERVER, SERVER_AND_CLIENT }

    private Issuer() {
    }

    public static KeyPair newKeys() {
        try {
            final KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime cannot make a key: " + e.getMessage(), e);
        }
    }

    /** A certificate that never expires, and signs no other. */
    public static CertifiedKey selfSigned(final String name) {
        return issue(newKeys(), new X500NameBuilder().addRDN(BCStyle.CN, name).build(), null, NEVER, Map.of());
    }

    /** A CA that never expires. Its subject names its key, because OpenSSL looks for an issuer by the subject. */
    public static CertifiedKey authority(final KeyPair keys, final String owner) {
        final X500Name subject = new X500NameBuilder().addRDN(BCStyle.O, owner)
            .addRDN(BCStyle.CN, "Carillon CA " + Encodings.digest(keys.getPublic().getEncoded())).build();
        return issue(keys, subject, null, NEVER,
            Map.of(Extension.basicConstraints, new BasicConstraints(0), Extension.keyUsage, new KeyUsage(KeyUsage.keyCertSign)));
    }

    /** A new key with a certificate for these host names and IP addresses. */
    public static CertifiedKey signedBy(final CertifiedKey authority, final Usage usage, final List<String> hosts, final Instant expiry) {
        final Map<ASN1ObjectIdentifier, ASN1Encodable> extensions = new LinkedHashMap<>();
        extensions.put(Extension.basicConstraints, new BasicConstraints(false));
        extensions.put(Extension.extendedKeyUsage, usage == Usage.SERVER ? new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth)
            : new ExtendedKeyUsage(new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}));
        if (!hosts.isEmpty()) {
            extensions.put(Extension.subjectAlternativeName,
                new GeneralNames(hosts.stream().map(Issuer::nameOf).toArray(GeneralName[]::new)));
        }
        return issue(newKeys(), new X500Name("CN=carillon"), authority, expiry, extensions);
    }

    private static GeneralName nameOf(final String host) {
        return new GeneralName(NetUtil.createByteArrayFromIpAddressString(host) == null ? GeneralName.dNSName : GeneralName.iPAddress,
            host);
    }

    private static CertifiedKey issue(final KeyPair keys, final X500Name subject, final @Nullable CertifiedKey authority,
        final Instant expiry, final Map<ASN1ObjectIdentifier, ASN1Encodable> extensions) {
        final X500Name issuer = authority == null ? subject
            : X500Name.getInstance(authority.chain()[0].getSubjectX500Principal().getEncoded());
        final X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(issuer,
            new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS), Date.from(VALID_FROM), Date.from(expiry), subject, keys.getPublic());
        try {
            for (final Map.Entry<ASN1ObjectIdentifier, ASN1Encodable> extension : extensions.entrySet()) {
                builder.addExtension(extension.getKey(), extension.getKey().equals(Extension.basicConstraints), extension.getValue());
            }
            // Strict clients, such as Python's, refuse a chain without these identifiers.
            final JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
            builder.addExtension(Extension.subjectKeyIdentifier, false, identifiers.createSubjectKeyIdentifier(keys.getPublic()));
            builder.addExtension(Extension.authorityKeyIdentifier, false,
                identifiers.createAuthorityKeyIdentifier(authority == null ? keys.getPublic() : authority.chain()[0].getPublicKey()));
            final byte[] signed = builder.build(new JcaContentSignerBuilder(SIGNATURE)
                .build(authority == null ? keys.getPrivate() : authority.key())).getEncoded();
            return new CertifiedKey(keys.getPrivate(), new X509Certificate[] {Encodings.certificate(signed)});
        } catch (final IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("this Java runtime cannot sign a certificate: " + e.getMessage(), e);
        }
    }
}
