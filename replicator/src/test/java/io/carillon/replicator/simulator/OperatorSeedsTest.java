// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.DataGuard;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * {@code -Dcarillon.operator.seed=N} replays one seed; {@code -Dcarillon.operator.seeds=N} and {@code -Dcarillon.operator.first=N} choose
 * how many run, and from where.
 */
@Tag("simulation")
class OperatorSeedsTest {
    private static final long USUAL = 400;

    @Test
    void noMistakeDestroysDataOrLeavesNodesWithoutAWayOut() {
        final Long one = Long.getLong("carillon.operator.seed");
        final long first = one == null ? Long.getLong("carillon.operator.first", 1) : one;
        final long count = one == null ? Long.getLong("carillon.operator.seeds", USUAL) : 1;
        final Set<OperatorMark> missed = EnumSet.allOf(OperatorMark.class);
        LongStream.range(first, first + count).forEach(seed -> missed.removeAll(new OperatorRun(seed, group -> { }).run()));
        assertTrue(count < USUAL || missed.isEmpty(), "never met: " + missed);
    }

    @Test
    void aHalfReportsItsLossAlthoughTheOtherHalfHasLostItsLog() {
        assertTrue(new OperatorRun(13041, group -> { }).run().contains(OperatorMark.LOSS_REPORTED));
    }

    @Test
    void aJoinerDoesNotKeepTheSnapshotOfAHalfThatHasLostMeanwhile() {
        assertTrue(new OperatorRun(15221, group -> { }).run().contains(OperatorMark.BOTH_HALVES_PRIMARY));
    }

    @Test
    void aSeedFindsNodesThatDoNotGuardTheirData() {
        final AssertionError found = assertThrows(AssertionError.class,
            () -> LongStream.rangeClosed(1, USUAL).forEach(seed -> new OperatorRun(seed, group -> group.guard(DataGuard.NONE)).run()));
        assertTrue(found.getMessage().startsWith("a cluster that began without databases replaces"), found::getMessage);
    }
}
