// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.certification.CertifierConfig;
import io.carillon.certification.log.Durability;
import io.carillon.certification.log.LogConfig;
import io.carillon.certification.log.NodeDirectory;
import io.carillon.certification.log.NodeStateFile;
import io.carillon.certification.log.VerdictFile;
import io.carillon.certification.log.WriteSetLog;
import io.carillon.group.MemberId;
import io.carillon.group.message.Configuration;
import io.carillon.group.node.GroupNode;
import io.carillon.group.node.NodeEnvironment;
import io.carillon.group.ring.OutagePolicy;
import io.carillon.group.ring.RingConfig;
import io.carillon.group.transport.LoopTimer;
import io.carillon.replicator.CommandRefusedException;
import io.carillon.replicator.Replicator;
import io.carillon.replicator.ReplicatorConfig;
import io.carillon.sst.SegmentDonorChoice;
import io.carillon.wsrep.NodeState;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/** A machine as its operator sees it: settings, two directories, and a server with the production sidecar down to its log. */
final class OperatedNode {
    private static final CertifierConfig CERTIFIER = new CertifierConfig(256, 200, 200, Integer.MAX_VALUE);
    private static final ReplicatorConfig CONFIG = new ReplicatorConfig(CERTIFIER, 0, Integer.MAX_VALUE, 30 * VirtualTime.SECOND, 0, 0,
        ReplicatorConfig.FlowLimits.of(16));
    private static final LogConfig LOG = new LogConfig(Durability.DISK, 8_000, 0, 1 << 20);
    private static final OutagePolicy OUTAGE = new OutagePolicy(4 * VirtualTime.SECOND, false);
    private static final Instant FIRST_DAY = Instant.parse("2026-01-01T00:00:00Z");

    final int number;
    final String name;
    DataVolume volume = new DataVolume(this);
    /** The volume that the stamp in the state directory is of; null without a stamp. */
    DataVolume stamped;
    /** {@code wsrep_cluster_address} and {@code carillon.expect}, for the next start. */
    List<OperatedNode> addresses = List.of();
    int expect;
    /** Nodes on different sides cannot connect. */
    int side;
    /** Null while the node is down. */
    VolumeServer server;
    VirtualMesh mesh;
    GroupNode group;
    Replicator replicator;

    private final OperatorRun run;
    private final SimulatedDisk disk;
    private VirtualLoop loop;

    OperatedNode(final OperatorRun run, final int number) {
        this.run = run;
        this.number = number;
        name = "n" + (number + 1);
        disk = new SimulatedDisk(run.random);
    }

    boolean isRunning() {
        return server != null;
    }

    boolean isSynced() {
        return isRunning() && replicator.isPrimary() && replicator.state() == NodeState.SYNCED;
    }

    void start(final boolean newCluster) {
        final String url = "gcomm://" + addresses.stream().map(other -> other.name).collect(Collectors.joining(","));
        run.note("start " + name + " with " + url + " and the count " + expect + (newCluster ? " as a new cluster" : ""));
        loop = new VirtualLoop(run.time);
        startSidecar();
        server = new VolumeServer(run, this, loop, replicator);
        server.connect(url, newCluster);
        loop.again();
    }

    private void startSidecar() {
        disk.begin(() -> loop.later(VirtualTime.MS / 5, disk::step));
        final NodeDirectory directory = NodeDirectory.in(disk, Path.of("/node"));
        final WriteSetLog log = WriteSetLog.open(directory, LOG, loop::execute);
        final NodeStateFile state = NodeStateFile.open(directory, Durability.DISK, log, new UUID(number, 1), loop::execute);
        final NodeEnvironment environment = new NodeEnvironment(loop, (cluster, ring, self, gate, listener) -> {
            mesh = new VirtualMesh(run, this, loop, self, gate, listener);
            return mesh;
        }, () -> new MemberId(run.time.nowNs(), run.random.nextLong()), () -> FIRST_DAY.plusNanos(run.time.nowNs()));
        group = new GroupNode(environment, RingConfig.defaults(name), log, state, what -> run.require(false, name + " fails: " + what));
        group.losses(run.ledger.reportsOf(this));
        group.outagePolicy(OUTAGE);
        group.expect(expect);
        replicator = new Replicator(CONFIG, Configuration::viewOf, new SegmentDonorChoice(), index -> { }, loop::nowNs);
        replicator.verdictFile(VerdictFile.open(directory, Durability.DISK, loop::execute));
        replicator.waitsWithoutLimit(expect > 0);
        replicator.group(group);
        run.plantedBug.accept(group);
        group.listener(replicator.groupListener());
        final LoopTimer timer = loop.timer(() -> replicator.onTimer(loop.nowNs()));
        loop.onPassEnd(() -> timer.deadline(replicator.nextDeadlineNs()));
    }

    /** Stops the server in order, and kills it if that takes long. */
    void stop() {
        if (isRunning()) {
            run.note("stop " + name);
            server.shutDown();
            run.time.passUntil(() -> !isRunning(), 3 * VirtualTime.SECOND);
            kill();
        }
    }

    void kill() {
        if (isRunning()) {
            exit("killed");
        }
    }

    void exit(final String why) {
        run.note(name + " exits: " + why);
        if (mesh != null) {
            mesh.stop();
        }
        loop.kill();
        disk.processEnds();
        server = null;
        mesh = null;
    }

    void emptyStateDirectory() {
        run.note("empty the state directory of " + name);
        disk.wipe();
        stamped = null;
    }

    /** Runs {@code carillon bootstrap --force}. Gives its refusal, or null. */
    String bootstrap() {
        run.note("bootstrap --force on " + name);
        loop.again();
        try {
            replicator.recovery().bootstrap();
            return null;
        } catch (final CommandRefusedException e) {
            run.note("refused: " + e.getMessage());
            return e.getMessage();
        }
    }

    /** Runs {@code carillon discard-data}. Gives its refusal, or null. */
    String discardData(final String cluster) {
        run.note("discard-data " + cluster + " on " + name);
        loop.again();
        try {
            run.note(replicator.recovery().discardData(cluster));
            volume.isGivenUp = true;
            return null;
        } catch (final CommandRefusedException e) {
            run.note("refused: " + e.getMessage());
            return e.getMessage();
        }
    }
}
