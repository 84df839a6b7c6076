// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.certification.CertifierConfig;
import io.carillon.certification.log.Durability;
import io.carillon.group.EntryKind;
import io.carillon.group.Group;
import io.carillon.group.GroupListener;
import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.group.ViewReader;
import io.carillon.group.message.Configuration;
import io.carillon.group.ring.LeaseBugs;
import io.carillon.group.simulator.CoreFactory;
import io.carillon.group.simulator.SimulatedHost;
import io.carillon.group.simulator.SimulatedHosts;
import io.carillon.group.simulator.Xoshiro256;
import io.carillon.replicator.ReplicatorConfig;
import io.carillon.replicator.message.Control;
import io.carillon.sst.DonorChoice;
import io.carillon.sst.TransferMember;
import io.carillon.wsrep.NodeState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Whole nodes on the simulated ring, from one seed: docs/internals/simulator.md, "Whole nodes". */
final class SimulatedNodes implements SimulatedHosts {
    private static final long SECOND = 1_000_000_000L;
    private static final int WINDOW_MIN = 64;
    /** A process that finds nobody waits; it has no other life. */
    private static final long FOR_EVER_NS = 1_000_000 * SECOND;
    private static final DonorChoice DONORS = (members, joiner, donors) -> {
        for (final TransferMember member : members) {
            if (member.state() == NodeState.SYNCED && !member.id().equals(joiner)) {
                return member.id();
            }
        }
        return MemberId.NONE;
    };

    /** The node where what one does wrong is done wrong. */
    private static final int ODD_ONE = 1;

    private final long seed;
    private final NodeBug bug;
    private final Set<NodeTrouble> without;
    private final NodeMarks marks = new NodeMarks();
    private final Map<Integer, ServerHost> hosts = new HashMap<>();
    private final ReplicatorConfig config;
    private final ReferenceOrder order;
    private final Snapshots snapshots;
    private final CoreAlone core = new CoreAlone(hosts, marks);
    private final int hotRows;
    private final double diskFaults;
    /** Its own chances: older seeds mean what they meant. */
    private final Xoshiro256 operators;
    private final double bootstraps;
    private final DdlWorkload ddl;
    private final ApplyFailures failures;
    private final ObservedVotes votes = new ObservedVotes(hosts.values());
    private final ObservedFailures observedFailures = new ObservedFailures(hosts.values());
    private final ObservedOneServer observedOneServer = new ObservedOneServer(hosts.values());
    private OneServerWorkload oneServer = OneServerWorkload.NONE;
    private @Nullable SimulatedArchive archive;
    private int lastBootstrapped = -1;
    private long seqnoAtLastBootstrap = -1;
    private long sessions;
    private long readers;
    /** Null where the nodes keep no journals. */
    private JournalAudit journals;
    private long answeredDdl = -1;

    SimulatedNodes(final long seed) {
        this(seed, NodeBug.NONE, Set.of());
    }

    /** {@code without} some kinds of trouble; whatever chances they have are drawn all the same. */
    SimulatedNodes(final long seed, final NodeBug bug, final Set<NodeTrouble> without) {
        this(seed, bug, without, ApplyFailures.NONE);
    }

    /** The same with appliers that fail. */
    SimulatedNodes(final long seed, final NodeBug bug, final Set<NodeTrouble> without, final ApplyFailures failures) {
        this.failures = failures;
        this.bug = bug;
        this.without = without;
        this.seed = seed;
        final Xoshiro256 random = Xoshiro256.stream(seed, "whole nodes");
        final int window = WINDOW_MIN << random.below(3);
        // With the small index every write set in fragments counts as large, so faults also come between the steps of its certification.
        final CertifierConfig certifier = random.chance(0.2) ? new CertifierConfig(window, 200, 200, 1)
            : new CertifierConfig(window, 1 << 20, 200, Integer.MAX_VALUE);
        final long fateNs = Xoshiro256.stream(seed, "fates").chance(0.5) ? 0 : 10 * SECOND;
        config = new ReplicatorConfig(certifier, 0, Integer.MAX_VALUE, FOR_EVER_NS, fateNs, 0,
            ReplicatorConfig.FlowLimits.of(random.chance(0.5) ? 16 : 200));
        order = new ReferenceOrder(certifier, marks, observedOneServer, call -> oneServer.probesOf(call));
        snapshots = new Snapshots(hosts::get, core, marks, Xoshiro256.stream(seed, "snapshots"), bug);
        hotRows = 1 + random.below(ReferenceOrder.ROWS);
        final double drawn = random.chance(0.5) ? random.nextDouble() * 0.6 : 0;
        diskFaults = has(NodeTrouble.DISK_FAULTS) ? drawn : 0;
        operators = Xoshiro256.stream(seed, "operators");
        bootstraps = has(NodeTrouble.BOOTSTRAPS) && operators.chance(0.3) ? operators.nextDouble() : 0;
        ddl = new DdlWorkload(seed, has(NodeTrouble.LONG_DDL));
        if (!has(NodeTrouble.SNAPSHOT_FAILURES)) {
            snapshots.heal();
        }
    }

    /** Lets clients read under leases and take named locks; before the run. */
    void actAsOneServer() {
        oneServer = OneServerWorkload.draw(seed);
    }

    OneServerWorkload oneServer() {
        return oneServer;
    }

    ObservedOneServer observedOneServer() {
        return observedOneServer;
    }

    /** Gives the cluster a backup; before the run. */
    void archiveTo(final SimulatedArchive place) {
        archive = place;
    }

    Optional<SimulatedArchive> archive() {
        return Optional.ofNullable(archive);
    }

    NodeMarks marks() {
        return marks;
    }

    ReferenceOrder order() {
        return order;
    }

    /** Lets the nodes keep journals of verdicts; before the run. */
    JournalAudit keepJournals() {
        journals = new JournalAudit(this);
        return journals;
    }

    JournalAudit journals() {
        return journals;
    }

    DdlWorkload ddl() {
        return ddl;
    }

    ApplyFailures failures() {
        return failures;
    }

    ObservedVotes votes() {
        return votes;
    }

    ObservedFailures observedFailures() {
        return observedFailures;
    }

    /** How many nodes there are. */
    int count() {
        return hosts.size();
    }

    /** The client of the long DDL statement {@code seqno} has its answer, and looks for the new table on every node. */
    void answeredDdl(final long seqno) {
        if (order.at(seqno).rows().length > 0) {
            answeredDdl = Math.max(answeredDdl, seqno);
            hosts.values().forEach(ServerHost::readSoon);
        }
    }

    /** The latest long DDL statement whose client was told that it took effect; -1: none. */
    long answeredDdl() {
        return answeredDdl;
    }

    Snapshots snapshots() {
        return snapshots;
    }

    /** Tells whether a kind of trouble may happen. */
    boolean has(final NodeTrouble trouble) {
        return !without.contains(trouble);
    }

    NodeBug bug() {
        return bug;
    }

    ReplicatorConfig config(final int node) {
        if (bug != NodeBug.FLOOR_MOVED_ALONE || node != ODD_ONE) {
            return config;
        }
        final CertifierConfig c = config.certifier();
        final CertifierConfig shorter = new CertifierConfig(Math.max(WINDOW_MIN, c.window() / 2), c.keysMax(), c.keysPerWriteSetMax(),
            c.parallelKeysMin());
        return new ReplicatorConfig(shorter, config.segment(), config.writeSetMax(), config.waitPrimaryNs(), config.fateNs(),
            config.votePolicy(), config.flow());
    }

    DonorChoice donors() {
        return DONORS;
    }

    int hotRows() {
        return hotRows;
    }

    /** Servers that have data, beside that of {@code node}: without any, nobody could be a donor ever again. */
    long othersWithData(final int node) {
        return hosts.entrySet().stream().filter(other -> other.getKey() != node && other.getValue().table().isUsable()).count();
    }

    /** Servers that could be donors, beside that of {@code node}. */
    long othersInSync(final int node) {
        return hosts.entrySet().stream().filter(other -> other.getKey() != node && other.getValue().isInSync()).count();
    }

    LoneDeaths loneDeaths(final int node) {
        return new LoneDeaths(seed, node, has(NodeTrouble.LONE_DEATHS));
    }

    Operations operations(final int node) {
        return new Operations(seed, node, has(NodeTrouble.OPERATIONS));
    }

    /** Tells whether operators bootstrap in this run. */
    boolean hasBootstraps() {
        return bootstraps > 0;
    }

    /**
     * Tells whether an operator has the server of {@code node} begin the group. A node that has not heard of another node's bootstrap is
     * left alone: two halves would fork the history, and {@link OperatorRun} judges that.
     */
    boolean isToBootstrap(final int node) {
        final boolean isWanted = bootstraps > 0 && operators.chance(bootstraps);
        if (!isWanted || (node != lastBootstrapped && hosts.get(node).table().seqno() <= seqnoAtLastBootstrap)) {
            return false;
        }
        lastBootstrapped = node;
        seqnoAtLastBootstrap = order.seqno();
        return true;
    }

    double diskFaults() {
        return diskFaults;
    }

    UUID newSession() {
        return new UUID(++sessions, 0x8000_0000_0000_0000L);
    }

    long newReader() {
        return ++readers;
    }

    /** The group as the replicator of a node sees it. */
    Group seenBy(final int node, final Group group, final long position) {
        return switch (bug) {
            case REFUSED_AND_SENT, INDEX_NOT_REBUILT, RESYNC_IS_DESYNC -> new FaultyGroup(group, bug, position);
            case KEY_SKIPPED -> node == ODD_ONE ? new FaultyGroup(group, bug, position) : group;
            default -> group;
        };
    }

    /** How replicators read the views in their logs. Where servers vote on failed DDL, a member of release 1.0.0 is among them. */
    ViewReader views() {
        return ddl.mayFail() && !failures.happen() ? entry -> beforeOutcomes(Configuration.viewOf(entry)) : Configuration::viewOf;
    }

    private static RingView beforeOutcomes(final RingView view) {
        return new RingView(view.group(), view.epoch(), view.index(), view.seqno(), view.number(), view.primary(), view.reason(),
            view.members().stream().map(one -> new RingMember(one.id(), one.name(), one.weight(), one.info(),
                new ProtocolRange(1, Math.min(one.speaks().newest(), Control.Outcome.SINCE - 1)))).toList());
    }

    /** What the replicator of a node hears of it. */
    GroupListener hears(final GroupListener listener, final Group group) {
        return switch (bug) {
            case APPLIED_BEFORE_STABLE, READ_NOT_ORDERED -> new FaultyListener(listener, group, bug);
            default -> listener;
        };
    }

    @Override
    public SimulatedHost host(final int node, final String durability, final Xoshiro256 random) {
        final ServerHost host = new ServerHost(this, node, Durability.parse(durability), random);
        hosts.put(node, host);
        return host;
    }

    @Override
    public CoreFactory cores() {
        return bug == NodeBug.LEASE_HOLDERS_NOT_AWAITED ? LeaseBugs.holdersNotAwaited() : SimulatedHosts.super.cores();
    }

    @Override
    public boolean hasLeases() {
        return oneServer.happens();
    }

    @Override
    public int haste() {
        return oneServer.haste();
    }

    @Override
    public int certificationWindow() {
        return config.logReach();
    }

    @Override
    public void stable(final long index, final long seqno, final MemberId origin, final EntryKind kind, final byte[] payload) {
        order.stable(seqno, origin, kind, payload);
        archive().ifPresent(place -> place.stable(seqno, origin, kind, payload));
        if (kind == EntryKind.CONTROL && ddl.happens()) {
            votes.stable(origin, payload, order);
        }
    }

    @Override
    public void alone(final Absence[] absences) {
        core.begin(absences);
    }

    @Override
    public void together(final boolean wentOn) {
        core.end(wentOn);
    }

    /** All servers have committed everything: their tables were compared when they did. */
    @Override
    public void finished() {
        for (final ServerHost host : hosts.values()) {
            if (host.unsettled() != null) {
                throw new IllegalStateException("a node is not at rest at the end: " + host.unsettled());
            }
            host.table().compareRows(Tables.NONE);
            if (journals != null && host.auditJournal() != order.seqno()) {
                throw new IllegalStateException("the log of node " + host.number() + " is not readable up to its end");
            }
        }
        observedFailures.finished();
    }
}
