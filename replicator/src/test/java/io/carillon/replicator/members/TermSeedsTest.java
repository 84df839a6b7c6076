// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Searches for two writers at once. {@code -Dcarillon.term.seeds=N} searches longer. */
@Tag("simulation")
final class TermSeedsTest {
    private static final int SEEDS = Integer.getInteger("carillon.term.seeds", 500);
    private static final int STEPS = 3000;

    @Test
    void noTransactionCommitsInAnotherTermAndEachWriterHasAllBeforeIt() {
        long terms = 0;
        long commits = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            final TermWorld world = new TermWorld(seed, TermWorld.Bug.NONE);
            assertDoesNotThrow(() -> world.run(STEPS), "seed " + seed);
            terms += world.termsBegun;
            commits += world.commits;
        }
        assertTrue(terms > 3L * SEEDS && commits > 10 * terms, terms + " terms, " + commits + " commits");
    }

    @ParameterizedTest
    @EnumSource(value = TermWorld.Bug.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    @Tag("full")
    void theSearchFindsAPlantedBug(final TermWorld.Bug bug) {
        assertThrows(AssertionError.class, () -> LongStream.range(0, SEEDS).forEach(seed -> new TermWorld(seed, bug).run(STEPS)));
    }
}
