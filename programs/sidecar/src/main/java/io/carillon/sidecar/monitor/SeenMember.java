// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.group.RingReport;
import io.carillon.replicator.members.MemberState;
import io.carillon.sidecar.admin.NodeNotices;
import io.carillon.sidecar.admin.ServerCondition;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.NodeState;
import org.jspecify.annotations.Nullable;

/**
 * A member of the ring's view, from all that is known of it.
 *
 * @param ordered what the order says of it; null without a majority.
 * @param answer what it says of itself.
 * @param announcedLag by the position that it has last announced; -1 if there is none.
 * @param wasLocked whether its last pulse has said that its server is locked.
 */
record SeenMember(RingReport.Member ring, @Nullable ClusterMember ordered, PeerReports.Answer answer, long announcedLag,
    boolean wasLocked) {
    private static final long SILENCE_MS = 1000;

    @Nullable MemberReport report() {
        return answer.report();
    }

    long clockOffsetMs() {
        return answer.clockOffsetMs();
    }

    /** The ring keeps a member that hangs in the view for some seconds. One whose report is only late still sends the ring's packets. */
    boolean isSilent() {
        return answer.isLate() && (ring.silentMs() < 0 || ring.silentMs() >= SILENCE_MS);
    }

    String name() {
        return ring.name();
    }

    boolean isArbitrator() {
        final MemberReport report = report();
        return report != null ? report.server() == ServerCondition.NONE : ordered != null && ordered.comment().equals("Arbitrator");
    }

    boolean is(final NodeState state) {
        return ordered != null && ordered.state() == state && !isArbitrator();
    }

    boolean isTooSlow() {
        return ordered != null && ordered.comment().equals(MemberState.comment(NodeState.JOINED, true));
    }

    ServerCondition server() {
        final MemberReport report = report();
        return report != null ? report.server() : isArbitrator() ? ServerCondition.NONE
            : ordered != null && ordered.isReadOnly() && !wasLocked ? ServerCondition.READ_ONLY : ServerCondition.RUNNING;
    }

    NodeNotices notices() {
        final MemberReport report = report();
        return report != null ? report.notices() : NodeNotices.NONE;
    }

    /** Whether writes at its server wait for a backup's lock. */
    boolean isLocked() {
        return report() != null ? notices().lock() != NodeNotices.Lock.NONE : wasLocked;
    }

    boolean isStalled() {
        return notices().stall().failsHealthChecks();
    }

    boolean isDraining() {
        return ordered != null && ordered.isDraining();
    }

    boolean isLost() {
        return ordered != null && ordered.isLost();
    }

    /** Whether its server could take the cluster's writes, at least when it has caught up. */
    boolean isSpare() {
        return server() == ServerCondition.RUNNING && !isLost() && !isSilent() && !isStalled()
            && (is(NodeState.SYNCED) || is(NodeState.DONOR) || is(NodeState.JOINED));
    }

    boolean takesWrites() {
        return isSpare() && !is(NodeState.JOINED);
    }

    long lag() {
        final MemberReport report = report();
        return report != null ? report.lag() : announcedLag;
    }

    /** Galera's word for its state, unless the server is in a condition that this word would hide. */
    String state() {
        final MemberReport report = report();
        if (isSilent()) {
            return "No answer";
        }
        if (report != null && !report.stoppedBecause().isEmpty()) {
            return NodeState.ERROR.comment();
        }
        return switch (server()) {
            case NONE -> "Arbitrator";
            case ABSENT -> "Server down";
            case HUNG -> "Server hangs";
            case UNREPLICATED -> "Not replicating";
            case OFFLINE, REJECTING -> "Rejecting";
            case STARTING, READ_ONLY, RUNNING -> ordered == null ? "Waiting" : isStalled() ? "Stalled" : isTooSlow() ? "Too slow"
                : is(NodeState.JOINER) || is(NodeState.UNDEFINED) ? "Joining" : isLost() && report == null ? "Server lost"
                : isLocked() && is(NodeState.SYNCED) ? "Locked"
                : server() == ServerCondition.READ_ONLY && is(NodeState.SYNCED) ? "Read-only" : ordered.state().comment();
        };
    }
}
