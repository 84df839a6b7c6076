// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.group.RingReport;
import io.carillon.replicator.loss.LossReport;
import io.carillon.sidecar.admin.ConflictsStatus;
import io.carillon.sidecar.admin.NodeNotices;
import io.carillon.sidecar.admin.NodeSample;
import io.carillon.sidecar.admin.ServerCondition;
import io.carillon.sidecar.scrub.ScrubState;
import io.carillon.sidecar.trust.SecurityReport;
import io.carillon.wsrep.SessionGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What only a member itself knows, and tells the others as JSON when they ask. A number that is not known is -1.
 *
 * @param stoppedBecause why it has left the cluster for good; empty if it has not.
 * @param hasEndpoint whether an endpoint is connected to its sidecar.
 * @param otherGroupsNode a node of another cluster with this cluster's name that has called it lately; empty if none has.
 * @param curve its last point, or all its points if those were asked for.
 */
record MemberReport(String version, ServerCondition server, String stoppedBecause, long lag, double lagSeconds,
    boolean slowsWriters, Disks disks, long certificateExpiryMs, List<LossReport> losses, String otherGroupsNode, List<Overview.Link> links,
    TransferWatch.Figures transfer, boolean hasEndpoint, List<SessionGroup> sessions, List<ConflictsStatus.Conflict> conflicts,
    Map<String, String> settings, List<Curves.Point> curve, NodeNotices notices, ScrubState scrub, SecurityReport security) {
    /** The file systems of its log and of its data. */
    record Disks(String logDirectory, long logFreeBytes, boolean isLogAlmostFull, long logReachSeconds, String dataDirectory,
        long dataFreeBytes, long dataTotalBytes) {
        static Disks of(final NodeSample.Log log, final long watchedReachNs, final @Nullable Path data) {
            return new Disks(log.location().toString(), log.location().toFile().getUsableSpace(), log.isDiskAlmostFull(),
                TimeUnit.NANOSECONDS.toSeconds(Math.max(log.reachNs(), watchedReachNs)), data == null ? "" : data.toString(),
                data == null ? -1 : data.toFile().getUsableSpace(), data == null ? -1 : data.toFile().getTotalSpace());
        }
    }

    /** The links of the node that has made {@code ring}. */
    static List<Overview.Link> linksOf(final RingReport ring) {
        return ring.links().stream().filter(link -> !link.state().equals("BEING_MADE")).map(link -> new Overview.Link(ring.node(),
            link.node(), link.network(), link.address(), link.state().toLowerCase(Locale.ROOT), link.roundTripUs(),
            ring.faults().stream().filter(fault -> fault.node().equals(link.node()) && fault.network() == link.network())
                .map(RingReport.Fault::why).reduce("", (earlier, later) -> later))).toList();
    }
}
