// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import java.util.function.LongSupplier;

/**
 * Gives back what large transactions took. The heap shrinks in full collections only, and light load brings none. So there is one when the
 * load is over, and none more before the heap has grown again or the keys of then are out of the certification index: it takes some tens of
 * milliseconds.
 *
 * <p><b>Threading:</b> one thread.
 */
final class IdleMemory {
    /** Between two looks. */
    static final long LOOK_NS = 10_000_000_000L;
    /** Looks in a row that must find little to do. */
    static final int QUIET_LOOKS = 3;
    /** Entries of the log between two looks: with more a collection would be in the way of some transaction. */
    static final long LITTLE = 100;
    /** Bytes that are worth one. */
    static final long GROWN = 48L << 20;
    /** Transactions after which the index has none of the keys that it had (docs/internals/certification.md). */
    static final long WINDOW = 16_384;

    private final LongSupplier seqno;
    private final LongSupplier entries;
    private final LongSupplier heap;
    private final Runnable collect;
    private final long leastBytes;
    private long seenEntries;
    private long collectedSeqno;
    private long keptBytes;
    private int quiet;

    /**
     * Looks after a heap.
     *
     * @param seqno grows by one with each transaction of the group.
     * @param entries grows by one with each entry of the log, of which a large transaction has many.
     * @param heap bytes that the heap takes of the machine.
     * @param collect makes a full collection.
     */
    IdleMemory(final LongSupplier seqno, final LongSupplier entries, final LongSupplier heap, final Runnable collect) {
        this.seqno = seqno;
        this.entries = entries;
        this.heap = heap;
        this.collect = collect;
        seenEntries = entries.getAsLong();
        collectedSeqno = seqno.getAsLong();
        leastBytes = heap.getAsLong();
        keptBytes = leastBytes;
    }

    /** To be called every {@link #LOOK_NS}. */
    void look() {
        final long now = entries.getAsLong();
        quiet = Math.abs(now - seenEntries) <= LITTLE ? quiet + 1 : 0;
        seenEntries = now;
        if (quiet >= QUIET_LOOKS && isWorthIt(heap.getAsLong())) {
            collect.run();
            collectedSeqno = seqno.getAsLong();
            keptBytes = heap.getAsLong();
        }
    }

    private boolean isWorthIt(final long bytes) {
        return bytes >= keptBytes + GROWN || bytes >= leastBytes + GROWN && Math.abs(seqno.getAsLong() - collectedSeqno) >= WINDOW;
    }
}
