// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Arrays that are used again unless the collector has taken them. It frees old objects only when the heap is at its limit or the node is
 * idle, so new arrays for each large write set would fill the heap.
 */
final class SpareArrays {
    private final Deque<WeakReference<long[]>> spares = new ArrayDeque<>();

    void give(final long[] array) {
        spares.push(new WeakReference<>(array));
    }

    /** An array of at least this length, with any content. */
    long[] take(final int length) {
        while (!spares.isEmpty()) {
            final long[] spare = spares.pop().get();
            if (spare != null && spare.length >= length) {
                return spare;
            }
        }
        return new long[length];
    }
}
