// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.group.MemberId;
import io.carillon.group.RingView;
import io.carillon.group.ViewReader;
import io.carillon.group.ring.RingResult;
import io.carillon.replicator.submission.RepeatableCalls;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.sst.StateTransfer;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.PositionStore;
import io.carillon.wsrep.ReplicatedApplication.ViewUse;
import io.carillon.wsrep.View;
import io.carillon.wsrep.WsrepStatus;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's way into a group and its time there: connect, the position that the application starts from, the first primary
 * view, its loss and return.
 */
final class Membership {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final int DEFAULT_PORT = 4567;
    /** A stand-in waits for others who are started only when it is up, and may take as long as any server that starts. */
    private static final int STAND_IN_FACTOR = 4;
    /** How long a node without data that is the only one of its group looks for another one before its server hears of it. */
    private static final long LOOK_AROUND_NS = 2_000_000_000L;
    private static final long INITIALISATION_POLL_NS = 100_000_000L;

    private final ReplicatorContext node;
    private final ViewReader views;
    private final DeliveryControl feed;
    private final StateTransfer transfer;
    private final LocalStateAnnouncer ownState;
    private final WriteSetSender sender;
    private final Ballot ballot;
    private final FlowControl flow;
    private final CommittedPosition commitCut;
    private final Departure departure;
    private final Bootstrap bootstrap;
    private final RestoredData restored;
    private final LogEntry entry = new LogEntry();
    private String cluster = "";
    private List<String> addresses = List.of();
    private String donors = "";
    private boolean found;
    private long connectCall = SubmissionQueue.NOBODY;
    private long connectDeadlineNs;
    private long epochAtJoin;
    private MemberId idAtJoin = MemberId.NONE;
    private long lookAroundUntilNs;
    private boolean looksAround;
    private boolean waitsWithoutLimit;
    /** What was delivered when the primary view was lost. */
    private long positionWhenLost;

    Membership(final ReplicatorContext node, final ViewReader views, final DeliveryControl feed, final LocalStateAnnouncer ownState,
    final WriteSetSender sender,
        final Ballot ballot, final FlowControl flow, final CommittedPosition commitCut, final Departure departure) {
        this.node = node;
        this.views = views;
        this.feed = feed;
        this.ownState = ownState;
        this.sender = sender;
        this.ballot = ballot;
        this.flow = flow;
        this.commitCut = commitCut;
        this.departure = departure;
        transfer = feed.transfer();
        bootstrap = new Bootstrap(node, views, feed);
        restored = new RestoredData(node, feed, bootstrap);
    }

    void waitsWithoutLimit(final boolean on) {
        waitsWithoutLimit = on;
    }

    /** An application's session begins, or is continued. */
    void attach(final NodeSession session, final boolean sameSession) {
        node.progress.position = startPosition(session);
        transfer.attached(session.awaitsSnapshot(), session.gives());
        if (node.lifecycle.is(NodePhase.FEEDING) && sameSession && transfer.goOn(node.progress.position)) {
            ownState.reattach();
            if (!node.lifecycle.primary) {
                sender.primaryLost();
                showNotPrimary(node.group.view());
            }
            feed.pump();
            return;
        }
        if (transfer.isAsked()) {
            node.progress.position = Gtid.UNDEFINED; // whatever it began with, it is being replaced
            departure.unnoticed();
        } else if (session.isRunning() && !departure.isUnderWay()) {
            departure.unnoticed(); // it has not asked to leave, and a final view would end its appliers
        }
        if (!node.lifecycle.is(NodePhase.CLOSED)) {
            node.repeatable.clear();
            ownState.forgetWishes();
            feed.forsake(); // it has what it says, not what it was given: that was lost with its connection, or its process
            leave();
        }
    }

    private Gtid startPosition(final NodeSession session) {
        // A sidecar that was replaced under a running server: its data is what the server says.
        final Gtid at = session.isRunning() ? session.state() : node.saved.position(session.state(), bootstrap::isLogged);
        return session.received() > at.seqno() ? new Gtid(at.uuid(), session.received()) : at;
    }

    /** The application is gone: nobody waits for an answer. */
    void detach() {
        connectCall = SubmissionQueue.NOBODY;
        transfer.missed().end();
        node.eviction.forget();
        departure.detach();
    }

    void connect(final long call, final String clusterName, final String url, final String donor, final boolean bootstrap) {
        if (node.repeatable.isAnswered(call, node.application)) {
            return;
        }
        if (call == RepeatableCalls.AGAIN && node.lifecycle.is(NodePhase.FEEDING)) {
            renewView();
            return;
        }
        if (!node.lifecycle.is(NodePhase.CLOSED)) {
            departure.then(() -> connect(call, clusterName, url, donor, bootstrap));
            leave();
            return;
        }
        final GroupUrl address;
        try {
            address = GroupUrl.parse(url, DEFAULT_PORT);
        } catch (final IllegalArgumentException e) {
            node.answer(call, WsrepStatus.NODE_FAIL, e.getMessage());
            return;
        }
        node.data.connects();
        // A sidecar that was replaced under a running server founds nothing, whatever the server was started with:
        // the group goes on without it.
        final boolean resumed = node.local.session.isRunning() && !feed.delivery().isStarted();
        final boolean isChosen = node.data.keptUpTo().isPresent();
        found = !resumed && !transfer.isAsked()
            && (bootstrap || isChosen || address.addresses().isEmpty() && node.data.discardedFor() == null);
        if (!node.lastResort.connects(found && !isChosen) && found && !isChosen && !node.saved.safeToBootstrap()) {
            node.answer(call, WsrepStatus.NODE_FAIL,
                "It may not be safe to bootstrap the cluster from this node. It was not the last one to leave the"
                + " cluster and may not contain all the updates. "
                + "To force cluster bootstrap with this node, edit the grastate.dat file manually and set safe_to_bootstrap to 1 ."
                + " To rejoin the cluster instead, list its nodes in wsrep_cluster_address, and start without --wsrep-new-cluster.");
            return;
        }
        connectCall = call;
        if (node.local.nextSession != null) {
            node.local.session = node.local.session.as(node.local.nextSession);
            node.local.nextSession = null;
        }
        if (found) {
            node.data.keep();
        }
        departure.connects();
        cluster = clusterName;
        addresses = address.addresses();
        donors = donor;
        join(resumed);
    }

    /** Tells whether the server waits for its first view, so that it can still begin a group or take a snapshot. */
    boolean isStarting() {
        return node.lifecycle.is(NodePhase.CONNECTING) && isAwaited() && !transfer.isAsked();
    }

    /** An operator has decided about the data of a server that {@link #isStarting}: it looks for a group anew, or {@code founds} one. */
    void joinAgain(final boolean founds) {
        node.group.abandon();
        node.saved.left();
        node.progress.position = startPosition(node.local.session);
        node.data.connects();
        found = founds;
        node.lastResort.connects(found);
        join(false);
    }

    private void join(final boolean resumed) {
        restored.beforeJoin(found);
        node.dataWait.reset();
        node.failures.begin();
        node.lifecycle.enter(NodePhase.CONNECTING, "the application connects");
        node.progress.stableIndex = 0;
        // What was committed in another group says nothing here; the same is known again as soon as it is fed.
        node.progress.released = -1;
        node.progress.stableSeqno = -1;
        commitCut.begin();
        ownState.begin();
        epochAtJoin = node.log().endEpoch();
        idAtJoin = node.self();
        looksAround = false;
        lookAroundUntilNs = node.now() + LOOK_AROUND_NS;
        connectDeadlineNs = node.now() + node.config.waitPrimaryNs();
        transfer.begin(donors, resumed);
        node.takeover.begin(resumed);
        if (resumed) {
            node.group.serverRanOn();
        }
        node.group.history(node.progress.position.isDefined() ? node.progress.position.uuid() : null);
        found = this.bootstrap.begin(found);
        node.group.withoutHistory(node.firstStart.contentsWithoutHistory());
        final long wanted = node.progress.position.isDefined() ? node.progress.position.seqno() + 1 : -1;
        node.saved.connects(node.progress.position);
        node.group.join(cluster, addresses, found, wanted, node.local.info());
    }

    /**
     * This process was silent for so long that the server gave its primary view up, and only a new view brings it back. To leave would end
     * the server's appliers for good, and the group too where all sidecars stood still.
     */
    private void renewView() {
        if (node.lifecycle.primary) {
            notPrimary(node.group.view());
            node.group.renew();
        }
    }

    void disconnect(final long call) {
        if (node.lifecycle.is(NodePhase.CLOSED)) {
            node.application.onFinal();
            node.answer(call, WsrepStatus.OK, "");
            return;
        }
        departure.awaitedBy(call);
        leave();
    }

    void giveUp() {
        departure.givesUp();
        if (!node.lifecycle.is(NodePhase.LOGGING)) {
            leave();
        }
    }

    /** The server has just failed. Nothing more is delivered to it, so nobody learns what becomes of its calls. */
    void serverFailed() {
        if (node.lifecycle.is(NodePhase.LOGGING)) {
            node.offers.rejectWaitingWriteSets(RingResult.CLOSED);
            sender.left();
            node.syncPoints.fail();
            node.archive.interrupted();
            transfer.missed().end();
        }
        followFailure();
    }

    /** A node whose server has failed leaves as soon as the others do not need its log. */
    void followFailure() {
        if (node.failures.step()) {
            leave();
        }
    }

    private void leave() {
        if (departure.isUnderWay()) {
            return;
        }
        if (!node.lifecycle.is(NodePhase.FEEDING)) {
            answerConnect(WsrepStatus.CONN_FAIL, "disconnected before a primary view was known");
        }
        departure.leave();
    }

    /** See {@link Replicator#retire}. */
    void retire(final Runnable left) {
        node.saved = new PositionRecord(PositionStore.NONE, true); // what is in its file now holds until the next process has it
        departure.retire(left);
    }

    private void answerConnect(final WsrepStatus status, final String text) {
        final long call = connectCall;
        connectCall = SubmissionQueue.NOBODY;
        node.answer(call, status, text);
    }

    /**
     * Enters with the ring whose VIEW entry is the first stable one of a newer epoch than the log had when this node
     * joined: what was stable before tells of earlier memberships.
     */
    void tryEnter() {
        final long epoch = node.log().epochAt(node.progress.stableIndex);
        final long first = epoch > epochAtJoin ? node.log().firstIndexOf(epoch) : -1;
        if (first < 0 || !node.log().read(first, entry) || entry.kind != EntryKind.VIEW) {
            return;
        }
        final RingView joinView = views.read(entry);
        // A log that was restored, or had fallen behind, also catches up with views that this member had with an earlier server.
        if (!joinView.contains(node.self()) || node.application != null && node.toView(joinView, Gtid.UNDEFINED).ownIndex() < 0) {
            return;
        }
        final boolean isFounder = node.application != null && !transfer.isAsked() && node.firstStart.beginsHere(joinView, views, found);
        if (isFounder && node.firstStart.awaitsInitialisation()) {
            looksAround = true;
            lookAroundUntilNs = node.now() + INITIALISATION_POLL_NS;
            connectDeadlineNs = node.now() + node.config.waitPrimaryNs();
            return;
        }
        found |= isFounder;
        looksAround = joinView.members().size() == 1 && !found && !transfer.isAsked() && !node.progress.position.isDefined()
            && node.now() - lookAroundUntilNs < 0;
        if (looksAround) {
            return;
        }
        node.progress.stateCursor = entry.index - 1;
        node.lifecycle.primarySince = entry.index;
        node.fences.entered(entry.index);
        node.ddl.entered(joinView.seqno());
        node.archive.interrupted();
        node.groupUuid = joinView.group();
        node.lifecycle.primary = true;
        bootstrap.end();
        ballot.entered(joinView.seqno());
        node.progress.copiedThrough = -1;
        feed.forgetChoices();
        LOG.info("Entered group {} in view {} at seqno {} with {} members", joinView.group(), joinView.number(),
            joinView.seqno(), joinView.members().size());
        if (node.application == null) {
            connectCall = SubmissionQueue.NOBODY;
        } else {
            // What the process before this one had and was not ordered until here died with it.
            node.openCalls.inheritedUntil(joinView.index());
            node.showGtidDomain(joinView);
            node.progress.position = node.lastResort.positionIn(joinView, restored.positionIn(joinView, node.progress.position));
            transfer.entered(joinView, found, node.progress.position);
            ownState.entered(joinView);
            answerConnect(WsrepStatus.OK, "");
        }
    }

    /** Tells whether {@link #tryEnter} is due again, though nothing new is stable. */
    boolean hasLookedAround() {
        return looksAround && node.lifecycle.is(NodePhase.CONNECTING) && node.now() - lookAroundUntilNs >= 0;
    }

    /** A primary view with this node is stable. */
    void primaryView(final RingView view) {
        if (!node.lifecycle.primary) {
            node.lifecycle.primarySince = view.index();
            transfer.missed().begin(positionWhenLost, view.seqno());
        }
        node.lifecycle.primary = true;
        sender.primaryView();
        transfer.view(view, node.now());
        if (node.local.session != null) {
            node.data.noteView(view);
            node.saved.votesComeAgain(view.seqno());
            node.saved.set(node.lifecycle.is(NodePhase.FEEDING) ? view.group() : node.saved.uuid(), -1, view.members().size() == 1);
        }
    }

    /** The node is cut off, or still is. */
    void notPrimary(final RingView view) {
        final boolean was = node.lifecycle.primary;
        node.lifecycle.primary = false;
        if (was) {
            positionWhenLost = feed.delivery().position();
            node.local.primaryLost();
            sender.primaryLost();
            flow.clear(node.now());
            node.eviction.primaryLost();
            node.archive.interrupted();
        }
        if (node.application == null) {
            return;
        }
        if (!node.takeover.holds()) {
            node.syncPoints.fail();
        }
        node.group.info(node.local.info());
        if (node.lifecycle.is(NodePhase.FEEDING) && was) {
            showNotPrimary(view);
        }
    }

    /** {@code view} may be primary already, where what the server needs to go on is still on its way. */
    private void showNotPrimary(final RingView view) {
        final long seqno = feed.delivery().isStarted() ? feed.delivery().position() : node.progress.position.seqno();
        final View now = node.toView(view, new Gtid(node.groupUuid, seqno));
        node.application.onView(new View(now.stateId(), -1, View.Status.NON_PRIMARY, now.ownIndex(), now.protocol(), now.members()),
            ViewUse.CHANGE);
        node.local.show(NodeState.UNDEFINED, NodeState.UNDEFINED.comment());
    }

    /** The log was reset, since the group has another history, for the reason {@code why}. */
    void historyDiffers(final String why) {
        final Gtid lost = feed.delivery().isStarted() ? new Gtid(node.groupUuid, feed.delivery().position()) : node.progress.position;
        if (lost.isDefined()) {
            LOG.warn("Gap in state sequence. Need state transfer. The group's history is not this node's ({}): transactions that were"
                + " committed only here, up to {}, are lost", why, lost);
        }
        feed.forgetHistory();
        transfer.missed().end();
        sender.historyDiffers();
        node.notes.forgetHistory();
        node.progress.position = Gtid.UNDEFINED;
        // Whatever it was started for, it founds nothing any more.
        found = false;
        ownState.lost();
        if (node.saved != null) {
            node.saved.replaced();
        }
        if (node.log().baseSeqno() < node.progress.stableSeqno) { // otherwise the group has merely purged what this node lacked
            transfer.historyGivenUp();
        }
        if (node.lifecycle.is(NodePhase.LOGGING)) {
            leave();
        } else if (!node.lifecycle.is(NodePhase.CONNECTING) && !node.lifecycle.isDeparting()) {
            // Back among the others, with another history: enter as a joiner does.
            node.lifecycle.enter(NodePhase.CONNECTING, "the group has another history");
            transfer.begin(donors, false);
            epochAtJoin = node.state.view() == null ? epochAtJoin : node.state.view().epoch();
        }
        if (!idAtJoin.equals(node.self())) {
            idAtJoin = node.self();
            epochAtJoin = 0; // no ring before had this member
        }
    }

    /** The node is to leave, and its server to do nothing more before it is started anew; {@code by} says where an operator wanted that. */
    void evicted(final String by) {
        if (departure.isUnderWay()) {
            return;
        }
        final String why = "evicted by evs.evict " + by;
        if (node.application != null) {
            node.local.show(NodeState.ERROR, NodeState.ERROR.comment());
            node.application.onEvicted(why);
        }
        departure.leave();
    }

    /** Whoever waits for the connect gets an answer. A new sidecar under a running server tries as long as a member that was cut off. */
    private boolean isAwaited() {
        return connectCall != SubmissionQueue.NOBODY && connectCall != RepeatableCalls.AGAIN;
    }

    /** The node ends without order. Who waits for its first view hears why: another process would get no farther. */
    void failed(final String what) {
        if (node.lifecycle.is(NodePhase.CONNECTING) && isAwaited()) {
            answerConnect(WsrepStatus.NODE_FAIL, what);
        }
    }

    /** Time passed, or the application committed more. */
    void tick(final long nowNs) {
        if (waitsWithoutLimit || node.group.isObstructed() || node.dataWait.awaitsChoice()) {
            connectDeadlineNs = nowNs + node.config.waitPrimaryNs(); // the missing members, or an operator, must find this node running
        }
        if (node.lifecycle.is(NodePhase.CONNECTING) && isAwaited() && nowNs - connectDeadlineNs >= 0) {
            answerConnect(WsrepStatus.NODE_FAIL, "no primary view within " + node.config.waitPrimaryNs() / 1_000_000_000L
                + " s: " + node.group.whyNotPrimary());
            leave();
        }
        if (node.lifecycle.is(NodePhase.CONNECTING) && bootstrap.isUnanswered(nowNs) && isAwaited()) {
            standIn();
        }
        if (node.group.view() != null && node.takeover.fails(nowNs)) {
            if (node.takeover.standsIn()) {
                LOG.warn("The others have not come: this node is not primary, and its server rejects statements");
            } else {
                LOG.warn("This node has not rejoined the group within carillon.sidecar_grace ({} ms): it is not primary, and its server"
                    + " rejects statements", node.config.graceNs() / 1_000_000);
            }
            node.offers.rejectWaiting(RingResult.NOT_PRIMARY);
            node.syncPoints.fail();
            showNotPrimary(node.group.view());
        }
        if (!node.lifecycle.primary && node.application != null) {
            lookAhead();
        }
        transfer.missed().tick(nowNs);
        departure.tick(nowNs);
    }

    /** The server does not wait in its connect until the others are there: they may wait for it to be up. */
    private void standIn() {
        if (node.lastResort.isChosen()) {
            // Clients must not read data that was given up before it is known to be the only one.
            connectDeadlineNs = node.now() + STAND_IN_FACTOR * node.config.waitPrimaryNs();
        } else if (node.progress.position.isDefined() && bootstrap.canStandIn()) {
            bootstrap.standIn(STAND_IN_FACTOR * node.config.waitPrimaryNs());
            transfer.connectedEarly();
            answerConnect(WsrepStatus.OK, "");
        } else {
            answerConnect(WsrepStatus.NODE_FAIL, "a majority of the group's former members is missing, and the position of this server's"
                + " data is unknown. Start the other members. To begin a new history with this data, remove grastate.dat");
            leave();
        }
    }

    /** A ring is formed, and what was ordered before it is on its way here; its view comes behind that. */
    private void lookAhead() {
        final long position = node.lifecycle.is(NodePhase.FEEDING) ? positionWhenLost
            : node.lifecycle.is(NodePhase.CONNECTING) && node.progress.position.isDefined() ? node.progress.position.seqno() : -1;
        if (node.log().baseSeqno() <= position) {
            transfer.missed().begin(position, node.group.startSeqno() + 1);
        }
    }
}
