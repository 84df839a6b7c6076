// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.group.RingReport;
import io.carillon.mysql.ipc.ServerNotices;
import io.carillon.replicator.ClusterRoom;
import io.carillon.replicator.ReplicationCounts;
import io.carillon.service.http.HttpReply;
import io.carillon.service.metrics.MetricsText;
import io.carillon.sidecar.admin.DdlStatus;
import io.carillon.sidecar.admin.HealthChecks;
import io.carillon.sidecar.admin.NodeNotices;
import io.carillon.sidecar.admin.NodeSample;
import io.carillon.sidecar.admin.ServerCondition;
import io.carillon.sidecar.scrub.ScrubRecord;
import io.carillon.sidecar.scrub.ScrubState;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.NodeState;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What Prometheus reads of a sidecar. */
final class NodeMetrics {
    private final MetricsText metrics = new MetricsText("carillon");

    NodeMetrics(final HealthChecks checks) {
        metrics.flag("live", "Whether /live passes: 0 means that a restart would help", checks.live() == null);
        metrics.flag("ready", "Whether /ready passes: the server takes clients", checks.ready() == null);
        metrics.flag("writer", "Whether /writer passes: the node is ready, and is the writer", checks.writer() == null);
        metrics.flag("server_up", "Whether the database server is connected to its sidecar, and answers it",
            checks.server() != ServerCondition.ABSENT && checks.server() != ServerCondition.HUNG);
        metrics.process();
    }

    /** Without this there are only the metrics that need no engine. */
    NodeMetrics with(final ClusterFacts facts, final MemberReport own) {
        final NodeSample sample = facts.sample();
        metrics.info("Names of the node and its cluster, and the sidecar's version; always 1", "node", sample.status().node(), "cluster",
            sample.ring().cluster(), "version", sample.status().version());
        cluster(facts, sample);
        replication(sample, own);
        resources(sample, own);
        notices(own.notices());
        scrub(own.scrub());
        backup(BackupDiagnosis.of(facts), sample.status().node());
        links(sample.ring().links());
        return this;
    }

    private void cluster(final ClusterFacts facts, final NodeSample sample) {
        final ClusterMember self = sample.isPrimary() ? sample.view().self() : null;
        final NodeState state = !sample.stoppedBecause().isEmpty() ? NodeState.ERROR : self == null ? NodeState.UNDEFINED : self.state();
        metrics.flag("primary", "Whether the node is in a primary view, which has a majority", sample.isPrimary());
        metrics.gauges("state", "1 for the state that the node is in, as wsrep_local_state has it", "state", Stream.of(NodeState.values())
            .collect(Collectors.toMap(one -> one.name().toLowerCase(Locale.ROOT), one -> one == state ? 1 : 0)));
        metrics.flag("draining", "Whether endpoints send the node's clients to other servers", self != null && self.isDraining());
        metrics.flag("cluster_takes_writes", "Whether a server takes writes, and they wait for no lock or DDL", facts.takesWrites());
        metrics.gauge("cluster_members", "Members of the node's view, with arbitrators", facts.members().size());
        metrics.gauge("cluster_missing_members", "Nodes that belong to the cluster, and are not in the view", facts.missing().size());
        metrics.gauge("cluster_survivable_failures", "How many more nodes may fail at once", facts.failuresSurvived());
        metrics.counter("rings", "Rings that the node has formed; each change of members forms one",
            sample.ring().totals().getOrDefault("ringsInstalled", 0L));
        metrics.gauge("loss_reports", "Reports that commits may be lost, which no operator has confirmed", sample.status().losses().size());
        metrics.gauge("ddl_running_seconds", "For how long the oldest long DDL statement has run in the cluster; 0 without one",
            sample.status().ddl().stream().mapToLong(DdlStatus::runningMs).max().orElse(0) / 1e3);
    }

    private void replication(final NodeSample sample, final MemberReport own) {
        final ReplicationCounts counts = sample.counts();
        metrics.counter("commits", "Write sets of all nodes that have passed certification", counts.commits());
        metrics.counter("certification_conflicts", "Write sets of all nodes that have failed certification",
            counts.certificationConflicts());
        metrics.counter("aborts", "Transactions of this node that were aborted for a write set of another node", counts.aborts());
        metrics.histogram("commit_latency_seconds", "Time from the arrival of a write set of this node at its sidecar to its verdict",
            counts.latency().upperBoundsSeconds(), counts.latency().counts(), counts.latency().sumSeconds());
        metrics.counter("flow_control_paused_seconds", "Time for which this node's write sets were held back", counts.heldNs() / 1e9);
        metrics.counter("flow_control_requests", "Times that this node has asked the others to write less", counts.flowRequests());
        metrics.gauge("committed_seqno", "The server has committed every seqno up to this one", counts.released());
        metrics.gauge("lag_write_sets", "Write sets that the group has, and the server has not committed", Math.max(0, own.lag()));
        metrics.gauge("lag_seconds", "For at least this long the oldest uncommitted write set has waited", Math.max(0, own.lagSeconds()));
        metrics.gauge("clients", "Clients of endpoints at this node's server", counts.clients());
    }

    private void resources(final NodeSample sample, final MemberReport own) {
        metrics.gauge("log_bytes", "Size of the log of write sets", sample.status().queues().getOrDefault("logBytes", 0L));
        metrics.gauge("log_reach_seconds", "The log has all write sets of at least this time", own.disks().logReachSeconds());
        metrics.gauge("log_disk_free_bytes", "Free space on the file system of the log", own.disks().logFreeBytes());
        metrics.flag("log_disk_almost_full", "Whether the log is shortened for lack of space", own.disks().isLogAlmostFull());
        metrics.gauges("memory_bytes", "Memory of the sidecar: its heap, buffers in use, and what is reserved for buffers", "area",
            sample.status().memory());
        if (own.certificateExpiryMs() >= 0) {
            metrics.gauge("certificate_expiry_timestamp_seconds", "When the node's certificate expires, in seconds since 1970",
                own.certificateExpiryMs() / 1e3);
        }
    }

    private void notices(final NodeNotices notices) {
        metrics.flag("server_locked", "Whether writes at this server wait for a backup's lock", notices.lock() != NodeNotices.Lock.NONE);
        metrics.flag("server_stalled", "Whether this server has write sets, and does nothing for them",
            notices.stall().failsHealthChecks());
        metrics.flag("writes_refused", "Whether writes are refused for lack of room", notices.shortage() != ClusterRoom.Shortage.NONE);
        metrics.flag("apply_retrying", "Whether the server tries a write set again and again", !notices.retried().isEmpty());
        metrics.flag("alter_interrupted", "Whether carillon alter has left a change unfinished", !notices.interruptedAlter().isEmpty());
        metrics.gauges("replica_state", "1 for the state of the replication channels of this node", "state",
            Stream.of(ServerNotices.Replica.values())
                .collect(Collectors.toMap(one -> one.name().toLowerCase(Locale.ROOT), one -> one == notices.replica() ? 1 : 0)));
        metrics.gauge("protections_off", "How many protections of the provider are off", notices.protectionsOff().size());
        metrics.gauges("protection_off", "1 for each protection of the provider that is off", "protection",
            notices.protectionsOff().keySet().stream().collect(Collectors.toMap(name -> name, name -> 1)));
    }

    private void scrub(final ScrubState scrub) {
        final ScrubRecord record = scrub.record();
        metrics.gauge("nodes_equal_timestamp_seconds", "When the nodes were last found equal, in seconds since 1970; 0 if they never were",
            Math.max(0, record.equalMs()) / 1e3);
        metrics.gauge("differences", "Tables, accounts and definitions in which the nodes differ", record.differences().size());
        metrics.gauges("difference", "1 for each table, account or definition in which the nodes differ", record.differences().stream()
            .collect(Collectors.toMap(known -> Labels.of("kind", known.kind(), "name", known.name()), known -> 1)));
        metrics.flag("scrub_overdue", "Whether the scrub has not compared all data for two periods", scrub.isOverdue());
    }

    private void backup(final BackupDiagnosis diagnosis, final String node) {
        final Overview.Backup backup = diagnosis.summary();
        metrics.flag("backup_configured", "Whether a member has carillon.backup", !backup.place().isEmpty());
        metrics.flag("backup_archiver", "Whether this node archives", !node.isEmpty() && backup.archiver().equals(node));
        metrics.gauge("backup_lag_seconds", "For how long the oldest commit that the archive lacks has waited",
            Math.max(0, backup.lagSeconds()));
        backupTime("archived", "The time up to which the archive reaches", backup.archivedMs());
        backupTime("restorable_from", "The earliest time to which the data can be restored", backup.restorableFromMs());
        backupTime("restorable_until", "The latest time to which the data can be restored", backup.restorableUntilMs());
        backupTime("base", "When the last base was taken", backup.baseMs());
        backupTime("verified", "When the last verification ran, if it has succeeded", backup.verifiedMs());
        final List<String> found = diagnosis.problems().stream().map(Overview.Problem::code).toList();
        metrics.gauges("backup_problem", "1 for each problem of the backup that carillon status shows", "code",
            BackupDiagnosis.CODES.stream().collect(Collectors.toMap(code -> code, code -> found.contains(code) ? 1 : 0)));
    }

    private void backupTime(final String name, final String help, final long ms) {
        metrics.gauge("backup_" + name + "_timestamp_seconds", help + ", in seconds since 1970; 0 if there is none", Math.max(0, ms) / 1e3);
    }

    private void links(final List<RingReport.Link> links) {
        metrics.gauges("link_round_trip_seconds", "Smoothed round trip to a peer", byLink(links, link -> link.roundTripUs() / 1e6));
        metrics.counters("link_sent_bytes", "Bytes sent to a peer since the link was made", byLink(links, RingReport.Link::bytesOut));
        metrics.counters("link_received_bytes", "Bytes received from a peer since the link was made",
            byLink(links, RingReport.Link::bytesIn));
    }

    /** Two members may have one name. */
    private static Map<Labels, Double> byLink(final List<RingReport.Link> links, final ToDoubleFunction<RingReport.Link> value) {
        return links.stream().filter(link -> link.roundTripUs() >= 0).collect(Collectors.toMap(
            link -> Labels.of("peer", link.node(), "network", Integer.toString(link.network())), value::applyAsDouble, Math::max));
    }

    HttpReply reply() {
        return metrics.reply();
    }
}
