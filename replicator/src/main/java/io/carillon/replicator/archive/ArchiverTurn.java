// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.archive;

import java.util.concurrent.TimeUnit;

/** One stretch in which this node's archiver runs, and whether that archiver still does its work. */
final class ArchiverTurn {
    private static final long FAILING_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long STALL_NS = TimeUnit.MINUTES.toNanos(2);
    private static final int DOUBLINGS_MAX = 6;
    /** An archiver has this long to begin a base, or to finish what follows one, before the writer hands the work on. */
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(10);

    final long number;
    final long viewIndex;
    private long stored = -1;
    private long workedNs;
    private long advancedNs;
    private long busyNs;

    ArchiverTurn(final long number, final long viewIndex, final long nowNs) {
        this.number = number;
        this.viewIndex = viewIndex;
        workedNs = nowNs;
        advancedNs = nowNs;
        busyNs = nowNs;
    }

    long stored() {
        return stored;
    }

    /** {@code advances}: the archive has grown, or lacks nothing. */
    void reported(final long seqno, final boolean works, final boolean advances, final boolean isTakingBase, final long nowNs) {
        stored = Math.max(stored, seqno);
        workedNs = works ? nowNs : workedNs;
        advancedNs = advances ? nowNs : advancedNs;
        busyNs = isTakingBase || seqno < 0 ? nowNs : busyNs;
    }

    boolean isBusy(final long nowNs) {
        return nowNs - busyNs < SETTLE_NS;
    }

    boolean hasFailed(final long nowNs) {
        return nowNs - workedNs >= FAILING_NS;
    }

    /** The limit doubles with each of the {@code earlier} stalls, so that a huge write set gets through a slow link in the end. */
    boolean hasStalled(final int earlier, final long nowNs) {
        return nowNs - advancedNs >= STALL_NS << Math.min(earlier, DOUBLINGS_MAX);
    }
}
