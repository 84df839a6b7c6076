// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.carillon.endpoint.login.CertificateProof;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client sees of an endpoint that has no certificate configured. */
final class SelfSignedCertificateTest {
    private static X509Certificate shown(final String protocol) throws Exception {
        final SslHandler clientTls = SslContextBuilder.forClient().sslProvider(SslProvider.JDK).protocols(protocol)
            .trustManager(InsecureTrustManagerFactory.INSTANCE).build().newHandler(ByteBufAllocator.DEFAULT);
        final EmbeddedChannel endpoint = new EmbeddedChannel(SelfSignedCertificate.newContext().newHandler(ByteBufAllocator.DEFAULT));
        final EmbeddedChannel client = new EmbeddedChannel(clientTls);
        while (!client.outboundMessages().isEmpty() || !endpoint.outboundMessages().isEmpty()) {
            final boolean isClientsTurn = !client.outboundMessages().isEmpty();
            final Object records = (isClientsTurn ? client : endpoint).readOutbound();
            (isClientsTurn ? endpoint : client).writeInbound(records);
        }
        assertNotNull(CertificateProof.of(endpoint), "the login's OK proves the certificate");
        final X509Certificate certificate = (X509Certificate) clientTls.engine().getSession().getPeerCertificates()[0];
        client.finishAndReleaseAll();
        endpoint.finishAndReleaseAll();
        return certificate;
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void theCertificateIsValidAndSignedByItsOwnKey(final String protocol) throws Exception {
        final X509Certificate certificate = shown(protocol);
        certificate.checkValidity();
        certificate.verify(certificate.getPublicKey());
        assertEquals("CN=Carillon endpoint", certificate.getSubjectX500Principal().getName());
    }

    @Test
    void eachEndpointHasItsOwnKey() throws Exception {
        assertNotEquals(shown("TLSv1.3").getPublicKey(), shown("TLSv1.3").getPublicKey());
    }
}
