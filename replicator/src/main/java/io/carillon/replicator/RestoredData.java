// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.RingLog;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.PositionStore.Origin;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server whose data directory was restored from a backup. Its node's log has what came after the backup, often the very mistake that the
 * operator wants to undo. So the node gives its log up before it joins, and is where a Galera node would be: it can begin a group from its
 * data, or catch up from a running one, but it cannot bring the former group back (docs/internals/log.md, "Restored data").
 */
final class RestoredData {
    private static final Logger LOG = LoggerFactory.getLogger(RestoredData.class);
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final ReplicatorContext node;
    private final DeliveryControl feed;
    private final Predicate<Gtid> isLogged;
    /** The last epoch of the log that was given up, if that log reached the position of the data. */
    private long formerEpoch = UNKNOWN;

    /** {@code isLogged} tells whether the log is of a position's history, and reaches that far. */
    RestoredData(final ReplicatorContext node, final DeliveryControl feed, final Predicate<Gtid> isLogged) {
        this.node = node;
        this.feed = feed;
        this.isLogged = isLogged;
    }

    /** The node is about to join a group, or to begin one if {@code founds}. */
    void beforeJoin(final boolean founds) {
        formerEpoch = UNKNOWN;
        final Origin origin = node.local.session.isRunning() ? Origin.OWN : node.saved.origin();
        // Without grastate.dat only the tables tell of a position. An emptied directory has none: its node keeps its log and its vote.
        final Gtid data = node.progress.position.isDefined() ? node.progress.position : node.local.session.state();
        if (origin == Origin.OWN || origin == Origin.REPLACED && !data.isDefined()) {
            return;
        }
        if (node.log().endIndex() > 0) {
            giveUpLog(data, founds);
        }
        node.saved.adopt();
    }

    private void giveUpLog(final Gtid data, final boolean founds) {
        final RingLog log = node.log();
        final boolean isBehind = data.isDefined() && isLogged.test(data);
        final long afterSeqno = isBehind ? data.seqno() : log.baseSeqno();
        LOG.warn("The data directory was restored or replaced: its data is at {}, and this node's log ends at seqno {}. The log is not"
            + " replayed. {}", data, log.endSeqno(), founds ? "The cluster begins again from this data"
            : "This node joins as a new member, and catches up from a running cluster. If all nodes were restored, start one of them with"
            + " galera_new_cluster or --wsrep-new-cluster");
        if (founds) {
            // The id stays, and with it the promised epoch: the new group's epochs must be above all former ones.
            node.group.abandonLog(afterSeqno, "the data directory was restored, and the cluster begins again from it");
            log.reset(0, 0, 0);
        } else {
            formerEpoch = isBehind ? log.endEpoch() : UNKNOWN;
            node.group.saveLog(afterSeqno);
            node.group.startOver();
        }
        feed.forgetHistory();
    }

    /**
     * The node enters a group. That may have begun again from an earlier backup than this node's, and have given the seqnos since to other
     * write sets: then the data has no position in it.
     */
    Gtid positionInGroup(final Gtid position) {
        final long index = position.isDefined() ? node.log().indexOfSeqno(position.seqno()) : -1;
        if (index < 0 || node.log().epochAt(index) <= formerEpoch) {
            return position;
        }
        LOG.info("The restored data at {} has write sets that the group has discarded: this node takes a snapshot", position);
        return Gtid.UNDEFINED;
    }
}
