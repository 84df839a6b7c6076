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
 * Short runs of whole nodes whose appliers fail. {@code -Dcarillon.failures.seeds=N} and {@code -Dcarillon.failures.first=N} choose how
 * many seeds run from where, and {@code -Dcarillon.failures.events=N} makes the runs longer.
 */
@Tag("simulation")
class FailureSeedsTest {
    private static final long USUAL = 100;

    @Test
    void noAcknowledgedCommitIsLost() {
        final long first = Long.getLong("carillon.failures.first", 1);
        final long count = Long.getLong("carillon.failures.seeds", USUAL);
        final long events = Long.getLong("carillon.failures.events", NodeRuns.FEW_EVENTS);
        final Set<ObservedFailures.Mark> missed = EnumSet.allOf(ObservedFailures.Mark.class);
        for (long seed = first; seed < first + count; seed++) {
            missed.removeAll(NodeRuns.runWithFailingAppliers(seed, events, NodeBug.NONE));
        }
        assertTrue(count < USUAL || missed.isEmpty(), "never met: " + missed);
    }

    /** The origin of a statement that fails is restarted before it has ordered its outcome, and the only other node waits for that. */
    @Test
    void nobodyWaitsForAnOutcomeThatARestartedOriginHasForgotten() {
        assertTrue(NodeRuns.runWithFailingAppliers(1432, NodeRuns.FEW_EVENTS, NodeBug.NONE)
            .contains(ObservedFailures.Mark.OUTCOME_OF_ANOTHER_NODE));
    }

    /** A donor fails while its joiner is cut off, and gives another node a snapshot before that joiner returns. */
    @Test
    void aJoinerThatWasAwayDoesNotWaitForADonorThatHasForgottenIt() {
        assertDoesNotThrow(() -> NodeRuns.runWithFailingAppliers(1147, NodeRuns.FEW_EVENTS, NodeBug.NONE));
    }

    /** One pass delivers the write set at which a server fails, and that node's own word that it is synced. */
    @Test
    void aServerThatHasFailedIsNotToldThatItIsSynced() {
        assertDoesNotThrow(() -> NodeRuns.runWithFailingAppliers(4770, NodeRuns.FEW_EVENTS, NodeBug.NONE));
    }

    /** A view comes while the only other server with data runs a long statement. */
    @Test
    void aViewDoesNotEndTheLoggingOfAFailedNode() {
        assertDoesNotThrow(() -> NodeRuns.runWithFailingAppliers(5794, NodeRuns.FEW_EVENTS, NodeBug.NONE));
        assertDoesNotThrow(() -> NodeRuns.runWithFailingAppliers(16583, NodeRuns.FEW_EVENTS, NodeBug.NONE));
    }
}
