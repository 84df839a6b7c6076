// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.simulator;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.carillon.group.ring.RingCore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs many seeds of {@link FoundingFaults}, chosen by the properties of {@link OldStateSeedsTest}. */
@Tag("simulation")
class FoundingSeedsTest {
    private static final int SEEDS = 150;

    @Test
    void emptyMachinesBeginExactlyOneGroup() {
        final Long one = Long.getLong("carillon.old.seed");
        final long first = one == null ? Long.getLong("carillon.old.first", 1) : one;
        final long count = one == null ? Long.getLong("carillon.old.seeds", SEEDS) : 1;
        for (long seed = first; seed < first + count; seed++) {
            final long each = seed;
            assertDoesNotThrow(() -> OldStateRun.runFounding(each, RingCore::new));
        }
    }
}
