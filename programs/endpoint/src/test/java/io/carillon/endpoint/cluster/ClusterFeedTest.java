// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.cluster.WriteSetFates.WriteSetFate;
import io.carillon.group.transport.FreePorts;
import io.carillon.sidecar.process.SelfTestServer;
import io.carillon.sidecar.process.Sidecar;
import io.carillon.sidecar.process.SidecarArguments;
import io.carillon.sidecar.process.SidecarConfig;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.TableChanges;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An endpoint's view of the cluster, by the word of real sidecars. The time limit only turns a hang into a failure. */
@Timeout(120)
final class ClusterFeedTest {
    @TempDir
    Path directory;

    /** A sidecar that ends with its server, and that server. */
    private final class Node implements AutoCloseable {
        final Path state;
        final String address;
        final SelfTestServer server;
        private final FutureTask<Integer> status;

        /** With the data of {@code former}, if there is one. */
        Node(final String name, final long session, final SelfTestServer former) throws IOException {
            state = directory.resolve(name);
            final Path socket = directory.resolve(name + ".s");
            final Sidecar sidecar = new Sidecar(new SidecarConfig(socket, state, ""),
                SidecarArguments.endingWith(ProcessHandle.current().parent().orElseThrow().pid()));
            sidecar.open();
            status = new FutureTask<>(sidecar::await);
            final Thread waiter = new Thread(status, "waiter of " + name);
            waiter.setDaemon(true);
            waiter.start();
            address = FreePorts.nextAddress();
            server = new SelfTestServer(socket, session, line -> { });
            if (former != null) {
                server.inherit(former);
            }
            server.hello(address, "gmcast.listen_addr=tcp://" + address);
        }

        /** The server ends, and its sidecar with it. */
        @Override
        public void close() throws IOException {
            server.close();
            try {
                assertEquals(0, status.get());
            } catch (final InterruptedException | ExecutionException e) {
                throw new IOException(e);
            }
        }
    }

    /** Waits until {@code condition} holds, woken by each change. */
    private static void await(final ClusterFeed feed, final BooleanSupplier condition) throws InterruptedException {
        final Object change = new Object();
        feed.onChange(() -> {
            synchronized (change) {
                change.notifyAll();
            }
        });
        synchronized (change) {
            while (!condition.getAsBoolean()) {
                change.wait();
            }
        }
    }

    /** As {@link SelfTestServer} says it: with the bytes of a frame's numbers. */
    private static UUID session(final long number) {
        return new UUID(Long.reverseBytes(1), Long.reverseBytes(number));
    }

    @Test
    void showsTheClusterAsLongAsThereIsASidecar() throws Exception {
        try (ClusterFeed feed = new ClusterFeed(directory.resolve("a"))) {
            assertEquals(ClusterView.NONE, feed.view());
            assertEquals(-1, feed.certified());
            try (Node a = new Node("a", 1, null)) {
                a.server.found();
                await(feed, () -> !feed.view().writer().isEmpty());
                assertTrue(feed.view().isPrimary());
                assertEquals(session(1), Routing.writer(feed.view()).session());
                assertEquals(a.server.certify(2), feed.certified());
            }
            await(feed, () -> !feed.view().isPrimary());
            assertEquals(1, feed.view().members().size());
        }
    }

    @Test
    void tellsWhenTheServerHasCommitted() throws Exception {
        try (Node a = new Node("a", 1, null); ClusterFeed feed = new ClusterFeed(a.state)) {
            a.server.found();
            final long seqno = a.server.certify(2);
            assertFalse(feed.released(seqno, 1).get(), "the server has said nothing of it yet");
            final var released = feed.released(seqno, 60_000);
            a.server.committed(seqno);
            assertTrue(released.get());
        }
    }

    @Test
    void tellsChangesOnceItHasCertifiedAsFar() throws Exception {
        try (Node a = new Node("a", 1, null); ClusterFeed feed = new ClusterFeed(a.state)) {
            a.server.found();
            await(feed, () -> feed.view().isPrimary());
            final long seqno = a.server.certify(2);
            final var changes = feed.changes(feed.view().history(), seqno - 1, seqno + 1);
            assertEquals(seqno + 1, a.server.certify(3));
            assertTrue(changes.get().covers(seqno - 1, seqno + 1));
            assertEquals(TableChanges.UNKNOWN, feed.changes(new UUID(7, 7), seqno - 1, seqno).get(), "another history");
        }
    }

    /** Or endpoints would take a sidecar without news for one that hangs. */
    @Test
    void givesASignOfLife() throws Exception {
        try (Node a = new Node("a", 1, null);
            ClusterFeed feed = new ClusterFeed(a.state);
            SocketChannel socket = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            a.server.found();
            await(feed, () -> feed.view().isPrimary());
            socket.connect(UnixDomainSocketAddress.of(ClusterFeed.socket(a.state)));
            socket.write(ByteBuffer.wrap("{\"ask\":7,\"alive\":true}\n".getBytes(StandardCharsets.UTF_8)));
            final BufferedReader lines = new BufferedReader(Channels.newReader(socket, StandardCharsets.UTF_8));
            String line = lines.readLine();
            while (!line.contains("answer")) {
                line = lines.readLine();
            }
            assertTrue(line.startsWith("{\"answer\":7,\"alive\":true,\"certified\":"), line);
        }
    }

    @Test
    void tellsWhatBecameOfTheWriteSetsOfAServerThatIsGone() throws Exception {
        try (Node a = new Node("a", 1, null); ClusterFeed feed = new ClusterFeed(a.state)) {
            a.server.found();
            final long first;
            final long second;
            try (Node b = new Node("b", 2, a.server)) {
                final FutureTask<Void> joined = new FutureTask<>(() -> {
                    b.server.join(a.address);
                    return null;
                });
                new Thread(joined, "joiner").start();
                a.server.members(2); // it is asked whether it admits the other one
                joined.get();
                first = b.server.certify(2);
                second = b.server.certify(3);
                b.server.leave(); // one of two that dies would leave no majority
            }
            final WriteSetFates all = feed.fates(session(2), 1, first - 1).get();
            assertEquals(List.of(new WriteSetFate(1, first, false, true), new WriteSetFate(1, second, false, true)), all.all());
            assertEquals(List.of(new WriteSetFate(1, second, false, true)), feed.fates(session(2), 1, first).get().all());
            assertThrows(ExecutionException.class, () -> feed.fates(session(2), 1, -1).get());
        }
    }

    @Test
    void manySessionsAskAtOnceAboutAServerThatLives() throws Exception {
        try (Node a = new Node("a", 1, null); ClusterFeed feed = new ClusterFeed(a.state)) {
            a.server.found();
            final long seqno = a.server.certify(2);
            final var others = LongStream.range(0, 600).mapToObj(id -> feed.fates(session(1), 0xFFFF_FFFFL - id, seqno - 1)).toList();
            assertEquals(seqno, feed.fates(session(1), 1, seqno - 1).get().all().getFirst().seqno());
            others.forEach(other -> assertEquals(List.of(), other.join().all()));
        }
    }

    /** A process that stands still keeps its connections. */
    @Test
    @Tag("full")
    void anEndpointThatAsksNoMoreLosesItsAddress() throws Exception {
        try (Node a = new Node("a", 1, null);
            ClusterFeed feed = new ClusterFeed(a.state);
            SocketChannel socket = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            a.server.found();
            await(feed, () -> feed.view().isPrimary() && feed.view().self() != null);
            socket.connect(UnixDomainSocketAddress.of(ClusterFeed.socket(a.state)));
            socket.write(StandardCharsets.UTF_8.encode("{\"endpoint\":\"a:4569\"}\n"));
            await(feed, () -> feed.view().self().endpoint().equals("a:4569"));
            socket.write(StandardCharsets.UTF_8.encode("{\"ask\":1,\"alive\":true}\n"));
            await(feed, () -> feed.view().self().endpoint().isEmpty());
        }
    }
}
