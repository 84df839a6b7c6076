// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.undo;

/** Refuses a transaction before it fills the heap, where the process would crawl and then end without a reason. */
final class MemoryBudget {
    private final long heap = Runtime.getRuntime().maxMemory();
    private long left = heap / 4 * 3;

    void take(final long bytes) throws UndoRefusal {
        left -= bytes;
        if (left < 0) {
            throw new UndoRefusal(UndoRefusal.Reason.TOO_LARGE, "the rows do not fit into the " + (heap >> 20) + " MiB of memory that this "
                + "command has. If the machine has room, run it with CARILLON_JAVA_OPTS=-Xmx" + Math.ceilDiv(4 * heap, 1L << 30) + "g");
        }
    }
}
