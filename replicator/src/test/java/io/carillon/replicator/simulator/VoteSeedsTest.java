// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Short runs of whole nodes whose appliers fail at different seqnos. {@code -Dcarillon.votes.seeds=N} and {@code -Dcarillon.votes.first=N}
 * choose how many seeds run from where, and {@code -Dcarillon.votes.events=N} makes the runs longer.
 */
@Tag("simulation")
class VoteSeedsTest {
    private static final long USUAL = 100;

    @Test
    void afterAnyVotesAtLeastOneNodeServes() {
        final long first = Long.getLong("carillon.votes.first", 1);
        final long count = Long.getLong("carillon.votes.seeds", USUAL);
        final long events = Long.getLong("carillon.votes.events", NodeRuns.FEW_EVENTS);
        long outvoted = 0;
        for (long seed = first; seed < first + count; seed++) {
            outvoted += NodeRuns.runWithFailingAppliers(seed, events, NodeBug.NONE);
        }
        assertTrue(count < USUAL || outvoted > count / 2, "only " + outvoted + " nodes were outvoted in " + count + " runs");
    }

    @Test
    void aServerThatIsOutvotedWhileItRestartsDoesNotEnterWithItsData() {
        assertTrue(NodeRuns.runWithFailingAppliers(3883, NodeRuns.FEW_EVENTS, NodeBug.NONE) > 0);
    }
}
