// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.LogEntry;
import io.carillon.group.RingLog;
import io.carillon.group.RingView;
import io.carillon.group.ViewReader;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.Member;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.ReplicatedApplication.ViewUse;
import io.carillon.wsrep.View;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node that is to begin its group: {@code gcomm://} without members, or {@code --wsrep-new-cluster}.
 *
 * <p>Whose data is of no group that its log knows begins at once. Who was in a group asks its members first, since one of them may hold
 * commits that this node lacks. Cluster managers start the others only when the first server is up and says that it is primary. So where a
 * majority of them is away the server is let go on <b>as a stand-in</b>: it reads what it has, and its commits wait until enough of the
 * others are there. Then the longest log counts, as ever.
 */
final class Bootstrap {
    /** How long the members of before have to answer. */
    private static final long ASKING_NS = 2_000_000_000L;

    private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);

    private final ReplicatorContext node;
    private final ViewReader views;
    private final DeliveryControl feed;
    private final LogEntry entry = new LogEntry();
    private boolean isAsking;
    private boolean isUnanswered;
    private long askUntilNs;

    Bootstrap(final ReplicatorContext node, final ViewReader views, final DeliveryControl feed) {
        this.node = node;
        this.views = views;
        this.feed = feed;
    }

    /** The node connects, and is to begin the group if {@code wanted}. Tells whether it does so at once. */
    boolean begin(final boolean wanted) {
        isAsking = false;
        isUnanswered = false;
        askUntilNs = node.now() + ASKING_NS;
        if (!wanted) {
            return false;
        }
        final RingView last = lastView();
        final UUID logged = last == null ? Gtid.UNDEFINED_UUID : last.group();
        final UUID data = node.progress.position.isDefined() ? node.progress.position.uuid() : node.saved.uuid();
        // Galera went on with the history, and ended in order: whoever was in this group knows nothing of that. Without that order the
        // log may have lost its end to a power failure, and the others have more.
        final boolean wentOnElsewhere = !node.saved.isOwn() && node.saved.seqno() > node.log().endSeqno();
        // A log that was begun anew among others names no group until it has their next view: they are there, and have more.
        final boolean isOfOthers = last == null && node.log().endIndex() > 0;
        isAsking = (isOfOthers || logged.equals(data)) && !data.equals(Gtid.UNDEFINED_UUID) && !wentOnElsewhere;
        if (!isAsking) {
            beginHistory(logged);
        }
        return !isAsking;
    }

    /** Tells whether the log has the history of {@code position}, so far at least. */
    boolean isLogged(final Gtid position) {
        final RingView last = lastView();
        return last != null && last.group().equals(position.uuid()) && node.log().endSeqno() >= position.seqno();
    }

    /** The group of the log; null if the log names none. */
    @Nullable UUID loggedGroup() {
        final RingView last = lastView();
        return last == null ? null : last.group();
    }

    /** The log's last configuration; null where it has none. May read all of the log. */
    private RingView lastView() {
        final RingLog log = node.log();
        long index = log.endIndex();
        while (index > log.baseIndex() && log.read(index, entry) && !entry.kind.isConfiguration()) {
            index--;
        }
        return index > log.baseIndex() ? views.read(entry) : null;
    }

    /**
     * The log knows nothing of the server's data. Whoever was the last to leave, in order, has all of its history, which goes on under its
     * name. Otherwise others may hold what this server has not, by the numbers that are given anew: the history gets a name of its own.
     */
    private void beginHistory(final UUID logged) {
        if (node.data.isEmptyServer() && !node.local.session.state().isDefined()) {
            // Only grastate.dat claims a history. Were it continued, the nodes with its databases would take an empty snapshot.
            node.progress.position = Gtid.UNDEFINED;
        }
        final Gtid position = node.progress.position;
        final boolean goesOn = position.isDefined() && node.saved.seqno() >= 0 && !node.saved.othersStayed();
        node.group.history(goesOn ? position.uuid() : null);
        if (node.log().endIndex() == 0 && !position.isDefined()) {
            return;
        }
        LOG.info("The log belongs to group {} and ends at {}, the server's data is at {}: {}", logged, node.log().endSeqno(), position,
            goesOn ? "the history continues from there" : "a new history begins");
        if (node.log().endIndex() > 0) {
            final boolean isOfTheData = position.isDefined() && position.uuid().equals(logged);
            final long afterSeqno = isOfTheData ? position.seqno() : node.data.keptUpTo().orElse(node.log().baseSeqno());
            node.group.abandonLog(afterSeqno, "a cluster begins from other data than the log's");
        }
        node.log().reset(0, Math.max(position.seqno(), 0), 0);
        feed.forgetHistory();
    }

    /** The node is in a primary view, or leaves. */
    void end() {
        isAsking = false;
    }

    /**
     * Tells, once, that the members of before had their time, and that a majority of them is away still. As soon as that is not so the
     * group begins, by the operator's word: half of them is here, so all that was ever acknowledged is.
     */
    boolean isUnanswered(final long nowNs) {
        if (!isAsking || nowNs - askUntilNs < 0 || node.group.view() == null) {
            return false;
        }
        if (node.group.isMajorityAway()) {
            final boolean isNews = !isUnanswered;
            isUnanswered = true;
            return isNews;
        }
        LOG.info("No majority of the group's former members is missing: the group begins with the connected members");
        askUntilNs = nowNs + ASKING_NS;
        node.group.begin();
        return false;
    }

    /** Tells whether the log knows the group that the server is to go on in. */
    boolean canStandIn() {
        return lastView() != null;
    }

    /** Has the server go on with the data that it has, for {@code waitNs} at most, while the node still looks for the others. */
    void standIn(final long waitNs) {
        LOG.warn("This node does not begin the group alone: a majority of its former members is missing, and may have commits that"
            + " this node lacks. Start them. Until then the server accepts reads, and commits wait, {} s at most. To discard the commits"
            + " that only they have: carillon bootstrap --force", waitNs / 1_000_000_000L);
        final Gtid position = node.progress.position;
        final RingView last = lastView();
        node.groupUuid = position.uuid();
        final Member self = new Member(node.local.session.session(), node.local.session.name(), node.local.session.incoming());
        node.application.onView(new View(position, last.number(), View.Status.PRIMARY, 0, node.local.server.protocol(), List.of(self)),
            ViewUse.CONNECTED_ONLY);
        node.application.onView(new SyntheticView(node, views).at(position, last), ViewUse.SYNTHETIC);
        node.local.show(NodeState.SYNCED, NodeState.SYNCED.comment());
        node.application.onSynced();
        node.takeover.standIn(waitNs);
    }
}
