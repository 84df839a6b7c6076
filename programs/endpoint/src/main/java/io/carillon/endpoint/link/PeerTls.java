// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * TLS 1.3 between endpoints, with a certificate on both sides.
 *
 * <p><b>Threading:</b> any thread.
 */
public interface PeerTls extends AutoCloseable {
    String PROTOCOL = "TLSv1.3";
    /** Checking a certificate takes milliseconds, which no event loop has. */
    Executor CHECKS = Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("certificate").factory());

    static SslHandler handlerOf(final SslContext context, final Channel channel) {
        final SslHandler handler = context.newHandler(channel.alloc(), CHECKS);
        handler.setHandshakeTimeoutMillis(0); // the stream limits all that precedes its greeting
        return handler;
    }

    /** For one new connection; {@code connects}: this side opened it. */
    SslHandler newHandler(Channel channel, boolean connects);

    /** Reads the files now, though they look the same. */
    void reread();

    @Override
    void close();
}
