// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.group.ring.RingCore;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs many seeds of {@link OldStateRun}. {@code -Dcarillon.old.seed=N} replays one; {@code -Dcarillon.old.seeds=N} and {@code
 * -Dcarillon.old.first=N} choose how many from where.
 */
@Tag("simulation")
class OldStateSeedsTest {
    private static final int SEEDS = 200;

    @Test
    void noWriteIsGoneSilentlyAndNoHealthyMajorityStops() {
        final Long one = Long.getLong("carillon.old.seed");
        final long first = one == null ? Long.getLong("carillon.old.first", 1) : one;
        final long count = one == null ? Long.getLong("carillon.old.seeds", SEEDS) : 1;
        final Set<String> met = new HashSet<>();
        for (long seed = first; seed < first + count; seed++) {
            met.addAll(OldStateRun.run(seed, RingCore::new));
        }
        if (count >= SEEDS) {
            assertEquals(List.of(), Arrays.stream(OldStateMark.values()).filter(mark -> !met.contains(mark.name())).toList(), "never met");
        }
    }
}
