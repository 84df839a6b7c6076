// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.certification.WriteSetBuilder;
import io.carillon.certification.log.Durability;
import io.carillon.certification.log.LogConfig;
import io.carillon.certification.log.NodeDirectory;
import io.carillon.certification.log.NodeStateFile;
import io.carillon.certification.log.WriteSetLog;
import io.carillon.group.transport.EngineLoop;
import io.carillon.group.transport.FreePorts;
import io.carillon.replicator.NodeSession;
import io.carillon.replicator.node.Node;
import io.carillon.replicator.node.NodeSettings;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.KeyType;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.grastate.GrastateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sidecars go on with what those of a released version left: state directories that hold what three MariaDB servers wrote, and these
 * servers' positions. The time limit only ends a test that hangs.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class ReleasedStateTest {
    private static final Pattern ROW = Pattern.compile("row (\\d{3}) of n[123]");

    /** An archive, with the position before clients wrote, and the last seqno in the log and in the journal of each node. */
    record Release(String archive, Gtid first, List<Long> logEnds, List<Long> journalEnds) {
    }

    /** A node with a server that has lost all that clients wrote. */
    private record Member(EngineLoop loop, Node node, RecordingServer server) {
    }

    @TempDir
    Path directory;
    private final List<Member> members = new ArrayList<>();

    /** The third node of 1.0.0 was killed before it had written the end of its journal. */
    static List<Release> releases() {
        return List.of(
            new Release("servers.zip.gz", new Gtid(UUID.fromString("09504ab2-8c6d-486a-a9a8-ea95dbbceadd"), 3),
                List.of(393L, 383L, 340L), List.of(-1L, -1L, -1L)),
            new Release("servers-1.0.0.zip.gz", new Gtid(UUID.fromString("6b13a79a-d00d-8b25-99ec-fda80664c230"), 7),
                List.of(312L, 312L, 257L), List.of(312L, 312L, 4L)));
    }

    @AfterEach
    void close() throws Exception {
        for (final Member member : members) {
            on(member.loop, () -> {
                member.node.close();
                return null;
            });
            member.loop.close();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void whatWasAcknowledgedIsThere(final Release release) throws IOException {
        ReleasedFiles.unpack(release.archive, directory);
        assertEquals(release.logEnds, ofEachLog(WriteSetLog::endSeqno));
        assertEquals(release.journalEnds, ofEachLog(log -> log.journal().lastSeqno()));
    }

    private List<Long> ofEachLog(final ToLongFunction<WriteSetLog> seqno) {
        return IntStream.rangeClosed(1, 3).mapToObj(node -> ofLog(node, seqno)).toList();
    }

    private long ofLog(final int node, final ToLongFunction<WriteSetLog> seqno) {
        try (NodeDirectory home = NodeDirectory.open(directory.resolve("n" + node + "/state"));
            WriteSetLog log = WriteSetLog.open(home, LogConfig.defaults(Durability.OS), Runnable::run)) {
            final NodeStateFile state = NodeStateFile.open(home, Durability.OS, log, Runnable::run);
            assertNotNull(state.load(), state.description());
            state.abandon();
            return seqno.applyAsLong(log);
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void serversGetAllThatTheirTablesLackAndWriteOn(final Release release) throws Exception {
        ReleasedFiles.unpack(release.archive, directory);
        final String first = FreePorts.nextAddress();
        start("n1", release.first, first, "gcomm://");
        start("n2", release.first, FreePorts.nextAddress(), "gcomm://" + first);
        start("n3", release.first, FreePorts.nextAddress(), "gcomm://" + first);
        final List<Integer> written = IntStream.range(0, 300).boxed().toList();
        final String large = "x".repeat(600_000);
        for (final Member member : members) {
            assertEquals(written, rows(member.server));
            assertTrue(member.server.writeSets.values().stream().anyMatch(data -> data.contains(large)), "the large row");
        }
        for (final Member member : members) {
            write(member);
            assertEquals("committed", member.server.events.take());
        }
        final long end = members.getLast().server.position().seqno();
        for (final Member member : members) {
            while (member.server.position().seqno() < end) {
                assertFalse(Thread.interrupted(), "the test has timed out");
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
            assertEquals(List.of(), List.copyOf(member.server.events));
        }
    }

    /** Waits until the server has caught up. */
    private void start(final String name, final Gtid at, final String address, final String url) throws Exception {
        final RecordingServer server = new RecordingServer(at);
        final EngineLoop loop = EngineLoop.start(name);
        members.add(on(loop, () -> {
            final Node node = Node.open(loop, directory.resolve(name + "/state"),
                NodeSettings.of(name, "gmcast.listen_addr=tcp://" + address), server.events::add);
            server.engine(node.replicator());
            node.attach(new NodeSession(UUID.randomUUID(), name, "", new GrastateFile(directory.resolve(name)), at, -1, -1, new long[0]),
                server);
            node.replicator().connect(1, "rig", url, "", false);
            return new Member(loop, node, server);
        }));
        assertEquals("synced", server.events.take());
    }

    private static void write(final Member member) throws Exception {
        on(member.loop, () -> {
            final WriteSetBuilder builder = new WriteSetBuilder().begin(WriteSetFlags.TRX_START | WriteSetFlags.TRX_END).ids(2, 1)
                .lastSeen(member.server.position().seqno()).key(KeyType.EXCLUSIVE, member.node.settings().name().getBytes(UTF_8));
            final int length = builder.build();
            member.node.replicator().submit(2, builder.buffer(), 0, length);
            return null;
        });
    }

    /** Rows in the order of their write sets, which hold the statement, too. */
    private static List<Integer> rows(final RecordingServer server) {
        return server.writeSets.values().stream().flatMap(data -> ROW.matcher(data).results()).map(row -> Integer.valueOf(row.group(1)))
            .distinct().toList();
    }

    private static <T> T on(final EngineLoop loop, final Callable<T> action) throws Exception {
        final CompletableFuture<T> result = new CompletableFuture<>();
        loop.execute(() -> {
            try {
                result.complete(action.call());
            } catch (final Exception | AssertionError e) {
                result.completeExceptionally(e);
            }
        });
        return result.get();
    }
}
