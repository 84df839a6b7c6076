// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Memory for all sessions' prepared statements together. A session that has little is never limited by what the others hold, so an
 * application that forgets to close its statements harms only itself.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class StatementBudget {
    /** Beyond this the texts of further statements are not kept. */
    static final long TEXTS_MAX = 48 << 20;
    /** Beyond this further statements are refused: one without its text needs memory, too. */
    public static final long BYTES_MAX = 80 << 20;
    /** What each session may hold in any case. */
    static final long SHARE = 16 << 10;
    /** The objects of one statement, without its text and the types of its parameters. */
    private static final int OVERHEAD = 512;

    private final AtomicLong used = new AtomicLong();

    /** The memory of a statement that {@code prepare} has made. */
    static int bytesOf(final Command prepare, final int parameters) {
        return OVERHEAD + prepare.length() + 2 * parameters;
    }

    /** Tells whether a session that holds {@code held} bytes may keep one more text of {@code length} bytes. */
    boolean keepsText(final long held, final int length) {
        return held + length <= SHARE || used.get() + length <= TEXTS_MAX;
    }

    /** Tells whether a session that holds {@code held} bytes may prepare one more statement. */
    boolean admits(final long held) {
        return held < SHARE || used.get() < BYTES_MAX;
    }

    /** Takes {@code bytes} of the budget, or gives them back if they are negative. */
    public void add(final long bytes) {
        used.addAndGet(bytes);
    }
}
