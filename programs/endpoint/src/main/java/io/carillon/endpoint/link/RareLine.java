// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps what strangers can cause at will from filling the log: one line in ten seconds, which counts those that were left out.
 *
 * <p><b>Threading:</b> any thread.
 */
final class RareLine {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(10);

    private final AtomicLong next = new AtomicLong(System.nanoTime());
    private final AtomicInteger leftOut = new AtomicInteger();

    /** Tells whether a line may be written now. */
    boolean isDue() {
        final long now = System.nanoTime();
        final long due = next.get();
        if (now - due >= 0 && next.compareAndSet(due, now + PAUSE_NS)) {
            return true;
        }
        leftOut.incrementAndGet();
        return false;
    }

    /** How many were left out since the last one: the end of a line that {@link #isDue}. */
    String others() {
        final int count = leftOut.getAndSet(0);
        return count == 0 ? "" : " (and " + count + " more since the last such line)";
    }
}
