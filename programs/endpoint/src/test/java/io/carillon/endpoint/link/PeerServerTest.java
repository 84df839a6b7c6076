// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.cluster.ClusterFeed;
import io.carillon.endpoint.cluster.PeerFeeds;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who is not an endpoint of the cluster gets nothing from the port for endpoints, and hears why where it can be told. */
@Timeout(60)
class PeerServerTest {
    private static final PeerStream.Limits LIMITS = new PeerStream.Limits(10_000, 10_000);
    private static final PeerStream.Limits IMPATIENT = new PeerStream.Limits(200, 10_000);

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

    private static byte[] greeting(final int newest, final int oldest) {
        return ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN).put("CARILLON".getBytes(StandardCharsets.US_ASCII)).putInt(newest)
            .putInt(oldest).array();
    }

    private static byte[] wants(final String what) {
        final byte[] text = what.getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(12 + text.length).order(ByteOrder.LITTLE_ENDIAN).putInt(text.length).putLong(PeerStream.WANTS).put(text)
            .array();
    }

    /** What the port answers to {@code bytes}, until it closes. */
    private static byte[] answer(final PeerServer peers, final byte[] bytes) throws IOException {
        try (Socket socket = new Socket(peers.address().getAddress(), peers.address().getPort())) {
            socket.getOutputStream().write(bytes);
            final ByteArrayOutputStream answer = new ByteArrayOutputStream();
            try {
                socket.getInputStream().transferTo(answer);
            } catch (final SocketException e) {
                assertEquals("Connection reset", e.getMessage(), "how a port closes that has left bytes unread");
            }
            return answer.toByteArray();
        }
    }

    private String refusal(final PeerTls here, final PeerServer peers) {
        return assertThrows(ExecutionException.class, () -> bed.open(new MemberLinks(bed.server, here, LIMITS),
            LinkBed.member(false, LinkBed.text(peers.address())))).getCause().getMessage();
    }

    @Test
    void aCertificateOfAnotherAuthorityIsRefusedByBothSides() throws Exception {
        final X509Bundle own = LinkBed.authority("own");
        final X509Bundle other = LinkBed.authority("other");
        final PeerServer peers = new PeerServer(LinkBed.loopback(), bed.server, bed.certificates("there", own, own), bed.loops, LIMITS);
        final String byClient = refusal(bed.certificates("stranger", other, other), peers);
        assertTrue(byClient.contains(LinkBed.text(peers.address())) && byClient.endsWith("of no CA that is trusted here"), byClient);
        final String byServer = refusal(bed.certificates("intruder", other, own), peers);
        assertTrue(byServer.contains(LinkBed.text(peers.address())) && byServer.contains("ended the TLS handshake"), byServer);
    }

    /** In TLS 1.3 it learns that only behind its own handshake: when it reads, or already when it writes. */
    @Test
    void whoShowsNoCertificateGetsNothing() throws Exception {
        final X509Bundle own = LinkBed.authority("own");
        final PeerServer peers = new PeerServer(LinkBed.loopback(), bed.server, bed.certificates("there", own, own), bed.loops, LIMITS);
        final SSLContext tls = SSLContext.getInstance("TLSv1.3");
        tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        try (Socket socket = tls.getSocketFactory().createSocket(peers.address().getAddress(), peers.address().getPort())) {
            assertThrows(IOException.class, () -> {
                socket.getOutputStream().write(greeting(1, 1));
                socket.getInputStream().read();
            });
        }
    }

    @Test
    void linksEndWithTheEndpointBetween() throws Exception {
        final PeerServer peers = new PeerServer(LinkBed.loopback(), bed.server, null, bed.loops, LIMITS);
        final LinkBed.Opened opened = bed.open(new MemberLinks(bed.server), LinkBed.member(false, LinkBed.text(peers.address())));
        try (SocketChannel server = bed.accept()) {
            assertEquals(1, peers.connections());
            peers.close();
            opened.received().awaitEnd();
            assertEquals("", LinkBed.read(server, 1));
        }
    }

    @Test
    void clearTextIsRefusedWhereTlsIsSpoken() throws Exception {
        final X509Bundle own = LinkBed.authority("own");
        final PeerServer peers = new PeerServer(LinkBed.loopback(), bed.server, bed.certificates("there", own, own), bed.loops, LIMITS);
        assertEquals("no connection through the endpoint at " + LinkBed.text(peers.address()) + ": it closed the connection",
            refusal(null, peers));
        final byte[] answer = answer(peers, "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertTrue(answer.length < 16, () -> Arrays.toString(answer));
    }

    @Test
    void tlsIsRefusedWhereClearTextIsSpoken() throws Exception {
        final X509Bundle own = LinkBed.authority("own");
        final PeerServer peers = new PeerServer(LinkBed.loopback(), bed.server, null, bed.loops, LIMITS);
        assertEquals("no connection through the endpoint at " + LinkBed.text(peers.address()) + ": it does not speak TLS",
            refusal(bed.certificates("here", own, own), peers));
    }

    /** Another program, half a greeting, a version that is too new or too old, and silence. */
    @Test
    void strangersGetTheGreetingOnly() throws Exception {
        final PeerServer peers = new PeerServer(LinkBed.loopback(), bed.server, null, bed.loops, IMPATIENT);
        final byte[] greeting = greeting(3, 3);
        assertArrayEquals(greeting, answer(peers, "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII)));
        assertArrayEquals(greeting, answer(peers, Arrays.copyOf(greeting, 10)));
        assertArrayEquals(greeting, answer(peers, greeting(9, 8)));
        assertArrayEquals(greeting, answer(peers, greeting(2, 1)));
        assertArrayEquals(greeting, answer(peers, new byte[0]));
    }

    @Test
    void aNewerVersionThatKnowsThisOneIsServed() throws Exception {
        final PeerServer peers = new PeerServer(LinkBed.loopback(), bed.server, null, bed.loops, LIMITS);
        try (Socket socket = new Socket(peers.address().getAddress(), peers.address().getPort())) {
            socket.getOutputStream().write(greeting(9, 1));
            socket.getOutputStream().write(wants("SERVER"));
            bed.accept().close();
            final ByteBuffer answer = ByteBuffer.wrap(socket.getInputStream().readAllBytes()).order(ByteOrder.LITTLE_ENDIAN);
            assertEquals(System.getProperty("user.name").length(), answer.getInt(16));
            assertEquals(PeerStream.OPENED, answer.getLong(20));
        }
    }

    @Test
    void whatIsWantedByLaterVersionsIsRefused() throws Exception {
        final PeerServer peers = new PeerServer(LinkBed.loopback(), bed.server, null, bed.loops, LIMITS);
        try (Socket socket = new Socket(peers.address().getAddress(), peers.address().getPort())) {
            socket.getOutputStream().write(greeting(9, 2));
            socket.getOutputStream().write(wants("MORE"));
            assertEquals(PeerStream.REFUSED, notice(socket).getLong(20));
        }
    }

    /** What the port says until it closes: its greeting and a notice. */
    private static ByteBuffer notice(final Socket socket) throws IOException {
        return ByteBuffer.wrap(socket.getInputStream().readAllBytes()).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** The sidecar's socket is reached; it is no client of the server. */
    @Test
    void theFeedOfTheSidecarIsLent() throws Exception {
        final X509Bundle own = LinkBed.authority("own");
        final PeerServer peers = new PeerServer(LinkBed.loopback(), bed.server, bed.certificates("there", own, own), bed.loops, LIMITS);
        final MemberLinks links = new MemberLinks(bed.server, bed.certificates("here", own, own), LIMITS);
        final EventLoop loop = bed.loops.next();
        final ReceivingHandler received = new ReceivingHandler();
        final String refusal = assertThrows(ExecutionException.class, () -> links.open(LinkBed.text(peers.address()), loop, received).get())
            .getCause().getMessage();
        assertTrue(refusal.endsWith("no connection to the socket " + bed.feed + ": there is no such file"), refusal);
        try (ServerSocketChannel sidecar = ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(bed.feed))) {
            final PeerFeeds.Stream stream = links.open(LinkBed.text(peers.address()), loop, received).get();
            try (SocketChannel endpoint = sidecar.accept()) {
                loop.execute(() -> {
                    stream.write(Unpooled.copiedBuffer("question", StandardCharsets.UTF_8));
                    stream.flush();
                });
                assertEquals("question", LinkBed.read(endpoint, 8));
                LinkBed.write(endpoint, "answer");
                assertEquals("answer", new String(received.await(6), StandardCharsets.UTF_8));
                assertEquals(0, peers.connections());
            }
            received.awaitEnd();
        }
    }

    @Test
    void questionsAboutSessionsAreAnswered() throws Exception {
        final X509Bundle own = LinkBed.authority("own");
        final PeerServer peers = new PeerServer(LinkBed.loopback(), bed.server, bed.certificates("there", own, own), bed.loops, LIMITS);
        final MemberLinks links = new MemberLinks(bed.server, bed.certificates("here", own, own), LIMITS);
        final String address = LinkBed.text(peers.address());
        peers.answers(question -> "7".equals(question) ? List.of("one", "another") : List.of());
        assertEquals(List.of("one", "another"), links.ask(address, bed.loops.next(), "7").get());
        assertEquals(List.of(), links.ask(address, bed.loops.next(), "8").get());
        assertThrows(ExecutionException.class, () -> new MemberLinks(bed.server).ask(address, bed.loops.next(), "7").get());
    }

    /** One that starts while its own node is down. */
    @Test
    void anEndpointFollowsTheSidecarOfAnotherMember() throws Exception {
        final X509Bundle own = LinkBed.authority("own");
        final PeerServer peers = new PeerServer(LinkBed.loopback(), bed.server, bed.certificates("there", own, own), bed.loops, LIMITS);
        final Path state = Files.createDirectory(directory.resolve("state"));
        Files.writeString(state.resolve("endpoint.peers"), "{\"node\":\"a\",\"endpoints\":[\"" + LinkBed.text(peers.address()) + "\"]}");
        try (ServerSocketChannel sidecar = ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(bed.feed)); ClusterFeed feed = new ClusterFeed(state)) {
            final CompletableFuture<Integer> number = new CompletableFuture<>();
            feed.onChange(() -> {
                if (feed.view().isPrimary()) {
                    number.complete((int) feed.view().number());
                }
            });
            feed.borrowsFrom(new MemberLinks(bed.server, bed.certificates("here", own, own), LIMITS));
            Thread.ofVirtual().start(() -> greetAll(sidecar, "{\"view\":{\"history\":\"" + new UUID(0, 1)
                + "\",\"number\":7,\"primary\":true,\"writer\":\"\",\"members\":[]}}\n"));
            assertEquals(7, number.get());
        }
    }

    /** An endpoint that is not answered soon connects again. */
    private static void greetAll(final ServerSocketChannel sidecar, final String line) {
        while (sidecar.isOpen()) {
            try {
                LinkBed.write(sidecar.accept(), line);
            } catch (final IOException ended) {
                assertTrue(!sidecar.isOpen() || "Broken pipe".equals(ended.getMessage()), ended::toString);
            }
        }
    }

    @Test
    void anEndpointFromBeforeTheFirstReleaseIsToBeUpgradedToThat() throws Exception {
        try (ServerSocket old = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            final var opened = new MemberLinks(bed.server).open("127.0.0.1:" + old.getLocalPort(), bed.loops.next(),
                new ReceivingHandler());
            try (Socket socket = old.accept()) {
                socket.getOutputStream().write(greeting(2, 1));
                final byte[] said = socket.getInputStream().readNBytes(16);
                assertArrayEquals(greeting(3, 3), said, "the old one refuses that, too");
                final String refusal = assertThrows(ExecutionException.class, opened::get).getCause().getMessage();
                assertTrue(refusal.contains("speaks versions 1 to 2") && refusal.endsWith("upgrade it to 1.0.0 first"), refusal);
            }
        }
    }

    /** One that accepts, opens and then hangs, as a machine that lost its power. */
    @Test
    void aSilentPeerIsGivenUp() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            final MemberLinks links = new MemberLinks(bed.server, null, new PeerStream.Limits(10_000, 150));
            final CompletableFuture<Socket> accepted = CompletableFuture.supplyAsync(() -> {
                try {
                    final Socket socket = silent.accept();
                    socket.getOutputStream().write(ByteBuffer.allocate(28).order(ByteOrder.LITTLE_ENDIAN).put(greeting(3, 1)).putInt(0)
                        .putLong(PeerStream.OPENED).array());
                    return socket;
                } catch (final IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            final LinkBed.Opened opened = bed.open(links, LinkBed.member(false, "127.0.0.1:" + silent.getLocalPort()));
            opened.received().awaitEnd();
            accepted.get().close();
        }
    }

    /** Signs of life keep it open for longer than the limit. */
    @Test
    @Tag("full")
    void anIdleLinkStaysOpen() throws Exception {
        final PeerStream.Limits limits = new PeerStream.Limits(10_000, 1000);
        final LinkBed.Opened opened = bed.open(LinkBed.Way.CLEAR, limits);
        try (SocketChannel server = bed.accept()) {
            opened.loop().schedule(() -> { }, 3 * limits.silentMs(), TimeUnit.MILLISECONDS).get();
            opened.write("here");
            assertEquals("here", LinkBed.read(server, 4));
        }
    }

    @Test
    void withoutCertificatesOnlyLoopbackIsServed() {
        final InetSocketAddress all = new InetSocketAddress("0.0.0.0", 0);
        final String message = assertThrows(IllegalArgumentException.class, () -> new PeerServer(all, bed.server, bed.loops)).getMessage();
        assertTrue(message.startsWith("0.0.0.0:0 is not a loopback address"), message);
    }

    @Test
    void aTakenPortIsNamed() throws Exception {
        final PeerServer first = new PeerServer(LinkBed.loopback(), bed.server, bed.loops);
        final String message = assertThrows(IOException.class, () -> new PeerServer(first.address(), bed.server, bed.loops)).getMessage();
        assertEquals("cannot listen for other endpoints at " + LinkBed.text(first.address()) + ": Address already in use", message);
        first.close();
        new PeerServer(first.address(), bed.server, bed.loops).close();
    }
}
