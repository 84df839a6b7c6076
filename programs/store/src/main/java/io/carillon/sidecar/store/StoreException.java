// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

/** A transaction did not do what was asked; {@link #reason} says what to do. */
public final class StoreException extends RuntimeException {
    /** What came of the transaction. */
    public enum Reason {
        /** It did not happen, as another one was first: begin it anew. */
        CONFLICT,
        /** It did not happen: this node is in no majority, or has not caught up yet. Another node may do. */
        UNAVAILABLE,
        /** It did not happen, as it changes more than the cluster takes at once ({@code repl.max_ws_size}): make several of it. */
        TOO_LARGE,
        /** The node lost the others, or ended, in the middle of the commit: only the data says whether it happened. */
        UNKNOWN
    }

    private static final long serialVersionUID = 1;

    private final Reason reason;

    StoreException(final Reason reason, final String message) {
        super(message);
        this.reason = reason;
    }

    /** What came of the transaction. */
    public Reason reason() {
        return reason;
    }
}
