// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.service.tls.FileWatch;
import io.carillon.service.tls.OneKeyFactory;
import io.carillon.service.tls.WatchedFiles;
import io.carillon.wsrep.tls.CertifiedKey;
import io.carillon.wsrep.tls.PemFile;
import io.carillon.wsrep.tls.TlsException;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS 1.3 between endpoints. Both sides show a certificate, and whoever has one of the authority is a member, as among sidecars: no name of
 * a host is looked at. New files are taken by themselves, for new connections.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class FilePeerTls implements PeerTls {
    private static final Logger LOG = LoggerFactory.getLogger(FilePeerTls.class);

    private record Contexts(SslContext connecting, SslContext listening) {
    }

    private final WatchedFiles<Contexts> contexts;

    /**
     * Reads the files in PEM form.
     *
     * @param authorities null: those in {@code certificate}.
     * @param passwordFile its first line opens the key; null: that is not encrypted.
     * @param timer reads new files, which may hold up its other tasks for a tenth of a second.
     */
    public FilePeerTls(final Path certificate, final Path key, final @Nullable Path authorities, final @Nullable Path passwordFile,
        final ScheduledExecutorService timer) throws IOException {
        final Path trusted = authorities == null ? certificate : authorities;
        final List<Path> files = Stream.of(certificate, key, trusted).distinct().toList();
        contexts = new WatchedFiles<>(files, () -> read(certificate, key, trusted, passwordFile), timer, FileWatch.PERIOD_MS);
    }

    private static Contexts read(final Path certificate, final Path key, final Path authorities, final @Nullable Path passwordFile)
        throws IOException, TlsException {
        final CertifiedKey own = CertifiedKey.read(PemFile.read("peer_cert", certificate.toString()),
            PemFile.read("peer_key", key.toString()),
            passwordFile == null ? null : PemFile.firstLine("socket.ssl_password_file", passwordFile.toString()));
        final List<X509Certificate> trusted = PemFile.read("peer_ca", authorities.toString()).certificates();
        final SslContext connecting = SslContextBuilder.forClient().keyManager(OneKeyFactory.of(own)).trustManager(trusted)
            .endpointIdentificationAlgorithm(null).sslProvider(SslProvider.OPENSSL).protocols(PROTOCOL).build();
        final SslContext listening = SslContextBuilder.forServer(OneKeyFactory.of(own)).trustManager(trusted).clientAuth(ClientAuth.REQUIRE)
            .sslProvider(SslProvider.OPENSSL).protocols(PROTOCOL).build();
        LOG.info("Other endpoints are shown the certificate {} of {}", own, certificate);
        return new Contexts(connecting, listening);
    }

    @Override
    public SslHandler newHandler(final Channel channel, final boolean connects) {
        return PeerTls.handlerOf(connects ? contexts.get().connecting : contexts.get().listening, channel);
    }

    @Override
    public void reread() {
        contexts.reread();
    }

    @Override
    public void close() {
        contexts.close();
    }
}
