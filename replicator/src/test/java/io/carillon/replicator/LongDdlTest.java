// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.ProtocolRange;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.DdlInGroup;
import io.carillon.wsrep.LongDdl;
import io.carillon.wsrep.LongDdl.Phase;
import io.carillon.wsrep.SharedPositions;
import io.carillon.wsrep.grastate.GrastateFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sidecars' part in a long DDL statement whose client is on server "a" (docs/internals/long-ddl.md). */
final class LongDdlTest {
    private static final long MS = 1_000_000L;
    private static final long CONNECTION = 7;

    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer a = cluster.seed();
    private final ToyServer b = cluster.joined("b");
    private final ToyServer c = cluster.joined("c");
    private long seqno;

    private void alterTable() {
        a.isolated("t", "altered");
        cluster.settle();
        seqno = a.position.seqno();
    }

    private LongDdl report(final ToyServer server, final Phase phase, final long runningMs) {
        return new LongDdl(seqno, phase, runningMs, "ALTER TABLE t", "", server == a ? seqno : -1, server == a ? CONNECTION : 0, -1, 0);
    }

    /** Returns the sidecar's answer. */
    private String open(final ToyServer server) {
        server.replicator.longDdl(++server.call, report(server, Phase.OPEN, 200));
        cluster.settle();
        return server.results.get(server.call);
    }

    private void openEverywhere() {
        alterTable();
        for (final ToyServer server : List.of(a, b, c)) {
            assertEquals("OK", open(server));
        }
        pass(1_000);
    }

    private void end(final long afterMs, final ToyServer... servers) {
        for (final ToyServer server : servers) {
            server.replicator.longDdl(SubmissionQueue.NOBODY, report(server, Phase.ENDED, afterMs));
        }
        cluster.settle();
    }

    private void pass(final long ms, final ToyServer... others) {
        List.of(a, b, c).forEach(server -> server.tick(ms * MS));
        List.of(others).forEach(server -> server.tick(ms * MS));
        cluster.settle();
    }

    private void fence(final long connection) {
        final Control.Fence fence = new Control.Fence(a.session, List.of(connection));
        b.replicator.outcomes(fence, seqno - 1, 1_000 * MS, new OutcomeAnswer() {
            @Override
            public void told(final WriteSetOutcomes outcomes) {
                // Only the fence matters here.
            }

            @Override
            public void unknown(final String why) {
                throw new AssertionError(why);
            }
        });
        b.replicator.onPassEnd();
        cluster.settle();
    }

    private static void assertShown(final DdlInGroup expected, final ToyServer... servers) {
        for (final ToyServer server : servers) {
            assertEquals(expected, server.ddl, server.name);
        }
    }

    private DdlInGroup promised() {
        return new DdlInGroup(seqno, -1, seqno);
    }

    private DdlInGroup held() {
        return new DdlInGroup(seqno, -1, -1);
    }

    private DdlInGroup released() {
        return new DdlInGroup(-1, seqno, -1);
    }

    @Test
    void releaseComesWhenAllHaveEnded() {
        openEverywhere();
        end(1_000, a, b);
        assertShown(promised(), a, b, c);
        end(1_000, c);
        assertShown(released(), a, b, c);
    }

    @Test
    void releaseWaitsForAHungMemberAsLongAsTheStatementTook() {
        openEverywhere();
        end(5_000, a, b);
        pass(4_999);
        assertShown(promised(), a, b, c);
        pass(1);
        assertShown(released(), a, b, c);
    }

    @Test
    void releaseWaitsForAHungMemberAtLeastTwoSeconds() {
        openEverywhere();
        end(300, a, b);
        pass(1_999);
        assertShown(promised(), a, b, c);
        pass(1);
        assertShown(released(), a, b, c);
    }

    @Test
    void releaseWaitsForAMajorityWithoutBound() {
        openEverywhere();
        end(300, a);
        pass(60_000);
        assertShown(promised(), a, b, c);
    }

    @Test
    void releaseWaitsAfterAViewForWhatTheMembersSayAgain() {
        openEverywhere();
        end(1_000, a);
        final ToyServer d = cluster.joined("d");
        assertEquals(seqno, d.ddl.held());
        pass(1_000, d);
        assertShown(promised(), a, b, c);
        end(1_000, b, c);
        assertShown(released(), a, b, c, d);
    }

    @Test
    void releaseDoesNotWaitForAMemberThatIsGone() {
        openEverywhere();
        end(1_000, a, b);
        cluster.crash(c.group);
        cluster.settle();
        assertShown(promised(), a, b);
        a.tick(500 * MS);
        cluster.settle();
        assertShown(released(), a, b);
    }

    @Test
    void releaseReachesAnOriginWhoseSidecarHasMissedIt() {
        openEverywhere();
        end(1_000, a);
        cluster.killSidecar(a);
        end(1_000, b, c);
        b.tick(500 * MS);
        cluster.settle();
        assertShown(released(), b, c);
        cluster.replaceSidecar(a);
        end(1_000, a);
        assertShown(held(), a);
        pass(500);
        assertShown(released(), a, b, c);
    }

    @Test
    void viewWithAMemberOfProtocol3IsARelease() {
        openEverywhere();
        joinOlderMember();
        assertShown(new DdlInGroup(-1, a.position.seqno(), -1), a, b, c);
    }

    private void joinOlderMember() {
        final ToyServer old = cluster.server("old");
        old.group.speaks = new ProtocolRange(1, 3);
        old.attach(null).connect("gcomm://a");
        cluster.settle();
    }

    @Test
    void promiseEndsWithAFenceOfItsClientOnly() {
        openEverywhere();
        fence(CONNECTION + 1);
        assertShown(promised(), a, b, c);
        fence(CONNECTION);
        assertShown(held(), a, b, c);
    }

    @Test
    void promiseDoesNotCountAfterAFenceOfItsClient() {
        alterTable();
        fence(CONNECTION);
        open(a);
        assertShown(held(), a, b, c);
    }

    /** The origin still runs the statement, and will answer its client at once: it has seen the release. */
    @Test
    void promiseDoesNotCountForASidecarThatMayHaveMissedTheRelease() {
        openEverywhere();
        end(300, b, c);
        pass(2_000);
        assertShown(released(), a);
        final ToyServer d = cluster.joined("d");
        assertShown(held(), d);
    }

    @Test
    void voteWaitsForTheEndOfTheStatement() {
        cluster.beginVoting(b);
        openEverywhere();
        b.write("x", "1");
        cluster.settle();
        a.replicator.vote(seqno, 0x77, "duplicate key");
        end(300, a);
        assertFalse(isInconsistent(a), "the others have no result yet");
        end(300, b, c);
        assertTrue(isInconsistent(a));
    }

    @Test
    void decisionIsComparedWhenTheStatementHasEnded() {
        cluster.beginVoting(b);
        openEverywhere();
        List.of(a, b).forEach(server -> server.replicator.vote(seqno, 0x77, "duplicate key"));
        end(300, a, b);
        assertFalse(isInconsistent(c), "it may still fail there, too");
        end(300, c);
        assertTrue(isInconsistent(c));
    }

    private static boolean isInconsistent(final ToyServer server) {
        return server.events.stream().anyMatch(event -> event.startsWith("inconsistent"));
    }

    @Test
    void positionIsSavedWhenTheStatementHasEnded(@TempDir final Path directory) {
        final ToyServer d = cluster.server("d").attach(directory);
        d.connect("gcomm://a");
        cluster.settle();
        alterTable();
        open(d);
        d.replicator.disconnect(++d.call);
        cluster.settle();
        assertEquals(-1, new GrastateFile(directory).read().seqno());
        end(300, d);
        assertEquals(seqno, new GrastateFile(directory).read().seqno());
    }

    @Test
    void endpointsPassTheStatementOnlyOnTheWriterAndBeforeTheRelease() {
        openEverywhere();
        b.write("x", "1");
        cluster.settle();
        assertEquals(List.of(seqno + 1, seqno - 1), List.of(releasedForEndpoints(a), releasedForEndpoints(b)));
        end(300, b, c);
        pass(2_000);
        assertEquals(List.of(seqno - 1, seqno + 1), List.of(releasedForEndpoints(a), releasedForEndpoints(b)));
    }

    private static long releasedForEndpoints(final ToyServer server) {
        final SharedPositions positions = SharedPositions.unshared();
        server.replicator.share(positions);
        server.replicator.onPassEnd();
        return positions.released();
    }

    @Test
    void donorChoiceKnowsWhoRunsDdlAlsoAfterAView() {
        openEverywhere();
        end(300, b);
        final ToyServer d = cluster.joined("d");
        assertEquals(List.of("a", "c"), d.replicator.members().stream().filter(MemberState::runsDdl).map(MemberState::name).toList());
    }

    @Test
    void reportOfADeadServerIsNotShown() {
        openEverywhere();
        assertTrue(a.replicator.longDdls().containsKey(c.group.id));
        c.replicator.detach();
        cluster.settle();
        assertFalse(a.replicator.longDdls().containsKey(c.group.id));
    }
}
