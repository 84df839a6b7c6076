// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.feed;

import io.carillon.wsrep.SharedPositions;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Who waits for the server to have committed up to a seqno. The engine's thread compares one number at the end of each pass.
 *
 * <p><b>Threading:</b> {@link #isDue} on the engine's thread, all else on the feed's.
 */
final class ReleasedWaits {
    private static final long NOBODY = Long.MAX_VALUE;

    private record Wait(long seqno, long deadlineNs, long number, Consumer<Boolean> answer) {
    }

    private final SharedPositions positions;
    private final TreeSet<Wait> bySeqno = new TreeSet<>(Comparator.comparingLong(Wait::seqno).thenComparingLong(Wait::number));
    private final TreeSet<Wait> byDeadline = new TreeSet<>((a, b) -> a.deadlineNs == b.deadlineNs ? Long.compare(a.number, b.number)
        : Long.signum(a.deadlineNs - b.deadlineNs));
    /** Least seqno that somebody waits for, unless the engine has reported it. */
    private final AtomicLong next = new AtomicLong(NOBODY);
    private final LongConsumer want;
    private long numbers;
    /** What the server was asked for. */
    private long wanted = NOBODY;

    /** {@code want} has the server tell at once when it has committed up to a seqno, the latest that it was given. */
    ReleasedWaits(final SharedPositions positions, final LongConsumer want) {
        this.positions = positions;
        this.want = want;
    }

    /** Tells, once for each {@link #look}, whether there is somebody to answer. */
    boolean isDue() {
        final long wanted = next.get();
        return wanted != NOBODY && positions.released() >= wanted && next.compareAndSet(wanted, NOBODY);
    }

    /** {@code answer} hears true once {@code seqno} is committed, or false at {@code deadlineNs}; to be followed by {@link #look}. */
    void add(final long seqno, final long deadlineNs, final Consumer<Boolean> answer) {
        final Wait wait = new Wait(seqno, deadlineNs, ++numbers, answer);
        bySeqno.add(wait);
        byDeadline.add(wait);
        next.set(bySeqno.first().seqno);
    }

    /** Answers whoever waits no more. When it is to be called again; {@link Long#MAX_VALUE} if nobody waits. */
    long look(final long nowNs) {
        final long released = positions.released();
        while (!bySeqno.isEmpty() && bySeqno.first().seqno <= released) {
            end(bySeqno.first(), true);
        }
        while (!byDeadline.isEmpty() && byDeadline.first().deadlineNs - nowNs <= 0) {
            end(byDeadline.first(), false);
        }
        final long least = bySeqno.isEmpty() ? NOBODY : bySeqno.first().seqno;
        next.set(least);
        if (least != NOBODY && least != wanted) {
            want.accept(least);
        }
        wanted = least;
        return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().deadlineNs;
    }

    private void end(final Wait wait, final boolean isReleased) {
        bySeqno.remove(wait);
        byDeadline.remove(wait);
        wait.answer.accept(isReleased);
    }
}
