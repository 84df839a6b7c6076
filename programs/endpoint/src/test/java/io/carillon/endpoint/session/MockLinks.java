// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.carillon.endpoint.link.ServerLink;
import io.carillon.endpoint.link.ServerLinks;
import io.carillon.endpoint.link.Vouching;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.wsrep.ClusterMember;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Links to {@link MockServer}s, with memory that is counted. */
final class MockLinks implements ServerLinks {
    private static final int SHORT_PACKET = 100;

    final List<Channel> channels = new CopyOnWriteArrayList<>();
    /** Links that end were ended by the network. */
    volatile boolean areCut;
    /** What other endpoints say of their sessions; null: they do not answer. */
    volatile @Nullable List<String> others = List.of();
    private final Map<String, Path> sockets = new ConcurrentHashMap<>();
    /** By the text of a short statement: what its link had awaited when it was last sent. */
    private final Map<String, Long> awaited = new ConcurrentHashMap<>();
    private final MockCluster cluster;
    private final ByteBufAllocator memory;

    MockLinks(final MockCluster cluster, final ByteBufAllocator memory) {
        this.cluster = cluster;
        this.memory = memory;
    }

    void add(final MockServer server) {
        add(server.name, server);
    }

    void add(final String member, final MockServer server) {
        sockets.put(member, server.socket);
    }

    /** What the server had to have committed before it got that statement. The endpoint's own connections await other seqnos meanwhile. */
    long awaitedBefore(final String statement) {
        return awaited.getOrDefault(statement, -1L);
    }

    @Override
    public Future<ServerLink> open(final ClusterMember member, final Vouching vouching, final EventLoop loop,
        final ChannelInboundHandler handler) {
        final Promise<ServerLink> opened = loop.newPromise();
        new Bootstrap().group(loop).channel(EpollDomainSocketChannel.class).option(ChannelOption.ALLOCATOR, memory)
            .option(ChannelOption.AUTO_READ, false).handler(new ChannelInboundHandlerAdapter())
            .connect(new DomainSocketAddress(sockets.get(member.name()).toString())).addListener((final ChannelFuture connected) -> {
                if (!connected.isSuccess()) {
                    opened.setFailure(connected.cause());
                    return;
                }
                final Channel channel = connected.channel();
                channels.add(channel);
                channel.pipeline().addLast(handler);
                opened.setSuccess(new Link(channel));
                channel.eventLoop().execute(() -> channel.config().setAutoRead(true));
            });
        return opened;
    }

    @Override
    public Future<List<String>> ask(final String hostAndPort, final EventLoop loop, final String question) {
        final List<String> lines = others;
        return lines == null ? loop.newFailedFuture(new ConnectException("as the test says")) : loop.newSucceededFuture(lines);
    }

    private final class Link implements ServerLink {
        private final Channel channel;
        private volatile long term;
        private long awaitedHere = -1;

        Link(final Channel channel) {
            this.channel = channel;
            channel.closeFuture().addListener(closed -> cluster.leaves(this));
        }

        @Override
        public void write(final ByteBuf bytes) {
            final int beforeText = Packets.HEADER_LENGTH + 1;
            if (bytes.readableBytes() > beforeText && bytes.readableBytes() <= SHORT_PACKET) {
                awaited.put(bytes.toString(bytes.readerIndex() + beforeText, bytes.readableBytes() - beforeText, UTF_8), awaitedHere);
            }
            channel.write(bytes);
        }

        @Override
        public void flush() {
            channel.flush();
        }

        @Override
        public void awaitReleased(final long seqno) {
            awaitedHere = seqno;
        }

        @Override
        public boolean isBehind() {
            return false;
        }

        @Override
        public void joinTerm(final long number) {
            term = number;
            cluster.joins(this, number);
        }

        @Override
        public void leaveTerm() {
            term = 0;
            cluster.leaves(this);
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public boolean isClosedByServer() {
            return !areCut;
        }

        @Override
        public long certified() {
            return cluster.certified();
        }

        @Override
        public void autoRead(final boolean on) {
            channel.config().setAutoRead(on);
        }

        @Override
        public Channel channel() {
            return channel;
        }

        @Override
        public void close() {
            channel.close();
        }
    }
}
