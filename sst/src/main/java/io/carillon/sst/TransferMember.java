// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sst;

import io.carillon.group.MemberId;
import io.carillon.wsrep.MySqlVersion;
import io.carillon.wsrep.NodeState;
import java.util.Optional;
import java.util.UUID;

/** A member of the group as state transfer sees it: the same on all members at the same place of the order. */
public interface TransferMember {
    MemberId id();

    /** Session of its server. */
    UUID session();

    String name();

    /** {@code gmcast.segment}. */
    int segment();

    NodeState state();

    /** Tells whether it is more than an arbitrator. */
    boolean hasServer();

    /** Tells whether its server is stock MySQL. Such a one gives snapshots to its like only, and takes them from these. */
    default boolean isStockMySql() {
        return false;
    }

    /** Of its server, if that is stock MySQL. */
    default Optional<MySqlVersion> mySqlVersion() {
        return Optional.empty();
    }

    /** Tells whether its server runs a long DDL statement, for which a snapshot would wait. */
    default boolean runsDdl() {
        return false;
    }

    /** Tells whether it has the group's data, perhaps behind. */
    boolean hasData();

    /** How many desync calls and donations are open there. */
    int desyncCount();

    /** Every seqno up to it is committed there, as far as it said. */
    long released();

    /** Write sets of its server a second, lately, as of the view. */
    int writeRate();

    /** Index of the order up to which it had heard when it said what is known of it. */
    long asOf();
}
