// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells systemd how the service is; see {@code sd_notify(3)}. */
public final class SystemdNotice {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotice.class);

    private final EventLoop loop;
    private final @Nullable String socket;

    /** {@code socket} is the value of {@code NOTIFY_SOCKET}; null where nobody listens. */
    public SystemdNotice(final EventLoop loop, final @Nullable String socket) {
        this.loop = loop;
        this.socket = socket;
    }

    /** What comes after the service is started. */
    public void ready() {
        send("READY=1");
    }

    /** Process {@code pid}, which this process has started, is the unit's main process from now on. */
    public void relievedBy(final long pid) {
        send("MAINPID=" + pid);
    }

    /** It goes on for {@code ms} at most. */
    public void stopping(final long ms) {
        send("STOPPING=1\nEXTEND_TIMEOUT_USEC=" + ms * 1000);
    }

    private void send(final String notice) {
        if (socket == null) {
            return;
        }
        // A name without a file, which begins with a zero byte, is written with an @.
        final DomainSocketAddress address = new DomainSocketAddress(socket.startsWith("@") ? '\0' + socket.substring(1) : socket);
        new Bootstrap().group(loop).channel(EpollDomainDatagramChannel.class).handler(new ChannelInboundHandlerAdapter())
            .connect(address).addListener((final ChannelFuture connected) -> {
                if (!connected.isSuccess()) {
                    failed(notice, connected.cause());
                    return;
                }
                connected.channel().writeAndFlush(Unpooled.copiedBuffer(notice, StandardCharsets.US_ASCII))
                    .addListener((final ChannelFuture sent) -> {
                        if (!sent.isSuccess()) {
                            failed(notice, sent.cause());
                        }
                    }).addListener(ChannelFutureListener.CLOSE);
            });
    }

    private void failed(final String notice, final Throwable cause) {
        LOG.warn("systemd was not told {} at {}: {}", notice, socket, cause.toString());
    }
}
