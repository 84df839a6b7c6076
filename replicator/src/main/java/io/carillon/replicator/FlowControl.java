// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.MemberId;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.QueueFigures;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.Metric;
import io.carillon.wsrep.MetricSink;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Flow control by leases: a node whose server is behind asks all members to hold their write sets for some milliseconds
 * ({@link SlowServer}). A node that dies, hangs or is cut off therefore holds nobody longer than that.
 */
final class FlowControl {
    /** The longest lease that counts. */
    static final int LEASE_MS = SlowServer.STOP_MS;
    private static final long MS = 1_000_000L;

    private final ReplicatorContext node;
    private final SlowServer slowServer;
    private final QueueFigures receiveQueue = new QueueFigures();
    private final Map<MemberId, Long> leases = new HashMap<>();
    private boolean holding;
    private long heldSinceNs;
    private long resetNs;
    private long pausedNs;
    private long pausedSinceResetNs;
    private long sent;
    private long received;

    FlowControl(final ReplicatorContext node, final long nowNs) {
        this.node = node;
        slowServer = new SlowServer(node, nowNs);
        resetNs = nowNs;
    }

    /** A FLOW entry. */
    void flow(final MemberId from, final Control.Flow flow, final long nowNs) {
        received++;
        leases.put(from, nowNs + Math.clamp(flow.leaseMs(), 0, LEASE_MS) * MS);
        isHolding(nowNs);
        update(nowNs);
    }

    /** Members changed. */
    void view(final long nowNs) {
        leases.keySet().removeIf(id -> node.state.member(id) == null);
        update(nowNs);
    }

    /** Nobody is asked and nobody asks. */
    void clear(final long nowNs) {
        leases.clear();
        slowServer.begin();
        update(nowNs);
    }

    SlowServer slowServer() {
        return slowServer;
    }

    /** {@code backlog} write sets wait to be applied here. */
    void measure(final long backlog, final long nowNs) {
        receiveQueue.sample(backlog);
        final int leaseMs = slowServer.measure(backlog, nowNs);
        if (leaseMs != SlowServer.NO_LEASE) {
            sent++;
            node.send(new Control.Flow((int) Math.min(backlog, Integer.MAX_VALUE), leaseMs), SubmissionQueue.NOBODY);
        }
    }

    /** When {@link #measure} is wanted at the latest, or what waits may go on; {@code Long.MAX_VALUE} for never. */
    long deadlineNs(final long nowNs) {
        long deadlineNs = ifAhead(slowServer.deadlineNs(), nowNs);
        for (final long untilNs : holding ? leases.values() : List.<Long>of()) {
            deadlineNs = Math.min(deadlineNs, ifAhead(untilNs, nowNs));
        }
        return deadlineNs;
    }

    /** Nobody may have been there to act upon it. */
    private static long ifAhead(final long atNs, final long nowNs) {
        return atNs - nowNs > 0 ? atNs : Long.MAX_VALUE;
    }

    /** Tells whether own write sets must be held now. */
    boolean isHolding(final long nowNs) {
        if (!leases.isEmpty()) {
            leases.values().removeIf(until -> until - nowNs <= 0);
            update(nowNs);
        }
        return holding;
    }

    private void update(final long nowNs) {
        final boolean hold = !leases.isEmpty();
        if (hold && !holding) {
            heldSinceNs = nowNs;
        } else if (!hold && holding) {
            pausedNs += nowNs - heldSinceNs;
            pausedSinceResetNs += nowNs - Math.max(heldSinceNs, resetNs);
        }
        holding = hold;
    }

    long sent() {
        return sent;
    }

    long received() {
        return received;
    }

    /** Time held, nanoseconds. */
    long pausedNs(final long nowNs) {
        return pausedNs + (holding ? nowNs - heldSinceNs : 0);
    }

    /** Part of the time since {@link #resetAverages} that was spent held, 0 to 1. */
    double paused(final long nowNs) {
        final long held = pausedSinceResetNs + (holding ? nowNs - Math.max(heldSinceNs, resetNs) : 0);
        return nowNs <= resetNs ? 0 : (double) held / (nowNs - resetNs);
    }

    QueueFigures receiveQueue() {
        return receiveQueue;
    }

    void resetAverages(final long nowNs) {
        receiveQueue.reset();
        resetNs = nowNs;
        pausedSinceResetNs = 0;
        sent = 0;
        received = 0;
    }

    void addTo(final MetricSink sink, final long nowNs) {
        sink.add(Metric.FLOW_CONTROL_PAUSED_NS, pausedNs(nowNs));
        sink.add(Metric.FLOW_CONTROL_PAUSED, paused(nowNs));
        sink.add(Metric.FLOW_CONTROL_SENT, sent);
        sink.add(Metric.FLOW_CONTROL_RECV, received);
        sink.add(Metric.FLOW_CONTROL_ACTIVE, Boolean.toString(isHolding(nowNs)));
        sink.add(Metric.FLOW_CONTROL_REQUESTED, Boolean.toString(slowServer.asks()));
    }
}
