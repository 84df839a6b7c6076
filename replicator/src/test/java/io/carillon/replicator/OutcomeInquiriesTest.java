// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.ProtocolRange;
import io.carillon.replicator.WriteSetOutcomes.Outcome;
import io.carillon.replicator.message.Control;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What became of the write sets of connections that an endpoint has given up. */
final class OutcomeInquiriesTest {
    /** More than the longest log here takes. */
    private static final int PASSES = 16;
    private static final long LIMIT_NS = 10_000_000_000L;

    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer a = cluster.seed();
    private final ToyServer b = cluster.joined("b");
    private final List<WriteSetOutcomes> told = new ArrayList<>();
    private final List<String> unknown = new ArrayList<>();

    private void ask(final ToyServer at, final ToyServer about, final long after) {
        begin(at, about, after);
        passes(at);
    }

    private void begin(final ToyServer at, final ToyServer about, final long after) {
        at.replicator.outcomes(new Control.Fence(about.session, List.of(7L, 1L)), after, LIMIT_NS, new OutcomeAnswer() {
            @Override
            public void told(final WriteSetOutcomes outcomes) {
                told.add(outcomes);
            }

            @Override
            public void unknown(final String why) {
                unknown.add(why);
            }
        });
    }

    private String result(final ToyServer of, final long call) {
        cluster.settle();
        return of.results.get(call);
    }

    private void writeAtA(final int count) {
        for (int i = 0; i < count; i++) {
            assertEquals("commit", result(a, a.write("other", Integer.toString(i))));
        }
    }

    /** A member of release 1.0.0 returns with the data of {@code away} and reads the log, without enforcing its fences. */
    private void assertEarlierVersionAgrees(final ToyServer away) {
        final ToyServer old = cluster.restarted(away);
        old.group.speaks = new ProtocolRange(1, 6);
        old.attach(null).connect("gcomm://a");
        cluster.settle();
        assertEquals(a.position, old.position);
        assertEquals(a.rows, old.rows);
        assertFalse(old.events.contains("state request needed"));
    }

    private ToyServer away() {
        final ToyServer away = cluster.joined("away");
        cluster.killSidecar(away);
        return away;
    }

    private void passes(final ToyServer at) {
        for (int pass = 0; pass < PASSES; pass++) {
            at.replicator.onPassEnd();
            cluster.settle();
        }
    }

    @Test
    void whatAConnectionWroteIsToldWhileItsServerLives() {
        final long before = b.position.seqno();
        b.write("x", "1");
        b.write("x", "2", before); // has not seen the one before, but is of the same server
        a.write("y", "1", before);
        b.write("y", "2", before);
        cluster.settle();
        final long last = a.position.seqno();
        b.connection = 2;
        assertEquals("commit", result(b, b.write("z", "1")));
        ask(a, b, before);
        assertEquals(List.of(new Outcome(1, before + 1, true, true), new Outcome(1, before + 2, true, true),
            new Outcome(1, last, false, true)), told.getFirst().all());
        assertEquals(before, told.getFirst().after());
        ask(a, b, last - 1);
        assertEquals(List.of(new Outcome(1, last, false, true)), told.getLast().all());
        ask(a, b, a.position.seqno());
        assertEquals(List.of(), told.getLast().all());
        assertEquals(List.of(), unknown);
    }

    @Test
    void aFragmentIsNoEnd() {
        final long before = b.position.seqno();
        b.stream("x", -1);
        cluster.settle();
        cluster.crash(b.group);
        cluster.settle();
        ask(a, b, before);
        assertEquals(List.of(new Outcome(1, before + 1, true, false)), told.getFirst().all());
    }

    @Test
    void whatIsTooLongAgoIsNotTold() {
        final long before = b.position.seqno();
        for (int i = 0; i < 3 * ToyCluster.WINDOW; i++) {
            b.write("x", Integer.toString(i));
            cluster.settle();
        }
        cluster.crash(b.group);
        cluster.settle();
        ask(a, b, before);
        assertTrue(told.getFirst().after() > before);
        assertEquals(told.getFirst().after() + 1, told.getFirst().all().getFirst().seqno());
        assertTrue(told.getFirst().all().size() < ToyCluster.WINDOW);
    }

    @Test
    void thatNothingWasWrittenIsToldAsFarAsTheLogReaches() {
        final long before = b.position.seqno();
        writeAtA(3 * ToyCluster.WINDOW);
        ask(a, b, before);
        assertEquals(List.of(new WriteSetOutcomes(before, a.position.seqno(), List.of())), told);
    }

    @Test
    void aNodeThatIsCutOffAnswersWhenItIsBackOrGivesUp() {
        cluster.isolate(b.group);
        cluster.settle();
        ask(b, a, b.position.seqno());
        b.tick(LIMIT_NS);
        passes(b);
        assertEquals(List.of("this node is in no primary view"), unknown);
        ask(b, a, b.position.seqno());
        writeAtA(1);
        assertEquals(List.of(), told);
        cluster.heal(b.group);
        passes(b);
        assertEquals(1, told.getFirst().all().size());
    }

    @Test
    void aFenceDoesNotWaitForTheNextTick() {
        a.tick(1);
        begin(a, b, b.position.seqno());
        a.replicator.onPassEnd();
        assertEquals(a.clockNs, a.replicator.nextDeadlineNs());
    }

    @Test
    void whatWasSentBeforeItsSidecarReadTheFenceCommitsAndIsTold() {
        final ToyServer away = away();
        final long before = b.position.seqno();
        b.group.deaf = true;
        ask(a, b, before);
        b.write("x", "late");
        passes(a);
        assertEquals(List.of(), told);
        b.group.deaf = false;
        passes(a);
        assertEquals(List.of(new Outcome(1, before + 1, true, true)), told.getFirst().all());
        assertEarlierVersionAgrees(away);
    }

    @Test
    void aMemberThatNeverConfirmsIsWaitedForUntilItIsExcluded() {
        b.group.deaf = true;
        ask(a, b, b.position.seqno());
        assertEquals(List.of(), told);
        cluster.crash(b.group);
        passes(a);
        assertEquals(List.of(), told.getFirst().all());
    }

    @Test
    void whatWaitsForTheRingIsNotSentBehindTheFence() {
        b.group.refuse = 1;
        final long waiting = b.write("x", "1");
        final long large = b.writeLarge("y", "1".repeat(100), 32);
        b.connection = 2;
        b.write("other", "1");
        ask(b, b, b.position.seqno());
        assertEquals(List.of(), told.getFirst().all());
        assertEquals(List.of("FENCED", "FENCED"), List.of(result(b, waiting), result(b, large)));
        assertEquals(Set.of("other"), a.rows.keySet());
    }

    @Test
    void whatAFrozenSidecarOffersAgainFailsInEveryVersion() {
        final ToyServer away = away();
        final List<Long> calls = List.of(b.write("w", "1"), b.isolated("x", "1"), b.stream("y", -1),
            b.writeLarge("z", "1".repeat(100), 32));
        b.connection = 2;
        b.write("other", "1");
        final Runnable thaw = cluster.freeze(b.group);
        ask(a, b, b.position.seqno());
        assertEquals(List.of(), told.getFirst().all());
        thaw.run();
        calls.forEach(call -> assertEquals("conflict", result(b, call)));
        List.of(a, b).forEach(one -> assertEquals(Set.of("other"), one.rows.keySet(), one.name));
        assertEarlierVersionAgrees(away);
    }

    @Test
    void whatIsOfferedAgainOfAFormerServerFails() {
        b.write("x", "1");
        final Runnable thaw = cluster.freeze(b.group);
        ask(a, b, b.position.seqno());
        b.replicator.detach();
        cluster.next(b);
        cluster.changes.clear(); // its leave comes behind its offers
        thaw.run();
        cluster.settle();
        assertTrue(a.events.getLast().contains("dummy"), a.events.toString());
        assertEquals(Set.of(), a.rows.keySet());
    }

    @Test
    void aSidecarThatIsBackSendsNothingBeforeItHasReadWhatItMissed() {
        cluster.freeze(b.group);
        ask(a, b, b.position.seqno());
        cluster.install(List.of(a.group, b.group), true);
        b.group.copy();
        assertEquals("FENCED", result(b, b.write("x", "1")));
    }

    @Test
    void aNewSidecarSendsNothingBeforeItHasReadWhatItMissed() {
        cluster.killSidecar(b);
        ask(a, b, b.position.seqno());
        b.full = true;
        cluster.replaceSidecar(b);
        final long early = b.isolated("x", "1");
        cluster.settle();
        final long entered = b.write("y", "1");
        b.connection = 2;
        final long other = b.write("other", "1");
        cluster.settle();
        b.full = false;
        assertEquals(List.of("FENCED", "FENCED", "commit"), List.of(result(b, early), result(b, entered), result(b, other)));
    }

    /** It has waited for a lock, or in a socket, so its server has seen everything when it is sent. */
    @Test
    void whatComesLongAfterTheFenceIsNotSent() {
        ask(a, b, b.position.seqno());
        writeAtA(3 * ToyCluster.WINDOW);
        assertEquals("FENCED", result(b, b.write("x", "1")));
        assertEquals("FENCED", result(b, b.isolated("x", "1")));
        assertEquals("FENCED", result(b, b.stream("x", -1)));
        assertEquals("FENCED", result(b, b.writeLarge("x", "1".repeat(100), 32)));
        assertEquals(Set.of("other"), a.rows.keySet());
    }

    @Test
    void aSidecarLearnsOfFencesFromBeforeItsTime() {
        cluster.killSidecar(b);
        ask(a, b, b.position.seqno());
        writeAtA(2 * ToyCluster.WINDOW);
        cluster.replaceSidecar(b);
        cluster.settle();
        assertEquals("FENCED", result(b, b.write("x", "1")));
    }

    @Test
    void aStreamingTransactionIsStillRolledBack() {
        assertEquals("commit", result(b, b.stream("x", -1)));
        final long fragment = b.position.seqno();
        ask(a, b, fragment);
        assertEquals("commit", result(b, b.rollBack("x", fragment)));
    }

    @Test
    void aSeqnoOfAnotherHistoryIsRefused() {
        cluster.crash(b.group);
        cluster.settle();
        ask(a, b, 1_000_000);
        assertTrue(unknown.getFirst().contains("not of this group's history"), unknown.toString());
        ask(a, b, -1);
        assertEquals(2, unknown.size());
    }

    /** Like a virtual machine that is moved: the others have gone on, and its client's transaction was repeated elsewhere. */
    @Test
    void whatAServerBeganBeforeItStoodStillDoesNotCommitLater() {
        final long before = b.position.seqno();
        cluster.isolate(b.group);
        cluster.settle();
        ask(a, b, before);
        assertEquals(List.of(), told.getFirst().all());
        cluster.heal(b.group);
        cluster.settle();
        final long late = b.write("x", "late", before);
        cluster.settle();
        assertEquals("FENCED", b.results.get(late));
        b.connection = 2;
        final long later = b.write("x", "later");
        cluster.settle();
        assertEquals("commit", b.results.get(later));
        assertEquals("{x=later}", cluster.joined("c").rows.toString());
        assertEquals(a.rows, b.rows);
    }

    /** A sidecar that runs by itself stays in the group; its own endpoint asks it, too. */
    @Test
    void aServerMayEndWithoutItsSidecar() {
        final long before = b.position.seqno();
        b.write("x", "1");
        cluster.settle();
        b.write("x", "2");
        b.replicator.detach();
        cluster.settle();
        ask(a, b, before);
        ask(b, b, before);
        assertEquals(1, told.size(), "its own sidecar waits whether its connection comes back");
        b.replicator.ended();
        cluster.settle();
        passes(a);
        passes(b);
        final List<Outcome> both = List.of(new Outcome(1, before + 1, true, true), new Outcome(1, before + 2, true, true));
        assertEquals(List.of(both, both), told.stream().map(WriteSetOutcomes::all).toList());
        assertEquals(2, a.replicator.members().size());
    }

    /** The next server has the data of the one that ended, and gets everything that this did not commit. */
    @Test
    void theNextServerGoesOnWhereTheDataIs() {
        final long before = b.position.seqno();
        b.replicator.detach();
        b.replicator.ended();
        cluster.settle();
        for (int i = 0; i < ToyCluster.WINDOW; i++) {
            a.write("x" + i, "1");
            cluster.settle();
        }
        ask(b, b, before);
        b.tick(LIMIT_NS);
        passes(b);
        final ToyServer next = cluster.next(b);
        next.connect("gcomm://a");
        cluster.settle();
        assertEquals(a.rows, next.rows);
        assertTrue(next.events.stream().noneMatch(event -> event.contains("state request")), next.events.toString());
    }
}
