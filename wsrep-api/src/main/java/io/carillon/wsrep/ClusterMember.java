// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import java.util.UUID;

/**
 * A member in a {@link ClusterView}.
 *
 * @param id of the sidecar, kept over its restarts.
 * @param session by which servers know its server.
 * @param incoming address for clients.
 * @param segment {@code gmcast.segment}.
 * @param weight votes, 0 for a joiner.
 * @param comment state for people, as {@code wsrep_local_state_comment}.
 * @param isSelf whether it is the one that says so.
 * @param endpoint address at which other members' endpoints reach its server, {@code host:port}; empty: it has none.
 * @param isDraining whether it is to get no more clients, by an operator's word.
 * @param isLost whether its server has ended, or stands still, or has not caught up since, or rejects queries.
 * @param product its server's kind and version, as {@code MySQL 8.0.33}; empty: it does not say.
 * @param isReadOnly whether its server has {@code read_only} set, or leaves the writes to others during a backup's lock.
 */
public record ClusterMember(String id, UUID session, String name, String incoming, int segment, int weight, NodeState state, String comment,
    boolean isSelf, String endpoint, boolean isDraining, boolean isLost, String product, boolean isReadOnly) {
    /** One that does not say what its server is. */
    public ClusterMember(final String id, final UUID session, final String name, final String incoming, final int segment, final int weight,
        final NodeState state, final String comment, final boolean isSelf, final String endpoint, final boolean isDraining,
        final boolean isLost) {
        this(id, session, name, incoming, segment, weight, state, comment, isSelf, endpoint, isDraining, isLost, "", false);
    }

    /** One whose server runs. */
    public ClusterMember(final String id, final UUID session, final String name, final String incoming, final int segment, final int weight,
        final NodeState state, final String comment, final boolean isSelf, final String endpoint, final boolean isDraining) {
        this(id, session, name, incoming, segment, weight, state, comment, isSelf, endpoint, isDraining, false);
    }
}
