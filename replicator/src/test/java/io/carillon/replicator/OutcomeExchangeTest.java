// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.DdlOutcome;
import io.carillon.wsrep.LongDdl;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whose outcome of a DDL statement of server "a" becomes the group's. Each server's outcome is its name. */
class OutcomeExchangeTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String NONE = "outcome ";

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

    private void end(final ToyServer server, final boolean hasFailed) {
        server.replicator.outcome(++server.call, new DdlOutcome(seqno, hasFailed, server.name.getBytes(StandardCharsets.UTF_8)));
        cluster.settle();
    }

    private void want(final ToyServer server) {
        server.replicator.outcomeWanted(++server.call, seqno);
        cluster.settle();
    }

    private void pass(final long seconds, final ToyServer... servers) {
        List.of(servers).forEach(server -> server.tick(seconds * SECOND));
        cluster.settle();
    }

    /** Second by second, so that the servers tell each other their positions meanwhile. */
    private void passSlowly(final ToyServer... servers) {
        for (int second = 0; second < 10; second++) {
            pass(1, servers);
        }
    }

    private ToyServer restartOrigin() {
        cluster.crash(a.group);
        cluster.settle();
        final ToyServer again = cluster.restarted(a).attach(null);
        again.connect("gcomm://b");
        cluster.settle();
        assertEquals(a.group.self(), again.group.self());
        return again;
    }

    private static String answer(final ToyServer server) {
        return server.results.get(server.call);
    }

    @Test
    void originThatWaitsForNoAnswerStillDecides() {
        alterTable();
        end(b, false);
        a.replicator.outcome(SubmissionQueue.NOBODY, new DdlOutcome(seqno, false, new byte[] {'a'}));
        cluster.settle();
        assertEquals("outcome a", answer(b));
        assertNull(a.results.get(SubmissionQueue.NOBODY));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOriginsOutcomeCountsAgainstAllOthers(final boolean hasFailed) {
        alterTable();
        end(b, !hasFailed);
        end(c, !hasFailed);
        assertNull(answer(b));
        end(a, hasFailed);
        List.of(a, b, c).forEach(server -> assertEquals("outcome a", answer(server), server.name));
    }

    @Test
    void aNodeThatWasDownFindsTheOutcomeInItsLog(@TempDir final Path dir) {
        final ToyServer d = cluster.server("d").attach(dir);
        d.connect("gcomm://a");
        cluster.settle();
        cluster.crash(d.group);
        cluster.settle();
        alterTable();
        end(a, false);
        cluster.crash(a.group);
        final ToyServer again = cluster.restarted(d).attach(dir);
        again.connect("gcomm://b");
        cluster.settle();
        end(again, true);
        assertEquals("outcome a", answer(again));
    }

    @Test
    void withoutTheOriginASuccessGoesBeforeAnEarlierFailure() {
        alterTable();
        end(b, true);
        cluster.crash(a.group);
        cluster.settle();
        pass(4, b, c);
        end(c, false);
        assertEquals(List.of("outcome c", "outcome c"), List.of(answer(b), answer(c)));
    }

    @Test
    void aFailureCountsOnlyOnceTheOriginIsGone() {
        alterTable();
        end(b, true);
        pass(3_600, a, b, c);
        assertNull(answer(b));
        cluster.crash(a.group);
        cluster.settle();
        pass(5, b, c);
        assertEquals("outcome b", answer(b));
    }

    @Test
    void aFailureCountsIfTheOriginIsRestartedWithTheStatementInItsData() {
        alterTable();
        end(b, true);
        final ToyServer again = restartOrigin();
        passSlowly(again, b, c);
        assertEquals("outcome b", answer(b));
    }

    @Test
    void aFailureWaitsForARestartedOriginThatRunsTheStatementAgain() {
        alterTable();
        end(b, true);
        final ToyServer again = restartOrigin();
        again.replicator.longDdl(0, new LongDdl(seqno, LongDdl.Phase.REPEATED, 200, "ALTER TABLE t", "", -1, 1, -1, 0));
        passSlowly(again, b, c);
        assertNull(answer(b));
        end(again, false);
        assertEquals("outcome a", answer(b));
    }

    @Test
    void aFailureWaitsForAnOriginThatMakesItsOutcomeAfterTheCommit() {
        alterTable();
        end(b, true);
        passSlowly(a, b, c);
        assertNull(answer(b));
    }

    @Test
    void anOriginThatHangsHoldsNobodyAndComparesLikeTheOthers() {
        alterTable();
        end(b, false);
        pass(2, a, b, c);
        assertNull(answer(b));
        pass(1, a, b, c);
        end(a, true);
        assertEquals(List.of("outcome b", "outcome b"), List.of(answer(a), answer(b)));
    }

    @Test
    void anApplierBeginsAShortStatementWithTheOriginsOutcome() {
        alterTable();
        want(b);
        assertNull(answer(b));
        end(a, true);
        assertEquals("outcome a", answer(b));
    }

    @Test
    void anApplierBeginsALongStatementWithoutAnOutcome() {
        alterTable();
        want(b);
        a.replicator.longDdl(++a.call, new LongDdl(seqno, LongDdl.Phase.OPEN, 200, "ALTER TABLE t", "", seqno, 1, -1, 0));
        cluster.settle();
        assertEquals(NONE, answer(b));
    }

    @Test
    void aNodeThatIsCutOffIsToldToCompareLater() {
        alterTable();
        end(b, false);
        cluster.isolate(b.group);
        cluster.settle();
        pass(0, b);
        assertTrue(answer(b).startsWith("CONN_FAIL"), answer(b));
    }

    @Test
    void nobodyWaitsForAnOutcomeBesideTheFirstRelease() {
        cluster.beginVoting(a, b, c);
        alterTable();
        end(b, true);
        assertEquals(NONE, answer(b));
    }

    @Test
    void nobodyWaitsForTheOutcomeOfAProviderOfTheFirstRelease() {
        a.replicator.reportsOutcomes(false);
        alterTable();
        end(b, true);
        assertEquals(NONE, answer(b));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void suchAProviderStaysAfterAnErrorOnlyIfTheOriginHasFailed(final boolean hasFailed) {
        b.replicator.reportsOutcomes(false);
        alterTable();
        b.replicator.vote(seqno, Long.MIN_VALUE | 1062, "duplicate key");
        end(a, hasFailed);
        assertEquals(hasFailed, b.replicator.stoppedBecause().isEmpty());
        assertFalse(a.replicator.failedServers().stream().anyMatch(failed -> failed.name().equals("a")));
    }
}
