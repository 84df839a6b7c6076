// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** When the sidecar collects its garbage without need. */
final class IdleMemoryTest {
    private static final long SMALL = 32L << 20;

    private long seqno;
    private long fragments;
    private long heap = SMALL;
    private int collections;
    private final IdleMemory memory = new IdleMemory(() -> seqno, () -> seqno + fragments, () -> heap, () -> {
        collections++;
        heap /= 2;
    });

    private void look(final int times, final long transactions) {
        for (int i = 0; i < times; i++) {
            seqno += transactions;
            memory.look();
        }
    }

    @Test
    void onceWhenTheLoadIsOver() {
        heap = 400L << 20;
        look(20, 10_000);
        assertEquals(0, collections, "not in the way of load");
        look(IdleMemory.QUIET_LOOKS - 1, 5);
        assertEquals(0, collections);
        look(1, 5);
        assertEquals(1, collections);
        look(100, 5);
        assertEquals(1, collections, "what is left is needed");
        seqno += IdleMemory.WINDOW;
        look(IdleMemory.QUIET_LOOKS + 1, 0);
        assertEquals(2, collections, "the index has lost what it held");
        heap += IdleMemory.GROWN;
        look(1, 0);
        assertEquals(3, collections);
    }

    @Test
    void neverBetweenLargeTransactions() {
        heap = 400L << 20;
        for (int i = 0; i < 10; i++) {
            fragments += 700;
            look(1, 1);
        }
        assertEquals(0, collections);
    }

    @Test
    void neverForLittle() {
        heap = SMALL + IdleMemory.GROWN - 1;
        look(100, 0);
        assertEquals(0, collections);
    }
}
