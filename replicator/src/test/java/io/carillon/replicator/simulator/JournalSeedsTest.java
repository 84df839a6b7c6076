// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whole nodes that keep journals of verdicts. The other runs keep none, because more work on the disks would change what their kept seeds
 * mean. {@code -Dcarillon.journals.seeds=N} and {@code -Dcarillon.journals.first=N} choose how many seeds run from where.
 */
@Tag("simulation")
@Tag("full")
class JournalSeedsTest {
    private static final long USUAL = 8;

    @Test
    void journalsAgreeAfterCrashesAndSnapshots() {
        final long first = Long.getLong("carillon.journals.first", 1);
        final long count = Long.getLong("carillon.journals.seeds", USUAL);
        boolean hasMetBothVerdicts = false;
        for (long seed = first; seed < first + count; seed++) {
            final SimulatedNodes nodes = new SimulatedNodes(seed);
            final JournalAudit audit = nodes.keepJournals();
            NodeRuns.run(seed, NodeRuns.EVENTS, nodes, Set.of());
            hasMetBothVerdicts |= audit.hasMetBothVerdicts();
        }
        assertTrue(count < USUAL || hasMetBothVerdicts);
    }
}
