// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.replicator.members.OwnTerm;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.TermGate;
import io.carillon.wsrep.WriterTerm;
import io.carillon.wsrep.WriterTerm.Phase;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The change of the writer among real replicators. The first writer is a, and its connection 1 has a seat in the term. */
final class HandoverTest {
    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer a = cluster.seed();
    private final ToyServer b = cluster.joined("b");
    private final ToyServer c = cluster.joined("c");
    private final TermGate gate = TermGate.unshared();

    @BeforeEach
    void aIsTheWriter() {
        for (final ToyServer server : List.of(a, b, c)) {
            server.replicator.share(server == a ? gate : TermGate.unshared());
            server.replicator.serves(server.name + ":4569", 0);
            cluster.settle();
        }
        assertTerm(Phase.OPEN, a);
        assertTrue(gate.take(0, view().term().number(), 1));
    }

    private ClusterView view() {
        cluster.settle();
        c.replicator.onPassEnd();
        return c.replicator.view();
    }

    private void assertTerm(final Phase phase, final ToyServer holder) {
        final WriterTerm term = view().term();
        assertEquals(phase + " " + holder.group.id, term.phase() + " " + term.holder());
    }

    private void drainA() {
        c.replicator.drain(c.replicator.members().stream().filter(one -> one.name().equals(a.name)).findFirst().orElseThrow(), true,
            why -> assertEquals(null, why));
        assertTerm(Phase.OPEN, a);
        a.tick(OwnTerm.PREPARE_NS);
        assertTerm(Phase.CLOSING, a);
    }

    private String writeAtA() {
        final long call = a.write("x", "1");
        cluster.settle();
        return a.results.get(call);
    }

    @Test
    void theNextWriterBeginsWhenTheLastConnectionHasLeft() {
        drainA();
        assertEquals("commit", writeAtA());
        gate.free(0);
        assertTerm(Phase.OPEN, b);
        assertFalse(gate.take(0, view().term().number(), 1), "the former writer admits nobody");
    }

    @Test
    void aConnectionThatDoesNotLeaveIsFencedAndNoOther() {
        drainA();
        a.tick(OwnTerm.CLOSE_NS);
        assertTerm(Phase.OPEN, b);
        assertNotEquals("commit", writeAtA());
        a.connection = 2;
        assertEquals("commit", writeAtA(), "a client that is connected directly");
    }

    @Test
    void theNextWriterWaitsForItsServer() {
        b.starting = true;
        assertEquals("commit", writeAtA());
        cluster.crash(a.group);
        assertEquals(WriterTerm.VACANT, view().term());
        b.starting = false;
        b.replicator.progress(b.position.seqno(), 0);
        assertTerm(Phase.OPEN, b);
    }

    @Test
    void aTermOutlivesAView() {
        final WriterTerm before = view().term();
        cluster.joined("d");
        assertEquals(before, view().term());
        assertEquals("commit", writeAtA());
    }

    @Test
    void aCommitOfAWriterThatHungIsNotOrderedInTheNextTerm() {
        final long call = a.write("x", "1");
        final Runnable goesOn = cluster.freeze(a.group);
        assertTerm(Phase.OPEN, b);
        goesOn.run();
        assertTerm(Phase.OPEN, b);
        assertNotEquals("commit", a.results.get(call));
        assertFalse(c.rows.containsKey("x"));
        assertEquals(0, gate.openTerm());
    }

    @Test
    void nobodyWaitsForAServerThatHangs() {
        a.replicator.standsStill(true);
        assertTerm(Phase.OPEN, b);
        assertNotEquals("commit", writeAtA());
    }

    @Test
    void aReadOnlyServerIsTheWriterOnlyWhereAllAre() {
        gate.free(0);
        a.replicator.refuses(true, false);
        assertTerm(Phase.OPEN, b);
        c.replicator.refuses(true, false);
        cluster.settle();
        b.replicator.refuses(true, false);
        assertTerm(Phase.OPEN, b);
        cluster.joined("d");
        assertTerm(Phase.OPEN, b);
        a.replicator.refuses(false, false);
        assertTerm(Phase.OPEN, a);
    }

    @Test
    void aCommitThatWaitsAtAPausedServerIsNeverOrderedIfTheWriterChanges() {
        a.replicator.pauses(true);
        final long before = c.replicator.counts().commits();
        a.write("x", "1");
        a.replicator.refuses(true, false);
        assertTerm(Phase.CLOSING, a);
        a.tick(OwnTerm.CLOSE_NS);
        assertTerm(Phase.OPEN, b);
        a.replicator.pauses(false);
        cluster.settle();
        assertEquals(before, c.replicator.counts().commits());
    }

    @Test
    void aServerThatRejectsQueriesIsNoWriter() {
        a.replicator.refuses(false, true);
        assertTerm(Phase.OPEN, b);
    }
}
