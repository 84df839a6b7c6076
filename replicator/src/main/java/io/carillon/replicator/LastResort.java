// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.RingView;
import io.carillon.replicator.members.MemberState;
import io.carillon.wsrep.Gtid;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way out when no node of stock MySQL has data that the group vouches for: the operator starts one with {@code --wsrep-new-cluster}.
 *
 * <p>Such a server knows its position even after it has left as inconsistent, because a write set that failed is a hole in its GTIDs. The
 * node joins its former members as ever, gets the rest from the logs, and becomes their donor. If another member has data, the operator was
 * mistaken, and this node takes a snapshot instead.
 */
final class LastResort {
    private static final Logger LOG = LoggerFactory.getLogger(LastResort.class);
    /** Stands for the data as a whole among the doubts of {@link PositionRecord}. */
    private static final long ALL_DATA = -1;

    private final ReplicatorContext node;
    private boolean isChosen;

    LastResort(final ReplicatorContext node) {
        this.node = node;
    }

    /** The node connects, and is to begin the group if {@code founds}. Tells whether it does so from data that was given up. */
    boolean connects(final boolean founds) {
        final Gtid data = node.local.session.state();
        isChosen = founds && node.local.isStockMySql() && data.isDefined() && !node.saved.safeToBootstrap()
            && node.saved.uuid().equals(Gtid.UNDEFINED_UUID);
        if (isChosen) {
            LOG.warn("This node had given up its data, which is at {}. The cluster continues from that data unless another member has"
                + " data", data);
            node.progress.position = data;
            node.saved.doubt(ALL_DATA);
        }
        return isChosen;
    }

    boolean isChosen() {
        return isChosen;
    }

    /** The node enters the group with {@code view}. Gives the position from which its server goes on. */
    Gtid positionIn(final RingView view, final Gtid position) {
        if (!isChosen) {
            return position;
        }
        if (view.members().stream().anyMatch(member -> !member.id().equals(node.self()) && MemberState.of(member).hasData())) {
            LOG.info("Another member has data: this node takes a snapshot");
            isChosen = false;
            node.saved.replaced();
            return Gtid.UNDEFINED;
        }
        node.saved.agreed(ALL_DATA);
        return position;
    }

    /** Tells whether this node was chosen, and a member that is entering may still turn out to have data. */
    boolean isUndecided() {
        return isChosen && !anyOther(MemberState::hasData) && anyOther(MemberState::isEntering);
    }

    /** The server has the write set {@code seqno}, which the group had skipped. Tells whether its data counts all the same. */
    boolean keeps(final long seqno) {
        final boolean keeps = isChosen && !anyOther(MemberState::hasData);
        if (keeps) {
            LOG.info("The group had skipped write set {}. This node has it, and the others get it with their snapshots", seqno);
        }
        return keeps;
    }

    private boolean anyOther(final Predicate<MemberState> condition) {
        return node.state.members().stream().anyMatch(member -> !member.id().equals(node.self()) && condition.test(member));
    }
}
