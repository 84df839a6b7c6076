// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** An endpoint's sessions before three servers, of which the first takes clients. At the end, all memory must have been given back. */
final class SessionBed implements AutoCloseable {
    static final String USER = "app";
    static final String PASSWORD = "secret";
    static final int CONNECTIONS_MAX = 10;
    private static final int SERVERS = 3;
    private static final long PATIENCE_S = 30;

    final MockCluster cluster = new MockCluster();
    final ClientSessions sessions;
    final MockLinks links;
    /** The endpoint's ends of its clients' connections. */
    final List<Channel> channels = new CopyOnWriteArrayList<>();
    private final UnpooledByteBufAllocator memory;
    private final List<MockServer> servers = new ArrayList<>();
    private final MultiThreadIoEventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final ResourceLeakDetector.Level level = ResourceLeakDetector.getLevel();
    private final Path socket;

    SessionBed(final Path directory) throws IOException, InterruptedException {
        this(directory, 20_000);
    }

    /** {@code holdMs}: how long a statement waits for a server, and a reading transaction stays idle at a former writer. */
    SessionBed(final Path directory, final long holdMs) throws IOException, InterruptedException {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID); // says where a leak comes from
        memory = new UnpooledByteBufAllocator(true);
        links = new MockLinks(cluster, memory);
        for (int number = 1; number <= SERVERS; number++) {
            final MockServer server = new MockServer(number, directory);
            server.passwords.put(USER, PASSWORD);
            links.add(server);
            servers.add(server);
        }
        cluster.shows(1, 2, 3);
        final SessionSettings settings = new SessionSettings(true, true, holdMs, holdMs, CONNECTIONS_MAX, MockConnection.SYSTEM_USER,
            false);
        sessions = new ClientSessions(settings, cluster, links, () -> null);
        socket = directory.resolve("endpoint.sock");
        listen(EpollServerDomainSocketChannel.class, new DomainSocketAddress(socket.toString()));
    }

    private SocketAddress listen(final Class<? extends ServerChannel> kind, final SocketAddress address) throws InterruptedException {
        return new ServerBootstrap().group(loops).channel(kind).childOption(ChannelOption.ALLOCATOR, memory)
            .childHandler(new ChannelInitializer<>() {
                @Override
                protected void initChannel(final Channel channel) {
                    channels.add(channel);
                    channel.pipeline().addLast(new Begins());
                }
            }).bind(address).sync().channel().localAddress();
    }

    private final class Begins extends ChannelInboundHandlerAdapter {
        @Override
        public void channelActive(final ChannelHandlerContext context) {
            sessions.begin(context.channel(), new InetSocketAddress(InetAddress.getLoopbackAddress(), 4711), false);
        }
    }

    EventLoop loop() {
        return loops.next();
    }

    MockServer server(final int number) {
        return servers.get(number - 1);
    }

    /** A client that has said nothing yet. */
    SessionClient connect() throws IOException {
        return new SessionClient(socket);
    }

    /** The same by TCP. */
    SessionClient connectByNetwork() throws IOException, InterruptedException {
        return new SessionClient(listen(EpollServerSocketChannel.class, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
    }

    /** A client that has logged in, and whose server has read what the endpoint sends behind a login. */
    SessionClient client() throws IOException, InterruptedException {
        final long before = tracked();
        final SessionClient client = connect();
        assertEquals("ok", client.login(USER, PASSWORD, ""));
        await("the server is asked to track the session", () -> tracked() > before);
        return client;
    }

    private long tracked() {
        return servers.stream().flatMap(server -> server.received().stream()).filter("track"::equals).count();
    }

    /** All servers get a stored program, as {@link MockPrograms#add} takes it, by a write set of its own. */
    void define(final String type, final String name, final String body) {
        servers.forEach(server -> server.programs.add(type, name, body));
        cluster.certified.incrementAndGet();
    }

    /** A server ends, and then the cluster knows it. */
    void dies(final int number) throws IOException {
        server(number).stop();
        cluster.shows(cluster.view().members().stream().mapToInt(member -> (int) member.session().getLeastSignificantBits())
            .filter(member -> member != number).toArray());
    }

    /** As an answer of that server. */
    MockAnswer death(final int number) {
        return to -> {
            to.flush();
            dies(number);
        };
    }

    /** The same, once the client has what was written of the answer. */
    MockAnswer deathBehindRows(final int number) {
        return to -> {
            final long before = figure(SessionFigure.BYTES_OUT);
            to.flush();
            await("the client gets rows", () -> figure(SessionFigure.BYTES_OUT) > before);
            dies(number);
        };
    }

    /** Name of the server that has the only client; empty: none has. */
    String place() {
        return sessions.list().getFirst().server();
    }

    long figure(final SessionFigure figure) {
        return sessions.figure(figure);
    }

    long usedMemory() {
        return memory.metric().usedDirectMemory() + memory.metric().usedHeapMemory();
    }

    /** Waits until {@code condition} holds. */
    static void await(final String what, final BooleanSupplier condition) {
        final long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - until > 0) {
                fail("not within " + PATIENCE_S + " seconds: " + what);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /** To be called after all clients have left. */
    @Override
    public void close() throws IOException {
        try {
            await("all sessions end", () -> figure(SessionFigure.CLIENTS) == 0);
            assertEquals(0, figure(SessionFigure.WAITING), "sessions that wait");
            for (final MockServer server : servers) {
                server.disconnect();
                assertEquals(List.of(), server.failures());
            }
            await("all memory is given back", () -> usedMemory() == 0);
        } finally {
            for (final MockServer server : servers) {
                server.close();
            }
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
            ResourceLeakDetector.setLevel(level);
        }
    }
}
