// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.simulator.Xoshiro256;
import org.jspecify.annotations.Nullable;

/**
 * Says which appliers fail at which seqnos. Failures come in stretches of neighbouring seqnos, so that several votes are under way at once.
 * A node that applies a seqno again after a crash has the same result.
 */
final class ApplyFailures {
    static final ApplyFailures NONE = new ApplyFailures(0, 0, 0, 1, 0);

    private static final int STRETCH = 4;
    private static final String WARNING = " Data truncated, Error_code: 1265;";

    private final long seed;
    private final double shareOfStretches;
    private final double shareOfAppliers;
    private final int kindsOfErrors;
    private final int votePolicy;

    private ApplyFailures(final long seed, final double shareOfStretches, final double shareOfAppliers, final int kindsOfErrors,
        final int votePolicy) {
        this.seed = seed;
        this.shareOfStretches = shareOfStretches;
        this.shareOfAppliers = shareOfAppliers;
        this.kindsOfErrors = kindsOfErrors;
        this.votePolicy = votePolicy;
    }

    /** The failures of the run {@code seed}. */
    static ApplyFailures draw(final long seed) {
        final Xoshiro256 random = Xoshiro256.stream(seed, "apply failures");
        return new ApplyFailures(seed, 0.1 + 0.4 * random.nextDouble(), 0.3 + 0.7 * random.nextDouble(), 1 + random.below(3),
            random.chance(0.25) ? 1 + random.below(2) : 0);
    }

    boolean happen() {
        return shareOfStretches > 0;
    }

    /** The run's {@code gcs.vote_policy}. */
    int votePolicy() {
        return votePolicy;
    }

    /** The text with which the applier of {@code node} fails at {@code seqno}, or null if it succeeds. */
    @Nullable String errorAt(final int node, final long seqno) {
        if (!happen() || !Xoshiro256.stream(seed, "stretch " + seqno / STRETCH).chance(shareOfStretches)) {
            return null;
        }
        final Xoshiro256 random = Xoshiro256.stream(seed, "applier " + node + " at " + seqno);
        return random.chance(shareOfAppliers)
            ? WARNING.repeat(random.below(2)) + " Duplicate entry '" + random.below(kindsOfErrors) + "', Error_code: 1062;" : null;
    }
}
