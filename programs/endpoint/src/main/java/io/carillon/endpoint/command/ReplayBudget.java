// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import java.util.concurrent.atomic.AtomicLong;

/** Memory for all sessions' open transactions together. */
public final class ReplayBudget {
    private static final long BYTES_MAX = 64 << 20;

    private final AtomicLong used = new AtomicLong();

    boolean take(final int bytes) {
        if (used.addAndGet(bytes) <= BYTES_MAX) {
            return true;
        }
        used.addAndGet(-bytes);
        return false;
    }

    void giveBack(final int bytes) {
        used.addAndGet(-bytes);
    }
}
