// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/** The clock and the pending events of an {@link OperatorRun}. */
final class VirtualTime {
    static final long MS = 1_000_000L;
    static final long SECOND = 1_000 * MS;

    private record Event(long atNs, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(final Event other) {
            return atNs != other.atNs ? Long.compare(atNs, other.atNs) : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long nowNs = SECOND;
    private long count;

    long nowNs() {
        return nowNs;
    }

    void later(final long delayNs, final Runnable action) {
        events.add(new Event(nowNs + delayNs, count++, action));
    }

    void pass(final long durationNs) {
        final long endNs = nowNs + durationNs;
        while (!events.isEmpty() && events.peek().atNs <= endNs) {
            final Event event = events.remove();
            nowNs = event.atNs;
            event.action.run();
        }
        nowNs = endNs;
    }

    /** Lets time pass until {@code condition} holds. False if it does not within {@code limitNs}. */
    boolean passUntil(final BooleanSupplier condition, final long limitNs) {
        final long endNs = nowNs + limitNs;
        while (!condition.getAsBoolean() && nowNs < endNs) {
            pass(100 * MS);
        }
        return condition.getAsBoolean();
    }
}
