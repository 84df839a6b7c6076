// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.ReplicationEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that cannot apply a commit of server "a". */
class ServerFailuresTest {
    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer a = cluster.seed();
    private final ToyServer b = cluster.joined("b");
    private final ToyServer c = cluster.joined("c");
    private long seqno;

    /** The {@code slow} servers are given the write set, and do not release it. */
    private void commit(final ToyServer... slow) {
        List.of(slow).forEach(server -> server.starting = true);
        a.write("x", "1");
        cluster.settle();
        seqno = a.position.seqno();
    }

    private void fail(final ToyServer... servers) {
        for (final ToyServer server : servers) {
            server.replicator.vote(seqno, ReplicationEngine.RESULT_DIFFERS, "no such\nrow");
            server.replicator.giveUp();
        }
        cluster.settle();
        a.tick(0);
        cluster.settle();
    }

    private List<String> members() {
        return a.replicator.members().stream().map(member -> member.name()).toList();
    }

    private FailedServer failed(final ToyServer server, final boolean awaitsChoice) {
        return new FailedServer(server.name, seqno, "no such row", awaitsChoice, false);
    }

    @Test
    void aMinorityLeavesOnceTheOthersHaveTheCommit() {
        commit(b, c);
        fail(b);
        assertEquals(List.of("a", "b", "c"), members(), "c may still fail, too");
        c.replicator.progress(seqno, 0);
        cluster.settle();
        assertEquals(List.of("a", "c"), members());
        for (final ToyServer server : List.of(a, b, c)) {
            assertEquals(List.of(failed(b, false)), server.replicator.failedServers(), server.name);
        }
        cluster.next(b).connect("gcomm://a");
        cluster.settle();
        assertEquals(List.of(), a.replicator.failedServers());
    }

    @Test
    void aMajorityGoesOnLoggingWhileTheOriginCommits() {
        commit(b, c);
        fail(b, c);
        final long call = a.write("x", "2");
        cluster.settle();
        assertEquals("commit", a.results.get(call));
        assertEquals(List.of("a", "b", "c"), members());
        assertEquals(List.of(a.position.seqno(), seqno), List.of(b.group.log().endSeqno(), b.position.seqno()), "logged, and not given");
        assertFalse(b.replicator.isPrimary());
        for (final ToyServer server : List.of(a, b, c)) {
            assertEquals(List.of(failed(b, true), failed(c, true)), server.replicator.failedServers(), server.name);
        }
    }

    @Test
    void aMajorityLeavesWhenMostServersHaveTheCommit() {
        commit(b, c);
        fail(b, c);
        b.replicator.detach();
        b.position = Gtid.UNDEFINED;
        final ToyServer restarted = cluster.next(b);
        restarted.connect("gcomm://a");
        cluster.settle();
        restarted.tick(0);
        cluster.settle();
        assertEquals(NodeState.SYNCED, restarted.state);
        assertEquals(a.rows, restarted.rows);
        assertEquals(List.of("a", "b"), members().stream().sorted().toList());
    }

    @Test
    void aNodeThatEntersLaterHearsTheReasons() {
        commit(b, c);
        fail(b, c);
        assertEquals(List.of("b", "c"), cluster.joined("d").replicator.failedServers().stream().map(FailedServer::name).toList());
    }

    @Test
    void theDataOfAFailedServerIsNotChosenWhileOthersRun() {
        commit(b, c);
        fail(b, c);
        final CommandRefusedException refusal = assertThrows(CommandRefusedException.class, () -> b.replicator.recovery().keepData(true));
        assertTrue(String.valueOf(refusal.getMessage()).contains("first stop the servers of a, c"), refusal.getMessage());
    }

    @Test
    void aProviderOfTheFirstReleaseIsStoppedWhereItWouldVote(@TempDir final Path dir) throws IOException {
        final ToyServer d = cluster.server("d").attach(dir);
        d.connect("gcomm://a");
        cluster.settle();
        commit(b, c, d);
        List.of(b, c, d).forEach(server -> server.replicator.vote(seqno, Long.MIN_VALUE | 1032, " No such row, Error_code: 1032;\0"));
        cluster.settle();
        assertTrue(d.events.contains("inconsistent write set " + seqno + " cannot be applied: No such row, Error_code: 1032;"),
            d.events::toString);
        assertTrue(Files.readString(dir.resolve("grastate.dat")).contains(Gtid.UNDEFINED_UUID.toString()));
        assertTrue(a.replicator.isPrimary());
    }
}
