// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.snapshot;

import io.carillon.sql.StepFailure;
import java.time.Duration;
import java.util.function.IntSupplier;

/** Limits the share of the time in which the servers work for a check, by a rest before each step. */
public final class Pace {
    private static final int ALL_OF_THE_TIME = 100;

    /** Lets time pass between two steps. Another check may use the same sessions meanwhile. */
    public interface Rest {
        void take(Duration time) throws Steps.Abandoned, StepFailure, InterruptedException;
    }

    private final IntSupplier loadPercent;
    private final Rest rest;
    private Duration owed = Duration.ZERO;

    public Pace(final int loadPercent) {
        this(() -> loadPercent, Thread::sleep);
    }

    public Pace(final IntSupplier loadPercent, final Rest rest) {
        this.loadPercent = loadPercent;
        this.rest = rest;
    }

    void worked(final Duration time) {
        owed = owed.plus(restAfter(time, ALL_OF_THE_TIME));
    }

    Duration restAfter(final Duration work, final int highestPercent) {
        final int percent = Math.min(loadPercent.getAsInt(), highestPercent);
        return work.multipliedBy(ALL_OF_THE_TIME - percent).dividedBy(percent);
    }

    Duration owed() {
        return owed;
    }

    /** A check that has run within the rest may have left a debt of its own. */
    void rest() throws Steps.Abandoned, StepFailure, InterruptedException {
        do {
            final Duration time = owed;
            owed = Duration.ZERO;
            rest.take(time);
        } while (owed.isPositive());
    }
}
