// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.tunnel;

import io.carillon.group.transport.EngineLoop;
import io.carillon.mysql.ipc.UnixSocketFile;
import io.carillon.sidecar.admin.AdminSocket;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.codec.LineBasedFrameDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All tunnels of a sidecar. A command connects to a socket in the state directory, which admits only the server's system user and root,
 * and writes a line with a member's id. That member's sidecar then connects to its own server, as the server's system user.
 *
 * <p><b>Threading:</b> any thread; the work is done on a thread of its own.
 */
public final class Tunnels implements AutoCloseable {
    /** The socket's name in the state directory. */
    public static final String NAME = "sql.sock";
    private static final int TUNNELS_MAX = 64;
    private static final int LINE_LENGTH_MAX = 64;
    private static final long TICK_MS = 100;
    private static final int ER_UNKNOWN_ERROR = 1105;
    /** Room for all segments of a window, so that a reader which keeps up loses none. */
    private static final WriteBufferWaterMark BUFFERED = new WriteBufferWaterMark(8 * TunnelSegment.DATA_MAX, 16 * TunnelSegment.DATA_MAX);

    /**
     * Where the tunnels of this node may lead.
     *
     * @param members the ids of those that have a server; none outside of a primary view.
     * @param sqlSocket of this node's server; empty if it is not known.
     * @param isMySql whether that server's plugin must be told who connects.
     */
    public record Ends(Set<String> members, String sqlSocket, boolean isMySql) {
        public static final Ends NONE = new Ends(Set.of(), "", false);
    }

    private record Key(String member, long tunnel, boolean isCommandSide) {
    }

    private final EngineLoop loop = EngineLoop.start("carillon-tunnels");
    private final Path path;
    private final Supplier<Ends> ends;
    private final BiConsumer<String, byte[]> links;
    private final Map<Key, TunnelChannel> open = new HashMap<>();
    private @Nullable Future<?> ticks;

    private Tunnels(final Path path, final Supplier<Ends> ends, final BiConsumer<String, byte[]> links) {
        this.path = path;
        this.ends = ends;
        this.links = links;
    }

    /** {@code links} sends a payload to the member with that id, which may be this one. Throws {@link IOException} that says why not. */
    public static Tunnels start(final Path stateDirectory, final Supplier<Ends> ends, final BiConsumer<String, byte[]> links)
        throws IOException {
        final Tunnels tunnels = new Tunnels(stateDirectory.toAbsolutePath().normalize().resolve(NAME), ends, links);
        try {
            tunnels.listen();
            return tunnels;
        } catch (final IOException e) {
            tunnels.loop.close();
            throw e;
        }
    }

    private void listen() throws IOException {
        if (!loop.isEpoll()) {
            throw new IOException("Netty's native transport is not loaded");
        }
        final ServerBootstrap bootstrap = new ServerBootstrap().group(loop.eventLoop()).channel(EpollServerDomainSocketChannel.class)
            .childOption(ChannelOption.ALLOCATOR, loop.allocator()).childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, BUFFERED)
            .childHandler(new ChannelInitializer<>() {
                @Override
                protected void initChannel(final Channel accepted) {
                    accepted.pipeline().addLast(new LineBasedFrameDecoder(LINE_LENGTH_MAX), new FirstLine());
                }
            });
        try (AdminSocket socket = AdminSocket.reach(path)) {
            UnixSocketFile.bind(socket.address(), temporary -> {
                final ChannelFuture bound = bootstrap.bind(new DomainSocketAddress(temporary.toString())).awaitUninterruptibly();
                if (!bound.isSuccess()) {
                    throw new IOException("cannot listen on the socket " + path + ": " + bound.cause().getMessage(), bound.cause());
                }
                return bound.channel();
            });
        }
    }

    public static boolean isSegment(final byte[] payload) {
        return payload.length > 0 && payload[0] == TunnelSegment.KIND;
    }

    /** Ignores what is no segment. */
    public void onPayload(final String from, final byte[] payload) {
        final TunnelSegment segment = TunnelSegment.decode(payload);
        if (segment != null && !loop.eventLoop().isShuttingDown()) {
            loop.execute(() -> onSegment(from, segment));
        }
    }

    @Override
    public void close() {
        UnixSocketFile.remove(path);
        loop.close();
    }

    private void onSegment(final String from, final TunnelSegment segment) {
        final Key key = new Key(from, segment.tunnel(), !segment.isToServer());
        final TunnelChannel known = open.get(key);
        if (known != null) {
            known.end().onSegment(segment);
        } else if (segment.isToServer() && segment.type() == TunnelSegment.Type.DATA && segment.number() == 0 && open.size() < TUNNELS_MAX
            && ends.get().members().contains(from)) {
            connectToServer(add(key), segment);
        } else if (segment.type() != TunnelSegment.Type.RESET) {
            links.accept(from, new TunnelSegment(key.tunnel, key.isCommandSide, TunnelSegment.Type.RESET, 0, 0, new byte[0]).encode());
        }
    }

    private TunnelChannel add(final Key key) {
        final TunnelChannel channel = new TunnelChannel(connection -> new TunnelEnd(key.tunnel, key.isCommandSide, connection,
            segment -> links.accept(key.member, segment.encode()), System::nanoTime));
        open.put(key, channel);
        if (ticks == null) {
            ticks = loop.eventLoop().scheduleWithFixedDelay(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
        }
        return channel;
    }

    private void connectToServer(final TunnelChannel tunnel, final TunnelSegment opening) {
        final Ends own = ends.get();
        tunnel.end().onSegment(opening);
        final Bootstrap bootstrap = new Bootstrap().group(loop.eventLoop()).channel(EpollDomainSocketChannel.class).handler(tunnel)
            .option(ChannelOption.ALLOCATOR, loop.allocator()).option(ChannelOption.WRITE_BUFFER_WATER_MARK, BUFFERED);
        // By this name and the line below, the plugin takes the connection for a command's (docs/internals/formats.md).
        final DomainSocketAddress name = own.isMySql() ? new DomainSocketAddress("\0carillon-vouches-" + UUID.randomUUID()) : null;
        bootstrap.connect(new DomainSocketAddress(own.sqlSocket().replaceFirst("^@", "\0")), name).addListener(connected -> {
            if (!connected.isSuccess()) {
                tunnel.end().write(refusal("its sidecar cannot connect to the server's socket '" + own.sqlSocket() + "'"));
                tunnel.end().end();
            } else if (own.isMySql()) {
                tunnel.offer("COMMAND\r\n".getBytes(StandardCharsets.US_ASCII));
            }
        });
    }

    private void tick() {
        for (final Iterator<TunnelChannel> each = open.values().iterator(); each.hasNext();) {
            final TunnelChannel tunnel = each.next();
            if (!tunnel.end().isOver()) {
                tunnel.end().tick();
            }
            if (tunnel.end().isOver()) {
                each.remove();
                if (!tunnel.end().hasHeard()) {
                    tunnel.offer(refusal("its sidecar does not answer"));
                }
                tunnel.close();
            }
        }
        if (open.isEmpty() && ticks != null) {
            ticks.cancel(false);
            ticks = null;
        }
    }

    /** An error in place of the server's greeting, which the command's driver shows. */
    private static byte[] refusal(final String reason) {
        final byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        final int length = 1 + Short.BYTES + text.length;
        return ByteBuffer.allocate(Integer.BYTES + length).order(ByteOrder.LITTLE_ENDIAN).putInt(length).put((byte) 0xff)
            .putShort((short) ER_UNKNOWN_ERROR).put(text).array();
    }

    /** A command sends nothing after its first line until the server has greeted it. */
    private final class FirstLine extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(final ChannelHandlerContext context, final ByteBuf line) {
            final String member = line.toString(StandardCharsets.UTF_8);
            if (!ends.get().members().contains(member) || open.size() >= TUNNELS_MAX) {
                final String reason = open.size() >= TUNNELS_MAX ? "the sidecar has " + TUNNELS_MAX + " tunnels already"
                    : "it is not in a primary view with this machine's node";
                context.writeAndFlush(Unpooled.wrappedBuffer(refusal(reason))).addListener(ChannelFutureListener.CLOSE);
                return;
            }
            final TunnelChannel tunnel = add(new Key(member, ThreadLocalRandom.current().nextLong(), true));
            context.pipeline().addLast(tunnel).remove(this).remove(LineBasedFrameDecoder.class);
            tunnel.end().write(new byte[0]);
        }

        @Override
        public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
            context.writeAndFlush(Unpooled.wrappedBuffer(refusal("no member was named: " + cause.getMessage())))
                .addListener(ChannelFutureListener.CLOSE);
        }
    }
}
