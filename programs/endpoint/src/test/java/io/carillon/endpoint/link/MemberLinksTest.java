// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.link.LinkBed.Opened;
import io.carillon.endpoint.link.LinkBed.Way;
import io.carillon.wsrep.ClusterMember;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Links to the own server, and through another endpoint with and without TLS, must look the same. */
@Timeout(60)
class MemberLinksTest {
    private static final int MANY = 6 << 20;
    /** Buffers of the system and of both ends; what is beyond them must wait where it comes from. */
    private static final int BUFFERS_MAX = 24 << 20;
    /** A writer counts as stopped when so many waits brought no room: together they are longer than what makes a silent peer a dead one. */
    private static final int WAITS = 60;
    private static final long WAIT_MS = 20;
    private static final int RACES = 2000;
    private static final PeerStream.Limits IMPATIENT = new PeerStream.Limits(10_000, 1000);
    private static final PeerStream.Limits LIMITS = new PeerStream.Limits(10_000, 10_000);

    @TempDir
    private Path directory;
    private LinkBed bed;

    @BeforeEach
    void begin() throws IOException {
        bed = new LinkBed(directory);
    }

    @AfterEach
    void end() throws IOException {
        bed.close();
    }

    private static byte[] random(final int length, final long seed) {
        final byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @EnumSource
    void bytesOfAllSizesArriveInOrder(final Way way) throws Exception {
        final Opened opened = bed.open(way, LIMITS);
        final byte[] there = random(MANY, 1);
        final byte[] back = random(MANY, 2);
        try (SocketChannel server = bed.accept()) {
            final CompletableFuture<Void> sent = CompletableFuture.runAsync(() -> writePieces(server, back));
            final Random sizes = new Random(3);
            int from = 0;
            while (from < there.length) {
                final int to = Math.min(there.length, from + 1 + sizes.nextInt(1 << sizes.nextInt(20)));
                opened.write(Arrays.copyOfRange(there, from, to));
                from = to;
            }
            final ByteBuffer read = ByteBuffer.allocate(MANY);
            while (read.hasRemaining()) {
                assertTrue(server.read(read) >= 0, "the link ended early");
            }
            assertArrayEquals(there, read.array());
            assertArrayEquals(back, opened.received().await(MANY));
            sent.get();
        }
    }

    @Test
    void aShortAnswerKeepsNoLargeBuffer() throws Exception {
        final Opened opened = bed.open(Way.LOCAL, LIMITS);
        try (SocketChannel server = bed.accept()) {
            LinkBed.write(server, "ok");
            opened.received().await(2);
            assertEquals(2, opened.received().room());
        }
    }

    @Test
    void aLinkInReserveTakesAConnectionOfTheServerOnlyWhenItIsUsed() throws Exception {
        final PeerServer peers = new PeerServer(LinkBed.loopback(), bed.server, null, bed.loops, LIMITS);
        final ClusterMember member = LinkBed.member(false, LinkBed.text(peers.address()));
        final MemberLinks links = new MemberLinks(bed.server, null, LIMITS);
        final EventLoop loop = bed.loops.next();
        final Callable<Boolean> awaitsOne = () -> links.reserve(loop).keepOnly(List.of(member.endpoint())).isEmpty();
        loop.execute(() -> links.refill(loop, List.of(member)));
        while (loop.submit(awaitsOne).get()) {
            assertFalse(Thread.interrupted(), "the test has timed out");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        assertEquals(0, peers.connections());

        final ReceivingHandler received = new ReceivingHandler();
        new Opened(loop.submit(() -> links.open(member, Vouching.NONE, loop, received)).get().get(), received, loop).write("there");
        try (SocketChannel server = bed.accept()) {
            assertEquals("there", LinkBed.read(server, 5));
            assertEquals(1, peers.connections());
            assertNull(loop.submit(() -> links.reserve(loop).take(member.endpoint())).get(), "it was the one in reserve");
        }
    }

    private static void writePieces(final SocketChannel to, final byte[] bytes) {
        final Random sizes = new Random(4);
        final ByteBuffer all = ByteBuffer.wrap(bytes);
        try {
            while (all.position() < bytes.length) {
                all.limit(Math.min(bytes.length, all.position() + 1 + sizes.nextInt(1 << sizes.nextInt(20))));
                while (all.hasRemaining()) {
                    to.write(all);
                }
            }
        } catch (final IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLinkGoesOnWithTls(final Way way) throws Exception {
        final Opened clear = bed.open(way, LIMITS);
        final EmbeddedChannel tls = new EmbeddedChannel(SslContextBuilder.forServer(LinkBed.authority("server").toKeyManagerFactory())
            .build().newHandler(ByteBufAllocator.DEFAULT));
        final byte[] sent = random(100_000, 6);
        try (SocketChannel server = bed.accept()) {
            clear.write("clear");
            final ServerLink link = clear.loop().submit(() -> EncryptedLink.begin(clear.link(), clear.received())).get();
            new Opened(link, clear.received(), clear.loop()).write(sent);
            assertEquals("clear", LinkBed.read(server, 5));
            int echoed = 0;
            while (echoed < sent.length) {
                final ByteBuffer records = ByteBuffer.allocate(1000);
                assertTrue(server.read(records) > 0, "the link ended early");
                tls.writeInbound(Unpooled.wrappedBuffer(records.flip()));
                for (ByteBuf bytes = tls.readInbound(); bytes != null; bytes = tls.readInbound()) {
                    echoed += bytes.readableBytes();
                    tls.writeOutbound(bytes);
                }
                for (ByteBuf bytes = tls.readOutbound(); bytes != null; bytes = tls.readOutbound()) {
                    writePieces(server, ByteBufUtil.getBytes(bytes));
                    bytes.release();
                }
            }
            assertArrayEquals(sent, clear.received().await(sent.length));
        }
        clear.received().awaitEnd();
        tls.finishAndReleaseAll();
    }

    /** A greeting and nothing else, as "too many connections" is. */
    @ParameterizedTest
    @EnumSource
    void lastWordsOfAServerArrive(final Way way) throws Exception {
        final CompletableFuture<Void> served = CompletableFuture.runAsync(() -> {
            try (SocketChannel server = bed.accept()) {
                LinkBed.write(server, "too many connections");
            } catch (final IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        });
        final Opened opened = bed.open(way, LIMITS);
        assertEquals("too many connections", new String(opened.received().await(20)));
        opened.received().awaitEnd();
        served.get();
    }

    /** The event loop can connect, and read to the server's end, before the thread that opens the link runs again. */
    @Test
    void lastWordsOfAServerArriveHoweverTheThreadsRun() throws Exception {
        final CompletableFuture<Void> served = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < RACES; i++) {
                try (SocketChannel server = bed.accept()) {
                    LinkBed.write(server, "no");
                } catch (final IOException e) {
                    throw new java.io.UncheckedIOException(e);
                }
            }
        });
        for (int i = 0; i < RACES; i++) {
            final Opened opened = bed.open(Way.LOCAL, LIMITS);
            opened.received().awaitEnd();
            assertEquals(2, opened.received().size(), "bytes on link " + i);
        }
        served.get();
    }

    @ParameterizedTest
    @EnumSource
    void lastWordsOfAClientArrive(final Way way) throws Exception {
        final Opened opened = bed.open(way, LIMITS);
        try (SocketChannel server = bed.accept()) {
            opened.write("quit");
            opened.loop().execute(opened.link()::close);
            assertEquals("quit", LinkBed.read(server, 5));
        }
        opened.received().awaitEnd();
    }

    /** The sidecar notes a write set before its server answers, so an answer must never be seen with an older seqno. */
    @ParameterizedTest
    @EnumSource
    void seqnosAreNotBelowTheAnswers(final Way way) throws Exception {
        final Opened opened = bed.open(way, LIMITS);
        final List<String> early = new ArrayList<>();
        final ByteBuffer pending = ByteBuffer.allocate(1 << 20);
        opened.loop().submit(() -> opened.received().onRead(piece -> {
            pending.put(piece).flip();
            while (pending.remaining() >= Integer.BYTES) {
                final int acknowledged = pending.getInt();
                if (opened.link().certified() < acknowledged) {
                    early.add(acknowledged + " came with " + opened.link().certified());
                }
            }
            pending.compact();
        })).get();
        final int answers = 20_000;
        try (SocketChannel server = bed.accept()) {
            for (int i = 0; i < answers; i++) {
                bed.cluster.certified = i;
                server.write(ByteBuffer.allocate(Integer.BYTES).putInt(i).flip());
            }
            opened.received().await(answers * Integer.BYTES);
        }
        assertEquals(List.of(), early);
        assertEquals(answers - 1, opened.link().certified());
    }

    @ParameterizedTest
    @EnumSource
    void bytesWaitUntilTheServerHasCommitted(final Way way) throws Exception {
        final Opened opened = bed.open(way, LIMITS);
        try (SocketChannel server = bed.accept()) {
            opened.loop().execute(() -> {
                opened.link().write(Unpooled.copiedBuffer("before ", java.nio.charset.StandardCharsets.UTF_8));
                opened.link().awaitReleased(7);
            });
            opened.write("after ");
            opened.write("that");
            final ScriptedCluster.Asked asked = bed.cluster.asked.take();
            assertEquals(7, asked.seqno());
            assertEquals(LocalServer.RELEASE_MS, asked.timeoutMs());
            assertEquals("before ", LinkBed.read(server, 7));
            server.configureBlocking(false);
            assertEquals(0, server.read(ByteBuffer.allocate(1)), "bytes came before the commit");
            server.configureBlocking(true);
            asked.answer().complete(true);
            assertEquals("after that", LinkBed.read(server, 10));
            LinkBed.write(server, "x");
            opened.received().await(1);
            assertFalse(opened.loop().submit(opened.link()::isBehind).get());
        }
    }

    /** What {@link ServerLink#certified} says before anything was read. */
    @ParameterizedTest
    @EnumSource
    void nothingWaitsForNoSeqno(final Way way) throws Exception {
        final Opened opened = bed.open(way, LIMITS);
        try (SocketChannel server = bed.accept()) {
            opened.loop().execute(() -> opened.link().awaitReleased(opened.link().certified()));
            opened.write("now");
            assertEquals("now", LinkBed.read(server, 3));
            assertTrue(bed.cluster.asked.isEmpty());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aServerThatStaysBehindGetsTheBytesAndIsSaidToBe(final Way way) throws Exception {
        final Opened opened = bed.open(way, LIMITS);
        try (SocketChannel server = bed.accept()) {
            opened.loop().execute(() -> opened.link().awaitReleased(7));
            opened.write("late");
            bed.cluster.asked.take().answer().complete(false);
            assertEquals("late", LinkBed.read(server, 4));
            LinkBed.write(server, "x");
            opened.received().await(1);
            assertTrue(opened.loop().submit(opened.link()::isBehind).get());
        }
    }

    @ParameterizedTest
    @EnumSource
    void anEndWhileBytesWaitIsAnEnd(final Way way) throws Exception {
        final Opened opened = bed.open(way, LIMITS);
        final SocketChannel server = bed.accept();
        opened.loop().execute(() -> opened.link().awaitReleased(7));
        opened.write("never");
        final ScriptedCluster.Asked asked = bed.cluster.asked.take();
        server.close();
        opened.received().awaitEnd();
        asked.answer().complete(true);
    }

    /** And a peer that reads nothing for long is not taken for a dead one. */
    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aServerThatReadsNothingStopsTheWriter(final Way way) throws Exception {
        final Opened opened = bed.open(way, IMPATIENT);
        final EventLoop loop = opened.loop();
        try (SocketChannel server = bed.accept()) {
            final byte[] piece = random(64 << 10, 5);
            int written = 0;
            int blocked = 0;
            while (blocked < WAITS) {
                final boolean takes = loop.submit(() -> {
                    if (opened.link().channel().isWritable()) {
                        opened.link().write(Unpooled.wrappedBuffer(piece));
                        opened.link().flush();
                        return true;
                    }
                    return false;
                }).get();
                written += takes ? piece.length : 0;
                blocked = takes ? 0 : blocked + 1;
                assertTrue(written < BUFFERS_MAX, "nothing stopped the writer");
                if (!takes) {
                    loop.schedule(() -> { }, WAIT_MS, TimeUnit.MILLISECONDS).get();
                }
            }
            assertFalse(opened.received().hasEnded(), "a slow server is not a dead one");
            final ByteBuffer read = ByteBuffer.allocate(written);
            while (read.hasRemaining()) {
                assertTrue(server.read(read) >= 0, "the link ended early");
            }
            for (int i = 0; i < written; i += piece.length) {
                assertArrayEquals(piece, Arrays.copyOfRange(read.array(), i, i + piece.length));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aClientThatReadsNothingStopsTheServer(final Way way) throws Exception {
        final Opened opened = bed.open(way, IMPATIENT);
        opened.loop().submit(() -> opened.link().autoRead(false)).get();
        try (SocketChannel server = bed.accept()) {
            server.configureBlocking(false);
            int written = 0;
            int blocked = 0;
            while (blocked < WAITS) {
                final int taken = server.write(ByteBuffer.allocate(64 << 10));
                written += taken;
                blocked = taken > 0 ? 0 : blocked + 1;
                assertTrue(written < BUFFERS_MAX, "nothing stopped the server");
                if (taken == 0) {
                    opened.loop().schedule(() -> { }, WAIT_MS, TimeUnit.MILLISECONDS).get();
                }
            }
            assertTrue(opened.received().size() < 1 << 20, "it read on: " + opened.received().size());
            assertFalse(opened.received().hasEnded());
            opened.loop().execute(() -> opened.link().autoRead(true));
            assertEquals(written, opened.received().await(written).length);
        }
    }

    /** Its queue has room for two; the others are refused for a moment. */
    @Test
    void aServerWhoseQueueIsFullIsAskedAgain() throws Exception {
        final MemberLinks links = new MemberLinks(bed.server);
        final List<io.netty.util.concurrent.Future<ServerLink>> all = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            all.add(links.open(LinkBed.member(true, ""), Vouching.NONE, bed.loops.next(), new ReceivingHandler()));
        }
        for (int i = 0; i < all.size(); i++) {
            assertNotNull(bed.accept());
        }
        for (final io.netty.util.concurrent.Future<ServerLink> link : all) {
            assertNotNull(link.get());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aServerThatIsGoneIsNamed(final Way way) throws Exception {
        bed.stopServer();
        final String message = assertThrows(ExecutionException.class, () -> bed.open(way, LIMITS)).getCause().getMessage();
        assertTrue(message.endsWith("no connection to the socket " + bed.socket + ": there is no such file"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "127.0.0.1", "127.0.0.1:x", "127.0.0.1:0", "127.0.0.1:70000", "198.51.100.1:4569"})
    void anAddressThatCannotBeIsNamed(final String address) {
        final MemberLinks links = new MemberLinks(bed.server);
        final Throwable failure = assertThrows(ExecutionException.class, () -> bed.open(links, LinkBed.member(false, address))).getCause();
        assertEquals(ConnectException.class, failure.getClass());
        assertTrue(failure.getMessage().contains(address.isEmpty() ? "node2" : address), failure.getMessage());
    }
}
