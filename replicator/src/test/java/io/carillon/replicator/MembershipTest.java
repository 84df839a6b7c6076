// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.PositionStore;
import io.carillon.wsrep.grastate.GrastateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Founding, connecting, leaving. */
class MembershipTest {
    private final ToyCluster cluster = new ToyCluster();

    @Test
    void founderIsSyncedAtOnceAndItsViewComesInOrder() {
        final ToyServer a = cluster.seed();
        assertEquals("OK", a.results.get(1L));
        assertEquals(List.of("view 1 PRIMARY CONNECTED 1", "synced"), a.events);
        assertEquals(NodeState.SYNCED, a.state);
        assertEquals(0, a.view.ownIndex());
        assertEquals(a.session, a.view.members().get(0).id());
        assertEquals(a.session.toString(), ShownStatus.of(a).get("gcomm_uuid"), "the id by which the server's tables name it");
    }

    @Test
    void aViewOfAnEarlierServerOfThisMemberIsNotTheOneToEnterWith() {
        final ToyServer a = cluster.seed();
        final ToyServer b = cluster.joined("b");
        b.group.deaf = true;
        cluster.joined("c");
        a.write("missed", "1");
        cluster.settle();
        cluster.crash(b.group);
        cluster.settle();

        final ToyServer again = cluster.restarted(b).attach(null);
        again.group.isSlow = true;
        again.connect("gcomm://a");
        cluster.settle();

        assertEquals(a.view.stateId(), again.views.getFirst().stateId());
        assertEquals(NodeState.SYNCED, again.state);
        assertEquals(a.rows, again.rows);
    }

    @Test
    void joinerThatTheLogServesNeedsNoSnapshot() {
        final ToyServer a = cluster.seed();
        final ToyServer b = cluster.joined("b");
        b.replicator.disconnect(++b.call);
        cluster.settle();
        assertEquals("OK", b.results.get(b.call));
        assertEquals("final", b.events.getLast());
        final Gtid left = b.position;
        a.write("missed", "1");
        cluster.settle();
        b.events.clear();
        b.connect("gcomm://a");
        cluster.settle();
        assertEquals("view 5 PRIMARY CONNECTED_ONLY 2", b.events.get(0));
        assertEquals("view " + left.seqno() + " PRIMARY SYNTHETIC 2", b.events.get(1));
        assertFalse(b.events.contains("state request needed"));
        assertEquals("synced", b.events.getLast());
        assertEquals(a.rows, b.rows);
        assertEquals(a.position, b.position);
    }

    /** Or its server would give up what c wrote in an open transaction before it left. */
    @Test
    void whoComesBackBeginsWithAViewOfAllWhoWroteMeanwhile() {
        cluster.seed();
        final ToyServer b = cluster.joined("b");
        final ToyServer c = cluster.joined("c");
        b.replicator.disconnect(++b.call);
        cluster.settle();
        final Gtid left = b.position;
        c.write("missed", "1");
        cluster.settle();
        c.replicator.disconnect(++c.call);
        cluster.settle();
        b.events.clear();
        b.connect("gcomm://a");
        cluster.settle();
        assertEquals("view " + left.seqno() + " PRIMARY SYNTHETIC 3", b.events.get(1));
        assertEquals("1", b.rows.get("missed"));
    }

    @Test
    void leavingDoesNotWaitForAFullFeedAndTheRestComesAfterwards() {
        final ToyServer a = cluster.seed();
        final ToyServer b = cluster.joined("b");
        a.write("x", "1");
        cluster.settle();
        b.fullAfterParts = 2;
        a.writeLarge("big", "0123456789".repeat(300_000), 256 << 10);
        a.write("y", "1");
        cluster.settle();
        assertTrue(b.full);
        b.replicator.disconnect(++b.call);
        cluster.settle();
        assertEquals("final", b.events.getLast());
        assertEquals("OK", b.results.get(b.call));
        b.full = false;
        b.connect("gcomm://a");
        cluster.settle();
        assertEquals(a.rows, b.rows);
        assertEquals(a.position, b.position);
        assertEquals(NodeState.SYNCED, b.state);
    }

    @Test
    void connectGivesUpWithoutAPrimaryView() {
        final ToyServer a = cluster.server("a").attach(null);
        final long call = a.connect("gcomm://nobody");
        a.tick(ToyCluster.CONFIG.waitPrimaryNs());
        assertTrue(a.results.get(call).startsWith("NODE_FAIL no primary view within 30 s"));
    }

    /** As a member that was cut off does: nobody would bring it back. */
    @Test
    void aNewSidecarUnderARunningServerWaitsForAPrimaryViewAsLongAsItTakes() {
        final ToyServer a = cluster.seed();
        final ToyServer b = cluster.joined("b");
        cluster.killSidecar(b);
        a.write("x", "1");
        cluster.settle();
        cluster.replaceSidecar(b);
        b.tick(10 * ToyCluster.CONFIG.waitPrimaryNs());
        cluster.settle();
        assertEquals(NodeState.SYNCED, b.state);
        assertEquals(a.rows, b.rows);
        assertFalse(b.events.contains("final"));
    }

    @Test
    void leavingEndsWithAnEmptyViewAndCanBeRepeated() {
        final ToyServer a = cluster.seed();
        final ToyServer b = cluster.joined("b");
        for (int i = 0; i < 5; i++) {
            b.replicator.disconnect(++b.call);
            cluster.settle();
            assertEquals("final", b.events.getLast());
            b.connect("gcomm://a");
            cluster.settle();
            assertEquals(NodeState.SYNCED, b.state);
            a.write("x", "" + i);
            cluster.settle();
            assertEquals(a.rows, b.rows);
        }
    }

    @Test
    void aServerThatComesBackBehindWhatItsPredecessorWasGivenGetsTheRest() {
        final ToyServer a = cluster.seed();
        final ToyServer b = cluster.joined("b");
        a.write("x", "1");
        cluster.settle();
        final Gtid flushed = b.position;
        final Map<String, String> rows = Map.copyOf(b.rows);
        a.write("y", "1");
        a.write("z", "1");
        cluster.settle();
        assertEquals(a.rows, b.rows);
        // The server process dies with what its engine had not flushed; its sidecar stays a member.
        b.replicator.detach();
        a.write("while away", "1");
        cluster.settle();
        b.rows.clear();
        b.rows.putAll(rows);
        b.position = flushed;
        b.events.clear();
        b.replicator.attach(new NodeSession(new UUID(1, 2), "b", "b:3306", PositionStore.NONE, flushed, -1, -1, new long[0]), b);
        a.write("before it connects", "1");
        cluster.settle();
        assertEquals(rows, b.rows, b.events.toString());
        b.connect("gcomm://a");
        cluster.settle();
        assertEquals(a.rows, b.rows);
        assertEquals(a.position, b.position);
        assertEquals(NodeState.SYNCED, b.state);
        assertFalse(b.events.contains("state request needed"), b.events.toString());
        assertFalse(b.events.contains("final"), "the end of its predecessor's membership is none of its business: " + b.events);
    }

    /** A server that leaves and comes back sees other members than before: docs/internals/formats.md, CONNECT. */
    @Test
    void whoConnectsAgainIsAnotherMember() {
        final ToyServer a = cluster.seed();
        final ToyServer b = cluster.joined("b");
        final UUID before = a.replicator.members().get(1).session();
        b.replicator.disconnect(++b.call);
        cluster.settle();
        final UUID now = new UUID(7, 7);
        b.replicator.identify(now);
        b.connect("gcomm://a");
        cluster.settle();
        assertNotEquals(before, now);
        assertEquals(now, a.replicator.members().get(1).session());
        b.write("mine", "1");
        cluster.settle();
        assertEquals("1", a.rows.get("mine"));
        assertEquals(a.rows, b.rows);
    }

    /** As a server that ends while it starts: its file must not say that it has what it was given, or it would go on without that. */
    @Test
    void whoGivesUpHasOnlyWhatItsTablesSay(@TempDir final Path data) throws IOException {
        final ToyServer a = cluster.seed();
        final ToyServer b = cluster.server("b").attach(data);
        b.connect("gcomm://a");
        cluster.settle();
        final Gtid tables = b.position;
        final Map<String, String> rows = Map.copyOf(b.rows);
        b.starting = true;
        a.write("given, and dropped", "1");
        cluster.settle();
        b.replicator.disconnect(++b.call);
        b.replicator.giveUp();
        cluster.settle();
        assertEquals("OK", b.results.get(b.call));
        final String saved = Files.readString(data.resolve("grastate.dat"));
        assertTrue(saved.contains(tables.uuid().toString()) && saved.contains("seqno:   -1"), saved);

        b.replicator.detach();
        b.starting = false;
        b.position = tables;
        b.rows.clear();
        b.rows.putAll(rows);
        b.events.clear();
        b.replicator.attach(new NodeSession(new UUID(1, 2), "b", "b:3306", new GrastateFile(data), tables, -1, -1, new long[0]), b);
        b.connect("gcomm://a");
        cluster.settle();
        assertEquals(a.rows, b.rows);
        assertFalse(b.events.contains("state request needed"), b.events.toString());
    }

    @Test
    void whoGivesUpAndConnectsAgainNeedsASnapshot() {
        final ToyServer a = cluster.seed();
        final ToyServer b = cluster.joined("b");
        b.replicator.giveUp();
        cluster.settle();
        b.events.clear();
        a.write("x", "1");
        b.connect("gcomm://a");
        cluster.settle();
        assertTrue(b.events.contains("state request needed"), b.events.toString());
        assertEquals(a.rows, b.rows);
    }

    /** The same process, another group, lower numbers. */
    @Test
    void whatWasCommittedInOneGroupSaysNothingInAnother() {
        final ToyServer a = cluster.seed();
        final ToyServer b = cluster.joined("b");
        for (int i = 0; i < 50; i++) {
            a.write("x" + i, "1");
            cluster.settle();
        }
        final long before = b.position.seqno();
        b.replicator.disconnect(++b.call);
        a.replicator.disconnect(++a.call);
        cluster.settle();
        cluster.forget();
        final ToyServer c = cluster.server("c").attach(null);
        c.connect("gcomm://");
        cluster.settle();
        c.write("y", "1");
        cluster.settle();
        b.connect("gcomm://c");
        b.replicator.progress(before, 0);
        cluster.settle();
        assertEquals(NodeState.SYNCED, b.state);
        assertEquals("{y=1}", b.rows.toString());
        b.replicator.progress(before, 0);
        b.tick(1_000_000_000L);
        c.tick(1_000_000_000L);
        cluster.settle();
        final long released = c.replicator.members().stream().filter(m -> m.name().equals("b")).findFirst().orElseThrow().released();
        assertEquals(b.position.seqno(), released);
        c.write("y", "2");
        cluster.settle();
        assertEquals(c.rows, b.rows);
    }

    /** The sidecar outlives its server, which lost the last it had committed. */
    @Test
    void aServerThatComesBackWithLessIsGivenTheRest() {
        final ToyServer a = cluster.seed();
        final ToyServer b = cluster.joined("b");
        a.write("x", "1");
        cluster.settle();
        final Gtid durable = b.position;
        a.write("y", "1");
        a.write("z", "1");
        cluster.settle();
        b.replicator.detach();
        a.write("x", "2");
        cluster.settle();
        b.position = durable;
        b.rows.keySet().retainAll(List.of("x"));
        b.replicator.attach(new NodeSession(new UUID(1, 2), "b", "b:3306", PositionStore.NONE, durable, -1, -1, new long[0]), b);
        b.connect("gcomm://a");
        cluster.settle();
        assertEquals("{x=2, y=1, z=1}", b.rows.toString());
        assertEquals(a.position, b.position);
        assertEquals(NodeState.SYNCED, b.state);
    }

    @Test
    void whoLeavesBeforeItEnteredAgainIsGivenNothing() {
        final ToyServer a = cluster.seed();
        final ToyServer b = cluster.joined("b");
        a.write("x", "1");
        cluster.settle();
        b.replicator.disconnect(++b.call);
        cluster.settle();
        a.write("y", "1");
        cluster.settle();
        final String before = b.rows.toString();
        // It connects, and its connection is replaced before it is in a view.
        b.replicator.connect(++b.call, "toy", "gcomm://a", "", false);
        b.replicator.detach();
        b.replicator.attach(new NodeSession(b.session, "b", "b:3306", PositionStore.NONE, b.position, b.position.seqno(),
            b.position.seqno(),
            new long[0]), b);
        cluster.settle();
        assertEquals(before, b.rows.toString());
        b.connect("gcomm://a");
        cluster.settle();
        assertEquals(a.rows, b.rows);
        assertEquals(a.position, b.position);
    }
}
