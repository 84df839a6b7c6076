// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code evs.evict}: who is named leaves, or is left alone, and the statement says what came of it. */
final class EvictionTest {
    private static final String DONE = "done";
    private static final long MINUTE_NS = 60_000_000_000L;

    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer a = cluster.seed();
    private final ToyServer b = cluster.joined("b");
    private final List<String> answers = new ArrayList<>();

    private void evict(final ToyServer at, final ToyServer whom) {
        at.replicator.evict(whom.group.id, why -> answers.add(why == null ? DONE : why));
        cluster.settle();
    }

    private void assertAnswer(final String part) {
        assertEquals(1, answers.size(), answers.toString());
        assertTrue(answers.getFirst().contains(part), answers.toString());
    }

    @Test
    void whoIsEvictedLeavesAndTheOthersGoOn() {
        evict(a, b);
        assertTrue(b.events.contains("inconsistent evicted by evs.evict at a"), b.events.toString());
        assertAnswer(DONE);
        assertEquals(1, a.replicator.members().size());
        a.write("alone", "1");
        cluster.settle();
        assertEquals("{alone=1}", a.rows.toString());
    }

    @Test
    void aNodeMayEvictItself() {
        evict(b, b);
        assertTrue(b.events.contains("inconsistent evicted by evs.evict at b"), b.events.toString());
        assertAnswer(DONE);
    }

    /** The record came late: its process had ended, and the next one is there. */
    @Test
    void whoWasStartedAnewMeanwhileIsNotMeant() {
        cluster.held = true;
        evict(a, b);
        b.group.life++;
        cluster.held = false;
        cluster.settle();
        assertEquals(2, a.replicator.members().size());
    }

    /** Its sidecar stands still: the others break with it, and it hears why when it is back. */
    @Test
    void whoDoesNotLeaveIsLeftAloneByAllOthers() {
        final ToyServer c = cluster.joined("c");
        c.group.deaf = true;
        evict(a, c);
        assertEquals(List.of(), answers, "it is a member still");
        assertEquals(List.of(c.group.id), a.group.evicted);
        assertEquals(List.of(c.group.id), b.group.evicted);
        cluster.isolate(c.group);
        cluster.settle();
        assertAnswer(DONE);
        c.group.listener.onEvicted();
        cluster.settle();
        assertTrue(c.events.contains("inconsistent evicted by evs.evict at another node"), c.events.toString());
        assertTrue(c.events.contains("final"), c.events.toString());
    }

    private void flap(final ToyServer server) {
        cluster.isolate(server.group);
        cluster.settle();
        cluster.heal(server.group);
        cluster.settle();
    }

    @Test
    void aMemberThatIsLostTooOftenIsEvictedByThoseWhoStayed() {
        final ToyServer c = cluster.joined("c");
        List.of(a, b, c).forEach(server -> server.replicator.autoEvict(2, MINUTE_NS));
        flap(c);
        assertEquals(List.of(), a.group.evicted);
        cluster.isolate(c.group);
        cluster.settle();
        assertEquals(List.of(c.group.id), a.group.evicted.stream().distinct().toList());
        assertEquals(List.of(), c.group.evicted);
    }

    @Test
    void lossesFarApartAndOrderlyLeavesEvictNobody() {
        final ToyServer c = cluster.joined("c");
        a.replicator.autoEvict(2, MINUTE_NS);
        flap(c);
        a.clockNs += 2 * MINUTE_NS;
        flap(c);
        a.replicator.autoEvict(1, MINUTE_NS);
        c.replicator.disconnect(++c.call);
        cluster.settle();
        assertEquals(2, a.replicator.members().size());
        assertEquals(List.of(), a.group.evicted);
    }

    @Test
    void withoutAPrimaryViewNobodyIsEvicted() {
        cluster.outage();
        cluster.settle();
        evict(a, b);
        assertAnswer("in no primary view");
        cluster.recover(a.group, b.group);
        cluster.settle();
        assertEquals(2, a.replicator.members().size(), "nothing is left of it");
    }

    @Test
    void theLossOfThePrimaryViewMeanwhileIsSaid() {
        b.group.deaf = true;
        evict(a, b);
        assertEquals(List.of(), answers);
        cluster.outage();
        cluster.settle();
        assertAnswer("lost the primary view");
    }
}
