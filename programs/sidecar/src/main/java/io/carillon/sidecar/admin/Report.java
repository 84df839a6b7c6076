// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import io.carillon.certification.log.LogKeys;
import io.carillon.group.RingView;
import io.carillon.group.transport.tls.TlsSecurity;
import io.carillon.replicator.CommandRefusedException;
import io.carillon.replicator.FailedServer;
import io.carillon.replicator.LogReach;
import io.carillon.replicator.ReplicationCounts;
import io.carillon.replicator.loss.LossReport;
import io.carillon.replicator.node.GroupMember;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.MetricSink;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a member of the group says of itself to people.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
public abstract class Report {
    private static final Logger LOG = LoggerFactory.getLogger(Report.class);

    private final String name;
    private final GroupMember member;
    private final ClusterView cluster;

    public Report(final String name, final GroupMember member, final ClusterView cluster) {
        this.name = name;
        this.member = member;
        this.cluster = cluster;
    }

    /** What it is now, in a primary view; {@code self} is null before the order says anything of it. */
    protected abstract String state(@Nullable ClusterMember self);

    /** Process of the server in session, 0 for none. */
    protected abstract int serverPid();

    /** Adds seqnos by name. */
    protected abstract void positions(Map<String, Long> into);

    /** Adds counts and bytes by name. */
    protected abstract void queues(Map<String, Long> into);

    /** Adds what the engine measures. */
    protected abstract void metrics(MetricSink into);

    /** The answer to {@code carillon status}. */
    final NodeStatus status() {
        final RingView view = member.group().view();
        final boolean primary = isPrimary(view);
        final Map<String, Long> positions = new LinkedHashMap<>();
        positions.put("logged", member.log().endSeqno());
        positions(positions);
        positions.put("oldest", member.log().baseSeqno() + 1);
        final Map<String, Long> queues = new LinkedHashMap<>();
        queues(queues);
        queues.put("logBytes", member.log().fileLength());
        final MetricValues metrics = new MetricValues();
        metrics(metrics);
        return new NodeStatus(name, Version.text(), ProcessHandle.current().pid(), serverPid(), state(primary ? cluster.self() : null),
            primary,
            view == null ? "" : view.group().toString(), view == null ? -1 : view.number(),
            view == null ? 0 : view.protocol(), view == null ? List.of() : view.protocolHeldBy(),
            primary || hasStopped() ? List.of() : member.group().missingVoters(), obstacle(), member.losses().reports().all(), writer(),
            members(), ddl(), positions, queues, member.memory(), member.group().describe(), metrics.values());
    }

    /** For the live page, the metrics and {@code carillon status}. */
    public final NodeSample sample() {
        final TlsSecurity tls = member.tls();
        return new NodeSample(status(), cluster, member.group().report(), member.group().absentPeers(), member.group().otherGroupsNode(),
            stoppedBecause(), failures(), counts(), progress(), latestConflicts(),
            new NodeSample.Log(directory(), member.log().locationOf(directory()), member.log().isAlmostFull(), member.log().reachNs()),
            tls == null ? null : tls.expiry(),
            sharedSettings());
    }

    public ReplicationCounts counts() {
        return ReplicationCounts.NONE;
    }

    Map<String, NodeSample.MemberProgress> progress() {
        return Map.of();
    }

    @Nullable ConflictsStatus latestConflicts() {
        return null;
    }

    Map<String, String> sharedSettings() {
        return Map.of();
    }

    public final GroupMember member() {
        return member;
    }

    /** The view is the last one that the node has seen, also after it has left. */
    private boolean isPrimary(final @Nullable RingView view) {
        return view != null && view.primary() && member.group().isJoined() && !hasStopped();
    }

    final boolean hasStopped() {
        return !stoppedBecause().isEmpty();
    }

    /** Why the node has left as inconsistent; empty if it has not. */
    protected String stoppedBecause() {
        return "";
    }

    List<FailedServer> failures() {
        return List.of();
    }

    /** An arbitrator does not follow DDL. */
    List<DdlStatus> ddl() {
        return List.of();
    }

    private String obstacle() {
        if (hasStopped()) {
            return stoppedBecause()
                + (member.isLogging() ? ". This node only logs" : ". This node has left the cluster: restart its server");
        }
        return Objects.requireNonNullElse(member.group().waitsFor(), "");
    }

    LogReach logReach() throws RequestRefusedException {
        throw new RequestRefusedException("an arbitrator does not know which write sets commit: read the log of a node with a server");
    }

    final LogKeys logKeys() {
        return member.log().keys();
    }

    /** The answer to {@code carillon confirm-loss}: removes the reports of lost commits, and says which these were. */
    final String confirmLoss() {
        final List<LossReport> confirmed = member.losses().reports().confirm();
        confirmed.forEach(report -> LOG.info("An operator has confirmed the report of {}: {}", report.time(), report.text()));
        return confirmed.isEmpty() ? "This node has no report of lost commits." : confirmed.stream()
            .map(report -> "Confirmed: " + report.time() + " " + report.text()).collect(Collectors.joining("\n"));
    }

    /** The answer to {@code carillon conflicts}. */
    protected abstract ConflictsStatus conflicts() throws RequestRefusedException;

    /** The answer to {@code carillon ring}. */
    final RingStatus ring() {
        final RingView view = member.group().view();
        final Map<String, String> states = new LinkedHashMap<>();
        for (final ClusterMember one : cluster.members()) {
            states.put(one.id(), one.comment());
        }
        return new RingStatus(Version.text(), System.currentTimeMillis(), isPrimary(view),
            view == null ? "" : view.group().toString(), states, member.group().report());
    }

    /**
     * The answer to {@code carillon bootstrap}: makes the members that are here a primary view, by the operator's word. Not where voters
     * are missing, who may have acknowledged more than anybody here, unless {@code force}.
     */
    final String bootstrap(final boolean force) throws RequestRefusedException {
        if (member.isLogging()) {
            return keepData(force);
        }
        final RingView view = member.group().view();
        if (view != null && view.primary()) {
            throw new RequestRefusedException("this node is in a primary view: there is nothing to bootstrap");
        }
        if (!force && !obstacle().isEmpty()) {
            throw new RequestRefusedException(obstacle());
        }
        final List<String> missing = member.group().missingVoters();
        if (!force && !missing.isEmpty()) {
            throw new RequestRefusedException("voting members " + String.join(", ", missing) + " are not connected, and may have"
                + " transactions that no connected member has. Start them. If they are gone for good, use --force: transactions that only"
                + " they have are lost");
        }
        try {
            member.bootstrap();
        } catch (final CommandRefusedException | UncheckedIOException e) {
            throw new RequestRefusedException(String.valueOf(e.getMessage()));
        }
        return "The connected members continue as a primary view" + (missing.isEmpty() ? "" : ", without " + String.join(", ", missing))
            + ".";
    }

    private String keepData(final boolean force) throws RequestRefusedException {
        try {
            return member.keepData(force);
        } catch (final CommandRefusedException | UncheckedIOException e) {
            throw new RequestRefusedException(String.valueOf(e.getMessage()));
        }
    }

    /** The answer to {@code carillon discard-data}. */
    final String discardData(final String otherCluster) throws RequestRefusedException {
        try {
            return member.discardData(otherCluster);
        } catch (final CommandRefusedException | UncheckedIOException e) {
            throw new RequestRefusedException(String.valueOf(e.getMessage()));
        }
    }

    /** The black box, to be written to {@link #directory}. */
    final ByteBuffer blackBox() {
        return member.group().blackBox("asked for");
    }

    final Path directory() {
        return member.directory().path();
    }

    /**
     * The answer to {@code carillon drain}: has endpoints send the clients of the server of {@code named} elsewhere, or lets it have some
     * again. {@code answer} hears null once all members know, else why not. The id of that member.
     */
    String drain(final String named, final boolean on, final Consumer<@Nullable String> answer) throws RequestRefusedException {
        throw new RequestRefusedException("an arbitrator cannot drain " + named + ": ask a node with a server");
    }

    /**
     * The answer to {@code carillon set}: sets all options of {@code text}, or none. {@code done} hears when they have taken effect.
     */
    protected abstract void set(String text, Consumer<OptionChange> done) throws RequestRefusedException;

    /** Clients of endpoints at the server of the member {@code id}; -1: it has not said. */
    protected int clients(final String id) {
        return -1;
    }

    private String writer() {
        return cluster.members().stream().filter(one -> one.id().equals(cluster.writer())).map(ClusterMember::name).findFirst().orElse("");
    }

    private List<NodeStatus.MemberStatus> members() {
        final List<NodeStatus.MemberStatus> all = new ArrayList<>();
        for (final ClusterMember one : cluster.members()) {
            all.add(new NodeStatus.MemberStatus(one.name(), one.id(), one.session().toString(), one.incoming(), one.weight(),
                one.comment(), one.isSelf(), one.endpoint(), one.isDraining(), clients(one.id()), one.product()));
        }
        return all;
    }
}
