// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

/**
 * A stretch of the order in which the clients of endpoints write on one member's server, and on no other.
 *
 * @param number of the term, which no other term of the group's history has; 0: there is no term.
 * @param holder id of the member whose term it is; empty: there is no term.
 */
public record WriterTerm(Phase phase, long number, String holder) {
    /** The former writer has finished, or a view has just begun, and no member has said yet that it writes. */
    public static final WriterTerm VACANT = new WriterTerm(Phase.VACANT, 0, "");
    /** No view has come yet, or a sidecar of 1.0.0 is in a group with a build that has no terms. */
    public static final WriterTerm UNSUPPORTED = new WriterTerm(Phase.UNSUPPORTED, 0, "");

    /** What endpoints may send. */
    public enum Phase {
        /** The group has no terms: the writer takes statements as soon as the view names it. */
        UNSUPPORTED,
        /** No transaction begins. */
        VACANT,
        /** Transactions run on the holder's server. */
        OPEN,
        /** Open transactions finish on the holder's server, and no new one begins. */
        CLOSING
    }
}
