// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.MemberId;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.NodeState;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The servers that have stopped at a write set, this node's among them (docs/internals/replication.md, "A server fails").
 *
 * <p>The sidecar of such a server stays a voter until enough other servers have the write set. If it left at once, a failure of most
 * servers would leave the origin with the only copy of each further commit.
 */
final class ServerFailures {
    private static final Logger LOG = LoggerFactory.getLogger(ServerFailures.class);
    /** A node that has left may never return, and status must not name it for ever. */
    private static final long REMEMBERED_NS = 3_600_000_000_000L;

    private record Report(String name, Control.Failed failure, long heardNs) {
    }

    private final ReplicatorContext node;
    private final Map<UUID, Report> bySession = new LinkedHashMap<>();
    private Control.@Nullable Failed own;
    private boolean isSaid;
    /** The failed servers have been the majority. Stopping some of them, as an operator does to choose, must not end that. */
    private boolean wereMajority;

    ServerFailures(final ReplicatorContext node) {
        this.node = node;
    }

    /** The node connects. */
    void begin() {
        own = null;
        wereMajority = false;
        bySession.clear();
    }

    /** Null unless this node's server has stopped at a write set. */
    Control.@Nullable Failed own() {
        return own;
    }

    /**
     * This node's server does not have the group's data from {@code seqno} on.
     *
     * @param keepsPosition whether the server's next start may continue from the position that it finds.
     * @param hasStopped whether the server knows of its failure.
     */
    void fail(final long seqno, final String reason, final boolean keepsPosition, final boolean hasStopped) {
        if (!keepsPosition) {
            node.saved.corrupt();
            node.progress.position = Gtid.UNDEFINED;
        }
        if (own != null || !node.lifecycle.stoppedBecause.isEmpty()) {
            return;
        }
        own = Control.Failed.of(seqno, reason);
        isSaid = false;
        node.lifecycle.stoppedBecause = own.reason();
        node.local.show(NodeState.ERROR, NodeState.ERROR.comment());
        if (node.lifecycle.is(NodePhase.FEEDING) && node.state.protocol() >= Control.Failed.SINCE) {
            node.lifecycle.enter(NodePhase.LOGGING, own.reason());
            node.local.be(NodeState.ERROR, 0);
        }
        if (!hasStopped) {
            node.application.onInconsistent(own.reason());
        }
    }

    /** The failure of {@code from} is stable. */
    void ordered(final MemberId from, final Control.Failed failure) {
        final MemberState member = node.state.member(from);
        if (member == null) {
            return;
        }
        node.state.correct(from, new Control.StateIs(NodeState.ERROR, 0));
        final boolean isNews = bySession.put(member.session(), new Report(member.name(), failure, node.now())) == null;
        if (isNews && !from.equals(node.self())) {
            LOG.warn("The server of {} has stopped: {}", member.name(), failure.reason());
        } else if (isNews && node.local.isStockMySql()) {
            node.group.renew(); // The server may hold a turn for DDL, which only it or a view can end.
        }
        if (!wereMajority && 2 * servers(this::hasFailed) > servers(any -> true)) {
            wereMajority = true;
            LOG.error("Most servers could not apply write set {}. They keep their data, and their sidecars go on logging. 'carillon status'"
                + " shows the choices", failure.seqno());
        }
    }

    /** A view is stable, or the ring has not taken the report. Members that have entered since do not know the reason. */
    void sayAgain() {
        isSaid = false;
    }

    /** Tells whether a failed member waits to hear that this node's server has committed more than {@code told}. */
    boolean awaitPosition(final long told) {
        return !bySession.isEmpty() && bySession.values().stream().map(report -> report.failure.seqno())
            .anyMatch(seqno -> told < seqno && seqno <= node.progress.released);
    }

    /** A pass of the engine ends. Tells whether the node is to leave now. */
    boolean step() {
        if (!bySession.isEmpty()) {
            bySession.entrySet().removeIf(entry -> isOver(entry.getKey(), entry.getValue()));
            wereMajority &= servers(this::hasFailed) > 0;
        }
        if (own == null || node.lifecycle.isDeparting()) {
            return false;
        }
        if (!node.lifecycle.is(NodePhase.LOGGING) || node.state.protocol() < Control.Failed.SINCE || node.logIsAlmostFull) {
            return true;
        }
        if (node.lifecycle.primary && !isSaid) {
            isSaid = true;
            node.send(own, SubmissionQueue.NOBODY);
        }
        final MemberState self = node.state.member(node.self());
        return node.lifecycle.primary && self != null && hasFailed(self) && isWidelyApplied(own.seqno());
    }

    private boolean isOver(final UUID session, final Report report) {
        return !isMember(session) && (servers(member -> member.name().equals(report.name)) > 0
            || node.now() - report.heardNs >= REMEMBERED_NS);
    }

    private boolean isMember(final UUID session) {
        return servers(member -> member.session().equals(session)) > 0;
    }

    private boolean hasFailed(final MemberState member) {
        return bySession.containsKey(member.session());
    }

    /** A server that runs a long statement has released its seqno, and may still fail. */
    private boolean isWidelyApplied(final long seqno) {
        final long applied = servers(member -> member.hasData() && member.released() >= seqno && !node.ddl.mayRun(member));
        return 2 * applied >= servers(any -> true) + (wereMajority ? 1 : 0);
    }

    private long servers(final Predicate<MemberState> condition) {
        return node.state.members().stream().filter(MemberState::hasServer).filter(condition).count();
    }

    /** By name. This node's own failure counts before it is ordered, and after the node has left. */
    List<FailedServer> all() {
        final Map<UUID, Report> known = new LinkedHashMap<>(node.lifecycle.isDeparting() ? Map.of() : bySession);
        if (own != null) {
            known.put(node.local.session.session(), new Report(node.local.session.name(), own, node.now()));
        }
        final boolean isOpen = !node.lifecycle.isDeparting() && (wereMajority || servers(MemberState::hasData) == 0);
        return known.entrySet().stream().map(entry -> new FailedServer(entry.getValue().name, entry.getValue().failure.seqno(),
            entry.getValue().failure.reason(), isOpen && isMember(entry.getKey()),
            entry.getKey().equals(node.local.session.session()) && node.data.keptUpTo().isPresent()))
            .sorted(Comparator.comparing(FailedServer::name)).toList();
    }
}
