// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Polls for a moment before an event loop sleeps. Most of what a proxy adds to a statement is the time to wake it, once for the statement
 * and once for its answer. That matters to a client which sends one statement after the other, as an import does, while nobody else keeps
 * the loop awake. Polling stops where it mostly finds nothing.
 *
 * <p><b>Threading:</b> one event loop.
 */
final class BriefPolling implements SelectStrategy {
    /** Enough for a server to answer a simple statement. */
    static final long POLL_NS = 250_000;
    /** Waits without polling, before it is tried again. */
    static final int PAUSE = 256;
    /** A poll that finds nothing outweighs so many that find something. */
    static final int MISS = 2;
    static final int CREDIT_MAX = 8 * MISS;

    private final BooleanSupplier isWanted;
    private final LongSupplier clock;
    private int credit = CREDIT_MAX;
    private int paused;

    BriefPolling(final BooleanSupplier isWanted, final LongSupplier clock) {
        this.isWanted = isWanted;
        this.clock = clock;
    }

    @Override
    public int calculateStrategy(final IntSupplier poll, final boolean hasTasks) throws Exception {
        if (hasTasks) {
            return poll.get();
        }
        if (!isWanted.getAsBoolean()) {
            return SELECT;
        }
        if (paused > 0) {
            paused--;
            return SELECT;
        }
        final long untilNs = clock.getAsLong() + POLL_NS;
        do {
            final int ready = poll.get();
            if (ready > 0) {
                credit = Math.min(credit + 1, CREDIT_MAX);
                return ready;
            }
            giveWay();
        } while (clock.getAsLong() - untilNs < 0);
        credit -= MISS;
        if (credit <= 0) {
            credit = MISS;
            paused = PAUSE;
        }
        return SELECT;
    }

    /** Linux likes to wake the server on the processor of the thread that wrote to it. */
    @SuppressWarnings("ThreadPriorityCheck")
    private static void giveWay() {
        Thread.yield();
    }
}
