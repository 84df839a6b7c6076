// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.simulator.SimulationFailure;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole nodes with a backup. {@code -Dcarillon.archive.seeds=N} and {@code -Dcarillon.archive.first=N} choose the seeds. */
@Tag("simulation")
@Tag("full")
class ArchiveSeedsTest {
    private static final long USUAL = 20;

    /** Returns how often a log was purged. */
    private static int run(final long seed, final boolean overstates) {
        final SimulatedNodes nodes = new SimulatedNodes(seed, NodeBug.NONE, Set.of(NodeTrouble.LARGE_WRITE_SETS));
        final SimulatedArchive archive = new SimulatedArchive(seed, nodes.config(0).certifier().window(), overstates);
        nodes.archiveTo(archive);
        NodeRuns.run(seed, NodeRuns.EVENTS, nodes, Set.of());
        return archive.purges();
    }

    @Test
    void oneMemberArchivesEverythingAndNoLogDropsItBefore() {
        final long first = Long.getLong("carillon.archive.first", 1);
        final long count = Long.getLong("carillon.archive.seeds", USUAL);
        final long purges = LongStream.range(first, first + count).map(seed -> run(seed, false)).sum();
        assertTrue(count < USUAL || purges > 0, "no log was purged");
    }

    @Test
    void anArchiverThatOverstatesIsFound() {
        final SimulationFailure failure = assertThrows(SimulationFailure.class,
            () -> LongStream.rangeClosed(1, USUAL).forEach(seed -> run(seed, true)));
        assertTrue(String.valueOf(failure.getMessage()).contains("a mark says only what is stored"), failure.getMessage());
    }
}
