// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

/**
 * What the server of a member has while that member looks for its group. Nobody is to bootstrap a cluster without it by mistake.
 *
 * @param code the seqno of the data, or one of the negative numbers of the constants.
 */
public record DataAtStart(long code) {
    /** Tables of users whose position is unknown, or that were never replicated. */
    public static final DataAtStart TABLES = new DataAtStart(-1);
    public static final DataAtStart NOTHING = new DataAtStart(-2);
    /** The member has entered its group, has no server, or is of an older version. */
    public static final DataAtStart UNSAID = new DataAtStart(-3);

    public boolean hasPosition() {
        return code >= 0;
    }

    public boolean isMoreThan(final DataAtStart other) {
        return code > other.code;
    }
}
