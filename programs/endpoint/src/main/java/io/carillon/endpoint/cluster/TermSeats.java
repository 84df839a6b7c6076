// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import io.carillon.wsrep.TermGate;
import java.util.ArrayDeque;

/**
 * Hands out the seats of the {@link TermGate} of the server beside this endpoint.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class TermSeats {
    /** The term is not open, or all seats are taken. */
    public static final int REFUSED = -1;

    private final TermGate gate;
    private final ArrayDeque<Integer> free = new ArrayDeque<>();
    /** Given again last of all, the oldest first: until then the sidecar fences their connections when the term ends. */
    private final ArrayDeque<Integer> abandoned = new ArrayDeque<>();
    /** Seats from this one on were never used; -1: the gate was not read yet. */
    private int unused = -1;

    public TermSeats(final TermGate gate) {
        this.gate = gate;
    }

    boolean areOf(final TermGate other) {
        return gate.isSameAs(other);
    }

    /** The term in which connections may write; 0: none. Costs one load. */
    public long openTerm() {
        return gate.openTerm();
    }

    /** A seat for {@code connection} in {@code term}, or {@link #REFUSED}. */
    public synchronized int take(final long term, final int connection) {
        if (unused < 0) {
            inherit();
        }
        if (free.isEmpty() && unused == TermGate.SEATS && abandoned.isEmpty()) {
            return REFUSED;
        }
        final int seat = !free.isEmpty() ? free.pop() : unused < TermGate.SEATS ? unused++ : abandoned.remove();
        if (gate.take(seat, term, connection)) {
            return seat;
        }
        free.push(seat);
        return REFUSED;
    }

    /**
     * The connections of an earlier endpoint ended with it. Not done at the start: a second endpoint that is started by mistake, and exits
     * because its ports are taken, must leave the seats of the first one alone.
     */
    private void inherit() {
        for (unused = 0; unused < TermGate.SEATS && gate.wasUsed(unused); unused++) {
            if (gate.isFree(unused)) {
                free.push(unused);
            } else {
                abandon(unused);
            }
        }
    }

    /** The connection has no transaction, lock or statement, and begins none. */
    public synchronized void free(final int seat) {
        gate.free(seat);
        free.push(seat);
    }

    /** The connection is closed, and a statement of it may still run. */
    public synchronized void abandon(final int seat) {
        gate.abandon(seat);
        abandoned.add(seat);
    }
}
