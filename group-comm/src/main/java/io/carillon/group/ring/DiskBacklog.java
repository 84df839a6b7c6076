// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

/**
 * Estimates how long the members' disks stay busy with the large write sets that were ordered lately.
 *
 * <p>Behind a busy disk any thread can wait for longer than the usual patience: in a write to the log, or for a page of its own program
 * that the kernel has dropped. All members have that load at once, so another token holder would fare no better, and the view change could
 * abort the very transaction that has caused it.
 */
final class DiskBacklog {
    /** 16 MiB in a second: a modest disk, which also takes the server's redo log, undo log and pages for the same rows. */
    private static final long NS_PER_BYTE = 60;
    /** A fast disk has no backlog after a long import, so the estimate must not grow with it. */
    private static final long BACKLOG_MAX_NS = 15_000_000_000L;
    /** Commits wait this long at most for a token holder that really hangs. */
    private static final long PATIENCE_MAX_NS = 3_000_000_000L;

    private long endsNs = Long.MIN_VALUE;

    /** A fragment of a large write set, of {@code length} bytes, was appended to the log. */
    void add(final long nowNs, final int length) {
        endsNs = Math.min(Math.max(endsNs, nowNs) + length * NS_PER_BYTE, nowNs + BACKLOG_MAX_NS);
    }

    /** For how long the backlog explains a silence that begins now. */
    long patienceNs(final long nowNs) {
        return endsNs <= nowNs ? 0 : Math.min(endsNs - nowNs, PATIENCE_MAX_NS);
    }
}
