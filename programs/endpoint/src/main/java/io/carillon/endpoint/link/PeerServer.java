// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes connections of other members' endpoints to the server here, and to its sidecar.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class PeerServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);
    private static final int BACKLOG = 1024;
    /** Connections at a time that have not shown to be an endpoint's; others are closed at once. */
    private static final int STRANGERS_MAX = 1000;

    private final LocalServer server;
    private final @Nullable PeerTls tls;
    private final PeerStream.Limits limits;
    private final RareLine refusals = new RareLine();
    private final AtomicInteger strangers = new AtomicInteger();
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final Channel listener;
    private volatile Function<String, List<String>> sessions = question -> List.of();
    private volatile Consumer<String> guestLeft = session -> { };

    /** Listens at {@code address} for whoever shows a member's certificate. Port 0 takes a free one. */
    public PeerServer(final InetSocketAddress address, final LocalServer server, final PeerTls tls, final EventLoopGroup loops)
        throws IOException {
        this(address, server, tls, loops, PeerStream.Limits.DEFAULT);
    }

    /** Without TLS, for tests and demonstrations on one machine. Throws for any address that is not a loopback one. */
    public PeerServer(final InetSocketAddress address, final LocalServer server, final EventLoopGroup loops) throws IOException {
        this(address, server, null, loops, PeerStream.Limits.DEFAULT);
    }

    PeerServer(final InetSocketAddress address, final LocalServer server, final @Nullable PeerTls tls, final EventLoopGroup loops,
        final PeerStream.Limits limits) throws IOException {
        if (tls == null && (address.isUnresolved() || !address.getAddress().isLoopbackAddress())) {
            throw new IllegalArgumentException(text(address) + " is not a loopback address: without certificates, anybody there could"
                + " reach the server. Configure certificates, or listen at 127.0.0.1");
        }
        this.server = server;
        this.tls = tls;
        this.limits = limits;
        final ChannelFuture bound = new ServerBootstrap().group(loops).channel(EpollServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true).option(ChannelOption.SO_BACKLOG, BACKLOG)
            .childOption(ChannelOption.TCP_NODELAY, true).childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, PeerStream.MARKS)
            .childHandler(new ChannelInitializer<Channel>() {
                @Override
                protected void initChannel(final Channel channel) {
                    accept(channel);
                }
            })
            .bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen for other endpoints at " + text(address) + ": " + FailureReason.of(bound.cause()),
                bound.cause());
        }
        listener = bound.channel();
    }

    private static String text(final InetSocketAddress address) {
        return address.isUnresolved() ? address.toString() : NetUtil.toSocketAddressString(address);
    }

    private void accept(final Channel channel) {
        if (strangers.incrementAndGet() > STRANGERS_MAX) {
            strangers.decrementAndGet();
            refused(channel, "there are " + STRANGERS_MAX + " others that have not greeted yet");
            channel.close();
            return;
        }
        final AtomicBoolean isStranger = new AtomicBoolean(true);
        final Runnable known = () -> {
            if (isStranger.getAndSet(false)) {
                strangers.decrementAndGet();
            }
        };
        channel.closeFuture().addListener(closed -> {
            known.run();
            Optional.ofNullable(channel.attr(PeerRelay.GUEST).get()).ifPresent(guestLeft);
        });
        connections.add(channel);
        if (tls != null) {
            channel.pipeline().addLast(tls.newHandler(channel, false));
        }
        channel.pipeline().addLast(new PeerRelay(server, sessions, limits, known, reason -> refused(channel, reason)));
    }

    private void refused(final Channel channel, final String reason) {
        if (refusals.isDue()) {
            LOG.warn("A connection to the port for other endpoints is closed, from {}: {}{}", channel.remoteAddress(), reason,
                refusals.others());
        }
    }

    /** {@code its} answers other endpoints' questions about the sessions here, in short lines, on any thread. */
    public void answers(final Function<String, List<String>> its) {
        sessions = its;
    }

    /** The sessions that endpoints without a server have at the server here, as they have described them. */
    public List<String> guests() {
        return connections.stream().map(channel -> channel.attr(PeerRelay.GUEST).get()).filter(Objects::nonNull).toList();
    }

    /** {@code listener} hears of each such session whose connection closes, on any thread. */
    public void onGuestLeft(final Consumer<String> listener) {
        guestLeft = listener;
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    /** Connections of other endpoints to the server. */
    public int connections() {
        return (int) connections.stream().filter(channel -> PeerStream.Purpose.leadsToServer(channel.attr(PeerRelay.PURPOSE).get()))
            .count();
    }

    /** Closes them all, and listens no more. */
    @Override
    public void close() {
        listener.close().awaitUninterruptibly();
        connections.close().awaitUninterruptibly();
    }
}
