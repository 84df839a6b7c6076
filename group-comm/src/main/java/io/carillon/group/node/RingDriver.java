// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import io.carillon.group.DataGuard;
import io.carillon.group.DurableRingLog;
import io.carillon.group.EntryKind;
import io.carillon.group.GroupListener;
import io.carillon.group.LossListener;
import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import io.carillon.group.RingView;
import io.carillon.group.blackbox.BlackBox;
import io.carillon.group.message.Configuration;
import io.carillon.group.message.Obstacle;
import io.carillon.group.message.PacketType;
import io.carillon.group.ring.RingConfig;
import io.carillon.group.ring.RingCore;
import io.carillon.group.ring.RingEffects;
import io.carillon.group.ring.RingResult;
import io.carillon.group.ring.RingState;
import io.carillon.group.ring.RingStateStore;
import io.carillon.group.ring.TraceEvent;
import io.carillon.group.ring.TrafficClass;
import io.carillon.group.transport.EngineScheduler;
import io.carillon.group.transport.LinkGate;
import io.carillon.group.transport.LinkHello;
import io.carillon.group.transport.LinkStatus;
import io.carillon.group.transport.LoopTimer;
import io.carillon.group.transport.Mesh;
import io.carillon.group.transport.MeshListener;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One stay in a group, from join to leave: the ring, its log and the mesh, tied together. The order of a pass is what
 * makes acknowledgements true: what was read goes through the
 * ring, the log is flushed, the ring hears how far it is durable, and only then says so to others.
 *
 * <p><b>Threading:</b> the loop's thread.
 */
final class RingDriver implements RingEffects, MeshListener {
    private static final Logger LOG = LoggerFactory.getLogger(RingDriver.class);
    private static final int ROUNDS_MAX = 16;

    private final EngineScheduler loop;
    private final DurableRingLog log;
    private final RingStateStore store;
    private final GroupEvents events;
    private final GroupListener listener;
    private final LossListener losses;
    private final RingJournal journal;
    private final BlackBox box;
    private final Consumer<RingState> stateKept;
    private final Consumer<String> listenFailed;
    private final LoopTimer timer;
    private final LongArrayList persisted = new LongArrayList();
    private final LinkedPeers linked = new LinkedPeers();
    private final OtherGroups otherGroups = new OtherGroups();
    private RingCore ring;
    /** The stable configuration for which the links were last looked at. */
    private @Nullable Configuration judged;
    private Mesh mesh;
    private GroupGate gate;
    private DataGuard guard;
    private InstantSource clock;
    private DiagnosticChannel diagnostics;
    private boolean touched;
    private boolean appended;
    private boolean logged;
    private boolean isApart;
    private boolean left;
    private boolean ended;
    private RuntimeException broken;

    RingDriver(final EngineScheduler loop, final DurableRingLog log, final RingStateStore store, final GroupEvents events,
        final GroupListener listener, final LossListener losses, final RingJournal journal, final Consumer<RingState> stateKept,
        final Consumer<String> listenFailed) {
        this.loop = loop;
        this.log = log;
        this.store = store;
        this.events = events;
        this.listener = listener;
        this.losses = losses;
        this.journal = journal;
        box = journal.box();
        this.stateKept = stateKept;
        this.listenFailed = listenFailed;
        // The pass that follows does the work.
        timer = loop.timer(() -> touched = true);
        log.onLogged(index -> logged = true);
    }

    void begin(final RingConfig config, final RingState restored, final Mesh carrier, final GroupGate itsGate,
        final DiagnosticChannel itsDiagnostics) {
        diagnostics = itsDiagnostics;
        mesh = carrier;
        gate = itsGate;
        ring = new RingCore(config, restored, log, this);
        if (restored.promisedEpoch() > 0) {
            ring.followsFormerProcess(loop.nowNs());
        }
        box.started(loop.nowNs(), restored.self(), config.name(), restored.promisedEpoch(), log.endIndex(), restored.stableIndex());
    }

    void guard(final DataGuard dataGuard, final InstantSource timeOfDay) {
        guard = dataGuard;
        clock = timeOfDay;
    }

    /** Calls the ring. What it throws stops the node at the end of the pass, not the caller. */
    void call(final Consumer<RingCore> action) {
        touched = true;
        try {
            action.accept(ring);
        } catch (final RuntimeException e) {
            broken = e;
        }
    }

    /** See {@link RingCore#offer}. */
    long offer(final EntryKind kind, final DirectBuffer buffer, final int offset, final int length) {
        try {
            final long result = ring.offer(loop.nowNs(), kind, buffer, offset, length);
            // What is refused is tried again at the end of passes: another one only for that would be the next of an endless row.
            touched |= result > 0;
            return result;
        } catch (final RuntimeException e) {
            broken = e;
            return RingResult.CLOSED;
        }
    }

    /** See {@link RingCore#barrier}. */
    long barrier() {
        touched = true;
        try {
            return ring.barrier(loop.nowNs());
        } catch (final RuntimeException e) {
            broken = e;
            return RingResult.CLOSED;
        }
    }

    Mesh mesh() {
        return mesh;
    }

    /** See {@link io.carillon.group.Group#life}. */
    long life(final MemberId member) {
        final int peer = linked.handleOf(member);
        return peer == LinkedPeers.NOT_LINKED ? 0 : mesh.life(peer);
    }

    /** Sends on the connection for large payloads, so that no acknowledgement waits. False if there is no link to {@code member}. */
    boolean sendBesideRing(final MemberId member, final DirectBuffer packet) {
        final int peer = linked.handleOf(member);
        if (peer != LinkedPeers.NOT_LINKED) {
            mesh.send(peer, packet, 0, packet.capacity(), TrafficClass.BULK);
        }
        return peer != LinkedPeers.NOT_LINKED;
    }

    /** See {@link OtherGroups#recentNode}. */
    String otherGroupsNode() {
        return otherGroups.recentNode(loop.nowNs());
    }

    /** Closes the link to that life of {@code member}, if there is one. */
    void unlink(final MemberId member, final long life) {
        final int peer = linked.handleOf(member);
        if (peer != LinkedPeers.NOT_LINKED && mesh.life(peer) == life) {
            mesh.drop(peer, "evicted by evs.evict");
        }
    }

    /** See {@link RingCore#holder}. */
    MemberId holder() {
        return ring.holder();
    }

    /** See {@link RingCore#tokenSeq}. */
    long tokenSeq() {
        return ring.tokenSeq();
    }

    /** See {@link RingCore#startSeqno}. */
    long startSeqno() {
        return ring.startSeqno();
    }

    /** See {@link RingCore#epoch}. */
    long epoch() {
        return ring.epoch();
    }

    /** See {@link RingCore#state}. */
    String state() {
        return ring.state();
    }

    /** See {@link RingCore#stableConfiguration}. */
    Configuration stableConfiguration() {
        return ring.stableConfiguration();
    }

    /** See {@link RingCore#latestConfiguration}. */
    Configuration latestConfiguration() {
        return ring.latestConfiguration();
    }

    /** See {@link RingCore#isMajority}. */
    boolean isMajority(final List<MemberId> members) {
        return ring.isMajority(members);
    }

    GroupGate gate() {
        return gate;
    }

    /** See {@link GroupGate.Strangers}. */
    void onStranger(final long nowNs, final LinkGate.Caller stranger, final UUID group, final boolean areBothInUse) {
        final String node = LinkHello.printable(stranger.node());
        if (areBothInUse) {
            otherGroups.onMet(nowNs, stranger.id(), node, group);
        } else {
            otherGroups.onStranger(nowNs, stranger.id(), node, group);
        }
    }

    /** See {@link RingCore#missingVoters}. */
    List<String> missingVoters() {
        return ring.missingVoters();
    }

    /** See {@link RingCore#obstacle}. */
    @Nullable Obstacle obstacle() {
        return ring.obstacle();
    }

    /** See {@link RingCore#isMajorityAway}. */
    boolean isMajorityAway() {
        return ring.isMajorityAway();
    }

    /** See {@link RingCore#rotates}. */
    boolean rotates() {
        return ring.rotates();
    }

    /** Tells whether the ring was called since the last {@link #endPass}. */
    boolean isTouched() {
        return touched;
    }

    /** Tells whether a linked member turned out to be in another group that goes on, which it has begun or joined since the handshake. */
    boolean isApart() {
        return isApart;
    }

    boolean hasLeft() {
        return left;
    }

    /** Ring and log as far as they go in this pass, then the sockets. */
    void endPass() {
        if (broken != null) {
            throw broken;
        }
        closeOutdatedLinks();
        closeLinksOfOlderVersions();
        if (!touched && !appended && !logged && persisted.isEmpty()) {
            mesh.flush();
            return;
        }
        int rounds = 0;
        do {
            round();
            rounds++;
        } while (!ended && (appended || logged || !persisted.isEmpty()) && rounds < ROUNDS_MAX);
        mesh.flush();
        if (appended || logged || !persisted.isEmpty()) {
            loop.execute(() -> touched = true);
        }
        timer.deadline(Math.min(ring.nextDeadlineNs(), otherGroups.nextDeadlineNs()));
    }

    private void closeOutdatedLinks() {
        final List<MemberId> outdated = gate.outdatedLinks();
        for (int nth = 0; nth < outdated.size(); nth++) {
            mesh.drop(linked.handleOf(outdated.get(nth)), "this node has chosen the group that it joins");
        }
    }

    /** The gate judges only new links. A member that has left in order closes its own, once it has heard of that. */
    private void closeLinksOfOlderVersions() {
        final Configuration now = ring.stableConfiguration();
        if (now == null || judged != null && now.index() == judged.index()) {
            return;
        }
        final Configuration before = judged;
        judged = now;
        if (now.protocol() < ProtocolRange.ONE_SERVER || before == null || before.protocol() >= ProtocolRange.ONE_SERVER) {
            return;
        }
        final Configuration spared = before.epoch() == now.epoch() ? before : now;
        for (final int handle : IntStream.range(0, linked.count()).map(linked::handle).toArray()) {
            if (spared.member(linked.idOf(handle)) == null) {
                mesh.drop(handle, "the group speaks a newer version of the protocol");
            }
        }
    }

    private void round() {
        touched = false;
        if (appended) {
            appended = false;
            final long startNs = loop.nowNs();
            log.flush();
            final long endNs = loop.nowNs();
            box.logWritten(endNs, endNs - startNs);
        }
        final long nowNs = loop.nowNs();
        if (logged) {
            logged = false;
            box.logged(log.loggedIndex());
            ring.onLogged(nowNs, log.loggedIndex());
        }
        while (!persisted.isEmpty()) {
            ring.onPersisted(nowNs, persisted.removeAt(0));
        }
        if (nowNs - ring.nextDeadlineNs() >= 0 && ring.nextDeadlineNs() != Long.MAX_VALUE) {
            box.timer(nowNs, nowNs - ring.nextDeadlineNs());
            tellRoundTrips();
            ring.onTimer(nowNs);
        }
        ring.flush(nowNs);
        if (nowNs >= otherGroups.nextDeadlineNs()) {
            otherGroups.onTimer(nowNs, this::goesOnBeside);
        }
    }

    private boolean goesOnBeside(final MemberId member) {
        final Configuration ours = ring.stableConfiguration();
        return ours != null && ours.members().stream().noneMatch(m -> m.id().equals(member))
            && (gate.isStranger(loop.nowNs(), member) || mesh.links().stream().anyMatch(link -> link.member().equals(member)));
    }

    /** What the ring waits for on a timer may depend on them. */
    private void tellRoundTrips() {
        for (int nth = 0; nth < linked.count(); nth++) {
            final int peer = linked.handle(nth);
            ring.onRoundTrip(peer, mesh.roundTripNs(peer));
        }
    }

    /** Closes links and timers; late completions find nobody. */
    void end() {
        ended = true;
        box.ended(loop.nowNs());
        timer.cancel();
        log.onLogged(index -> { });
        mesh.stop();
    }

    // ---- MeshListener

    @Override
    public void onPeerUp(final long nowNs, final int peer, final MemberId id) {
        box.peerUp(nowNs, peer, id, nodeName(id));
        linked.add(peer, id);
        gate.onLinked(id);
        call(r -> r.onPeerUp(nowNs, peer, id));
    }

    @Override
    public void onPeerDown(final long nowNs, final int peer) {
        box.peerDown(nowNs, peer);
        gate.onUnlinked(linked.remove(peer));
        call(r -> r.onPeerDown(nowNs, peer));
    }

    @Override
    public void onPacket(final long nowNs, final int peer, final DirectBuffer buffer, final int offset, final int length) {
        if (length > 0 && buffer.getByte(offset) == PacketType.DIAGNOSTIC) {
            diagnostics.onPacket(linked.idOf(peer), buffer, offset, length);
            return;
        }
        touched = true;
        if (broken != null) {
            return;
        }
        box.packetIn(nowNs, peer, buffer, offset, length);
        try {
            ring.onPacket(nowNs, peer, buffer, offset, length);
        } catch (final RuntimeException e) {
            broken = e;
        }
    }

    @Override
    public void onEvicted() {
        events.evicted();
    }

    @Override
    public void onListenFailed(final String what) {
        listenFailed.accept(what);
    }

    private String nodeName(final MemberId id) {
        for (final LinkStatus link : mesh.links()) {
            if (link.member().equals(id)) {
                return link.node();
            }
        }
        return "";
    }

    // ---- RingEffects

    @Override
    public void send(final int peer, final DirectBuffer packet, final int offset, final int length, final TrafficClass trafficClass) {
        box.packetOut(peer, packet, offset, length);
        mesh.send(peer, packet, offset, length, trafficClass);
    }

    @Override
    public void broadcast(final int[] peers, final int count, final DirectBuffer packet, final int offset, final int length,
        final TrafficClass trafficClass) {
        for (int nth = 0; nth < count; nth++) {
            box.packetOut(peers[nth], packet, offset, length);
        }
        mesh.broadcast(peers, count, packet, offset, length, trafficClass);
    }

    @Override
    public void persist(final long ticket, final RingState state) {
        stateKept.accept(state);
        store.persist(state, () -> {
            if (!ended) {
                persisted.addLong(ticket);
            }
        });
    }

    @Override
    public void ordered(final long index) {
        appended = true;
        box.ordered(index);
        events.ordered(index);
    }

    @Override
    public void stable(final long index) {
        box.stable(index);
        events.stable(index);
    }

    @Override
    public void notPrimary(final RingView view) {
        events.notPrimary(view);
    }

    @Override
    public void rejected(final long originSeq, final long reason) {
        box.rejected(loop.nowNs(), originSeq, reason);
        events.rejected(originSeq, reason);
    }

    @Override
    public void offeringAgain(final long viewIndex, final List<MutableDirectBuffer> writeSets) {
        listener.onOfferingAgain(viewIndex, writeSets);
    }

    @Override
    public void barrier(final long barrier, final long index) {
        events.barrier(barrier, index);
    }

    @Override
    public void lease(final long seqno, final long until) {
        listener.onLease(seqno, until);
    }

    @Override
    public void left() {
        left = true;
    }

    @Override
    public void historyDiffers(final String what) {
        events.historyDiffers(what);
    }

    @Override
    public boolean mayJoin(final UUID group) {
        final boolean mayJoin = guard.mayJoin(group);
        if (!mayJoin) {
            gate.onForbiddenRing(loop.nowNs());
            loop.again();
        }
        return mayJoin;
    }

    @Override
    public UUID nameGroup(final UUID drawn, final boolean fromOwnData) {
        return (fromOwnData ? guard : DataGuard.NONE).nameGroup(drawn, clock.instant());
    }

    @Override
    public LossListener losses() {
        return losses;
    }

    @Override
    public void obstructed(final Obstacle obstacle) {
        if (obstacle.kind() == Obstacle.Kind.AWAITED) {
            LOG.info("Not primary yet: {}", obstacle.text());
        } else {
            LOG.error("This node cannot become primary by itself: {}", obstacle.text());
        }
    }

    @Override
    public void apart(final MemberId peer, final UUID group) {
        isApart = true;
        otherGroups.onMet(loop.nowNs(), peer, nodeName(peer), group);
    }

    @Override
    public void trace(final TraceEvent event, final long a, final long b, final long c) {
        journal.trace(loop.nowNs(), event, a, b, c);
        if (event == TraceEvent.TOKEN_MODE_REFUSED) {
            LOG.warn("carillon.ring.token=rotate is not in force: not all of the {} members have this setting, so the token stays parked."
                + " It rotates after a view change once all members have the same setting", b);
        }
    }
}
