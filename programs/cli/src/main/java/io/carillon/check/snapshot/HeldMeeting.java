// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.snapshot;

import io.carillon.check.report.Findings;
import io.carillon.sql.Nodes;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import io.carillon.sql.StepFailure.Kind;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Asks each node's provider to hold its commits, and moves all holds to the highest of their seqnos. Each node then reads and ends its
 * hold without waiting for the others. A provider breaks a hold by itself when it lasts too long.
 */
final class HeldMeeting implements Meeting {
    /** The provider does not know the request, the account lacks the privilege, or the variable is read-only. */
    private static final Set<Integer> REFUSALS = Set.of(1210, 1227, 1231, 1238);
    /** How long a node may take to reach the seqno while no commit waits for it. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration POLL_PERIOD = Duration.ofNanos(500_000);

    /** A node cannot hold at all. */
    static final class Refused extends RuntimeException {
        Refused(final String message) {
            super(message);
        }
    }

    /** The status variable wsrep_hold. */
    private record Hold(long id, String state, long seqno) {
        static Hold of(final Map<String, String> status) {
            final String[] words = status.getOrDefault("wsrep_hold", "0 none -1").split(" ");
            return new Hold(Long.parseLong(words[0]), words[1], Long.parseLong(words[2]));
        }
    }

    private final Nodes nodes;
    private final Duration maxPause;
    private final Findings findings;
    private long lastPauseNs;

    HeldMeeting(final Nodes nodes, final Duration maxPause, final Findings findings) {
        this.nodes = nodes;
        this.maxPause = maxPause;
        this.findings = findings;
    }

    /** How long commits may have waited for the latest hold. */
    Duration lastPause() {
        return Duration.ofNanos(lastPauseNs);
    }

    @Override
    public <T> Readings<T> read(final Nodes.Read<T> read) throws StepFailure, InterruptedException {
        final long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        final Set<Server> holding = ConcurrentHashMap.newKeySet();
        final long beganNs = System.nanoTime();
        try {
            final long seqno = Collections.max(nodes.read(node -> begin(node, id, holding)).values());
            final Map<Server, T> values = nodes.read(node -> {
                moveTo(node, id, seqno);
                final T value = read.on(node);
                end(node, id, holding);
                require(node, node.status(), new Hold(id, "ended", seqno));
                return value;
            });
            return new Readings<>(seqno, values);
        } catch (final StepFailure failure) {
            try {
                nodes.forEach(node -> end(node, id, holding));
            } catch (final StepFailure unreachable) {
                failure.addSuppressed(unreachable); // that node's provider breaks the hold at its deadline
            }
            if (REFUSALS.contains(failure.errorCode())) {
                throw new Refused(failure.getMessage() == null ? "" : failure.getMessage());
            }
            throw failure;
        } finally {
            lastPauseNs = Math.min(System.nanoTime() - beganNs, maxPause.toNanos());
            findings.paused(TimeUnit.NANOSECONDS.toMillis(lastPauseNs));
        }
    }

    /** Returns the seqno at which the node will stop. */
    private long begin(final Server node, final long id, final Set<Server> holding) throws StepFailure {
        node.tellProvider("begin " + id + " " + maxPause.toMillis());
        holding.add(node);
        final Map<String, String> status = node.status();
        if (status.containsKey("wsrep_open_ddl")) {
            throw new StepFailure(Kind.BEHIND, node, "the node still runs the DDL statement with seqno " + status.get("wsrep_open_ddl"));
        }
        final Hold hold = Hold.of(status);
        if (hold.id() != id) {
            throw new StepFailure(Kind.NO_COMMON_SEQNO, node, "another check holds the node's commits");
        }
        return hold.seqno();
    }

    private void moveTo(final Server node, final long id, final long seqno) throws StepFailure {
        node.tellProvider("move " + id + " " + seqno);
        final long beganNs = System.nanoTime();
        for (Map<String, String> status = node.status(); Meeting.lastCommitted(status) < seqno; status = node.status()) {
            require(node, status, new Hold(id, "held", seqno));
            if (System.nanoTime() - beganNs > PATIENCE.toNanos()) {
                throw new StepFailure(Kind.BEHIND, node, "the node does not reach seqno " + seqno);
            }
            LockSupport.parkNanos(POLL_PERIOD.toNanos());
        }
    }

    private static void end(final Server node, final long id, final Set<Server> holding) throws StepFailure {
        if (holding.remove(node)) {
            node.tellProvider("end " + id);
        }
    }

    private void require(final Server node, final Map<String, String> status, final Hold expected) throws StepFailure {
        if (!Hold.of(status).equals(expected)) {
            throw new StepFailure(Kind.NO_COMMON_SEQNO, node, "the node did not reach the others' seqno and read there within "
                + maxPause.toMillis() + " ms. Raise --max-pause, or run the check under less load");
        }
    }
}
