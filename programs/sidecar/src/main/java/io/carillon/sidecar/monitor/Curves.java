// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.replicator.ReplicationCounts;
import io.carillon.wsrep.NodeState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The last minutes of one node, a point each second.
 *
 * <p><b>Threading:</b> the monitor's thread.
 */
public final class Curves {
    static final int POINTS_MAX = 300;
    /** An engine that has stood still takes its samples in quick succession, and one commit between two of them is no rate. */
    private static final double SECONDS_MIN = 0.5;
    private static final int TREND_POINTS = 5;
    private static final int SLOWING_POINTS = 3;
    private static final double SLOWING_SHARE = 0.1;

    /**
     * One second. Rates are per second.
     *
     * @param commits of all nodes, as this node has certified them.
     * @param ownWriteSets of this node's clients.
     * @param conflicts of all nodes, as certification has found them.
     * @param aborts of this node's transactions, for write sets of other nodes.
     * @param latencyMs the mean of the own write sets; -1 if there was none.
     * @param lag in write sets; -1 if the node has no data.
     * @param heldShare of the time in which flow control has held this node's write sets back, from 0 to 1.
     * @param flowRequests by which this node has asked the others to write less.
     */
    public record Point(long timeMs, double commits, double ownWriteSets, double conflicts, double aborts, double latencyMs, long lag,
        double heldShare, double flowRequests) {
        Point later(final long byMs) {
            return new Point(timeMs + byMs, commits, ownWriteSets, conflicts, aborts, latencyMs, lag, heldShare, flowRequests);
        }
    }

    private record Entry(long atNs, long groupSeqno, Point point) {
    }

    private final Deque<Entry> entries = new ArrayDeque<>();
    private @Nullable ReplicationCounts before;
    private long beforeNs;
    /** The first seqno of the group that this sidecar has seen, and when. */
    private long firstSeqno = -1;
    private long firstNs;

    /** Both times are those at which the counts were taken. */
    void add(final ReplicationCounts now, final long nowNs, final long timeMs) {
        final ReplicationCounts then = before;
        final double seconds = (nowNs - beforeNs) / 1e9;
        if (then != null && seconds < SECONDS_MIN) {
            return;
        }
        before = now;
        beforeNs = nowNs;
        if (firstSeqno < 0) {
            firstSeqno = now.groupSeqno();
            firstNs = nowNs;
        }
        if (then == null) {
            return;
        }
        final ToDoubleFunction<ToLongFunction<ReplicationCounts>> rate =
            count -> round(Math.max(0, count.applyAsLong(now) - count.applyAsLong(then)) / seconds);
        final long own = now.latency().count() - then.latency().count();
        final double latencyMs = own == 0 ? -1 : round(1000 * (now.latency().sumSeconds() - then.latency().sumSeconds()) / own);
        entries.addLast(new Entry(nowNs, now.groupSeqno(), new Point(timeMs, rate.applyAsDouble(ReplicationCounts::commits),
            round(own / seconds), rate.applyAsDouble(ReplicationCounts::certificationConflicts),
            rate.applyAsDouble(ReplicationCounts::aborts), latencyMs, lag(now),
            round(Math.min(1, rate.applyAsDouble(ReplicationCounts::heldNs) / 1e9)), rate.applyAsDouble(ReplicationCounts::flowRequests))));
        if (entries.size() > POINTS_MAX) {
            entries.removeFirst();
        }
    }

    private static double round(final double value) {
        return Math.round(value * 1000) / 1000.0;
    }

    /** Write sets that the group has, and the server has not committed; -1 if that has no meaning. */
    static long lag(final ReplicationCounts counts) {
        return counts.released() < 0 || counts.groupSeqno() < 0 || counts.state() == NodeState.JOINER ? -1
            : Math.max(0, counts.groupSeqno() - counts.released());
    }

    /** For at least this long the oldest of those write sets has waited. */
    double lagSeconds(final ReplicationCounts counts, final long nowNs) {
        return lag(counts) <= 0 ? lag(counts) : entries.stream().filter(entry -> entry.groupSeqno > counts.released()).findFirst()
            .map(entry -> round((nowNs - entry.atNs) / 1e9)).orElse(0.0);
    }

    /** For at least this long a log that begins with {@code oldestSeqno} has all write sets. */
    long reachNs(final long oldestSeqno, final long nowNs) {
        return firstSeqno >= 0 && oldestSeqno <= firstSeqno + 1 ? nowNs - firstNs : 0;
    }

    /** When the lag will be gone at its recent pace; -1 if it does not shrink. */
    long secondsToCatchUp(final long lag, final long nowNs) {
        return entries.reversed().stream().limit(TREND_POINTS).filter(entry -> entry.point.lag > lag).reduce((newer, older) -> older)
            .map(entry -> (long) Math.ceil(lag * ((nowNs - entry.atNs) / 1e9) / (entry.point.lag - lag))).orElse(-1L);
    }

    /** Whether this node has asked the others to wait in each of the last seconds, and for a noticeable time. */
    boolean slowsWriters() {
        return entries.reversed().stream().limit(SLOWING_POINTS)
            .filter(entry -> entry.point.flowRequests > 0 && entry.point.heldShare >= SLOWING_SHARE).count() == SLOWING_POINTS;
    }

    /** At most the last {@code count} points, oldest first. */
    List<Point> last(final int count) {
        return entries.stream().skip(Math.max(0, entries.size() - (long) count)).map(Entry::point).toList();
    }
}
