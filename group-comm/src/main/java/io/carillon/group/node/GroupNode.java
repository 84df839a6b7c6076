// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import io.carillon.group.AbsentPeer;
import io.carillon.group.Check;
import io.carillon.group.DataGuard;
import io.carillon.group.DurableRingLog;
import io.carillon.group.EntryKind;
import io.carillon.group.Group;
import io.carillon.group.GroupListener;
import io.carillon.group.LogEntry;
import io.carillon.group.LossListener;
import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import io.carillon.group.RingLog;
import io.carillon.group.RingReport;
import io.carillon.group.RingView;
import io.carillon.group.Stranger;
import io.carillon.group.message.Configuration;
import io.carillon.group.message.Obstacle;
import io.carillon.group.ring.OutagePolicy;
import io.carillon.group.ring.RingConfig;
import io.carillon.group.ring.RingResult;
import io.carillon.group.ring.RingState;
import io.carillon.group.ring.RingStateStore;
import io.carillon.group.transport.Admission;
import io.carillon.group.transport.ChannelSecurity;
import io.carillon.group.transport.EngineLoop;
import io.carillon.group.transport.EngineScheduler;
import io.carillon.group.transport.LinkHello;
import io.carillon.group.transport.LinkStatus;
import io.carillon.group.transport.Mesh;
import io.carillon.group.transport.PeerAddress;
import io.carillon.group.transport.SegmentedMesh;
import io.carillon.group.transport.TransportConfig;
import io.carillon.wsrep.DataContents;
import io.carillon.wsrep.NodePhase;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a group over TCP: it owns ring, log and links on one {@link EngineLoop}. It may join and leave any
 * number of times; its identity lasts as long as it can prove
 * what it acknowledged (docs/internals/ring.md, section 8), so within one process always.
 *
 * <p><b>Threading:</b> the loop's thread.
 */
public final class GroupNode implements Group {
    private static final Logger LOG = LoggerFactory.getLogger(GroupNode.class);
    private static final int DELIVERIES_MAX = 8;

    private final NodeEnvironment environment;
    private final EngineScheduler loop;
    private final DurableRingLog log;
    private final RingStateStore store;
    private final Consumer<String> failed;
    private final GroupEvents events = new GroupEvents();
    private final RingJournal journal;
    private final RingReporter reporter;
    private final MeshSettings meshes;
    private final EmptyNode empty;
    private final FormerMembers formerMembers = new FormerMembers();
    private final Runnable passEnd = this::endPass;
    private RingConfig ringConfig;
    private GroupListener listener;
    private ViewKeeper views;
    private final PrimaryWait primaryWait = new PrimaryWait(this);
    private RingState state;
    private RingDriver membership;
    private final DiagnosticChannel diagnostics = new DiagnosticChannel(() -> membership);
    private boolean ignoresSplitBrain;
    private boolean ignoresQuorum;
    private int isolation;
    private int minVoters;
    private OutagePolicy outagePolicy = OutagePolicy.NO_WAIT;
    private LossListener losses = LossListener.NOBODY;
    private DataGuard guard = DataGuard.NONE;
    /** This process, or the server beside it, was in a primary view: the state is no old copy. */
    private boolean ranOn;
    private UUID history;
    private String cluster = "";
    /** The group that the server's data is of; null as long as the server has none. A founder's counts as data. */
    private UUID dataGroup;
    /** It was told to found a group, and has had no view since. */
    private boolean founds;
    /** Joins once more as at first, but founds nothing. */
    private Runnable joinAgain;

    /**
     * A node that is in no group.
     *
     * @param failed told, in a line for people, when the node cannot go on and has left without order: it cannot
     * listen, its log takes no more, or an invariant is broken.
     */
    public GroupNode(final EngineLoop loop, final RingConfig ringConfig, final TransportConfig transportConfig, final DurableRingLog log,
        final RingStateStore store, final Consumer<String> failed) {
        final MeshSettings settings = new MeshSettings(transportConfig);
        this(settings.environment(loop), settings, ringConfig, log, store, failed);
    }

    /** A node without sockets, for a simulator. The settings of the transport have no effect on it. */
    public GroupNode(final NodeEnvironment environment, final RingConfig ringConfig, final DurableRingLog log, final RingStateStore store,
        final Consumer<String> failed) {
        this(environment, new MeshSettings(TransportConfig.defaults()), ringConfig, log, store, failed);
    }

    private GroupNode(final NodeEnvironment environment, final MeshSettings meshes, final RingConfig ringConfig, final DurableRingLog log,
        final RingStateStore store, final Consumer<String> failed) {
        this.environment = environment;
        loop = environment.loop();
        this.ringConfig = ringConfig;
        this.meshes = meshes;
        empty = new EmptyNode(loop);
        this.log = log;
        this.store = store;
        this.failed = failed;
        journal = new RingJournal(loop.nowNs());
        reporter = new RingReporter(journal, log);
        final RingState kept = store.load();
        state = kept != null ? kept : store.unproven().inheritedBy(environment.newIds().get());
        LOG.info("{} member id {}", kept == null ? "no provable state of an earlier run: new" : "continuing as", state.self());
    }

    /** Sets who is told what happens, and from now on when a pass ends; once, before {@link #join}. */
    public void listener(final GroupListener groupListener) {
        Check.that(listener == null, "one listener");
        listener = groupListener;
        views = new ViewKeeper(log, () -> membership == null ? null : membership.stableConfiguration(),
            this::viewed);
        loop.onPassEnd(passEnd);
    }

    private void viewed(final RingView view) {
        journal.view(loop.nowNs(), view, view.primary() ? List.of() : missingVoters());
        formerMembers.keep(view, links());
        ranOn |= view.primary();
        // Beside other members the server may get a snapshot at any time, so from then on it counts as having the group's data.
        if (founds || view.primary() && view.members().size() > 1) {
            founds = false;
            dataGroup = view.group();
        }
        if (view.primary() && membership != null) {
            membership.gate().onPrimary();
        }
    }

    /** Names of those who vote by this node's log and are not linked. */
    public List<String> missingVoters() {
        final List<String> missing = membership == null ? new ArrayList<>() : new ArrayList<>(membership.missingVoters());
        // Who lost its memory is back under another id: what is missing then is somebody else.
        missing.remove(ringConfig.name());
        links().stream().filter(link -> link.state() == LinkStatus.State.UP).forEach(link -> missing.remove(link.node()));
        return missing;
    }

    /** Sets the ring's settings: how long a silence may last at once, all else for the next {@link #join}. */
    public void ringConfig(final RingConfig config) {
        ringConfig = config;
        if (membership != null) {
            membership.call(ring -> ring.silences(loop.nowNs(), config));
        }
    }

    /** Sets how the node waits for the other members after a total outage; at once. */
    public void outagePolicy(final OutagePolicy policy) {
        outagePolicy = policy;
        if (membership != null) {
            membership.call(ring -> ring.outagePolicy(policy));
        }
    }

    /** {@code carillon.expect}, for the next {@link #join}; 0: this node takes no part in founding by count. */
    public void expect(final int count) {
        empty.expect(count);
    }

    @Override
    public void withoutHistory(final @Nullable DataContents data) {
        empty.data(data);
    }

    /** What an empty node waits for before it begins a group, for an operator; null for any other node. */
    private @Nullable String foundingWaitsFor() {
        return empty.waitsFor(links().stream().filter(link -> link.state() == LinkStatus.State.UP).map(LinkStatus::member).distinct()
            .count());
    }

    /** {@code carillon.min_voters}; at once. */
    public void minVoters(final int count) {
        minVoters = count;
        if (membership != null) {
            membership.call(ring -> ring.minVoters(count));
        }
    }

    /** Sets who saves write sets and keeps reports when commits may be lost; before {@link #join}. */
    public void losses(final LossListener lossListener) {
        losses = lossListener;
    }

    @Override
    public LossListener losses() {
        return losses;
    }

    /** Why this node is not primary, where the count of the connected members does not explain it; else null. */
    public @Nullable Obstacle obstacle() {
        return membership == null ? null : membership.obstacle();
    }

    /** Why this node serves no clients and what to do, where the count of the connected members does not explain it; else null. */
    public @Nullable String waitsFor() {
        final String ofData = membership == null ? null : guard.waitsFor();
        if (ofData != null || view() != null && view().primary()) {
            return ofData;
        }
        final Obstacle obstacle = obstacle();
        return obstacle != null ? obstacle.text() : foundingWaitsFor();
    }

    @Override
    public void guard(final DataGuard dataGuard) {
        guard = dataGuard;
    }

    @Override
    public @Nullable UUID loggedGroup() {
        final Configuration latest = membership == null ? null : membership.latestConfiguration();
        return latest == null ? null : latest.group();
    }

    @Override
    public List<Stranger> strangers() {
        return membership == null ? List.of() : membership.gate().strangers(loop.nowNs());
    }

    @Override
    public boolean isObstructed() {
        return obstacle() != null;
    }

    @Override
    public void serverRanOn() {
        ranOn = true;
    }

    @Override
    public void abandonLog(final long afterSeqno, final String why) {
        losses.abandoning(afterSeqno, stableSeqno(), why);
    }

    @Override
    public void saveLog(final long afterSeqno) {
        losses.settingAside(afterSeqno, stableSeqno());
    }

    private long stableSeqno() {
        final LogEntry entry = new LogEntry();
        return log.read(state.stableIndex(), entry) ? entry.seqno : -1;
    }

    /** Sets the transport's settings for the next {@link #join}. */
    public void transportConfig(final TransportConfig config) {
        meshes.transport(config);
    }

    /** {@code gmcast.segment}: the site that this node is at, 0 to 255, for the next {@link #join}. */
    public void segment(final int number) {
        meshes.segment(number);
    }

    /** For the next {@link #join}: links speak these versions, although the member may announce fewer in its views. */
    public void linksSpeak(final ProtocolRange versions) {
        meshes.known(versions);
    }

    /** Sets what protects connections, for the next {@link #join}. */
    public void security(final ChannelSecurity channelSecurity) {
        meshes.security(channelSecurity);
    }

    /** Sets who says which address may connect; at once. */
    public void admission(final Admission asked) {
        meshes.admission(asked);
    }

    /** {@code gmcast.isolate}: 0 normal, 1 nothing is sent or understood, 2 connections are closed. */
    public void isolate(final int mode) {
        isolation = mode;
        if (membership != null) {
            membership.mesh().isolate(mode);
        }
    }

    /**
     * {@code pc.ignore_sb} and {@code pc.ignore_quorum}: the operator answers for what may be lost. At once, and for
     * every later {@link #join}.
     */
    public void overrides(final boolean ignoreSplitBrain, final boolean ignoreQuorum) {
        ignoresSplitBrain = ignoreSplitBrain;
        ignoresQuorum = ignoreQuorum;
        if (membership != null) {
            membership.call(ring -> ring.overrides(loop.nowNs(), ignoreSplitBrain, ignoreQuorum));
        }
    }

    @Override
    public boolean isMajorityAway() {
        return membership != null && membership.isMajorityAway();
    }

    @Override
    public void renew() {
        if (membership != null) {
            membership.call(ring -> ring.renew(loop.nowNs()));
        }
    }

    @Override
    public void begin() {
        if (membership != null) {
            membership.call(ring -> ring.begin(loop.nowNs()));
        }
    }

    @Override
    public void bootstrap() {
        if (membership != null) {
            membership.call(ring -> ring.bootstrap(loop.nowNs()));
        }
    }

    @Override
    public void join(final String clusterName, final List<String> addresses, final boolean found, final long wantedSeqno,
        final byte[] info) {
        Check.that(loop.inLoop(), "join on the engine's thread");
        Check.that(membership == null, "join of a node that is in no group");
        final List<PeerAddress> seeds = new ArrayList<>();
        for (final String address : addresses.isEmpty() && !found ? formerMembers.load() : addresses) {
            seeds.add(PeerAddress.parse(address, PeerAddress.DEFAULT_PORT));
        }
        views.forget();
        cluster = clusterName;
        dataGroup = history == null && (found || wantedSeqno >= 0) ? Configuration.NO_GROUP : history;
        founds = found;
        joinAgain = () -> join(clusterName, addresses, false, wantedSeqno, info);
        final RingDriver m = new RingDriver(loop, log, store, events, listener, losses, journal, kept -> state = kept, this::fail);
        final GroupGate gate = new GroupGate(state.self(), ringConfig.name(), !addresses.isEmpty(), loop.nowNs(),
            () -> new GroupGate.Situation(m.latestConfiguration(), dataGroup, founds || view() != null && view().primary(), m::isMajority),
            m::onStranger);
        gate.guard(guard);
        m.guard(guard, environment.clock());
        final Mesh mesh = environment.network().open(clusterName, ringConfig, state.self(), gate, m);
        m.begin(ringConfig, state, mesh, gate, diagnostics);
        membership = m;
        mesh.isolate(isolation);
        m.call(ring -> ring.overrides(loop.nowNs(), ignoresSplitBrain, ignoresQuorum));
        m.call(ring -> {
            ring.history(history);
            ring.process(environment.newIds().get().lsb() | 1, !ranOn);
            ring.outagePolicy(outagePolicy);
            ring.minVoters(minVoters);
            ring.start(loop.nowNs(), found, wantedSeqno, info);
        });
        mesh.start(seeds);
        empty.begin(m);
        primaryWait.begin(loop);
    }

    @Override
    public String whyNotPrimary() {
        return primaryWait.why();
    }

    /** What carries the packets of this stay, beneath the segments; null when in no group. */
    public Mesh mesh() {
        final Mesh mesh = membership == null ? null : membership.mesh();
        return mesh instanceof SegmentedMesh segmented ? segmented.carrier() : mesh;
    }

    /** False before {@link #join}, and after the node has left. */
    public boolean isJoined() {
        return membership != null;
    }

    public DiagnosticChannel diagnostics() {
        return diagnostics;
    }

    /** Addresses at which this node looks for a peer in vain. */
    public List<AbsentPeer> absentPeers() {
        return membership == null ? List.of() : membership.mesh().absent();
    }

    /** A node of another cluster with this cluster's name that has called lately; empty if none has. */
    public String otherGroupsNode() {
        return membership == null ? "" : membership.otherGroupsNode();
    }

    /** Links to other members, up or being made. */
    public List<LinkStatus> links() {
        return membership == null ? List.of() : membership.mesh().links();
    }

    @Override
    public void history(final UUID group) {
        history = group;
    }

    @Override
    public void startOver() {
        Check.that(membership == null, "a node starts over outside of a group");
        log.reset(0, 0, 0);
        state = RingState.fresh(environment.newIds().get());
        store.persist(state, () -> { });
    }

    @Override
    public long offer(final EntryKind kind, final DirectBuffer buffer, final int offset, final int length) {
        return membership == null ? RingResult.CLOSED : membership.offer(kind, buffer, offset, length);
    }

    @Override
    public long barrier() {
        return membership == null ? RingResult.CLOSED : membership.barrier();
    }

    @Override
    public void leaseAtAnyDistance(final long askedAt) {
        if (membership != null) {
            membership.call(ring -> ring.leaseAtAnyDistance(loop.nowNs(), askedAt));
        }
    }

    @Override
    public void lease(final long askedAt) {
        if (membership != null) {
            membership.call(ring -> ring.lease(loop.nowNs(), askedAt));
        }
    }

    @Override
    public void promote() {
        if (membership != null) {
            membership.call(ring -> ring.promote(loop.nowNs()));
        }
    }

    @Override
    public void weight(final int weight) {
        if (membership != null) {
            membership.call(ring -> ring.weight(loop.nowNs(), weight));
        }
    }

    @Override
    public void info(final byte[] info) {
        if (membership != null) {
            membership.call(ring -> ring.info(loop.nowNs(), info));
        }
    }

    @Override
    public void watch(final MemberId member) {
        if (membership != null) {
            membership.call(ring -> ring.watch(member));
        }
    }

    @Override
    public void leave() {
        if (membership != null) {
            membership.call(ring -> ring.leave(loop.nowNs()));
        }
    }

    @Override
    public void abandon() {
        if (membership != null) {
            membership.end();
            membership = null;
            empty.end();
            primaryWait.end();
            events.clear();
        }
    }

    @Override
    public long life(final MemberId member) {
        return membership == null ? 0 : member.equals(self()) ? meshes.life() : membership.life(member);
    }

    @Override
    public void evict(final MemberId member, final long life) {
        meshes.evicted().add(member, life);
        // It has the time to hear of it, and then as long as anybody has who leaves in order.
        loop.schedule(() -> {
            if (membership != null) {
                membership.unlink(member, life);
            }
        }, 2 * ringConfig.installNs());
    }

    @Override
    public MemberId self() {
        return state.self();
    }

    @Override
    public RingLog log() {
        return log;
    }

    @Override
    public RingView view() {
        return views == null ? null : views.view();
    }

    /** Port listened on; 0 before that. */
    public int port() {
        return membership == null ? 0 : membership.mesh().port();
    }

    @Override
    public void phase(final NodePhase before, final NodePhase now) {
        journal.box().phase(loop.nowNs(), before, now);
    }

    @Override
    public long startSeqno() {
        return membership == null ? -1 : membership.startSeqno();
    }

    @Override
    public List<String> describe() {
        return reporter.lines(ringConfig.name(), state, membership, loop.nowNs());
    }

    /** Links, members, token and view history. */
    public RingReport report() {
        return reporter.report(ringConfig.name(), state.self(), cluster, membership, view(), loop.nowNs());
    }

    /** Sets where {@link #dumpFailure} writes, and where the members' addresses are kept; without, nothing is. */
    public void stateDirectory(final Path directory) {
        journal.failureDirectory(directory);
        formerMembers.directory(directory);
    }

    /** The black box as it is now, to be written to a file. */
    public ByteBuffer blackBox(final String reason) {
        return journal.dump(loop.nowNs(), ringConfig.name(), reason, describe());
    }

    /** Writes the black box to a file, since the node cannot go on. */
    public void dumpFailure(final String reason) {
        journal.dumpFailure(() -> blackBox(reason));
    }

    private void endPass() {
        try {
            for (int i = 0; i < DELIVERIES_MAX && membership != null; i++) {
                membership.endPass();
                reviewIdentity();
                if (membership == null) {
                    return;
                }
                if (!events.isEmpty()) {
                    events.deliver(views, listener);
                } else if (membership.hasLeft()) {
                    abandon();
                    events.left();
                    events.deliver(views, listener);
                } else {
                    break;
                }
            }
            listener.onBatchEnd();
            if (!events.isEmpty() || membership != null && membership.isTouched()) {
                loop.again();
            }
        } catch (final UncheckedIOException e) {
            fail(e.getMessage()); // the log or the state cannot be written: the message says what to do
        } catch (final RuntimeException e) {
            LOG.error("the node stops: an invariant is broken", e);
            reporter.trace(loop.nowNs()).forEach(LOG::error);
            dumpFailure("invariant broken: " + e.getMessage());
            fail(String.valueOf(e.getMessage()));
        }
    }

    /** Acts on what the handshakes of this pass have shown of this node's place in its group. */
    private void reviewIdentity() {
        final GroupGate.Outcome outcome = membership.gate().outcome();
        if (outcome == GroupGate.Outcome.START_OVER || membership.isApart() && dataGroup == null && isAlone()) {
            joinOtherGroup();
        } else if (outcome == GroupGate.Outcome.NEW_ID) {
            joinUnderNewId();
        } else if (outcome == GroupGate.Outcome.END) {
            fail("the disk of this node was copied from the running member " + LinkHello.printable(membership.gate().twin())
                + ", or to it: both have the member id " + self() + ". To add this node to the cluster, empty its data directory and its"
                + " state directory. To run it apart, change its wsrep_cluster_name and wsrep_cluster_address");
        }
    }

    /** The votes and promises of the former id stay with the running process. The log is kept, as after a loss of memory. */
    private void joinUnderNewId() {
        final MemberId id = environment.newIds().get();
        LOG.warn("The running member {} has this node's member id {}, so one disk was copied from the other: this node joins as a new"
            + " member, {}", LinkHello.printable(membership.gate().twin()), self(), id);
        abandon();
        state = state.inheritedBy(id);
        store.persist(state, () -> { });
        joinAgain.run();
    }

    private boolean isAlone() {
        return view() != null && view().primary() && view().members().size() == 1;
    }

    /**
     * The server has no data, and nobody else is in the group that the log is of: that log is of no use beside another group that goes
     * on (docs/internals/ring.md, section 8).
     */
    private void joinOtherGroup() {
        LOG.info("The server has no data and is alone in group {}: joining the other group with an empty log",
            membership.latestConfiguration().group());
        abandonLog(log.baseSeqno(), "this node had no data, and joins another group");
        abandon();
        startOver();
        events.historyDiffers("this node had no data, and joins another group");
        joinAgain.run();
    }

    private void fail(final String what) {
        if (membership != null) {
            membership.mesh().discard();
        }
        abandon();
        failed.accept(what);
    }
}
