// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.ProtocolRange;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** To whom endpoints send writes: all members say the same, whatever they have seen of the past. */
final class WriterTest {
    private static final String DONE = "done";

    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer a = cluster.seed();
    private final ToyServer b = cluster.joined("b");
    private final ToyServer c = cluster.joined("c");
    private final List<String> answers = new ArrayList<>();

    private static ClusterView view(final ToyServer of) {
        of.replicator.onPassEnd();
        return of.replicator.view();
    }

    private static void assertWriter(final ToyServer writer, final ToyServer... by) {
        for (final ToyServer server : by) {
            assertEquals(writer.group.id.toString(), view(server).writer(), "by " + server.name);
        }
    }

    private static ClusterMember member(final ToyServer by, final ToyServer of) {
        return view(by).members().stream().filter(one -> one.name().equals(of.name)).findFirst().orElseThrow();
    }

    private void drain(final ToyServer at, final ToyServer whom, final boolean on) {
        answers.clear();
        at.replicator.drain(at.replicator.members().stream().filter(one -> one.name().equals(whom.name)).findFirst().orElseThrow(), on,
            why -> answers.add(why == null ? DONE : why));
        cluster.settle();
    }

    @Test
    void whoIsInSyncForLongestIsTheWriter() {
        assertWriter(a, a, b, c);
        cluster.crash(a.group);
        cluster.settle();
        assertWriter(b, b, c);
        assertWriter(b, cluster.joined("d"));
    }

    private static void lease(final ToyServer of, final boolean drains) {
        of.replicator.leased(drains, drains);
        of.tick(1);
    }

    @Test
    void aLeaseDrainsItsNodeUntilItEnds() {
        lease(a, true);
        cluster.settle();
        assertWriter(b, a, b, c);
        assertTrue(member(c, a).isDraining());
        lease(a, false);
        cluster.settle();
        assertFalse(member(c, a).isDraining());
    }

    @Test
    void aLeaseThatEndsBeforeItsDrainIsOrderedLeavesNoDrain() {
        lease(a, true);
        lease(a, false);
        cluster.settle();
        assertFalse(member(c, a).isDraining());
    }

    @Test
    void theDrainOfAnOperatorOutlastsALease() {
        drain(c, a, true);
        lease(a, true);
        lease(b, true);
        cluster.settle();
        drain(b, b, true);
        lease(a, false);
        lease(b, false);
        cluster.settle();
        assertTrue(member(c, a).isDraining() && member(c, b).isDraining());
    }

    @Test
    void whoComesBackComesLast() {
        cluster.isolate(a.group);
        cluster.settle();
        assertWriter(b, b, c);
        assertEquals("", view(a).writer(), "cut off it names nobody");
        cluster.heal(a.group);
        cluster.settle();
        final ToyServer d = cluster.joined("d");
        assertWriter(b, a, b, c, d);
        cluster.crash(b.group);
        cluster.settle();
        assertWriter(c, a, c, d);
    }

    @Test
    void whoLeavesInOrderIsReplacedToo() {
        a.replicator.disconnect(++a.call);
        cluster.settle();
        assertWriter(b, b, c);
    }

    /** Its server goes on: to move all clients for a backup would be worse. */
    @Test
    void aDonorStaysTheWriterAndIsNoNewOne() {
        a.replicator.desync(++a.call, true);
        b.replicator.desync(++b.call, true);
        cluster.settle();
        assertWriter(a, a, b, c);
        final ToyServer d = cluster.joined("d");
        assertWriter(a, a, b, c, d);
        a.replicator.desync(++a.call, false);
        cluster.settle();
        assertWriter(a, a, b, c, d);
        cluster.crash(a.group);
        cluster.settle();
        assertWriter(c, b, c, d);
    }

    @Test
    void aServerThatEndsIsNotTheWriter() {
        a.replicator.detach();
        cluster.settle();
        assertWriter(b, a, b, c);
    }

    @Test
    void whoIsDrainedGivesItAwayForGood() {
        drain(c, a, true);
        assertEquals(List.of(DONE), answers);
        assertWriter(b, a, b, c);
        final ToyServer d = cluster.joined("d");
        Stream.of(a, b, c, d).forEach(one -> assertTrue(member(one, a).isDraining(), one.name));
        drain(b, a, false);
        assertWriter(b, a, b, c, d);
        Stream.of(a, b, c, d).forEach(one -> assertFalse(member(one, a).isDraining(), one.name));
    }

    /** The others may make a view before this member has heard that it is drained. */
    @Test
    void aDrainOutlivesAView() {
        final byte[] before = a.group.info;
        drain(c, a, true);
        a.group.info = before;
        cluster.crash(c.group);
        cluster.settle();
        assertTrue(member(b, a).isDraining());
        assertWriter(b, a, b);
    }

    @Test
    void whoWasDrainedAndIsStartedAnewHasClientsAgain() {
        drain(b, c, true);
        c.replicator.disconnect(++c.call);
        cluster.settle();
        c.connect("gcomm://a");
        cluster.settle();
        assertFalse(member(a, c).isDraining());
    }

    @Test
    void whenAllAreDrainedNobodyWrites() {
        Stream.of(a, b, c).forEach(one -> drain(a, one, true));
        assertEquals("", view(b).writer());
        drain(b, c, false);
        assertWriter(c, a, b, c);
    }

    @Test
    void allKnowWhereAServerIsReached() {
        b.replicator.serves("b:4567", 3);
        cluster.settle();
        assertEquals("b:4567", member(a, b).endpoint());
        assertEquals("b:4567", member(cluster.joined("d"), b).endpoint());
    }

    @Test
    void aDrainedServerSaysHowManyClientsItHas() {
        b.replicator.serves("b:4567", 3);
        cluster.settle();
        assertEquals(-1, clients());
        drain(a, b, true);
        assertEquals(3, clients());
        b.replicator.serves("b:4567", 0);
        cluster.settle();
        assertEquals(0, clients());
    }

    private int clients() {
        return a.replicator.members().stream().filter(one -> one.name().equals("b")).findFirst().orElseThrow().clients();
    }

    /** Members of 1.0.0 have admitted an older build meanwhile. The node does not know that it was away, and acts while it reads. */
    @Test
    void whoWasAwayReadsViewsOfProtocol2AndAgreesWithTheOthers() {
        final Runnable thaw = cluster.freeze(c.group);
        final ToyServer old = cluster.server("old");
        old.group.speaks = new ProtocolRange(1, 2);
        old.attach(null).connect("gcomm://a");
        cluster.settle();
        old.write("x", "1");
        cluster.settle();
        cluster.crash(old.group);
        cluster.settle();
        thaw.run();
        c.group.isSlow = true;
        while (c.replicator.members().stream().noneMatch(one -> one.name().equals("old"))) {
            assertTrue(c.group.catchUp());
        }
        drain(c, a, true);
        assertEquals(List.of(DONE), answers);
        assertEquals(a.position, c.position);
        assertEquals(old.rows, c.rows);
        assertWriter(b, a, b, c);
    }

    @Test
    void aServerThatStandsStillIsLostUntilItHasCaughtUpAndComesLast() {
        a.starting = true;
        a.replicator.standsStill(true);
        tick(a, 1);
        assertWriter(b, a, b, c);
        b.write("x", "1");
        cluster.settle();
        a.replicator.standsStill(false);
        tick(a, 1);
        assertTrue(member(c, a).isLost());
        a.starting = false;
        a.replicator.progress(a.position.seqno(), 0);
        tick(a, 1);
        assertFalse(member(c, a).isLost());
        assertWriter(b, a, b, c);
        drain(a, b, true);
        assertWriter(c, a, b, c);
    }

    @Test
    void whoJoinsKnowsWhoIsLostUnlessThatCouldNeverEnd() {
        b.replicator.standsStill(true);
        tick(b, 1);
        assertTrue(member(cluster.joined("d"), b).isLost());
        final ToyServer old = cluster.server("old");
        old.group.speaks = new ProtocolRange(1, 2);
        old.attach(null).connect("gcomm://a");
        cluster.settle();
        assertFalse(member(a, b).isLost());
    }

    @Test
    void theWriterHasAnEndpointWhichMayBeRestarted() {
        a.replicator.serves("a:4569", 0);
        cluster.settle();
        c.replicator.serves("c:4569", 0);
        a.replicator.serves("", 0);
        tick(a, ServerReach.ENDPOINT_GRACE_NS - 1);
        a.replicator.serves("a:4569", 0);
        tick(a, ServerReach.ENDPOINT_GRACE_NS);
        assertWriter(a, a, b, c);
        a.replicator.serves("", 0);
        tick(a, ServerReach.ENDPOINT_GRACE_NS);
        assertWriter(c, a, b, c);
        a.replicator.serves("a:4569", 0);
        cluster.settle();
        assertWriter(c, a, b, c, cluster.joined("d"));
    }

    private void tick(final ToyServer server, final long laterNs) {
        server.tick(laterNs);
        cluster.settle();
    }
}
