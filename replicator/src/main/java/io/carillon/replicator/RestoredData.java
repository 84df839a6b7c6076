// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.RingLog;
import io.carillon.group.RingView;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.LastView;
import io.carillon.wsrep.PositionStore;
import io.carillon.wsrep.PositionStore.Origin;
import io.carillon.wsrep.text.Supervisor;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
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
    private final Bootstrap bootstrap;
    /** The last epoch of the log that was given up, if that log reached the position of the data. */
    private long formerEpoch = UNKNOWN;
    /** What the data directory says of its last view, if no log vouches for that data. */
    private @Nullable LastView lastView;

    RestoredData(final ReplicatorContext node, final DeliveryControl feed, final Bootstrap bootstrap) {
        this.node = node;
        this.feed = feed;
        this.bootstrap = bootstrap;
    }

    /** The node is about to join a group, or to begin one if {@code founds}. */
    void beforeJoin(final boolean founds) {
        reviewLog(founds);
        final PositionStore store = node.local.session.positions();
        lastView = !founds && (node.log().endIndex() == 0 || store.isNeverAdopted()) ? store.lastView() : null;
    }

    private void reviewLog(final boolean founds) {
        formerEpoch = UNKNOWN;
        if (node.data.discardedFor() != null) {
            discard();
            return;
        }
        final Origin origin = node.local.session.isRunning() ? Origin.OWN : node.saved.origin();
        // Without grastate.dat only the tables tell of a position. An emptied directory has none: its node keeps its log and its vote.
        final Gtid data = node.progress.position.isDefined() ? node.progress.position : node.local.session.state();
        final boolean isEmptied = origin == Origin.REPLACED && !data.isDefined() && !node.local.session.positions().hasUserTables();
        if (isEmptied || (origin == Origin.OWN && !hasForeignLog())) {
            return;
        }
        if (node.log().endIndex() > 0) {
            giveUpLog(data, founds);
        }
        node.saved.adopt();
    }

    /** A node that joined a group while it was empty, and never got a snapshot, has no stamp that would show what was put there since. */
    private boolean hasForeignLog() {
        final boolean mayBeForeign = node.local.session.positions().isNeverAdopted() && !node.saved.uuid().equals(Gtid.UNDEFINED_UUID);
        final UUID logged = mayBeForeign ? bootstrap.loggedGroup() : null;
        return logged != null && !node.data.mayJoin(logged);
    }

    /** An operator has given the data up, so the node joins as an empty one. Its files stay until the snapshot begins. */
    private void discard() {
        node.progress.position = Gtid.UNDEFINED;
        final UUID logged = bootstrap.loggedGroup();
        if (logged != null && !logged.equals(node.data.discardedFor())) {
            node.group.saveLog(node.log().baseSeqno());
            node.group.startOver();
            feed.forgetHistory();
        }
    }

    private void giveUpLog(final Gtid data, final boolean founds) {
        final RingLog log = node.log();
        final boolean isBehind = data.isDefined() && bootstrap.isLogged(data);
        final long afterSeqno = isBehind ? data.seqno() : log.baseSeqno();
        LOG.warn("The data directory was restored or replaced: its data is at {}, and this node's log ends at seqno {}. The log is not"
            + " replayed. {}", data, log.endSeqno(), founds ? "The cluster begins again from this data"
            : "This node joins as a new member, and catches up from a running cluster. If all nodes were restored, begin a cluster on"
            + " one of them with " + Supervisor.ofProcess().newCluster());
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
    Gtid positionIn(final RingView view, final Gtid position) {
        if (position.isDefined() && position.uuid().equals(view.group()) && isOfOtherSide(position)) {
            node.group.losses().superseded(position, view.group());
            node.saved.replaced();
            return Gtid.UNDEFINED;
        }
        final long index = position.isDefined() ? node.log().indexOfSeqno(position.seqno()) : -1;
        if (index < 0 || node.log().epochAt(index) <= formerEpoch) {
            return position;
        }
        LOG.info("The restored data at {} has write sets that the group has discarded: this node takes a snapshot", position);
        return Gtid.UNDEFINED;
    }

    /** Tells whether the group has the data's latest seqno in another epoch. A log that begins at the data has nothing to compare. */
    private boolean isOfOtherSide(final Gtid position) {
        if (lastView == null || !lastView.group().equals(position.uuid()) || position.seqno() <= node.log().baseSeqno()) {
            return false;
        }
        final long index = node.log().indexOfSeqno(Math.max(position.seqno(), lastView.seqno()));
        return index < 0 || node.log().epochAt(index) != lastView.epoch();
    }
}
