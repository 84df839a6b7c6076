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

    private volatile int session;
    private volatile int statements;
    private volatile @Nullable Thread thread;

    /** On the thread of the session {@code id}. */
    void statement(final int id) {
        final int before = statements;
        if (session != id) {
            session = id;
            statements = 1;
        } else if (before < STATEMENTS) {
            thread = Thread.currentThread();
            statements = before + 1;
        }
    }

    /** Tells whether there is such a session, and the caller's thread serves it. */
    public boolean isHere() {
        return statements == STATEMENTS && Thread.currentThread().equals(thread);
    }
}
