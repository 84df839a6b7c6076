// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.transport.EngineLoop;
import io.carillon.service.http.HttpListener;
import io.carillon.service.http.HttpSecrets;
import io.carillon.service.process.ListenAddress;
import io.carillon.sidecar.admin.AdminService;
import io.carillon.sidecar.admin.HealthChecks;
import io.carillon.sidecar.admin.ServerCondition;
import io.carillon.sidecar.monitor.Monitor;
import io.carillon.wsrep.options.ProviderOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever a load balancer sends, it gets the answer, and nobody keeps it from others. The time limit turns a hang into a failure. */
@Timeout(60)
final class SidecarHttpTest {
    private static final String SYNCED = "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: 32\r\n\r\n"
        + "Galera cluster node is synced.\r\n";

    private volatile String trouble;
    private volatile String unready;
    private volatile String notWriter;
    private HttpOptions.Silence silence = HttpOptions.Silence.WHEN_CHECKS_AGREE;
    private SidecarHttp server;
    private InetSocketAddress address;
    private final EngineLoop engine = EngineLoop.start("engine");
    private final Monitor monitor = new Monitor(new AdminService(engine, () -> null, null), this::checks);

    private HealthChecks checks() {
        return new HealthChecks(trouble, null, unready, notWriter, ServerCondition.ABSENT);
    }

    private SidecarHttp start(final String host, final int port) {
        return SidecarHttp.start(new HttpOptions(new ListenAddress(host, port), new HttpSecrets("", null, null, null), silence),
            this::checks, monitor);
    }

    @BeforeEach
    @Timeout(60)
    void start() {
        server = start("0.0.0.0", 0);
        address = listening(server);
    }

    @AfterEach
    void close() {
        server.close();
        monitor.close();
        engine.close();
    }

    private static InetSocketAddress listening(final SidecarHttp server) {
        while (server.boundAddress() == null) {
            assertFalse(Thread.interrupted(), "the test has timed out");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return server.boundAddress();
    }

    private Socket connect() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), address.getPort());
    }

    /** Sends and reads to the end, without ending its own side before. */
    private String ask(final String request) throws IOException {
        try (Socket client = connect()) {
            client.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return answer(client);
        }
    }

    private static String answer(final Socket client) throws IOException {
        return new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET / HTTP/1.0\r\n\r\n", "GET / HTTP/1.1\r\nHost: db1\r\nUser-Agent: x\r\n\r\n", "OPTIONS / HTTP/1.0\r\n\r\n",
        "GET /any/path?with=query HTTP/1.0\r\n", "POST / HTTP/1.1\r\nContent-Length: 5\r\n\r\nhello", "GET /\n", "\r\n", "", "HEAD",
        "HEADS / x\n", "\u0016\u0003\u0001\u0002\u0000 a handshake of TLS"})
    void everyRequestGetsTheAnswer(final String request) throws IOException {
        assertEquals(SYNCED, ask(request));
    }

    @Test
    void headHasNoBody() throws IOException {
        assertEquals(SYNCED.substring(0, SYNCED.indexOf("Galera")), ask("HEAD / HTTP/1.1\r\nHost: db1\r\n\r\n"));
    }

    @Test
    void headMayComeInPieces() throws IOException {
        try (Socket client = connect()) {
            client.setTcpNoDelay(true);
            for (final byte each : "HEAD / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII)) {
                client.getOutputStream().write(each);
            }
            assertTrue(answer(client).endsWith("\r\n\r\n"));
        }
    }

    @Test
    void aServerThatTakesNoClientsSaysWhy() throws IOException {
        trouble = "The server is read-only.";
        assertEquals("HTTP/1.1 503 Service Unavailable\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: 61\r\n\r\n"
            + "Galera cluster node is not synced. The server is read-only.\r\n", ask("GET / HTTP/1.0\r\n\r\n"));
        trouble = null;
        assertEquals(SYNCED, ask("GET / HTTP/1.0\r\n\r\n"));
    }

    @Test
    void whoEndsHisSideGetsTheAnswerAtOnce() throws IOException {
        try (Socket client = connect()) {
            client.shutdownOutput();
            assertEquals(SYNCED, answer(client));
        }
    }

    @Test
    void whoSendsWithoutEndIsDropped() throws IOException {
        try (Socket client = connect()) {
            final byte[] much = new byte[1 << 16];
            long sent = 0;
            try {
                while (true) {
                    client.getOutputStream().write(much);
                    sent += much.length;
                }
            } catch (final IOException dropped) {
                assertTrue(sent < 64 << 20, sent + " bytes were taken: " + dropped);
            }
        }
        assertEquals(SYNCED, ask("GET / HTTP/1.0\r\n\r\n"));
    }

    @Test
    void manyWhoSayNothingKeepNobodyOut() throws IOException {
        final List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 3 * HttpListener.WAITING_MAX; i++) {
                silent.add(connect());
            }
            assertEquals(SYNCED, ask("GET / HTTP/1.0\r\n\r\n"));
            for (final Socket each : silent) {
                assertEquals(SYNCED, answer(each)); // also those that had to make room
            }
        } finally {
            for (final Socket each : silent) {
                each.close();
            }
        }
    }

    @Test
    void aTakenAddressIsTriedUntilItIsFree() throws IOException {
        final SidecarHttp second;
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            second = start("127.0.0.1", taken.getLocalPort());
            address = new InetSocketAddress(InetAddress.getLoopbackAddress(), taken.getLocalPort());
            while (!second.isTakenSaid()) {
                assertFalse(Thread.interrupted(), "the test has timed out");
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
        }
        try {
            assertEquals(address, listening(second));
            assertEquals(SYNCED, ask("GET / HTTP/1.0\r\n\r\n"));
        } finally {
            second.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/metrics", "/api/status", "/api/curves", "/api/events", "/ui"})
    void aPortThatWasOpenedForBalancersShowsNothingMore(final String path) throws IOException {
        assertEquals(SYNCED, ask("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n"));
    }

    @Test
    void healthChecksNeedNoTokenAndThenGiveNoReasons() throws IOException {
        assertReply(200, "This node is the writer.", ask("GET /writer HTTP/1.0\r\n\r\n"));
        unready = "The node is draining.";
        notWriter = unready;
        assertReply(503, "This node is not the writer.", ask("OPTIONS /writer?a=b HTTP/1.0\r\n\r\n"));
        assertReply(503, "The node is not ready.", ask("GET http://db1:9200/ready HTTP/1.1\r\n\r\n"));
        assertReply(200, "The node is live.", ask("GET /live HTTP/1.0\r\n\r\n"));
    }

    private static void assertReply(final int status, final String text, final String reply) {
        assertTrue(reply.startsWith("HTTP/1.1 " + status) && reply.contains("\r\n\r\n" + text), reply);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/writer/", "//writer", "/Writer", "writer", "/writer%20", "/%2Fwriter", "/api/writer", "/write", "/writter",
        "/writers", "/READY", "/readyz", "/live/", "/writer\n", "/writer and more"})
    void aNearMissDoesNotPass(final String target) throws IOException {
        assertReply(404, "The health checks are", ask("GET " + target + " HTTP/1.0\r\n\r\n"));
    }

    /** Sends {@code early}, sees that the usual time for silence brings no answer, and sends {@code late}. */
    private String askLate(final String early, final String late) throws IOException {
        try (Socket client = connect()) {
            client.getOutputStream().write(early.getBytes(StandardCharsets.US_ASCII));
            client.setSoTimeout(300);
            assertThrows(SocketTimeoutException.class, () -> client.getInputStream().read());
            client.setSoTimeout(0);
            client.getOutputStream().write(late.getBytes(StandardCharsets.US_ASCII));
            return answer(client);
        }
    }

    @Test
    void aLateRequestGetsItsOwnAnswer() throws IOException {
        notWriter = "Another node is the writer.";
        assertReply(503, "This node is not the writer.", askLate("", "GET /writer HTTP/1.0\r\n\r\n"));
        assertReply(503, "This node is not the writer.", askLate("GET /w", "riter HTTP/1.0\r\n\r\n"));
        trouble = "The server is a donor.";
        assertReply(200, "The node is live.", askLate("", "GET /live HTTP/1.0\r\n\r\n"));
    }

    @Test
    void clientsOfClustercheckPassBesideTheWriter() throws IOException {
        notWriter = "Another node is the writer.";
        assertEquals(SYNCED, ask(""));
        assertEquals(SYNCED, ask("\n"));
        assertEquals(SYNCED, ask("GET /\n"));
        assertEquals(SYNCED, ask("GET /alive HTTP/1.0\r\n"));
        whoEndsHisSideGetsTheAnswerAtOnce();
    }

    @ParameterizedTest
    @CsvSource({"YES, Another node is the writer., 200", "no, , 408", "Auto, , 200"})
    void anOptionDecidesHowSilenceIsAnswered(final String value, final String whyNotWriter, final int status) throws Exception {
        final ProviderOptions options = new ProviderOptions();
        options.initialise("carillon.http.answer_silence=" + value);
        silence = Objects.requireNonNull(HttpOptions.of(options)).silence();
        notWriter = whyNotWriter;
        try (SidecarHttp local = start("127.0.0.1", 0)) {
            address = listening(local);
            assertReply(status, "", ask(""));
        }
    }

    @Test
    void onLoopbackTheRoutesAnswerAlsoWithoutAServer() throws IOException {
        try (SidecarHttp local = start("127.0.0.1", 0)) {
            address = listening(local);
            assertEquals(SYNCED, ask("GET /health HTTP/1.0\r\n"));
            assertEquals(SYNCED.replace("Connection:", "Refresh: 1\r\nConnection:"), ask(""));
            unready = "The node is draining.";
            assertTrue(ask("GET /live HTTP/1.0\r\n\r\n").startsWith("HTTP/1.1 200 "));
            assertTrue(ask("OPTIONS /ready HTTP/1.0\r\n\r\n").matches("(?s)HTTP/1.1 503 .*\r\n\r\nThe node is draining.\n"));
            assertTrue(ask("GET /metrics HTTP/1.0\r\n\r\n").contains("\ncarillon_server_up 0.0\n"));
            assertTrue(ask("GET /api/status HTTP/1.0\r\n\r\n").contains("\"sentence\":\"This node has no server, and takes no writes.\""));
            assertTrue(ask("GET /ui HTTP/1.0\r\n\r\n").matches("(?s).*Content-Security-Policy: default-src 'none'.*uPlot.*"));
        }
    }

    @Test
    void anEngineThatHangsIsSaidSo() throws IOException {
        final CompletableFuture<Void> continued = new CompletableFuture<>();
        engine.execute(continued::join);
        try (SidecarHttp local = start("127.0.0.1", 0)) {
            address = listening(local);
            assertTrue(ask("GET /api/status HTTP/1.0\r\n\r\n").contains("This node's sidecar hangs, and the node takes no writes."));
        } finally {
            continued.complete(null);
        }
    }
}
