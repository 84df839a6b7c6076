// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.certification.log.Durability;
import io.carillon.certification.log.WriteSetLog;
import io.carillon.group.DurableRingLog;
import io.carillon.group.Group;
import io.carillon.group.GroupListener;
import io.carillon.group.MemberId;
import io.carillon.group.PassingListener;
import io.carillon.group.ring.RingState;
import io.carillon.group.simulator.NodeProcess;
import io.carillon.group.simulator.SimulatedHost;
import io.carillon.group.simulator.UpperLayer;
import io.carillon.group.simulator.Xoshiro256;
import io.carillon.replicator.Replicator;
import io.carillon.wsrep.SharedPositions;

/**
 * A node as it is: the production log, node state, verdicts and replicator, over a simulated disk and below a simulated
 * server. The process of the simulation is the sidecar; the server dies with it, or alone, or not at all.
 */
final class ServerHost implements SimulatedHost, UpperLayer {
    private static final int UNFLUSHED_MAX = 20;
    /** With what is not flushed, less than the smallest window: {@link SimulatedNodes#SimulatedNodes(long)}. */
    private static final int FEED_MAX = 40;

    private final SimulatedNodes nodes;
    private final int number;
    private final Durability durability;
    private final Xoshiro256 random;
    private final NodeFiles files;
    private final ServerTable table;
    private final long applyMean;
    private final int feedMax;
    private final LoneDeaths loneDeaths;
    private final Operations operations;
    private final SharedPositions shared = SharedPositions.unshared();
    private NodeProcess process;
    private Replicator replicator;
    private SimulatedServer server;
    private int servers;
    private boolean healed;
    private boolean isAskedToLeave;
    private Group member;
    /** The highest seqno whose effect, with all before it, the data has ever had. */
    private long completed = -1;

    ServerHost(final SimulatedNodes nodes, final int number, final Durability durability, final Xoshiro256 random) {
        this.nodes = nodes;
        this.number = number;
        this.durability = durability;
        this.random = random;
        files = new NodeFiles(nodes, number, durability, random);
        table = new ServerTable(nodes.order(), nodes.ddl().tables());
        final long drawn = random.chance(0.5) ? 0 : random.spread(10_000, 20_000_000);
        applyMean = nodes.has(NodeTrouble.SLOW_APPLIERS) ? drawn : 0;
        feedMax = 1 + random.below(random.chance(0.5) ? FEED_MAX : 5);
        loneDeaths = nodes.loneDeaths(number);
        operations = nodes.operations(number);
    }

    /** The run that it is of. */
    SimulatedNodes nodes() {
        return nodes;
    }

    /** Notes what the server does, for the report of a failure. */
    void tell(final String what, final long a) {
        process.tell(what, a, table.seqno());
    }

    int number() {
        return number;
    }

    /** Tells whether {@code id} is the member that this node's sidecar is now. */
    boolean is(final MemberId id) {
        return replicator != null && id.equals(member.self());
    }

    long completed() {
        return completed;
    }

    /** The data has the effect of every seqno up to {@code seqno}. */
    void completed(final long seqno) {
        completed = Math.max(completed, seqno);
    }

    /** The memory that the node's sidecars share with its servers. */
    SharedPositions shared() {
        return shared;
    }

    /** See {@link ServerLease#judge}. */
    void judgeLease() {
        if (server != null) {
            server.lease().judge();
        }
    }

    ServerTable table() {
        return table;
    }

    /** How many servers this node has had: the number of the one that runs. */
    int servers() {
        return servers;
    }

    Xoshiro256 random() {
        return random;
    }

    long applyMean() {
        return applyMean;
    }

    int feedMax() {
        return feedMax;
    }

    Operations operations() {
        return operations;
    }

    /** Tells whether this server's node leaves for another reason than a failure. */
    boolean isAskedToLeave() {
        return isAskedToLeave;
    }

    /** An operator restarts the server that has failed. */
    void restartServer() {
        process.tell("server-restarts", table.seqno(), 0);
        replicator.detach();
        serverDies(0);
        process.later(0, this::serverComesBack);
    }

    /** Tells whether nothing is to fail any more. */
    boolean isHealed() {
        return healed;
    }

    // ---- the sidecar's processes

    @Override
    public DurableRingLog begin(final NodeProcess newProcess) {
        process = newProcess;
        return files.open(newProcess);
    }

    @Override
    public RingState state() {
        return files.state();
    }

    @Override
    public RingState unproven() {
        return files.unproven();
    }

    @Override
    public void persist(final RingState newState, final Runnable done) {
        files.persist(newState, done);
    }

    @Override
    public void writtenBack() {
        nodes.marks().hit(NodeMark.ONE_WHOLE_LOG);
        files.writtenBack();
    }

    @Override
    public void died(final boolean power) {
        files.died(power);
        replicator = null;
        if (server != null && !power && outlives()) {
            nodes.marks().hit(NodeMark.SIDECAR_DIED_ALONE);
        } else {
            serverDies(table.history() != null && random.chance(0.5) ? random.below(UNFLUSHED_MAX) : 0);
        }
    }

    /** It has lost its sidecar already, when that one's successor died before it could serve. */
    private boolean outlives() {
        return server.replicator() == null || loneDeaths.serverLives() && server.losesSidecar();
    }

    /** It comes back without the last {@code unflushed} of its commits. */
    private void serverDies(final int unflushed) {
        if (nodes.has(NodeTrouble.UNFLUSHED_COMMITS) && table.goBack(unflushed)) {
            nodes.marks().hit(NodeMark.SERVER_WENT_BACK);
        }
        if (server != null) {
            server.end();
            server = null;
        }
    }

    @Override
    public void end() {
        if (server != null) {
            server.drain();
            server.end();
            // An outvoted node takes a snapshot. Its data is right here, so it keeps that if nobody could give one.
            if (server.isOutvoted() && !healed && nodes.othersInSync(number) > 0 && nodes.othersWithData(number) > 1) {
                table.spoil();
            }
            server = null;
        }
        replicator = null;
        files.close();
    }

    @Override
    public void wipe(final boolean serverToo) {
        files.wipe();
        if (serverToo && nodes.othersWithData(number) > 1) {
            serverDies(0);
            table.spoil();
        }
    }

    @Override
    public boolean hasDataOf(final long seqno) {
        return table.isUsable() && table.seqno() >= seqno;
    }

    @Override
    public void loseData() {
        if (process == null || !process.isRunning()) {
            serverDies(0);
            table.spoil();
            return;
        }
        process.later(0, () -> {
            if (server != null) {
                replicator.detach();
            }
            serverDies(0);
            table.spoil();
            process.later(loneDeaths.downNs(), this::serverComesBack);
        });
    }

    @Override
    public void heal() {
        healed = true;
        files.heal();
        nodes.snapshots().heal();
    }

    @Override
    public UpperLayer layer() {
        return this;
    }

    boolean hasLogged(final long seqno) {
        return files.log().indexOfSeqno(seqno) >= 0;
    }

    // ---- the layer above the member

    @Override
    public GroupListener start(final Group group, final NodeProcess sameProcess, final boolean founds) {
        member = group;
        final NodeProcess of = process;
        final WriteSetLog opened = files.log();
        replicator = new Replicator(nodes.config(number), nodes.views(), nodes.donors(), index -> {
            if (healed) {
                return; // a log keeps what is young, and who is to come back then may have to find it
            }
            final long before = opened.baseSeqno();
            opened.purge(Math.min(index, of.reachedByVoters()));
            nodes.archive().ifPresent(place -> place.purged(before, opened.baseSeqno()));
            of.purged();
            if (opened.baseIndex() > 0) {
                nodes.marks().hit(NodeMark.LOG_PURGED);
            }
        }, of::local);
        if (nodes.bug() != NodeBug.VERDICTS_NOT_KEPT) {
            replicator.verdictFile(files.verdicts());
        }
        if (nodes.journals() != null || nodes.archive().isPresent()) {
            replicator.journalIn(opened);
        }
        replicator.share(shared);
        replicator.group(nodes.seenBy(number, group, table.seqno()));
        nodes.archive().ifPresent(place -> place.sidecarStarts(this, replicator, of));
        if (server != null) {
            server.reconnect(replicator, server.hello("n" + number));
        } else {
            startServer(founds);
        }
        if (loneDeaths.happen() && !healed) {
            process.later(loneDeaths.nextNs(), this::serverDiesAlone);
        }
        return new PassingListener(nodes.hears(replicator.groupListener(), group)) {
            @Override
            public void onLease(final long seqno, final long until) {
                super.onLease(seqno, until);
                judgeLease();
            }
        };
    }

    private void startServer(final boolean first) {
        if (table.isInconsistent()) {
            table.spoil();
        }
        // Whose log is lost knows nobody to ask, and would begin a history of its own.
        final boolean again = table.history() != null && files.log().endIndex() > 0 && nodes.isToBootstrap(number);
        final boolean founds = first || again;
        if (again) {
            nodes.marks().hit(NodeMark.BOOTSTRAP_AGAIN);
            process.tell("bootstrap", table.seqno(), 0);
        }
        table.recovered();
        servers++;
        isAskedToLeave = false;
        server = new SimulatedServer(process, replicator, this, nodes.newSession());
        replicator.attach(server.hello("n" + number), server);
        server.ddl().attached();
        completed(server.ddl().complete());
        replicator.connect(server.clients().newCall(), "group", founds ? "gcomm://" : "gcomm://somebody", "", founds);
    }

    private void serverDiesAlone() {
        if (healed) {
            return;
        }
        crashServer();
        process.later(loneDeaths.nextNs(), this::serverDiesAlone);
    }

    /** The server dies and its sidecar does not, if the run allows that now. */
    void crashServer() {
        if (!healed && server != null && replicator != null && nodes.order().seqno() > 0 && isExpendable()) {
            nodes.marks().hit(NodeMark.SERVER_DIED_ALONE);
            process.tell("server-dies", table.seqno(), 0);
            replicator.detach();
            serverDies(loneDeaths.unflushed());
            process.later(loneDeaths.downNs(), this::serverComesBack);
        }
    }

    /** What is in no log any more some server must have. */
    private boolean isExpendable() {
        return durability != Durability.MEMORY || table.history() == null || nodes.othersInSync(number) > 0;
    }

    /** Tells whether there is a server that has everything it was told of. */
    boolean isInSync() {
        return server != null && server.isInSync();
    }

    private void serverComesBack() {
        if (server == null) {
            nodes.marks().hit(NodeMark.SERVER_CAME_BACK);
            process.tell("server-starts", table.seqno(), 0);
            startServer(false);
        }
    }

    @Override
    public long nextDeadlineNs() {
        return replicator == null ? Long.MAX_VALUE : replicator.nextDeadlineNs();
    }

    @Override
    public void onTimer(final long nowNs) {
        replicator.onTimer(nowNs);
        if (nodes.journals() != null && replicator != null && random.chance(0.05)) {
            auditJournal();
        }
    }

    /** See {@link JournalAudit#check}. */
    long auditJournal() {
        return nodes.journals().check(replicator, files);
    }

    @Override
    public boolean write(final Xoshiro256 unused) {
        return server != null && server.clients().write();
    }

    @Override
    public void writeLarge(final Xoshiro256 unused) {
        if (server != null && nodes.has(NodeTrouble.LARGE_WRITE_SETS)) {
            server.clients().writeLarge();
        }
    }

    @Override
    public void read() {
        if (server != null && nodes.has(NodeTrouble.READS)) {
            server.reads().read();
        }
    }

    /** A client that has just had its answer from another node reads here. */
    void readSoon() {
        if (server != null) {
            server.later(0, this::read);
        }
    }

    @Override
    public boolean canLeave() {
        return server != null;
    }

    @Override
    public void leave() {
        isAskedToLeave = true;
        replicator.disconnect(server.clients().newCall());
    }

    @Override
    public int openWrites() {
        return server == null ? 0 : server.clients().open();
    }

    @Override
    public String unsettled() {
        final String ofServer = server == null ? "has no server" : server.unsettled();
        return ofServer != null ? ofServer
            : nodes.archive().flatMap(place -> place.unsettled(member.self(), replicator.archive())).orElse(null);
    }

    /** A snapshot arrives, for which the server number {@code asker} of this node asked. False when nobody is there. */
    boolean take(final int asker, final ServerTable.Snapshot copy) {
        final SimulatedServer to = server;
        if (to == null || !to.isAwaiting()) {
            return false;
        }
        to.later(0, () -> to.receive(asker, copy));
        return true;
    }
}
