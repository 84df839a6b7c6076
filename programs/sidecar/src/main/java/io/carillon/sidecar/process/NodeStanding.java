// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.group.message.Obstacle;
import io.carillon.group.node.GroupNode;
import io.carillon.mysql.ipc.ServerHealth;
import io.carillon.replicator.Replicator;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.node.Node;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.NodeState;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node's place in its cluster, as far as its health checks depend on it.
 *
 * @param isActive whether it is in a primary view, and its server gets write sets.
 * @param view the cluster as the node sees it.
 * @param isInSync whether it has caught up, and has at most given a snapshot or been desynced since.
 * @param missingVoters for whom it waits, if it has no majority.
 * @param stoppedBecause why it has left the cluster for good; empty if it has not.
 * @param obstacle why it must get no clients, where missing voters do not explain it; else empty.
 * @param hasTooFewVoters whether it rejects writes because of {@code carillon.min_voters}.
 * @param isLogging whether its server has failed at a write set, and it is still a member.
 */
record NodeStanding(boolean isActive, NodeState state, ClusterView view, boolean isInSync, List<String> missingVoters,
    String stoppedBecause, String obstacle, boolean hasTooFewVoters, boolean isLogging) {
    static final String TOO_FEW_VOTERS = "Fewer members vote than carillon.min_voters, so writes are rejected.";

    static NodeStanding of(final Node node) {
        final Replicator replicator = node.replicator();
        final ClusterView view = replicator.view();
        final boolean isInSync = replicator.members().stream()
            .anyMatch(member -> member.id().equals(node.group().self()) && member.inSyncSince() >= 0);
        return new NodeStanding(replicator.isPrimary(), replicator.state(), view, isInSync,
            view.isPrimary() ? List.of() : node.group().missingVoters(), replicator.stoppedBecause(),
            obstacleOf(node.group()), replicator.hasTooFewVoters(), node.member().isLogging());
    }

    private static String obstacleOf(final GroupNode group) {
        final Obstacle obstacle = group.obstacle();
        final String text = Objects.requireNonNullElse(group.waitsFor(), "");
        return obstacle != null && obstacle.kind() == Obstacle.Kind.AWAITED && text.equals(obstacle.text()) ? "" : text;
    }

    /**
     * A sidecar that was started after its server had left the cluster learns that only from the server. A node that still logs is live,
     * because a restart would replace its data before an operator has chosen.
     */
    @Nullable String whyStopped(final ServerHealth server) {
        if (isLogging) {
            return null;
        }
        return stoppedBecause.isEmpty() && server.hasLeft() ? "The node has left the cluster: the server's log says why." : whyStopped();
    }

    private @Nullable String whyStopped() {
        return stoppedBecause.isEmpty() ? null
            : (isLogging ? "The server has stopped, and the node only logs: " : "The node has left the cluster: ") + stoppedBecause + ".";
    }

    /** A donor stays ready: if it did not, each joiner would take a second node out of service. */
    @Nullable String whyUnready(final ServerHealth server, final boolean mayBeReadOnly) {
        final String outside = whyNotInSync();
        final ClusterMember self = view.self();
        if (outside != null) {
            return outside;
        }
        if (!server.accepts()) {
            return "The server starts or stops.";
        }
        if (!server.replicates()) {
            return NodeHealth.UNREPLICATED;
        }
        if (server.isOffline()) {
            return "The server admits only administrators (offline_mode).";
        }
        if (server.rejectsQueries()) {
            return "The server rejects queries (wsrep_reject_queries).";
        }
        if (state == NodeState.DONOR && server.rejectsQueriesAsDonor()) {
            return "The server rejects queries while it is a donor (wsrep_sst_donor_rejects_queries).";
        }
        if (!server.isReady()) {
            return "The server is not ready (wsrep_ready).";
        }
        if (self != null && self.isDraining()) {
            return "The node is draining.";
        }
        return mayBeReadOnly ? null : whyNoWrites(server);
    }

    @Nullable String whyNoWrites(final ServerHealth server) {
        return server.isReadOnly() ? "The server is read-only." : hasTooFewVoters ? TOO_FEW_VOTERS : null;
    }

    private @Nullable String whyNotInSync() {
        if (!stoppedBecause.isEmpty()) {
            return whyStopped();
        }
        if (!obstacle.isEmpty()) {
            return "The node waits: " + obstacle + ".";
        }
        if (!view.isPrimary()) {
            return missingVoters.isEmpty() ? "The node has no majority, and waits for a primary view."
                : "The node has no majority, and waits for the voting members " + String.join(", ", missingVoters) + ".";
        }
        final ClusterMember self = view.self();
        return switch (state == NodeState.UNDEFINED && self != null && self.state() == NodeState.JOINER ? NodeState.JOINER : state) {
            case SYNCED, DONOR -> null;
            case JOINER -> "The node receives a snapshot.";
            case JOINED -> isInSync ? null : self != null && self.comment().equals(MemberState.comment(state, true))
                ? "The server applies write sets too slowly, and is too far behind." : "The node catches up.";
            case UNDEFINED, ERROR -> "The node joins the cluster.";
        };
    }

    @Nullable String whyNotWriter() {
        final ClusterMember self = view.self();
        final String writer = view.presentWriter();
        return self != null && self.id().equals(writer) ? null
            : writer.isEmpty() ? "No node is the writer now." : "Another node is the writer.";
    }
}
