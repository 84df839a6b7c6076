// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import java.util.List;

/**
 * A configuration of the group as the server sees it.
 *
 * @param stateId group UUID and seqno of the view's entry.
 * @param number count of primary views in this history, -1 if not primary.
 * @param status whether it may accept writes.
 * @param ownIndex this node's place in {@code members}, -1 if it is not there.
 * @param protocol replication protocol version.
 * @param members sorted by id, which grows with the time when the server started.
 * @param isMixed whether it has both stock MySQL and other servers.
 * @param mySqlVersions of its stock MySQL servers.
 */
public record View(Gtid stateId, long number, Status status, int ownIndex, int protocol, List<Member> members, boolean isMixed,
    List<MySqlVersion> mySqlVersions) {
    /** Codes are those of the wsrep API. */
    public enum Status {
        PRIMARY, NON_PRIMARY, DISCONNECTED
    }

    public View {
        members = List.copyOf(members);
        mySqlVersions = List.copyOf(mySqlVersions);
    }

    /** A view whose servers are of one kind. */
    public View(final Gtid stateId, final long number, final Status status, final int ownIndex, final int protocol,
        final List<Member> members) {
        this(stateId, number, status, ownIndex, protocol, members, false, List.of());
    }
}
