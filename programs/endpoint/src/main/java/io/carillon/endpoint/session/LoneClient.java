// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import org.jspecify.annotations.Nullable;

/**
 * Notices when all recent statements came from one session.
 *
 * <p><b>Threading:</b> any thread. A lost update only begins the count anew, or ends it a statement late.
 */
public final class LoneClient {
    static final int STATEMENTS = 32;
    /** Of the event loop, after each statement: for an answer in two pieces, and for the next statement. */
    static final int WAITS = 3;

    private volatile int session;
    private volatile int statements;
    private volatile @Nullable Thread thread;
    private volatile int waits;

    /** On the thread of the session {@code id}. */
    void statement(final int id) {
        final int before = statements;
        if (session != id) {
            session = id;
            statements = 1;
        } else if (before < STATEMENTS) {
            thread = Thread.currentThread();
            statements = before + 1;
        } else {
            waits = WAITS;
        }
    }

    /** The caller's event loop is about to wait. Tells whether that is for such a session. */
    public boolean isAwaited() {
        final int left = waits;
        if (left == 0 || statements < STATEMENTS || !Thread.currentThread().equals(thread)) {
            return false;
        }
        waits = left - 1;
        return true;
    }
}
