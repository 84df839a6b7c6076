// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nobody who asks a sidecar waits for ever, whatever others do. The time limit only turns a hang into a failure. */
@Timeout(60)
final class AdminServerTest {
    @TempDir
    Path directory;
    private Path path;

    @BeforeEach
    void path() {
        path = AdminSocket.of(directory);
    }

    private SocketChannel silent() throws IOException {
        final SocketChannel client = SocketChannel.open(StandardProtocolFamily.UNIX);
        client.connect(UnixDomainSocketAddress.of(path));
        return client;
    }

    @Test
    @Tag("full")
    void clientsThatSayNothingAreDropped() throws Exception {
        final List<SocketChannel> clients = new ArrayList<>();
        try (AdminServer _ = AdminServer.start(path, request -> "answer to " + request)) {
            for (int client = 0; client < AdminServer.REQUESTS_MAX; client++) {
                clients.add(silent());
            }
            assertEquals("answer to status\n", AdminClient.ask(path, "status"));
        } finally {
            for (final SocketChannel client : clients) {
                client.close();
            }
        }
    }

    @Test
    @Tag("full")
    void aClientThatDoesNotTakeItsAnswerIsDropped() throws Exception {
        final String more = "x".repeat(10_000_000); // than the socket's buffers hold
        final BlockingQueue<String> answered = new LinkedBlockingQueue<>();
        try (AdminServer _ = AdminServer.start(path, request -> more, answered::add); SocketChannel client = silent()) {
            client.write(ByteBuffer.wrap("restart\n".getBytes(StandardCharsets.US_ASCII)));
            assertEquals("restart", answered.take(), "what was asked for is done nevertheless");
        }
    }

    @Test
    void aRequestThatTakesLongHoldsUpNoOther() throws Exception {
        final CountDownLatch asked = new CountDownLatch(1);
        final CountDownLatch ready = new CountDownLatch(1);
        final FutureTask<String> restart = new FutureTask<>(() -> AdminClient.ask(path, "restart", AdminClient.SLOW_S));
        try (AdminServer _ = AdminServer.start(path, request -> {
            if (request.equals("restart")) {
                asked.countDown();
                join(ready);
            }
            return "answer to " + request;
        })) {
            Thread.ofPlatform().daemon().start(restart);
            asked.await();
            assertEquals("answer to status\n", AdminClient.ask(path, "status"));
            ready.countDown();
            assertEquals("answer to restart\n", restart.get());
        }
    }

    private static void join(final CountDownLatch latch) {
        try {
            latch.await();
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aProcessThatStandsStillIsNotWaitedForLong() throws Exception {
        try (ServerSocketChannel stopped = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            stopped.bind(UnixDomainSocketAddress.of(path), 1);
            final String said = assertThrows(IOException.class, () -> AdminClient.ask(path, "status", 1)).getMessage();
            assertTrue(said.contains("has not answered for 1 seconds"), said);
            try (SocketChannel first = silent()) { // these fill the queue, and a further one waits to be connected
                assertTrue(first.isConnected());
                final String full = assertThrows(IOException.class, () -> AdminClient.ask(path, "status", 1)).getMessage();
                assertTrue(full.contains("has not answered for 1 seconds"), full);
            }
        }
    }

    @Test
    void anEndWithoutAnAnswerIsNone() throws Exception {
        try (ServerSocketChannel ending = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            ending.bind(UnixDomainSocketAddress.of(path));
            final FutureTask<Void> end = new FutureTask<>(() -> {
                ending.accept().close();
                return null;
            });
            Thread.ofPlatform().daemon().start(end);
            final String said = assertThrows(IOException.class, () -> AdminClient.ask(path, "bootstrap")).getMessage();
            assertTrue(said.startsWith("no sidecar answers at " + path), said);
            end.get();
        }
    }
}
