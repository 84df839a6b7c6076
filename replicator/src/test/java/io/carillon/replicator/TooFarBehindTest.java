// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.replicator.members.MemberState;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.ReplicatedApplication;
import java.util.List;
import org.junit.jupiter.api.Test;

/** docs/internals/replication.md, section 6: {@code a} writes, and the server of another member does not keep up. */
final class TooFarBehindTest {
    private static final String TOO_FAR_BEHIND = "Joined: too far behind";
    private static final int MANY = 40;
    private static final long MS = 1_000_000L;

    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer a = cluster.seed();
    private final ToyServer b = cluster.joined("b");
    private final ToyServer c = cluster.joined("c");

    /** {@code server} has committed all but {@code waiting} of what it was given. */
    private void waits(final ToyServer server, final int waiting) {
        server.replicator.progress(server.position.seqno() - waiting, waiting);
        cluster.settle();
    }

    /** For a second {@code server} applies a tenth of what {@code a} writes. */
    private void fallsBehind(final ToyServer server) {
        server.starting = true;
        for (int i = 0; i < MANY; i++) {
            a.write("r" + i, "1");
        }
        cluster.settle();
        long released = server.position.seqno() - MANY;
        for (int i = 0; i <= CatchingUp.WINDOW_NS / (SlowServer.STANDSTILL_NS / 2); i++) {
            for (int row = 0; row < 10; row++) {
                a.tick(SlowServer.PERIOD_MS * MS);
                a.write("s" + i + "." + row, "1");
                cluster.settle();
            }
            server.tick(SlowServer.STANDSTILL_NS / 2);
            server.replicator.progress(++released, (int) (server.position.seqno() - released));
            cluster.settle();
        }
    }

    private String syncPoint(final ToyServer server) {
        server.replicator.syncPoint(++server.call);
        cluster.settle();
        return server.results.get(server.call);
    }

    private MemberState seenBy(final ToyServer server) {
        return server.replicator.members().stream().filter(member -> member.name().equals("c")).findFirst().orElseThrow();
    }

    /** {@code c} says so, all others do, and a read still learns what it must wait for. */
    private void assertTooFarBehind() {
        assertEquals(TOO_FAR_BEHIND, c.comment);
        assertEquals(TOO_FAR_BEHIND, seenBy(a).comment());
        assertEquals(TOO_FAR_BEHIND, seenBy(b).comment());
        assertEquals("sync " + c.position.seqno(), syncPoint(c));
    }

    @Test
    void whoDoesNotKeepUpIsInSyncNoMoreAndComesBackByItself() {
        fallsBehind(c);
        assertEquals(NodeState.JOINED, c.state);
        assertTooFarBehind();
        a.tick(SlowServer.PERIOD_MS * MS);
        c.tick(SlowServer.PERIOD_MS * MS);
        waits(c, MANY + 1);
        a.write("nobody waits", "1");
        cluster.settle();
        assertEquals(0, a.open());
        assertEquals("sync " + c.position.seqno(), syncPoint(c));
        for (int i = 0; i < SyncPoints.BACKLOG_MAX; i++) {
            a.write("hot", "1");
            cluster.settle();
        }
        assertEquals("sync " + ReplicatedApplication.TOO_FAR_BEHIND, syncPoint(c));
        waits(c, 0);
        assertEquals(NodeState.SYNCED, c.state);
        c.replicator.syncPoint(++c.call);
        cluster.settle();
        assertEquals("sync " + c.position.seqno(), c.results.get(c.call));
    }

    @Test
    void aReadThatIsUnderWayGoesOnWhenItsNodeFallsBehind() {
        c.group.holdsBarriers = true;
        final long call = ++c.call;
        c.replicator.syncPoint(call);
        fallsBehind(c);
        assertEquals(TOO_FAR_BEHIND, c.comment);
        c.group.answerLastBarrier();
        cluster.settle();
        assertEquals("sync " + c.position.seqno(), c.results.get(call));
    }

    @Test
    void whereTooFewWouldBeInSyncTheOthersWaitLonger() {
        cluster.crash(c.group);
        fallsBehind(b);
        assertEquals(NodeState.SYNCED, b.state);
        b.tick(SlowServer.PERIOD_MS * MS);
        waits(b, 2 * MANY);
        a.write("held longer", "1");
        a.tick(SlowServer.HALF_MS * MS);
        cluster.settle();
        assertEquals(1, a.open(), "half of the time was not enough");
        a.tick(SlowServer.HALF_MS * MS);
        cluster.settle();
        assertEquals(0, a.open());
    }

    @Test
    void aViewDoesNotMakeAnybodyForgetIt() {
        fallsBehind(c);
        final ToyServer d = cluster.joined("d");
        assertTooFarBehind();
        assertEquals(TOO_FAR_BEHIND, seenBy(d).comment(), "who was not there when it fell behind");
        waits(c, 0);
        assertEquals("Synced", c.comment);
        assertEquals("Synced", seenBy(d).comment());
    }

    @Test
    void theLossOfThePrimaryViewDoesNotBringItNearer() {
        fallsBehind(c);
        cluster.isolate(c.group);
        cluster.settle();
        cluster.heal(c.group);
        cluster.settle();
        assertTooFarBehind();
    }

    @Test
    void aDesyncThatEndsDoesNotBringItNearer() {
        fallsBehind(c);
        c.replicator.desync(++c.call, true);
        cluster.settle();
        assertEquals(NodeState.DONOR.comment(), c.comment);
        assertEquals(NodeState.DONOR.comment(), seenBy(a).comment());
        c.replicator.desync(++c.call, false);
        cluster.settle();
        assertTooFarBehind();
    }

    /** Two of four say one thing and one another: with the fourth it could be a tie, where success wins. */
    @Test
    void noVoteWaitsForItAfterAView() {
        cluster.beginVoting(b);
        final ToyServer d = cluster.joined("d");
        fallsBehind(c);
        final ToyServer e = cluster.joined("e");
        final long seqno = a.position.seqno();
        for (final ToyServer server : List.of(a, b)) {
            server.replicator.vote(seqno, 0x77, "no such table");
        }
        d.replicator.vote(seqno, 0x78, "the table is full");
        e.replicator.vote(seqno, 0x79, "another error");
        cluster.settle();
        assertTrue(isInconsistent(d) && isInconsistent(e), "the group waits for a server that does not keep up");
        assertFalse(isInconsistent(a) || isInconsistent(b));
    }

    /** It was waited for, and gives up being in sync: that alone decides. */
    @Test
    void aVoteThatWaitedForItIsDecidedWhenItGivesUp() {
        cluster.beginVoting(b);
        final ToyServer d = cluster.joined("d");
        c.starting = true;
        a.write("x", "1");
        cluster.settle();
        final long seqno = a.position.seqno();
        a.replicator.vote(seqno, 0x77, "no such table");
        b.replicator.vote(seqno, 0x77, "no such table");
        d.replicator.vote(seqno, 0x78, "the table is full");
        cluster.settle();
        assertFalse(isInconsistent(d), "two of four are no majority");
        fallsBehind(c);
        assertTrue(isInconsistent(d));
    }

    private static boolean isInconsistent(final ToyServer server) {
        return server.events.stream().anyMatch(event -> event.startsWith("inconsistent"));
    }
}
