// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

/**
 * The phase of one session. Only {@link #enter} changes it: that method checks the step, and records it for operators.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class SessionLifecycle {
    private final ClientSessions sessions;
    private final SessionActivity activity;
    private SessionPhase phase = SessionPhase.SERVING;
    private int turn;

    SessionLifecycle(final ClientSessions sessions, final SessionActivity activity) {
        this.sessions = sessions;
        this.activity = activity;
    }

    SessionPhase phase() {
        return phase;
    }

    /** Enters {@code next}, and returns the number of this stay in it. An ended session stays ended. */
    int enter(final SessionPhase next) {
        if (phase == SessionPhase.ENDED) {
            return turn - 1;
        }
        if (!phase.leadsTo(next)) {
            throw new IllegalStateException("a session cannot go from " + phase + " to " + next);
        }
        if (next.holdsCommands() != phase.holdsCommands()) {
            sessions.waiting(next.holdsCommands() ? 1 : -1);
        }
        if (next.holdsCommands()) {
            activity.waits(next.activity);
        } else {
            activity.idle();
        }
        phase = next;
        return ++turn;
    }

    /** Tells whether the stay that {@link #enter} numbered {@code its} still lasts. Late callbacks of an earlier phase ask this. */
    boolean isTurn(final int its) {
        return turn == its && phase.holdsCommands();
    }
}
