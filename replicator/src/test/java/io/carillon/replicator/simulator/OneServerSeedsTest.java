// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Short runs of whole nodes whose clients read under leases and take named locks. {@code -Dcarillon.one.seeds=N} and
 * {@code -Dcarillon.one.first=N} choose how many seeds run from where, {@code -Dcarillon.one.events=N} makes the runs longer, and
 * {@code -Dcarillon.one.without=LOSS,LONG_DDL} leaves trouble out.
 */
@Tag("simulation")
class OneServerSeedsTest {
    private static final long USUAL = 300;

    /** Its node reads a view from the log while it is in no ring, and asks for a lock then. */
    @Test
    void aQuestionThatNoRingHasTakenIsAskedAgain() {
        assertDoesNotThrow(() -> NodeRuns.runAsOneServer(1142, NodeRuns.ONE_SERVER_EVENTS, NodeBug.NONE, Set.of()));
    }

    /** DDL fails on a server whose sidecar has lost its log meanwhile. Nobody can confirm the error, so the node takes a snapshot. */
    @Test
    void anErrorThatNoLogConfirmsCostsASnapshot() {
        assertDoesNotThrow(() -> NodeRuns.runAsOneServer(13_368, NodeRuns.ONE_SERVER_EVENTS, NodeBug.NONE, Set.of()));
    }

    /** A node that takes no lease yet shows a holder's own commit, before the holder's server has committed it. */
    @Test
    void holdersHearOfReadsWithoutALease() {
        assertDoesNotThrow(() -> NodeRuns.runAsOneServer(18_412, NodeRuns.ONE_SERVER_EVENTS, NodeBug.NONE, Set.of()));
    }

    /** A joiner's log is reset while its donor copies. It refuses that copy, and asks for another. */
    @Test
    void aCopyFromBeforeAResetIsRefused() {
        assertDoesNotThrow(() -> NodeRuns.runAsOneServer(18_962, NodeRuns.ONE_SERVER_EVENTS, NodeBug.NONE, Set.of()));
    }

    @Test
    void noReadIsStaleAndNoTwoHoldersCommit() {
        final long first = Long.getLong("carillon.one.first", 1);
        final long count = Long.getLong("carillon.one.seeds", USUAL);
        final long events = Long.getLong("carillon.one.events", NodeRuns.ONE_SERVER_EVENTS);
        final Set<String> without = Set.of(System.getProperty("carillon.one.without", "").split(","));
        final Set<ObservedOneServer.Mark> missed = EnumSet.allOf(ObservedOneServer.Mark.class);
        for (long seed = first; seed < first + count; seed++) {
            missed.removeAll(NodeRuns.runAsOneServer(seed, events, NodeBug.NONE, without));
        }
        assertTrue(count < USUAL || missed.isEmpty(), "never met: " + missed);
    }
}
