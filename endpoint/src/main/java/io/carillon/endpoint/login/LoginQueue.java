// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;

/**
 * Logins that no client waits for, one after the other: all at once would take the event loops from the clients.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class LoginQueue {
    /** At most one for each session; the first is under way. */
    private final ArrayDeque<Runnable> logins = new ArrayDeque<>();

    /** {@code login} runs on {@code loop} in its turn, and has to call {@link #next} when it is over. */
    public synchronized void add(final EventLoop loop, final Runnable login) {
        logins.add(() -> loop.execute(login));
        if (logins.size() == 1) {
            logins.element().run();
        }
    }

    public synchronized void next() {
        logins.remove();
        if (!logins.isEmpty()) {
            logins.element().run();
        }
    }
}
