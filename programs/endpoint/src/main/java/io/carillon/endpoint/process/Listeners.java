// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import io.carillon.service.process.ListenAddress;
import io.carillon.service.process.UnixSockets;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The sockets that a process listens on.
 *
 * <p><b>Threading:</b> {@link #close} any thread, all else none of an event loop.
 */
final class Listeners implements AutoCloseable {
    private static final int BACKLOG = 1024;
    /** A client that vanished without a word is noticed two minutes later. */
    private static final int IDLE_S = 60;
    private static final int INTERVAL_S = 10;
    private static final int PROBES = 6;
    private static final WriteBufferWaterMark MARKS = new WriteBufferWaterMark(64 << 10, 256 << 10);

    private final List<Channel> channels = new CopyOnWriteArrayList<>();

    /**
     * Listens at {@code address}, and gives {@code handler} to each connection; where it listens. Throws {@link IOException} that names the
     * {@code option} for another address.
     */
    InetSocketAddress tcp(final EndpointOption option, final ListenAddress address, final EventLoopGroup loops,
        final ChannelHandler handler) throws IOException {
        final InetSocketAddress socket = address.socketAddress();
        if (socket.isUnresolved()) {
            throw new IOException(option.shownAs() + " = " + address + ": there is no host " + address.host());
        }
        final ChannelFuture bound = new ServerBootstrap().group(loops).channel(EpollServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, BACKLOG).option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(EpollChannelOption.TCP_KEEPIDLE, IDLE_S)
            .childOption(EpollChannelOption.TCP_KEEPINTVL, INTERVAL_S)
            .childOption(EpollChannelOption.TCP_KEEPCNT, PROBES)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, MARKS)
            .childHandler(handler).bind(socket).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen at " + address + ": " + bound.cause().getMessage() + ". If another process has the port"
                + " (ss -ltnp shows it), choose another one: " + option.shownAs() + " = ADDRESS", bound.cause());
        }
        channels.add(bound.channel());
        return (InetSocketAddress) bound.channel().localAddress();
    }

    /**
     * Listens at a Unix socket, in place of a process that left it there. {@code permissions} as in {@code rw-rw-rw-}.
     */
    void unix(final Path path, final String permissions, final EventLoopGroup loops, final ChannelHandler handler) throws IOException {
        if (UnixSockets.isListening(path)) {
            throw new IOException("another process listens at the socket " + path + ": is an endpoint running?");
        }
        Files.deleteIfExists(path);
        final ChannelFuture bound = new ServerBootstrap().group(loops).channel(EpollServerDomainSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, BACKLOG).childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, MARKS)
            .childHandler(handler).bind(new DomainSocketAddress(path.toString())).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen at the socket " + path + ": " + bound.cause().getMessage(), bound.cause());
        }
        channels.add(bound.channel());
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }

    /** Takes no more connections, soon; those that there are go on. */
    @Override
    public void close() {
        channels.forEach(Channel::close);
    }
}
