// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.EntryKind;
import io.carillon.replicator.members.Votes;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.ControlCodec;
import io.carillon.replicator.message.FlatWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node beside MySQL servers of release 1.0.0, which roll a write set back and vote for skipping it. */
class SkipVotingTest {
    private final ToyCluster cluster = ToyCluster.voting();
    private final ToyServer origin = cluster.seed();
    private final ToyServer b = cluster.joined("b");

    /** The origin commits a write set that the {@code failing} servers take and do not release. Gives its seqno. */
    private long writeThatFailsOn(final ToyServer... failing) {
        for (final ToyServer server : failing) {
            server.starting = true;
        }
        origin.group.renew(); // Votes name the last view, which is now the last configuration.
        cluster.settle();
        origin.write("x", "1");
        cluster.settle();
        return origin.position.seqno();
    }

    private void say(final Control message, final ToyServer... servers) {
        for (final ToyServer server : servers) {
            final FlatWriter encoded = new ControlCodec().encode(message);
            server.group.offer(EntryKind.CONTROL, encoded.buffer(), 0, encoded.length());
        }
        cluster.settle();
    }

    private void voteToSkip(final long seqno, final ToyServer... servers) {
        say(new Control.RoundVote(cluster.configurationIndex(), seqno, Votes.SKIPS, false), servers);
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
    void aNodeOfThisReleaseLeavesInsteadOfSkipping() {
        final ToyServer c = cluster.joined("c");
        final long seqno = writeThatFailsOn(b, c);
        List.of(b, c).forEach(server -> server.replicator.vote(seqno, Votes.SKIPS, "the server cannot apply it"));
        cluster.settle();
        assertEquals(List.of(false, true, true), List.of(isInconsistent(origin), isInconsistent(b), isInconsistent(c)));
        assertEquals(1, origin.view.members().size());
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
    void aNodeThatWasDownDuringTheVoteLeavesIfItHasTheWriteSet(@TempDir final Path dir) {
        final ToyServer c = cluster.joined("c");
        final ToyServer d = cluster.server("d").attach(dir);
        d.connect("gcomm://a");
        cluster.settle();
        final long seqno = writeThatFailsOn(b, c);
        cluster.crash(d.group);
        cluster.settle();
        say(new Control.VoteResult(seqno, Votes.SKIPS), b, c);
        goOn(b, c);
        final ToyServer again = cluster.restarted(d).attach(dir);
        again.connect("gcomm://b");
        cluster.settle();
        assertEquals(List.of(true, false, false), List.of(isInconsistent(again), isInconsistent(b), isInconsistent(c)));
    }
}
