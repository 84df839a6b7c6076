// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.check.alter.LeaseState;
import java.io.IOException;
import java.util.Optional;

/** The work of a node that a base must not overlap. */
final class OtherWork {
    private final OwnServer node;
    private long lease;

    OtherWork(final OwnServer node) {
        this.node = node;
    }

    /** What a base has to wait for. */
    Optional<String> obstacle() throws IOException {
        final LeaseState alter = lease();
        lease = alter.id();
        if (alter.leftMs() > 0) {
            return Optional.of("carillon alter is changing " + alter.table());
        }
        if (alter.isUnfinished()) {
            throw new IOException("carillon alter was interrupted, so the nodes may have different definitions of " + alter.table()
                + ". Run that command again");
        }
        if (!node.statusValue("wsrep_open_ddl").isEmpty()) {
            return Optional.of("the node is running a long DDL statement");
        }
        return node.conditions().isDonating() ? Optional.of("the node is sending a snapshot") : Optional.empty();
    }

    /** Such a change has no seqno, so nobody could say whether the copy has it. */
    void requireNoAlterSince() throws IOException {
        if (lease().id() != lease) {
            throw new IOException("carillon alter has begun while the data was copied. Take the base again");
        }
    }

    /** A server makes one copy at a time, and a node that joins needs its copy more urgently. */
    void requireNoDonation() throws IOException {
        if (node.conditions().isDonating()) {
            throw new IOException("the base has given way to the snapshot for a joining node. Take the base again");
        }
    }

    private LeaseState lease() throws IOException {
        return LeaseState.parse(node.statusValue("wsrep_lease"));
    }
}
