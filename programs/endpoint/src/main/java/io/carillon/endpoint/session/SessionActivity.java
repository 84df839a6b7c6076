// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import java.util.concurrent.TimeUnit;

/**
 * What a session does and did, for operators.
 *
 * <p><b>Threading:</b> the client's event loop writes, any thread reads.
 */
final class SessionActivity {
    private static final String IDLE = "idle";

    private volatile String doing = IDLE;
    private volatile String server;
    private volatile String pinnedBy = "";
    private volatile long statements;
    private volatile long replays;
    private volatile long moves;
    private volatile long idleSinceNs = System.nanoTime();

    SessionActivity(final String server) {
        this.server = server;
    }

    /** A statement goes to the server. */
    void statement() {
        final long before = statements;
        statements = before + 1;
        doing = "runs a statement";
    }

    /** The last one is answered; {@code pinned} says what keeps the session at its server. */
    void answered(final boolean isInTransaction, final String pinned) {
        pinnedBy = pinned;
        doing = isInTransaction ? "in a transaction" : IDLE;
        idleSinceNs = System.nanoTime();
    }

    void idle() {
        doing = IDLE;
    }

    void waits(final String why) {
        doing = why;
    }

    void replayed() {
        final long before = replays;
        replays = before + 1;
    }

    /** The session is at {@code other} now; empty: at none. */
    void server(final String other) {
        server = other;
    }

    void moved() {
        final long before = moves;
        moves = before + 1;
    }

    boolean isPinned() {
        return !pinnedBy.isEmpty();
    }

    long idleNs() {
        return System.nanoTime() - idleSinceNs;
    }

    SessionStatus status(final int id, final String user, final String client) {
        final String now = doing;
        return new SessionStatus(Integer.toUnsignedLong(id), user, client, server, now, pinnedBy,
            IDLE.equals(now) ? TimeUnit.NANOSECONDS.toMillis(idleNs()) : 0, statements, replays, moves);
    }
}
