// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.database;

/** The database did not do what it was asked for; the message has its own words. */
public final class Refusal extends RuntimeException {
    /** What is known of the transaction. */
    public enum Outcome {
        /** It has no effect and never will. */
        FAILED,
        /** The same, and so will the next one: the node takes no transactions now. */
        CLOSED,
        /** Nobody knows. */
        UNKNOWN,
        /** Its client rolled it back by choice: the database did as it was asked. */
        GIVEN_UP
    }

    private static final long serialVersionUID = 1;

    private final Outcome outcome;

    public Refusal(final Outcome outcome, final String message) {
        super(message);
        this.outcome = outcome;
    }

    /** What is known of the transaction. */
    public Outcome outcome() {
        return outcome;
    }

    /** Tells whether the transaction certainly did not happen. */
    public boolean isDefinite() {
        return outcome != Outcome.UNKNOWN;
    }
}
