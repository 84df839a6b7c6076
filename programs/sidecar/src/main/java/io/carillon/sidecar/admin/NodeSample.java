// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import io.carillon.group.AbsentPeer;
import io.carillon.group.RingReport;
import io.carillon.replicator.FailedServer;
import io.carillon.replicator.ReplicationCounts;
import io.carillon.wsrep.ClusterView;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All that the engine knows for operators, at one moment.
 *
 * @param otherGroupsNode a node of another cluster with this cluster's name that has called lately; empty if none has.
 * @param stoppedBecause why the node has left the cluster for good; empty if it has not.
 * @param progress of the members, by their ids.
 * @param conflicts null for an arbitrator.
 * @param certificateExpiry null if links are not encrypted.
 * @param settings the options that should be the same on all nodes.
 */
public record NodeSample(NodeStatus status, ClusterView view, RingReport ring, List<AbsentPeer> absent, String otherGroupsNode,
    String stoppedBecause, List<FailedServer> failures, ReplicationCounts counts, Map<String, MemberProgress> progress,
    @Nullable ConflictsStatus conflicts, Log log, @Nullable Instant certificateExpiry, Map<String, String> settings) {
    /**
     * What the order says of a member's progress.
     *
     * @param released the last seqno that it has announced as committed; -1 if none.
     * @param donorId who gives it a snapshot.
     */
    public record MemberProgress(long released, String donorId) {
    }

    /**
     * The node's log of write sets.
     *
     * @param directory the node's state directory.
     * @param location where the files are: there, or in the data directory.
     * @param reachNs for at least this long it has all write sets.
     */
    public record Log(Path directory, Path location, boolean isDiskAlmostFull, long reachNs) {
    }

    /** False before the node has joined, and after it has left. Its last view is outdated then. */
    public boolean isInGroup() {
        return !ring.state().equals("CLOSED") && stoppedBecause.isEmpty();
    }

    public boolean isPrimary() {
        return status.primary();
    }
}
