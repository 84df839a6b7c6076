// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

/** An operator's command has changed nothing. The message says why, and what to do instead. */
public final class CommandRefusedException extends Exception {
    public CommandRefusedException(final String message) {
        super(message);
    }
}
