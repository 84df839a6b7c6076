// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Logins that no client waits for, one after the other and with pauses. Each is followed by a move, and many at once would take the
 * processors from the clients, at the endpoint and at the next server.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class LoginQueue {
    /** Divided by the logins that wait: the pauses of 10 add up to a third of the second that a drained writer works on. */
    private static final long SPREAD_MS = 200;
    private static final long PAUSE_MAX_MS = 30;

    private record Login(EventLoop loop, Runnable begin) {
    }

    /** At most one for each session; the first is under way, or in its pause. */
    private final ArrayDeque<Login> logins = new ArrayDeque<>();

    /** {@code login} runs on {@code loop} in its turn, and has to call {@link #next} when it is over. */
    public synchronized void add(final EventLoop loop, final Runnable login) {
        logins.add(new Login(loop, login));
        if (logins.size() == 1) {
            loop.execute(login);
        }
    }

    public synchronized void next() {
        logins.remove();
        final Login first = logins.peek();
        if (first != null) {
            final Future<?> _ = first.loop.schedule(first.begin, pauseMs(logins.size()), TimeUnit.MILLISECONDS);
        }
    }

    static long pauseMs(final int waiting) {
        return Math.min(PAUSE_MAX_MS, SPREAD_MS / waiting);
    }
}
