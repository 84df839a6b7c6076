// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.endpoint.cluster.ClusterSource;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Errors;
import io.netty.util.concurrent.Promise;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * The endpoint's own server and its sidecar, at their Unix sockets.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class LocalServer {
    /** How long {@link ServerLink#awaitReleased} holds bytes back, unless somebody knows better. */
    public static final long RELEASE_MS = 10_000;

    /** As whom this process connects to the server's socket. */
    static final String SYSTEM_USER = System.getProperty("user.name");
    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_MS = 5;
    /** Bytes of one read. Applications mix short answers with long ones, which would take several reads after each short one. */
    private static final int READ_MIN = 16 << 10;
    private static final int READ_MAX = 64 << 10;
    private static final int READS = 16;
    /** In the message of the exception, which has no other sign of it. */
    private static final String IS_BUSY = "error(" + Errors.ERRNO_EAGAIN_NEGATIVE + ")";

    private final Path socket;
    private final Path feed;
    private final ClusterSource cluster;
    private final long releaseMs;
    private final long connectNs;

    /** {@code feed}: the sidecar's socket for endpoints; {@code releaseMs} bounds {@link ServerLink#awaitReleased}. */
    public LocalServer(final Path socket, final Path feed, final ClusterSource cluster, final long releaseMs) {
        this(socket, feed, cluster, releaseMs, CONNECT_NS);
    }

    /** {@code connectNs}: how long a socket whose queue is full is tried. */
    LocalServer(final Path socket, final Path feed, final ClusterSource cluster, final long releaseMs, final long connectNs) {
        this.connectNs = connectNs;
        this.socket = socket;
        this.feed = feed;
        this.cluster = cluster;
        this.releaseMs = releaseMs;
    }

    /** As {@link ServerLinks#open}. */
    void connect(final Vouching vouching, final EventLoop loop, final ChannelInboundHandler handler,
        final Promise<? super LocalLink> opened) {
        connect(socket, vouching, loop, handler, opened, System.nanoTime() + connectNs);
    }

    /** The same to the sidecar. */
    void connectFeed(final EventLoop loop, final ChannelInboundHandler handler, final Promise<? super LocalLink> opened) {
        connect(feed, Vouching.NONE, loop, handler, opened, System.nanoTime() + connectNs);
    }

    private void connect(final Path to, final Vouching vouching, final EventLoop loop, final ChannelInboundHandler handler,
        final Promise<? super LocalLink> opened, final long until) {
        if (!loop.inEventLoop()) {
            // Otherwise the loop could read all that the server says before it closes, while the channel still lacks its handler.
            loop.execute(() -> connect(to, vouching, loop, handler, opened, until));
            return;
        }
        new Bootstrap().group(loop).channel(EpollDomainSocketChannel.class)
            .option(ChannelOption.AUTO_READ, false) // the link begins to read when its owner has it
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, PeerStream.MARKS)
            .option(ChannelOption.RECVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator(READ_MIN, READ_MIN, READ_MAX).maxMessagesPerRead(READS))
            .handler(new ChannelInboundHandlerAdapter())
            .connect(new DomainSocketAddress(to.toString()), vouching.newName()).addListener((final ChannelFuture connected) -> {
                if (connected.isSuccess()) {
                    begin(connected.channel(), handler, opened);
                } else if (isBusy(connected.cause()) && System.nanoTime() - until < 0) {
                    loop.schedule(() -> connect(to, vouching, loop, handler, opened, until), RETRY_MS, TimeUnit.MILLISECONDS);
                } else {
                    final ConnectException failure = new ConnectException("no connection to the socket " + to + ": "
                        + FailureReason.of(connected.cause()));
                    failure.initCause(connected.cause());
                    opened.tryFailure(failure);
                }
            });
    }

    private void begin(final Channel channel, final ChannelInboundHandler handler, final Promise<? super LocalLink> opened) {
        final LocalLink link = new LocalLink(channel, cluster, releaseMs);
        channel.pipeline().addLast(link.reads(), handler);
        if (opened.trySuccess(link)) {
            channel.eventLoop().execute(link::begin); // after those who wait for the link
        } else {
            channel.close();
        }
    }

    /** Unlike TCP's, a Unix socket refuses at once when its queue is full, as it is for moments while many sessions come over. */
    private static boolean isBusy(final Throwable failure) {
        return failure instanceof ConnectException && String.valueOf(failure.getMessage()).contains(IS_BUSY);
    }
}
