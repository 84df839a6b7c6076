// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.tls;

import io.carillon.wsrep.tls.CertifiedKey;
import io.carillon.wsrep.tls.PemFile;
import io.carillon.wsrep.tls.TlsException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Certificate and key that clients are shown. New files are taken by themselves, for new connections; a pair that cannot be used leaves the
 * old one in force.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class TlsFiles implements Supplier<@Nullable SslContext>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TlsFiles.class);

    private final WatchedFiles<SslContext> context;

    /**
     * Reads both files. {@code timer} then reads new ones, which may hold up its other tasks for a tenth of a second.
     *
     * @param option the options that name the files are this and {@code _cert}, and this and {@code _key}.
     */
    public TlsFiles(final String option, final Path certificate, final Path key, final ScheduledExecutorService timer) throws IOException {
        this(option, certificate, key, timer, FileWatch.PERIOD_MS);
    }

    TlsFiles(final String option, final Path certificate, final Path key, final ScheduledExecutorService timer, final long periodMs)
        throws IOException {
        context = new WatchedFiles<>(List.of(certificate, key), () -> read(option, certificate, key), timer, periodMs);
    }

    private static SslContext read(final String option, final Path certificate, final Path key) throws IOException, TlsException {
        final CertifiedKey own = CertifiedKey.read(PemFile.read(option + "_cert", certificate.toString()),
            PemFile.read(option + "_key", key.toString()), null);
        final SslContext context = contextForClients(own);
        LOG.info("New clients are shown the certificate {} of {}", own, certificate);
        return context;
    }

    public static SslContext contextForClients(final CertifiedKey own) throws IOException {
        // Connectors of the last ten years speak at least 1.2.
        return SslContextBuilder.forServer(OneKeyFactory.of(own)).sslProvider(SslProvider.OPENSSL).protocols("TLSv1.3", "TLSv1.2").build();
    }

    /** For one new connection. */
    @Override
    public SslContext get() {
        return context.get();
    }

    /** Reads the files now, though they look the same. */
    public void reread() {
        context.reread();
    }

    @Override
    public void close() {
        context.close();
    }
}
