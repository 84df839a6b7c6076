// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.certification.Certifier;
import io.carillon.certification.conflict.CommittedWriteSets;
import io.carillon.certification.conflict.ConflictAttribution;
import io.carillon.certification.conflict.ConflictJournal;
import io.carillon.certification.log.VerdictFile;
import io.carillon.certification.log.WriteSetLog;
import io.carillon.group.Group;
import io.carillon.group.GroupListener;
import io.carillon.group.MemberId;
import io.carillon.group.ViewReader;
import io.carillon.group.ring.RingResult;
import io.carillon.replicator.archive.ArchiveDuty;
import io.carillon.replicator.delivery.Delivery;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.members.ServerFacts;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.RepeatableCalls;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.sst.DonorChoice;
import io.carillon.sst.StateTransfer;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.DdlOutcome;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.LongDdl;
import io.carillon.wsrep.LostTransaction;
import io.carillon.wsrep.MetricSink;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.ReplicationEngine;
import io.carillon.wsrep.SharedPositions;
import io.carillon.wsrep.TermGate;
import io.carillon.wsrep.WsrepStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/**
 * One node's engine: orders the application's write sets through the group, certifies everything in order, feeds the
 * application, and leads the node through its life. Here the parts are put together, each of its own class, and the
 * application's calls are handed to them; the group's are in {@link GroupEventHandler}.
 *
 * <p>Two cursors run over the log. At stable, the state of the group is kept ({@link StableCursor}); behind it, as fast
 * as the application takes it, write sets are certified and delivered ({@link DeliveryControl}).
 *
 * <p><b>Threading:</b> the engine's thread only; the owner calls {@link #onTimer} when {@link #nextDeadlineNs} is due.
 */
public final class Replicator implements ReplicationEngine {
    private static final long TICK_NS = 100_000_000L;

    private final ReplicatorContext node;
    private final DeliveryControl feed;
    private final StateTransfer transfer;
    private final Membership membership;
    private final GroupEventHandler groupSide;
    private final WriteSetSender sender;
    private final LocalStateAnnouncer ownState;
    private final CommittedPosition commitCut;
    private final Ballot ballot;
    private final FlowControl flow;
    private final ReplicatorStatus status;
    private final ConflictAttribution givenWay;
    private final PublishedView view;
    private final OutcomeInquiries outcomes;
    private final ServerResults results;
    private EngineOptions options = EngineOptions.NONE;
    private SharedPositions positions = SharedPositions.unshared();
    private long tickNs;

    public Replicator(final ReplicatorConfig config, final ViewReader views, final DonorChoice donorChoice, final LogRetention retention,
        final LongSupplier clock) {
        node = new ReplicatorContext(config, donorChoice, clock, this::rejected, this::rejectFenced);
        ballot = node.ballot;
        flow = new FlowControl(node, node.now());
        ownState = new LocalStateAnnouncer(node, flow);
        sender = new WriteSetSender(node, flow);
        feed = new DeliveryControl(node, views, this::drained);
        transfer = feed.transfer();
        commitCut = new CommittedPosition(node, feed.delivery(), retention, feed::verdictsKept, new Padding(node, feed.delivery(), sender));
        final Departure departure = new Departure(node, feed, sender);
        membership = new Membership(node, views, feed, ownState, sender, ballot, flow, commitCut, departure);
        outcomes = new OutcomeInquiries(node, feed);
        results = new ServerResults(node, membership);
        final StableCursor stable = new StableCursor(node, views, membership, feed, ownState, sender, ballot, flow, outcomes);
        groupSide = new GroupEventHandler(node, membership, departure, stable, feed, ownState, sender, ballot, flow);
        givenWay = new ConflictAttribution(conflicts());
        view = new PublishedView(node);
        status = new ReplicatorStatus(node, certifier(), sender, flow, transfer.missed());
    }

    /** Sets where this node keeps its verdicts over a restart; before anything else. */
    public void verdictFile(final VerdictFile file) {
        feed.verdictFile(file);
    }

    /** Keeps the journal of verdicts of {@code log}, which is the group's log; before anything else. */
    public void journalIn(final WriteSetLog log) {
        node.readable.attach(log, feed.delivery());
    }

    public ReadableLog readableLog() {
        return node.readable;
    }

    /** Sets who saves and reports a commit that release 1.0.0 goes on without, by its seqno; before anything else. */
    public void reportSkippedTo(final LongConsumer listener) {
        node.skipped.reportLossTo(listener);
    }

    /** Sets where write sets wait that the group does not take at once and the memory does not hold; else it is with temporary files. */
    public void waitingDirectory(final Path directory) {
        node.offers.directory(directory);
    }

    /** Sets where other processes see how far this node is; before anything else. */
    public void share(final SharedPositions shared) {
        positions = shared;
        feed.delivery().share(shared);
        node.syncPoints.share(shared);
    }

    /** Lets this node's server be the writer of endpoints, whose connections {@code gate} admits; before anything else. */
    public void share(final TermGate gate) {
        node.handover = new Handover(node, gate);
    }

    /** Seqno that the server must commit before its term as the writer begins; -1: no term waits. */
    public long awaitedByTerm() {
        return node.handover == null ? -1 : node.handover.term().awaited();
    }

    /** What the group is to tell, also after each pass of its loop. */
    public GroupListener groupListener() {
        return groupSide;
    }

    private void rejected(final SubmissionQueue.Tag tag, final long reason) {
        groupSide.offerRejected(tag, reason);
    }

    private void rejectFenced() {
        sender.rejectFenced();
    }

    private void drained() {
        groupSide.drained();
    }

    /** Sets who keeps the options; before anything else. */
    public void options(final EngineOptions newOptions) {
        options = newOptions;
    }

    /** Binds the group; once, before anything else. */
    public void group(final Group group) {
        node.group(group);
    }

    /** Changes what may change while it runs: all but the certifier's bounds and the segment, which are the next process's. */
    public void configure(final ReplicatorConfig config) {
        node.config = config;
    }

    /** {@code carillon.min_voters}. */
    public void minVoters(final int count) {
        node.minVoters.count(count);
    }

    /** Tells whether this node is primary, but rejects write sets because of {@code carillon.min_voters}. */
    public boolean hasTooFewVoters() {
        return node.minVoters.isMissed();
    }

    /** Sets whether a server that connects waits for a primary view beyond {@code pc.wait_prim_timeout}. */
    public void waitsWithoutLimit(final boolean on) {
        membership.waitsWithoutLimit(on);
    }

    // ---- the application comes and goes

    /** An application's session begins, or is continued. Events may come during this call. */
    public void attach(final NodeSession session, final ReplicatedApplication application) {
        final boolean sameSession = node.local.session != null && node.local.session.session().equals(session.session());
        node.local.session = session;
        node.application = application;
        if (!sameSession || node.saved == null) {
            node.saved = new PositionRecord(session.positions(), session.isRunning());
        }
        if (!sameSession) {
            node.local.server = ServerFacts.UNKNOWN;
            node.local.product = "";
            node.local.reach.begin();
            node.repeatable.clear();
            ownState.forgetWishes();
            node.openCalls.reset();
        }
        if (!session.isRunning()) {
            positions.forget(); // of another server, or an earlier life of this one: perhaps of another history
        }
        inherit(session.openCalls());
        node.progress.released = session.released();
        node.progress.queueLength = 0;
        node.ddl.attached(sameSession);
        node.locks.attached();
        membership.attach(session, sameSession);
    }

    /** Of each call either something is on its way, or it is in the log up to what is stable now, or it is nowhere. */
    private void inherit(final long[] calls) {
        node.openCalls.clear();
        if (calls.length == 0) {
            return;
        }
        final LongHashSet onTheirWay = node.offers.writeSetCalls();
        for (final long call : calls) {
            if (onTheirWay.contains(call)) {
                node.openCalls.add(call);
            } else {
                node.openCalls.inherit(call);
            }
        }
        if (node.lifecycle.is(NodePhase.FEEDING)) {
            node.openCalls.inheritedUntil(node.progress.stateCursor);
        }
    }

    /** The application is gone; nothing is called on it any more. */
    public void detach() {
        node.application = null;
        node.openCalls.clear();
        node.syncPoints.clear();
        node.locks.detached();
        membership.detach();
        if (!node.lifecycle.is(NodePhase.CLOSED)) {
            ownState.detach();
        }
    }

    /**
     * The application was detached, and its process is gone, while this one goes on: the group hears that it is lost, and this node can
     * still tell what became of its last write sets.
     */
    public void ended() {
        if (node.application == null && !node.local.reach.hasEnded()) {
            node.offers.rejectWaitingWriteSets(RingResult.NOT_PRIMARY);
            feed.ended();
            node.local.reach.ended();
            tellOthers();
        }
    }

    /**
     * What an endpoint says of the application's server: other members' endpoints reach it at {@code address} (empty: they do not), and it
     * has so many clients of endpoints.
     */
    public void serves(final String address, final int clients) {
        node.local.reach.listens(address, node.now());
        node.local.clients = clients;
        tellOthers();
    }

    /** {@code carillon address} asks which moving addresses this node may hold. */
    public void addresses(final AddressQuestion question, final AddressQuestion.Answer answer) {
        node.addresses.ask(question, answer);
    }

    /** {@code carillon address} has closed its connection. */
    public void addressesGone() {
        node.addresses.gone();
    }

    /** The application stands still, or does not. Endpoints do without one that did until it has committed what it missed. */
    public void standsStill(final boolean on) {
        if (node.local.reach.silent(on, node.progress.stableSeqno)) {
            tellOthers();
        }
    }

    /** The application's server refuses {@code writes} ({@code read_only}, a backup's lock), or all {@code queries}, or neither. */
    public void refuses(final boolean writes, final boolean queries) {
        if (node.local.reach.refuses(writes, queries)) {
            tellOthers();
        }
    }

    /** Whether the application's server commits nothing for now, and may soon cease to be the writer for that. */
    public void pauses(final boolean isPaused) {
        if (node.handover != null) {
            node.handover.serverPauses(isPaused);
        }
    }

    /** Whether {@code carillon alter} holds a lease on the application's server, and whether that lease {@code drains} it. */
    public void leased(final boolean isHeld, final boolean drains) {
        node.drains.leased(isHeld, drains);
    }

    private void tellOthers() {
        if (!node.lifecycle.is(NodePhase.CLOSED)) {
            node.group.info(node.local.info());
        }
    }

    /**
     * This process ends, and the application, which was detached, goes on and will have another one: leaves the group in order, so that
     * the others need nobody's silence to go on. {@code left} runs then.
     */
    public void retire(final Runnable left) {
        membership.retire(left);
    }

    /** The node cannot go on, and this process ends without leaving; {@code what} is a line for people. */
    public void failed(final String what) {
        membership.failed(what);
    }

    // ---- ReplicationEngine

    @Override
    public void identify(final UUID member) {
        node.local.nextSession = member;
    }

    @Override
    public void describeProduct(final String product) {
        node.local.product = MemberInfo.printable(product);
        tellOthers();
    }

    @Override
    public void describe(final int protocol, final int gtidDomain, final boolean isSure) {
        node.local.server = new ServerFacts(protocol, gtidDomain, isSure);
        tellOthers();
    }

    @Override
    public void connect(final long call, final String clusterName, final String url, final String donor, final boolean bootstrap) {
        final String addresses;
        try {
            addresses = options.connecting(clusterName, url);
        } catch (final IllegalArgumentException e) {
            node.answer(call, WsrepStatus.NODE_FAIL, e.getMessage());
            return;
        }
        membership.connect(call, clusterName, addresses, donor, bootstrap);
    }

    @Override
    public void reconnect(final String clusterName, final String url, final String donor) {
        if (!isFed()) {
            connect(RepeatableCalls.AGAIN, clusterName, url, donor, false);
        }
    }

    /** Tells whether the node is a member that is fed, so that a connection that is back needs nothing. */
    public boolean isFed() {
        return node.lifecycle.is(NodePhase.FEEDING);
    }

    /** Tells whether the node is in a primary view, with an application that is fed. */
    public boolean isPrimary() {
        return node.isActive();
    }

    /** What this node is, as its server is told. */
    public NodeState state() {
        return node.local.state();
    }

    /** Why the node has left as inconsistent; empty if it has not. */
    public String stoppedBecause() {
        return node.lifecycle.stoppedBecause;
    }

    /** The servers that have stopped at a write set, as far as this node has heard. */
    public List<FailedServer> failedServers() {
        return node.failures.all();
    }

    @Override
    public void disconnect(final long call) {
        membership.disconnect(call);
    }

    @Override
    public void giveUp() {
        membership.giveUp();
    }

    @Override
    public void submit(final long call, final DirectBuffer writeSet, final int offset, final int length) {
        sender.submit(call, writeSet, offset, length);
    }

    @Override
    public void fragment(final long call, final int number, final DirectBuffer bytes, final int offset, final int length) {
        sender.fragment(call, number, bytes, offset, length);
    }

    @Override
    public void withdraw(final long call) {
        sender.withdraw(call);
    }

    @Override
    public void revoke(final long call) {
        sender.revoke(call);
    }

    @Override
    public void progress(final long released, final int queueLength) {
        node.progress.queueLength = queueLength;
        commitCut.released(released);
        if (!node.lifecycle.is(NodePhase.LOGGING)) {
            flow.measure(feed.backlog(), node.now());
        }
        ballot.released();
        commitCut.tellStep();
        membership.tick(node.now());
        feed.pump();
    }

    @Override
    public void longDdl(final long call, final LongDdl ddl) {
        node.ddl.reported(call, ddl);
        ballot.released();
        membership.tick(node.now());
    }

    @Override
    public boolean takesOutcomes() {
        return true;
    }

    @Override
    public void reportsOutcomes(final boolean on) {
        node.ddlOutcomes.serverReports(on);
    }

    @Override
    public void outcome(final long call, final DdlOutcome own) {
        node.ddlOutcomes.ask(call, own.seqno(), own);
        node.ddlOutcomes.step(feed.delivery());
    }

    @Override
    public void outcomeWanted(final long call, final long seqno) {
        node.ddlOutcomes.ask(call, seqno, null);
        node.ddlOutcomes.step(feed.delivery());
    }

    @Override
    public void ddlFailed(final long call, final long seqno, final int error) {
        if (!node.repeatable.isRepeated(call, node.application)) {
            node.notes.failed(call, new Control.DdlFailed(seqno, error));
        }
    }

    @Override
    public void altered(final long call, final String database, final String statement) {
        if (!node.repeatable.isRepeated(call, node.application)) {
            node.notes.altered(call, new Control.Altered(database, statement));
        }
    }

    @Override
    public void syncPoint(final long call) {
        node.syncPoints.add(call);
    }

    @Override
    public void lease(final long reader, final long askedAt) {
        node.syncPoints.askForLease(reader, askedAt);
    }

    @Override
    public void lock(final long call, final long name, final long holder, final boolean waits) {
        node.locks.lock(call, name, holder, waits);
    }

    @Override
    public void unlock(final long name, final long holder) {
        node.locks.unlock(name, holder);
    }

    @Override
    public void stateRequest(final int code, final byte[] request, final Gtid at) {
        transfer.requestAnswered(code, request, at, node.now());
    }

    @Override
    public void snapshotReceived(final long call, final Gtid at, final int code) {
        if (node.repeatable.isRepeated(call, node.application)) {
            return;
        }
        transfer.snapshotReceived(call, at, code);
        feed.pump();
    }

    @Override
    public void snapshotSent(final long call, final Gtid at, final int code) {
        if (!node.repeatable.isRepeated(call, node.application)) {
            transfer.donation().ended(call, code);
        }
    }

    @Override
    public void desync(final long call, final boolean desync) {
        if (!node.repeatable.isRepeated(call, node.application)) {
            ownState.desync(call, desync);
        }
    }

    @Override
    public void vote(final long seqno, final long hash, final String error) {
        results.reported(seqno, hash, error);
    }

    @Override
    public void setOptions(final long call, final String text) {
        options.change(text, (status, answer) -> node.answer(call, status, answer));
    }

    /** When {@link #onTimer} is due; a time of {@link System#nanoTime}. */
    public long nextDeadlineNs() {
        final long stepNs = node.handover != null && node.handover.term().isClosing() && node.lifecycle.primary ? Handover.POLL_NS
            : TICK_NS;
        return feed.canGoOn() || outcomes.canGoOn() || node.ddlOutcomes.canGoOn() ? node.now()
            : Math.min(tickNs + stepNs, flow.deadlineNs(node.now()));
    }

    /** To be called when {@link #nextDeadlineNs} is due. */
    public void onTimer(final long nowNs) {
        tickNs = nowNs;
        node.dataWait.tick(nowNs);
        membership.tick(nowNs);
        sender.tick(nowNs);
        transfer.tick(nowNs);
        node.progress.delivered = feed.delivery().isStarted() ? feed.delivery().cursor() : 0;
        node.archive.tick(nowNs);
        commitCut.tick(nowNs);
        ownState.tick(nowNs);
        if (node.local.reach.tick(nowNs, node.progress)) {
            tellOthers();
        }
        groupSide.onBatchEnd();
    }

    /** Adds what only the replicator knows, names and order as Galera's. */
    public void status(final MetricSink sink) {
        status.addTo(sink);
    }

    public ReplicationCounts counts() {
        return status.counts(conflicts().forced());
    }

    /** Starts averages and extremes anew, as FLUSH STATUS does. */
    public void resetStatus() {
        status.reset();
    }

    /** The cluster as of the last pass; from any thread. */
    public ClusterView view() {
        return view.latest();
    }

    /** A pass of the engine ends. */
    public void onPassEnd() {
        view.update();
        positions.released(node.ddl.releasedForEndpoints());
        outcomes.step();
    }

    /** The members as the order says so far; live. */
    public List<MemberState> members() {
        return node.state.members();
    }

    /** What the members have said of long DDL statements in this view, with their running times as of now. */
    public Map<MemberId, LongDdl> longDdls() {
        return node.ddl.reports();
    }

    /** Tells whether the group counts this node with that weight, or does not count it now. */
    public boolean isWeighed(final int weight) {
        final MemberState self = node.isActive() ? node.state.member(node.self()) : null;
        return self == null || self.weight() == 0 || self.weight() == weight;
    }

    public ClusterRoom room() {
        return node.room;
    }

    public ArchiveDuty archive() {
        return node.archive;
    }

    public RecoveryCommands recovery() {
        return new RecoveryCommands(node, membership);
    }

    /** {@code evs.auto_evict} and {@code evs.delayed_keep_period}. */
    public void autoEvict(final int lossesMax, final long periodNs) {
        node.eviction.automatic().configure(lossesMax, periodNs);
    }

    /** Has {@code member} leave: {@code evs.evict}. {@code answer} hears null once it is in the view no more, else why not. */
    public void evict(final MemberId member, final Consumer<String> answer) {
        node.eviction.ask(member, answer);
    }

    /**
     * Has the group give up the connections of {@code fence}, and finds out what became of their write sets beyond {@code after}.
     * {@code answer} hears it, or why it cannot be told, on the engine's thread.
     */
    public void outcomes(final Control.Fence fence, final long after, final long limitNs, final OutcomeAnswer answer) {
        outcomes.ask(fence, after, limitNs, answer);
    }

    /**
     * The latest of the committed write sets above {@code after} and up to {@code until}. Null: this node has not certified as far in
     * that {@code history}, or not yet.
     */
    public CommittedWriteSets.@Nullable Page committed(final UUID history, final long after, final long until) {
        final Delivery delivery = feed.delivery();
        return node.isActive() && history.equals(view.latest().history()) && delivery.isStarted() && delivery.seqno() >= until
            ? new CommittedWriteSets().read(node.log(), delivery.verdicts(), after, until) : null;
    }

    /**
     * Has endpoints send the clients of the server of {@code member} elsewhere, or lets it have some again. {@code answer} hears null once
     * all members know, else why not.
     */
    public void drain(final MemberState member, final boolean on, final Consumer<@Nullable String> answer) {
        node.drains.ask(member, on, answer);
    }

    /** A transaction of the server lost to another one. */
    public void lost(final LostTransaction lost) {
        givenWay.lost(lost, node.local.session.session(), node.log());
    }

    /** Write sets that did not commit, and what they met. */
    public ConflictJournal conflicts() {
        return feed.delivery().conflicts();
    }

    /** Certification as far as delivered. */
    public Certifier certifier() {
        return feed.delivery().certifier();
    }
}
