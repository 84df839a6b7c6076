// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Shows a client that the certificate belongs to somebody who knows the hash of its password, as MariaDB does from 11.4 on: the OK of the
 * login has a digest of that hash, the scramble and the certificate. The server's own proof is for another certificate. A client needs the
 * proof for a self-signed certificate, and for a certificate whose CA it does not know.
 */
public final class CertificateProof {
    private static final byte[] NONE = {};
    private static final Pattern NATIVE = Pattern.compile(" '\\*([0-9A-Fa-f]{40})'");
    private static final Pattern ED25519 = Pattern.compile("ed25519 USING '([A-Za-z0-9+/]{43})'");
    /** The number of iterations, the salt, and the public key. */
    private static final Pattern PARSEC = Pattern.compile("parsec USING 'P([0-9]):([A-Za-z0-9+/]{24}):([A-Za-z0-9+/]{43})'");

    private final X509Certificate certificate;

    private CertificateProof(final X509Certificate certificate) {
        this.certificate = certificate;
    }

    /** For the certificate that the client of {@code channel} was shown; null if that client has no TLS. */
    public static @Nullable CertificateProof of(final Channel channel) {
        final SslHandler tls = channel.pipeline().get(SslHandler.class);
        final Certificate[] shown = tls == null ? null : tls.engine().getSession().getLocalCertificates();
        return shown != null && shown.length > 0 && shown[0] instanceof final X509Certificate own ? new CertificateProof(own) : null;
    }

    /** The OK's text for a client that logged into {@code account} by {@code exchange}; empty: there is no proof for it. */
    public byte[] text(final String account, final PasswordExchange exchange, final Credentials credentials, final byte[] scramble) {
        final String used = Objects.requireNonNullElse(AccountDefinition.read(account).passwordOf(exchange), "");
        final Optional<byte[]> hash = switch (exchange.plugin()) {
            case "client_ed25519" -> ED25519.matcher(used).results().map(key -> Base64.getDecoder().decode(key.group(1))).findFirst();
            case "parsec" -> PARSEC.matcher(used).results().map(CertificateProof::parsecHash).findFirst();
            default -> NATIVE.matcher(account).results().map(its -> HexFormat.of().parseHex(its.group(1))).filter(credentials::fits)
                .findFirst();
        };
        if (hash.isEmpty()) {
            return NONE;
        }
        try {
            final MessageDigest digest = MessageDigest.getInstance("SHA-256");
            final byte[] fingerprint = digest.digest(certificate.getEncoded());
            digest.update(hash.get());
            digest.update(scramble);
            return ('\1' + HexFormat.of().withUpperCase().formatHex(digest.digest(fingerprint))).getBytes(StandardCharsets.US_ASCII);
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException("no digest of a certificate that is in use", e);
        }
    }

    private static byte[] parsecHash(final MatchResult stored) {
        final ByteArrayOutputStream hash = new ByteArrayOutputStream();
        hash.write('P');
        hash.write(Integer.parseInt(stored.group(1)));
        hash.writeBytes(Base64.getDecoder().decode(stored.group(2)));
        hash.writeBytes(Base64.getDecoder().decode(stored.group(3)));
        return hash.toByteArray();
    }
}
