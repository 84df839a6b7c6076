// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.replicator.members.Votes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Votes of servers that have rolled a write set back, and wait for the decision. */
class SkipVotingTest {
    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer origin = cluster.seed();
    private final ToyServer b = cluster.joined("b");

    /** The origin commits a write set that the {@code failing} servers take and do not release. Gives its seqno. */
    private long writeThatFailsOn(final ToyServer... failing) {
        for (final ToyServer server : failing) {
            server.starting = true;
        }
        origin.write("x", "1");
        cluster.settle();
        return origin.position.seqno();
    }

    private void voteToSkip(final long seqno, final ToyServer... servers) {
        for (final ToyServer server : servers) {
            server.replicator.vote(seqno, Votes.SKIPS, "the server cannot apply it");
        }
        cluster.settle();
    }

    private void goOn(final ToyServer... servers) {
        for (final ToyServer server : servers) {
            server.starting = false;
            server.replicator.progress(server.position.seqno(), 0);
        }
        cluster.settle();
    }

    private static boolean isInconsistent(final ToyServer server) {
        return server.events.stream().anyMatch(event -> event.startsWith("inconsistent"));
    }

    @Test
    void theMajoritySkipsAndReportsAndTheOriginLeaves() {
        final ToyServer c = cluster.joined("c");
        final List<Long> reported = new ArrayList<>();
        b.replicator.reportSkippedTo(reported::add);
        final long seqno = writeThatFailsOn(b, c);
        voteToSkip(seqno, b, b);
        assertFalse(isInconsistent(origin) || isInconsistent(b) || b.events.contains("skip agreed " + seqno), "c has not voted");
        voteToSkip(seqno, c);
        assertTrue(b.events.contains("skip agreed " + seqno) && c.events.contains("skip agreed " + seqno));
        assertEquals(List.of(seqno), reported);
        goOn(b, c);
        assertEquals(List.of(true, false, false), List.of(isInconsistent(origin), isInconsistent(b), isInconsistent(c)));
    }

    @Test
    void aMinorityLeavesAndReportsNoLoss() {
        final ToyServer c = cluster.joined("c");
        final List<Long> reported = new ArrayList<>();
        b.replicator.reportSkippedTo(reported::add);
        voteToSkip(writeThatFailsOn(b), b);
        assertEquals(List.of(false, true, false), List.of(isInconsistent(origin), isInconsistent(b), isInconsistent(c)));
        assertEquals(List.of(), reported);
    }

    @Test
    void anOriginThatAsksHearsOfItsSuccessWhenAMajorityHasApplied() {
        final ToyServer c = cluster.joined("c");
        final long seqno = writeThatFailsOn(b, c);
        origin.replicator.vote(seqno, Votes.SUCCESS, "");
        cluster.settle();
        assertFalse(origin.events.contains("success agreed " + seqno), "no other server has applied it");
        goOn(b);
        assertTrue(origin.events.contains("success agreed " + seqno));
        voteToSkip(seqno, c);
        assertEquals(List.of(false, false, true), List.of(isInconsistent(origin), isInconsistent(b), isInconsistent(c)));
    }

    @Test
    void anOriginThatAsksHearsOfNoSuccessIfTheMajoritySkips() {
        final ToyServer c = cluster.joined("c");
        final long seqno = writeThatFailsOn(b, c);
        origin.replicator.vote(seqno, Votes.SUCCESS, "");
        voteToSkip(seqno, b, c);
        assertTrue(isInconsistent(origin));
        assertFalse(origin.events.contains("success agreed " + seqno));
    }

    @Test
    void aVoteWhoseAnswerWasLostIsAnsweredAgain() {
        final ToyServer c = cluster.joined("c");
        final long seqno = writeThatFailsOn(b, c);
        voteToSkip(seqno, b, c);
        b.events.clear();
        voteToSkip(seqno, b);
        assertEquals(List.of("skip agreed " + seqno), b.events);
    }

    @Test
    void anUndecidedVoteLeavesTheSavedHistoryAlone(@TempDir final Path dir) throws IOException {
        final ToyServer c = cluster.server("c").attach(dir);
        c.connect("gcomm://a");
        cluster.settle();
        voteToSkip(writeThatFailsOn(b, c), c);
        assertTrue(Files.readString(dir.resolve("grastate.dat")).contains(origin.position.uuid().toString()));
    }

    @Test
    void aNodeThatWasDownDuringTheVoteLeavesIfItHasTheWriteSet(@TempDir final Path dir) {
        final ToyServer c = cluster.joined("c");
        final ToyServer d = cluster.server("d").attach(dir);
        d.connect("gcomm://a");
        cluster.settle();
        final long seqno = writeThatFailsOn(b, c);
        cluster.crash(d.group);
        cluster.settle();
        voteToSkip(seqno, b, c);
        goOn(b, c);
        final ToyServer again = cluster.restarted(d).attach(dir);
        again.connect("gcomm://b");
        cluster.settle();
        assertEquals(List.of(true, false, false), List.of(isInconsistent(again), isInconsistent(b), isInconsistent(c)));
    }
}
