// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.replicator.members.MemberState;
import io.carillon.wsrep.WriteSetFlags;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code carillon.min_voters}: the node sends no write sets while fewer members vote. They are rejected and do not wait, because a commit
 * that waits would block the snapshot with which the next voter joins.
 */
final class MinVoters {
    private static final Logger LOG = LoggerFactory.getLogger(MinVoters.class);

    private final ReplicatorContext node;
    private int count;
    private long warnedInView = -1;

    MinVoters(final ReplicatorContext node) {
        this.node = node;
    }

    void count(final int least) {
        count = least;
    }

    boolean isMissed() {
        return count > 1 && node.isActive() && voters() < count;
    }

    private int voters() {
        final List<MemberState> members = node.state.members();
        int voters = 0;
        for (int nth = 0; nth < members.size(); nth++) { // for every write set, so without an iterator
            voters += members.get(nth).weight() > 0 ? 1 : 0;
        }
        return voters;
    }

    /** Tells whether a write set with these flags is to be rejected. The rollback of a streaming transaction never is. */
    boolean refuses(final int flags) {
        if (!isMissed() || (flags & WriteSetFlags.ROLLBACK) != 0) {
            return false;
        }
        if (warnedInView != node.state.viewIndex()) {
            warnedInView = node.state.viewIndex();
            LOG.warn("Writes are rejected: the number of voting members is {}, and carillon.min_voters is {}. Start more nodes, or lower"
                + " the option", voters(), count);
        }
        return true;
    }
}
