// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

/**
 * The backlog that a synced node does not exceed while its server commits (docs/internals/replication.md, section 6). Nobody waits for a
 * server that stands still, so what it has missed meanwhile raises the ceiling, until the server has worked that off.
 */
final class BacklogCeiling {
    static final long LEAST = 1024;
    private static final int MULTIPLE_OF_LIMIT = 4;
    /** After a lock or a long DDL statement the writers must not be stopped until all that is applied. */
    private static final long ALWAYS_EXCUSED_NS = 2_000_000_000L;

    private long excused;
    private boolean stands;
    private boolean isStandstillExcused;

    /** Of short standstills only the first is excused, or a server that stalls again and again would have no ceiling. */
    void standsStill(final long backlog, final long lengthNs) {
        if (!stands) {
            stands = true;
            isStandstillExcused = excused == 0;
        }
        isStandstillExcused |= lengthNs >= ALWAYS_EXCUSED_NS;
        if (isStandstillExcused) {
            excused = backlog;
        }
    }

    /** The server commits. {@code limit} is the backlog at which it begins to slow the writers. */
    boolean isExceededBy(final long backlog, final double limit) {
        if (stands) {
            standsStill(backlog, 0);
            stands = false;
        }
        excused = backlog <= limit ? 0 : Math.min(excused, backlog);
        return backlog > excused + Math.max(LEAST, MULTIPLE_OF_LIMIT * limit);
    }
}
