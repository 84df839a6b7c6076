// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.admin.ControlClient;
import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.cluster.WriteSetFates;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.NodeState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An endpoint in this process, with all its sockets on loopback, and no server. */
@Timeout(60)
final class RunningEndpointTest {
    private static final String FREE = "127.0.0.1:0";

    @TempDir
    private Path state;

    /** Two members that stay as they are. */
    private static final class TwoMembers implements ClusterSource {
        private final ClusterView view = new ClusterView(UUID.randomUUID(), 3, true,
            List.of(member("a", "n1", true, ""), member("b", "n2", false, "10.0.0.2:4569")), "b");

        private static ClusterMember member(final String id, final String name, final boolean isSelf, final String endpoint) {
            return new ClusterMember(id, UUID.randomUUID(), name, "10.0.0.1:3306", 0, 1, NodeState.SYNCED, "Synced", isSelf, endpoint,
                false);
        }

        @Override
        public ClusterView view() {
            return view;
        }

        @Override
        public void onChange(final Runnable listener) {
            listener.run();
        }

        @Override
        public long certified() {
            return -1;
        }

        @Override
        public CompletableFuture<Boolean> released(final long seqno, final long timeoutMs) {
            return CompletableFuture.completedFuture(false);
        }

        @Override
        public CompletableFuture<WriteSetFates> fates(final UUID session, final long connection, final long after) {
            return CompletableFuture.failedFuture(new IllegalStateException("nobody asks"));
        }
    }

    private RunningEndpoint endpoint(final Map<EndpointOption, String> more) throws IOException {
        final Map<EndpointOption, String> options = new EnumMap<>(Map.of(EndpointOption.LISTEN, FREE, EndpointOption.LISTEN_READS, "off",
            EndpointOption.PEERS, FREE, EndpointOption.SERVER, state.resolve("no-server").toString()));
        options.putAll(more);
        final Path none = Files.writeString(state.resolve("endpoint.conf"), "");
        return new RunningEndpoint(EndpointSettings.of(none, options), new TwoMembers(), state, null);
    }

    private static int portOf(final String address) {
        return Integer.parseInt(address.replaceFirst(".*:", ""));
    }

    @Test
    void itListensAndAnswersOperators() throws IOException {
        final Path socket = state.resolve("clients.sock");
        try (RunningEndpoint endpoint = endpoint(Map.of(EndpointOption.LISTEN_SOCKET, socket.toString()))) {
            endpoint.open();
            assertEquals(2, endpoint.listens().size());
            assertEquals("rw-rw-rw-", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(state.resolve(ControlClient.SOCKET))));
            assertEquals("n2", new ControlClient(state).status().path("writer").asText());
            assertEquals(0, new ControlClient(state).sessions().size());
        }
        assertFalse(Files.exists(socket), "the socket is left");
    }

    @Test
    void anAddressThatIsTakenIsNamed() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            RunningEndpoint endpoint = endpoint(Map.of(EndpointOption.LISTEN, "127.0.0.1:" + taken.getLocalPort()))) {
            final String message = assertThrows(IOException.class, endpoint::open).getMessage();
            assertTrue(message.startsWith("cannot listen at 127.0.0.1:" + taken.getLocalPort() + ": "), message);
            assertTrue(message.contains("listen = ADDRESS"), message);
        }
    }

    @Test
    void oneEndpointIsEnoughForANode() throws IOException {
        try (RunningEndpoint endpoint = endpoint(Map.of()); RunningEndpoint other = endpoint(Map.of())) {
            endpoint.open();
            final String message = assertThrows(IOException.class, other::open).getMessage();
            assertTrue(message.contains("is an endpoint running?"), message);
            assertEquals("n1", new ControlClient(state).status().path("node").asText());
        }
    }

    /** As after kill -9. */
    @Test
    void aSocketThatWasLeftIsReplaced() throws IOException {
        Files.createFile(state.resolve(ControlClient.SOCKET));
        try (RunningEndpoint endpoint = endpoint(Map.of())) {
            endpoint.open();
            assertEquals("n1", new ControlClient(state).status().path("node").asText());
        }
    }

    @Test
    void drainedItTakesNobody() throws IOException {
        try (RunningEndpoint endpoint = endpoint(Map.of())) {
            endpoint.open();
            final int port = portOf(endpoint.listens().getFirst());
            new ControlClient(state).drain();
            boolean isRefused = false;
            while (!isRefused) { // the port closes soon
                try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    assertTrue(client.isConnected());
                } catch (final IOException e) {
                    isRefused = true;
                }
            }
            assertTrue(new ControlClient(state).status().path("draining").asBoolean());
            endpoint.awaitDrained(TimeUnit.MINUTES.toMillis(1));
        }
    }

    @Test
    void metricsComeByHttp() throws IOException {
        final InetAddress host = InetAddress.ofLiteral("127.0.0.2"); // the endpoint's other ports cannot take the free one there
        final int port;
        try (ServerSocket free = new ServerSocket(0, 1, host)) {
            port = free.getLocalPort();
        }
        try (RunningEndpoint endpoint = endpoint(Map.of(EndpointOption.METRICS, "127.0.0.2:" + port))) {
            endpoint.open();
            try (Socket client = new Socket(host, port)) {
                client.getOutputStream().write("GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                final String page = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                assertTrue(page.startsWith("HTTP/1.1 200 OK\r\n") && page.contains("\ncarillon_endpoint_primary 1.0\n"), page);
            }
        }
    }

    /** Where it is known, and how many clients there are, is told to the sidecar at once. */
    @Test
    void itIsAnnounced() throws Exception {
        try (RunningEndpoint endpoint = endpoint(Map.of())) {
            endpoint.open();
            final CompletableFuture<String> announced = new CompletableFuture<>();
            endpoint.announceTo((address, clients) -> announced.complete(address + " " + clients));
            assertTrue(announced.get().matches("127\\.0\\.0\\.1:\\d+ 0"), announced.get());
        }
        try (RunningEndpoint endpoint = endpoint(Map.of(EndpointOption.ADVERTISE, "db1.example:4000"))) {
            endpoint.open();
            final CompletableFuture<String> announced = new CompletableFuture<>();
            endpoint.announceTo((address, clients) -> announced.complete(address));
            assertEquals("db1.example:4000", announced.get());
        }
    }
}
