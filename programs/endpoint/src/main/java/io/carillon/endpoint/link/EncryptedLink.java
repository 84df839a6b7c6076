// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import javax.net.ssl.SSLException;

/**
 * TLS with a server, within a link to it. A server judges {@code REQUIRE SSL} by its own connection, and a Unix socket does not count. The
 * link has shown already who is at its end, so the server's certificate is not looked at.
 *
 * <p><b>Threading:</b> the link's event loop.
 */
public final class EncryptedLink implements ServerLink {
    private static final SslContext CONTEXT = context();

    private final ServerLink link;
    /** A pipeline of its own, since the link holds back or frames what comes out of it. */
    private final EmbeddedChannel tls = new EmbeddedChannel();

    private EncryptedLink(final ServerLink link) {
        this.link = link;
    }

    private static SslContext context() {
        try {
            return SslContextBuilder.forClient().trustManager(InsecureTrustManagerFactory.INSTANCE).endpointIdentificationAlgorithm(null)
                .sslProvider(SslProvider.OPENSSL).protocols("TLSv1.3", "TLSv1.2").build();
        } catch (final SSLException e) {
            throw new IllegalStateException("no TLS for connections to servers", e);
        }
    }

    /** Encrypts all that follows on {@code link}, which was opened with {@code handler}. Writes wait for the handshake. */
    public static ServerLink begin(final ServerLink link, final ChannelHandler handler) {
        final EncryptedLink encrypted = new EncryptedLink(link);
        final Channel channel = link.channel();
        channel.pipeline().addBefore(channel.pipeline().context(handler).name(), null, encrypted.new Reads());
        final SslHandler engine = CONTEXT.newHandler(channel.alloc());
        engine.setHandshakeTimeoutMillis(0); // the login has a limit
        encrypted.tls.config().setAllocator(channel.alloc());
        encrypted.tls.pipeline().addLast(engine);
        return encrypted;
    }

    @Override
    public void write(final ByteBuf bytes) {
        tls.write(bytes);
    }

    @Override
    public void flush() {
        tls.flush();
        passRecords();
        link.flush();
    }

    private void passRecords() {
        for (ByteBuf records = tls.readOutbound(); records != null; records = tls.readOutbound()) {
            link.write(records);
        }
    }

    @Override
    public void awaitReleased(final long seqno) {
        flush(); // what was written before does not wait
        link.awaitReleased(seqno);
    }

    @Override
    public boolean isBehind() {
        return link.isBehind();
    }

    @Override
    public void joinTerm(final long number) {
        link.joinTerm(number);
    }

    @Override
    public void leaveTerm() {
        link.leaveTerm();
    }

    @Override
    public void describe(final String session) {
        link.describe(session);
    }

    @Override
    public long term() {
        return link.term();
    }

    @Override
    public boolean isClosedByServer() {
        return link.isClosedByServer();
    }

    @Override
    public long certified() {
        return link.certified();
    }

    @Override
    public void autoRead(final boolean on) {
        link.autoRead(on);
    }

    @Override
    public Channel channel() {
        return link.channel();
    }

    @Override
    public void close() {
        link.close();
    }

    private final class Reads extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(final ChannelHandlerContext context, final Object records) {
            tls.writeInbound(records);
            if (!tls.outboundMessages().isEmpty()) {
                flush();
            }
            for (ByteBuf bytes = tls.readInbound(); bytes != null; bytes = tls.readInbound()) {
                context.fireChannelRead(bytes);
            }
        }

        @Override
        public void handlerRemoved(final ChannelHandlerContext context) {
            if (tls.pipeline().first() != null) {
                tls.pipeline().removeFirst(); // frees the engine; nobody is left to take leave of
            }
            tls.close();
            tls.releaseInbound();
            tls.releaseOutbound();
        }
    }
}
