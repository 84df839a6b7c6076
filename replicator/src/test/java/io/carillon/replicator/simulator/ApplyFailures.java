// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.simulator.Xoshiro256;

/**
 * Says which appliers fail at which seqnos. Failures come in stretches of neighbouring seqnos, so that several servers fail at once. A node
 * that applies a seqno again after a crash has the same result.
 */
final class ApplyFailures {
    static final ApplyFailures NONE = new ApplyFailures(0, 0, 0, 0);

    private static final int STRETCH = 4;
    private static final long MS = 1_000_000L;

    private final long seed;
    private final double shareOfStretches;
    private final double shareOfAppliers;
    private final double shareOfLasting;

    private ApplyFailures(final long seed, final double shareOfStretches, final double shareOfAppliers, final double shareOfLasting) {
        this.seed = seed;
        this.shareOfStretches = shareOfStretches;
        this.shareOfAppliers = shareOfAppliers;
        this.shareOfLasting = shareOfLasting;
    }

    /** The failures of the run {@code seed}. */
    static ApplyFailures draw(final long seed) {
        final Xoshiro256 random = Xoshiro256.stream(seed, "apply failures");
        return new ApplyFailures(seed, 0.02 + 0.4 * random.nextDouble(), 0.3 + 0.7 * random.nextDouble(), random.nextDouble());
    }

    boolean happen() {
        return shareOfStretches > 0;
    }

    /** For how long the applier of {@code node} fails at {@code seqno} for a passing reason; 0: it does not. */
    long hindranceNs(final int node, final long seqno) {
        return fails(node, seqno) && !isLasting(node, seqno) ? randomOf("hindrance", node, seqno).spread(MS, 500 * MS) : 0;
    }

    /** Tells whether the applier of {@code node} fails at {@code seqno} however often it tries. */
    boolean isLasting(final int node, final long seqno) {
        return fails(node, seqno) && Xoshiro256.stream(seed, "reason " + seqno / STRETCH).chance(shareOfLasting);
    }

    /** After how long an operator restarts the server that has stopped there. */
    long operatorNs(final int node, final long seqno) {
        return randomOf("operator", node, seqno).spread(100 * MS, 3_000 * MS);
    }

    private boolean fails(final int node, final long seqno) {
        return happen() && Xoshiro256.stream(seed, "stretch " + seqno / STRETCH).chance(shareOfStretches)
            && randomOf("applier", node, seqno).chance(shareOfAppliers);
    }

    private Xoshiro256 randomOf(final String concern, final int node, final long seqno) {
        return Xoshiro256.stream(seed, concern + " " + node + " at " + seqno);
    }
}
