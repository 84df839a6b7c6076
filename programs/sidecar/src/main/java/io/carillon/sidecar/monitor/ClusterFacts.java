// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.group.RingReport;
import io.carillon.sidecar.admin.DdlStatus;
import io.carillon.sidecar.admin.NodeSample;
import io.carillon.sidecar.backup.BackupState;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.NodeState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What one node knows of its cluster at one moment, and what follows from that for writes. */
record ClusterFacts(NodeSample sample, List<SeenMember> members, List<MissingMember> missing, Map<String, BackupState> backups,
    long timeMs) {
    /** Both maps are by the members' ids, and {@code locked} has the ids of those whose pulse tells of a lock. */
    static ClusterFacts of(final NodeSample sample, final MemberReport own, final Map<String, PeerReports.Answer> answers,
        final Set<String> locked, final Map<String, BackupState> backups, final long timeMs) {
        final RingReport ring = sample.ring();
        final PeerReports.Answer itself = new PeerReports.Answer(own, 0, false);
        if (!sample.isInGroup() || ring.members().isEmpty()) {
            final RingReport.Member self = new RingReport.Member(ring.id(), ring.node(), 0, true, false, true, 0, 0, 0, 0, 0);
            return new ClusterFacts(sample, List.of(new SeenMember(self, null, itself, -1, false)), MissingMember.of(sample), backups,
                timeMs);
        }
        final List<SeenMember> members = new ArrayList<>();
        for (final RingReport.Member member : ring.members()) {
            final PeerReports.Answer answer = member.self() ? itself : answers.getOrDefault(member.id(), PeerReports.Answer.NO_REPORT);
            final NodeSample.MemberProgress progress = sample.progress().get(member.id());
            final ClusterMember ordered = !sample.isPrimary() ? null
                : sample.view().members().stream().filter(one -> one.id().equals(member.id())).findAny().orElse(null);
            members.add(new SeenMember(member, ordered, answer, ordered == null || progress == null || progress.released() < 0 ? -1
                : Math.max(0, sample.counts().groupSeqno() - progress.released()), locked.contains(member.id())));
        }
        members.sort(Comparator.comparing(SeenMember::name));
        return new ClusterFacts(sample, members, MissingMember.of(sample), backups, timeMs);
    }

    /** A statement that lets no other write pass on any node. */
    Optional<DdlStatus> blockingDdl() {
        return sample.status().ddl().stream().filter(ddl -> ddl.nodes().stream().allMatch(node -> node.state().equals("blocking")))
            .findFirst();
    }

    /** The locked server at which clients wait: the writer, the one whose term has yet to end, or any if no other takes writes. */
    Optional<SeenMember> blockingLock() {
        final List<SeenMember> writable = members.stream().filter(SeenMember::takesWrites).toList();
        final List<String> writers = List.of(sample.view().writer(), sample.view().term().holder());
        return members.stream().filter(member -> member.isLocked() && writers.contains(member.ring().id())).findFirst()
            .or(() -> writable.stream().allMatch(SeenMember::isLocked) ? writable.stream().findFirst() : Optional.empty());
    }

    /** Without endpoints a drain turns no client away. */
    private boolean areEndpointsDrained() {
        return sample.view().members().stream().anyMatch(member -> !member.endpoint().isEmpty())
            && members.stream().filter(SeenMember::takesWrites).allMatch(SeenMember::isDraining);
    }

    private boolean hasWritableServer() {
        return sample.isPrimary() && !hasTooFewVoters() && members.stream().anyMatch(SeenMember::takesWrites);
    }

    long voters() {
        return members.stream().filter(member -> member.ring().weight() > 0).count();
    }

    long joinersWithoutVote() {
        return members.stream()
            .filter(member -> member.ring().weight() == 0 && (member.is(NodeState.JOINER) || member.is(NodeState.UNDEFINED))).count();
    }

    /** {@code carillon.min_voters} of this node. */
    int minVoters() {
        return Integer.parseInt(sample.settings().getOrDefault("carillon.min_voters", "1"));
    }

    boolean hasTooFewVoters() {
        return sample.isPrimary() && voters() < minVoters();
    }

    boolean takesWrites() {
        return hasWritableServer() && blockingDdl().isEmpty() && blockingLock().isEmpty() && !areEndpointsDrained();
    }

    /** A majority must remain, and a server that takes writes. */
    int failuresSurvived() {
        if (!hasWritableServer()) {
            return 0;
        }
        final int all = members.stream().mapToInt(member -> member.ring().weight()).sum();
        final int failures = failuresWithMajority(members.stream().filter(member -> !member.isSilent())
            .map(member -> member.ring().weight()).toList(), all);
        return (int) Math.min(Math.min(failures, voters() - minVoters()), members.stream().filter(SeenMember::isSpare).count() - 1);
    }

    /** How many of the members with these weights may fail at once, the heaviest first, so that more than half of {@code all} remain. */
    static int failuresWithMajority(final List<Integer> weights, final int all) {
        int left = weights.stream().mapToInt(Integer::intValue).sum();
        int failures = 0;
        for (final int weight : weights.stream().sorted(Comparator.reverseOrder()).toList()) {
            left -= weight;
            if (2 * left <= all) {
                break;
            }
            failures++;
        }
        return failures;
    }

    /** Without a majority a node cannot know whether others have one, so it speaks only of itself. */
    String sentence() {
        final String node = sample.status().node();
        if (!sample.isInGroup()) {
            return node + " is not in the cluster, and takes no writes.";
        }
        if (!sample.isPrimary()) {
            return node + " has no majority, and takes no writes.";
        }
        if (!sample.status().obstacle().isEmpty() && hasWritableServer()) {
            return node + " is in a second cluster, and fails its health checks; its direct clients can still write.";
        }
        if (hasTooFewVoters()) {
            return "The cluster has a majority, but too few voting members to take writes.";
        }
        if (!hasWritableServer()) {
            return "The cluster has a majority, but no server that takes writes.";
        }
        if (areEndpointsDrained()) {
            return "The cluster has a majority, but endpoints have no server for writes.";
        }
        final int failures = failuresSurvived();
        final String survives = failures == 0 ? "survives no further failure."
            : "survives " + failures + " more " + (failures == 1 ? "failure." : "failures.");
        final Optional<SeenMember> locked = blockingLock();
        if (locked.isPresent()) {
            return "Writes wait for a lock on " + locked.get().name() + "; the cluster " + survives;
        }
        return (!takesWrites() ? "All writes wait for a DDL statement; the cluster " : failures == 0 ? "The cluster takes writes, but "
            : "The cluster takes writes, and ") + survives;
    }

    /** Who gives {@code joiner} a snapshot. */
    Optional<SeenMember> donorOf(final SeenMember joiner) {
        final NodeSample.MemberProgress progress = sample.progress().get(joiner.ring().id());
        return members.stream().filter(member -> progress != null && member.ring().id().equals(progress.donorId())).findAny();
    }
}
