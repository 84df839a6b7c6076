// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who gets what from a listener, and what a client can cost it. The time limit turns a hang into a failure. */
@Timeout(60)
final class HttpListenerTest {
    private static final String TOKEN = "0123456789abcdef0123";
    private static final HttpSecrets NO_SECRETS = new HttpSecrets("http_", null, null, null);

    @TempDir
    private Path directory;
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final AtomicInteger documents = new AtomicInteger();
    private final HttpRoutes routes = new HttpRoutes().check("/ready", () -> HttpReply.check(null, "ready"))
        .guarded("/secret", () -> CompletableFuture.completedFuture(HttpReply.json("42")))
        .guarded("/broken", () -> CompletableFuture.failedFuture(new IllegalStateException("planted")))
        .events("/events", () -> CompletableFuture.completedFuture(Integer.toString(documents.incrementAndGet())));
    private int port;

    @AfterEach
    void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private HttpAccess listen(final HttpSecrets secrets) {
        final HttpAccess access = new HttpAccess(secrets, loop);
        access.loadOrWarn();
        port = ((InetSocketAddress) new ServerBootstrap().group(loop).channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, 1024).childHandler(new HttpListener(routes, access))
            .bind(InetAddress.getLoopbackAddress(), 0).syncUninterruptibly().channel().localAddress()).getPort();
        return access;
    }

    private HttpSecrets withToken(final String text) throws IOException {
        return new HttpSecrets("http_", Files.writeString(directory.resolve("token"), text), null, null);
    }

    private Socket send(final String request) throws IOException {
        final Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
        client.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
        return client;
    }

    private static String answer(final Socket client) throws IOException {
        try (client) {
            return new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private int status(final String line, final String... headers) throws IOException {
        final String answer = answer(send(line + " HTTP/1.1\r\n" + Stream.of(headers).map(header -> header + "\r\n")
            .collect(Collectors.joining()) + "\r\n"));
        assertEquals(answer.startsWith("HTTP/1.1 200") && line.equals("GET /secret"), answer.endsWith("\r\n42"), answer);
        return Integer.parseInt(answer.split(" ")[1]);
    }

    @ParameterizedTest
    @CsvSource({"200, Host: localhost:9200", "200, Host: 127.0.0.2", "200, Host: [::1]:9200", "200, Accept: */*",
        "403, Host: evil.example:9200", "403, Host: localhost.evil.example", "403, Host: 127.0.0.1.evil.example", "403, Host: 10.0.0.1",
        "403, Origin: http://evil.example", "403, Origin: null", "200, Origin: http://localhost"})
    void withoutATokenOnlyPagesOfThisMachineRead(final int expected, final String header) throws IOException {
        listen(NO_SECRETS);
        assertEquals(expected, status("GET /secret", header));
        assertEquals(200, status("GET /ready", header), "load balancers send any name");
    }

    @Test
    void otherMachinesNeedATokenAndTlsIfThatIsOffered() throws Exception {
        final HttpHeaders headers = new DefaultHttpHeaders().set("Host", "localhost").set("Authorization", "Bearer " + TOKEN);
        assertEquals(HttpResponseStatus.FORBIDDEN, listen(NO_SECRETS).refusal(headers, false, false).status());
        assertNull(listen(withToken(TOKEN)).refusal(headers, false, false));
        final HttpAccess encrypting = listen(withTls(certificate()));
        assertEquals(HttpResponseStatus.FORBIDDEN, encrypting.refusal(headers, false, false).status());
        assertNull(encrypting.refusal(headers, false, true));
    }

    @Test
    void withATokenEverybodyNeedsItButForHealthChecks() throws IOException {
        listen(withToken("\uFEFF " + TOKEN + " \r\n"));
        assertEquals(200, status("GET /ready"));
        assertEquals(200, status("GET /secret", "Host: db1", "Authorization: bearer " + TOKEN));
        assertEquals(200, status("GET /secret",
            "Authorization: Basic " + Base64.getEncoder().encodeToString(("any:" + TOKEN).getBytes(StandardCharsets.UTF_8))));
        for (final String wrong : List.of("", "Bearer", "Bearer x" + TOKEN, "Bearer " + TOKEN.substring(1), "Basic !", TOKEN)) {
            assertEquals(401, status("GET /secret", "Authorization: " + wrong), wrong);
            assertEquals(401, status("GET /events", "Authorization: " + wrong), wrong);
        }
        assertEquals(403, status("GET /secret", "Host: db1", "Origin: http://evil.example", "Authorization: Bearer " + TOKEN));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "short", "\nthe-token-is-in-the-second-line", "a token with blanks in it"})
    void aBadTokenAdmitsNobody(final String text) throws IOException {
        final HttpAccess access = listen(withToken(text));
        assertTrue(assertThrows(IOException.class, access::load).getMessage().startsWith("http_token_file = '"));
        assertEquals(503, status("GET /secret", "Authorization: Bearer " + text.strip()));
        assertEquals(200, status("GET /ready"));
    }

    private static X509Bundle certificate() throws Exception {
        return new CertificateBuilder().subject("CN=node").ecp256().setIsCertificateAuthority(true).buildSelfSigned();
    }

    private HttpSecrets withTls(final X509Bundle pair) throws IOException {
        return new HttpSecrets("http_", withToken(TOKEN).tokenFile(),
            Files.writeString(directory.resolve("c"), pair.getCertificatePathPEM()),
            Files.writeString(directory.resolve("k"), pair.getPrivateKeyPEM()));
    }

    @Test
    void onePortSpeaksTlsAndPlainText() throws Exception {
        final X509Bundle pair = certificate();
        listen(withTls(pair));
        final SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {pair.toTrustManager()}, null);
        final Socket client = context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
        client.getOutputStream().write(("GET /secret HTTP/1.1\r\nAuthorization: Bearer " + TOKEN + "\r\n\r\n")
            .getBytes(StandardCharsets.US_ASCII));
        assertTrue(answer(client).endsWith("\r\n\r\n42"));
        assertEquals(200, status("GET /ready"));
    }

    @Test
    void itOnlyReads() throws IOException {
        listen(NO_SECRETS);
        for (final String method : List.of("POST", "PUT", "DELETE", "PATCH")) {
            assertEquals(405, status(method + " /secret"));
            assertEquals(405, status(method + " /ready"));
        }
        assertEquals(200, status("HEAD /secret"));
        assertEquals(200, status("HEAD /events"));
        assertEquals(404, status("GET /other"));
        assertEquals(500, status("GET /broken"));
        assertTrue(answer(send("GET /secret?x=1 HTTP/1.0\n\n")).endsWith("42"));
    }

    @Test
    @Execution(CONCURRENT)
    @Tag("full")
    void halfRequestsAndEndlessHeadersAreRefused() throws IOException {
        listen(NO_SECRETS);
        final Socket slow = send("GET /ready HTTP/1.1\r\nHost: loc");
        final Socket ended = send("GET /ready HTTP/1.1\r\nHost: loc");
        ended.shutdownOutput();
        assertTrue(answer(ended).startsWith("HTTP/1.1 400 "));
        assertEquals(431, status("GET /ready", ("X: " + "y".repeat(100) + "\r\n").repeat(200) + "Z: z"));
        assertEquals(400, status("GET /" + "x".repeat(5000)));
        assertTrue(answer(slow).startsWith("HTTP/1.1 408 "));
    }

    private static BufferedReader events(final Socket client) throws IOException {
        return new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
    }

    private static String next(final BufferedReader events) {
        return events.lines().filter(line -> line.startsWith("data: ")).findFirst().orElse("closed");
    }

    @Test
    @Execution(CONCURRENT)
    void streamsShareTheirEventsAndOutlastACrowd() throws IOException {
        listen(NO_SECRETS);
        final List<Socket> open = new ArrayList<>();
        try {
            final List<BufferedReader> streams = new ArrayList<>();
            for (int i = 0; i < EventStream.CLIENTS_MAX; i++) {
                open.add(send("GET /events HTTP/1.1\r\n\r\n"));
                streams.add(events(open.getLast()));
                assertEquals("HTTP/1.1 200 OK", streams.getLast().readLine());
            }
            assertEquals(429, status("GET /events"));
            for (int i = 0; i < 2 * HttpListener.WAITING_MAX; i++) {
                open.add(send(""));
            }
            assertEquals(-1, open.get(EventStream.CLIENTS_MAX).getInputStream().read(), "the oldest stranger has made room");
            assertEquals(200, status("GET /secret"));
            final String wanted = "data: " + (documents.get() + 1);
            streams.forEach(stream -> assertTrue(stream.lines().anyMatch(wanted::equals)));
        } finally {
            for (final Socket each : open) {
                each.close();
            }
        }
    }

    @Test
    @Execution(CONCURRENT)
    @Tag("full")
    void aStreamEndsWhenItsTokenIsReplaced() throws IOException {
        listen(withToken(TOKEN));
        try (Socket client = send("GET /events HTTP/1.1\r\nAuthorization: Bearer " + TOKEN + "\r\n\r\n")) {
            final BufferedReader events = events(client);
            assertEquals("data: 1", next(events));
            withToken("another-" + TOKEN);
            assertTrue(events.lines().noneMatch(line -> line.startsWith("HTTP")));
        }
        assertEquals(200, status("GET /secret", "Authorization: Bearer another-" + TOKEN));
    }
}
