// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.certification.Certifier;
import io.carillon.certification.CertifierStatistics;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.members.ServerFacts;
import io.carillon.sst.IncrementalTransfer;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.Metric;
import io.carillon.wsrep.MetricSink;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.NodeState;
import java.util.StringJoiner;

/** What the replicator knows of the status variables, names and order as Galera's. */
final class ReplicatorStatus {
    /** Version that tools compare: the replicator protocol of the Galera release whose behaviour is offered. */
    static final long PROTOCOL = 11;
    static final long GCS_PROTOCOL = 5;

    private final ReplicatorContext node;
    private final Certifier certifier;
    private final WriteSetSender sender;
    private final FlowControl flow;
    private final IncrementalTransfer missed;

    ReplicatorStatus(final ReplicatorContext node, final Certifier certifier, final WriteSetSender sender, final FlowControl flow,
        final IncrementalTransfer missed) {
        this.node = node;
        this.certifier = certifier;
        this.sender = sender;
        this.flow = flow;
        this.missed = missed;
    }

    private int serverProtocol() {
        return ServerFacts.protocolOf(node.state.members().stream().map(member -> member.info).toList());
    }

    void addTo(final MetricSink sink) {
        // Kept beyond the primary view and the connection, like the group's id.
        final boolean known = !node.groupUuid.equals(Gtid.UNDEFINED_UUID);
        sink.add(Metric.PROTOCOL_VERSION, known ? PROTOCOL : -1);
        sink.add(Metric.PROTOCOL_APPLICATION, known ? serverProtocol() : -1);
        sink.add(Metric.PROTOCOL_REPLICATOR, known ? PROTOCOL : -1);
        sink.add(Metric.PROTOCOL_GCS, known ? GCS_PROTOCOL : -1);
        sender.sendQueue().addTo(sink, Metric.LOCAL_SEND_QUEUE, Metric.LOCAL_SEND_QUEUE_MAX, Metric.LOCAL_SEND_QUEUE_MIN,
            Metric.LOCAL_SEND_QUEUE_AVG);
        flow.receiveQueue().addTo(sink, Metric.LOCAL_RECV_QUEUE, Metric.LOCAL_RECV_QUEUE_MAX, Metric.LOCAL_RECV_QUEUE_MIN,
            Metric.LOCAL_RECV_QUEUE_AVG);
        sink.add(Metric.LOCAL_CACHED_DOWNTO, node.log().endIndex() == node.log().baseIndex() ? -1 : node.log().baseSeqno() + 1);
        flow.addTo(sink, node.now());
        sink.add(Metric.CERT_DEPS_DISTANCE, certifier.statistics().dependencyDistance());
        sink.add(Metric.CERT_INDEX_SIZE, certifier.indexSize());
        sink.add(Metric.CAUSAL_READS, node.syncPoints.causalReads());
        sink.add(Metric.CERT_INTERVAL, certifier.statistics().interval());
        addMembers(sink);
        missed.addTo(sink);
        node.drains.addTo(sink);
    }

    ReplicationCounts counts(final long aborts) {
        final CertifierStatistics verdicts = certifier.statistics();
        final MemberState self = node.state.member(node.self());
        // The node's own state is undefined until its server has the data; the group knows that it takes a snapshot.
        final NodeState state = node.local.state() == NodeState.UNDEFINED && self != null && self.state() == NodeState.JOINER
            ? NodeState.JOINER : node.local.state();
        return new ReplicationCounts(state, Math.max(node.progress.stableSeqno, node.group.startSeqno()),
            node.progress.released, verdicts.certified() - verdicts.conflicts(), verdicts.conflicts(), aborts, flow.pausedNs(node.now()),
            flow.sent(), node.local.clients, self != null && self.isDonating(), node.commitLatency.histogram());
    }

    /** Starts averages and extremes anew. */
    void reset() {
        sender.sendQueue().reset();
        flow.resetAverages(node.now());
        certifier.statistics().resetAverages();
    }

    private void addMembers(final MetricSink sink) {
        final StringJoiner incoming = new StringJoiner(",");
        long weight = 0;
        for (final MemberState member : node.state.members()) {
            incoming.add(member.incoming());
            weight += member.weight();
        }
        final boolean isIn = !node.lifecycle.is(NodePhase.CLOSED) && !node.lifecycle.is(NodePhase.CONNECTING);
        // A server is synced without a view while it stands in for its former members, and while its new sidecar rejoins the group.
        final boolean servesMeanwhile = node.takeover.holds();
        sink.add(Metric.INCOMING_ADDRESSES, isIn ? incoming.toString() : servesMeanwhile ? node.local.session.incoming() : "");
        if (!isIn && !servesMeanwhile) {
            return;
        }
        // Text, these and all that follow, as with Galera.
        sink.add(Metric.CLUSTER_WEIGHT, Long.toString(node.lifecycle.primary ? weight : 0));
        sink.add(Metric.DESYNC_COUNT, Integer.toString(node.local.desyncCount()));
        sink.add(Metric.EVS_DELAYED, "");
        sink.add(Metric.EVS_EVICT_LIST, node.eviction.automatic().list());
        sink.add(Metric.EVS_REPL_LATENCY, sender.latency().toString());
        final boolean isOperational = node.lifecycle.primary || servesMeanwhile || node.local.state() != NodeState.UNDEFINED;
        sink.add(Metric.EVS_STATE, isOperational ? "OPERATIONAL" : "GATHER");
        // As views have it, and the server's table of members.
        sink.add(Metric.GCOMM_UUID, node.local.session.session().toString());
        sink.add(Metric.GMCAST_SEGMENT, Integer.toString(node.config.segment()));
    }
}
