// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.programs;

import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.link.ServerLinks;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.NodeState;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the endpoint's {@link ProgramHistory} up to date. DDL is ordered like every write set, so a catalog that was read after a server
 * had applied seqno n serves all sessions that have seen nothing beyond n. One read at a time goes to a server, for all sessions that wait.
 *
 * <p><b>Threading:</b> any thread; answers come on the caller's event loop.
 */
public final class ProgramCatalogs {
    private static final Logger LOG = LoggerFactory.getLogger(ProgramCatalogs.class);
    /** Reads that nobody waits for take at most one part in so many of the time. */
    private static final int PACE = 10;
    private static final long PAUSE_MAX_NS = TimeUnit.SECONDS.toNanos(10);

    /** The history, which has all DDL up to {@code seqno} of the cluster with that UUID. */
    private record Known(ProgramHistory history, @Nullable UUID cluster, long seqno) {
    }

    private static final class Waiter {
        final long seqno;
        final EventLoop loop;
        final Consumer<@Nullable ProgramHistory> told;
        @Nullable ScheduledFuture<?> patience;

        Waiter(final long seqno, final EventLoop loop, final Consumer<@Nullable ProgramHistory> told) {
            this.seqno = seqno;
            this.loop = loop;
            this.told = told;
        }
    }

    /** What is known of one server, and who waits for it. */
    private static final class Source {
        /** As of its latest use, since its endpoint may have started later than its server. */
        ClusterMember member;
        /** Those who came after the running read had begun. */
        final List<Waiter> next = new ArrayList<>();
        List<Waiter> served = new ArrayList<>();
        @Nullable ServerScan scan;
        /** {@link ProgramCatalogs#changes} at the last read. */
        int changes = -1;
        boolean isReading;
        long wantedSeqno = -1;
        long pausesUntilNs = System.nanoTime();

        Source(final ClusterMember member) {
            this.member = member;
        }
    }

    private final ClusterSource cluster;
    private final ServerLinks links;
    private final String user;
    private final Map<UUID, Source> sources = new HashMap<>();
    private volatile Known known = new Known(ProgramHistory.EMPTY, null, -1);
    private volatile long definedSeqno = -1;
    /** How many reads have found new DDL. */
    private int changes;
    private String lastTrouble = "";

    public ProgramCatalogs(final ClusterSource cluster, final ServerLinks links, final String user) {
        this.cluster = cluster;
        this.links = links;
        this.user = user;
    }

    /** As of the last read, which is about a second behind the cluster at most; empty before the first read. */
    public ProgramHistory latest() {
        return known.history;
    }

    /** Tells whether {@link #latest} has been read, and has every program that was defined through this endpoint. */
    public boolean isCurrent() {
        final Known now = known;
        return now.cluster != null && now.seqno >= definedSeqno;
    }

    /** The history if it has all DDL up to {@code seqno}; else null. */
    public @Nullable ProgramHistory covering(final long seqno) {
        final Known now = known;
        return seqno >= 0 && now.seqno >= seqno && Objects.equals(now.cluster, cluster.view().history()) ? now.history : null;
    }

    /**
     * Gives {@code told} a history that has all DDL up to {@code seqno}: at once if that is known, else after a read at {@code member}'s
     * server. It gets null if the read fails or takes more than {@code patienceMs}.
     */
    public void read(final long seqno, final ClusterMember member, final EventLoop loop, final long patienceMs,
        final Consumer<@Nullable ProgramHistory> told) {
        final ProgramHistory history = covering(seqno);
        if (history != null) {
            told.accept(history);
            return;
        }
        final Waiter waiter = new Waiter(seqno, loop, told);
        waiter.patience = loop.schedule(() -> giveUp(waiter), patienceMs, TimeUnit.MILLISECONDS);
        await(waiter, member);
    }

    private synchronized void await(final Waiter waiter, final ClusterMember member) {
        final Source source = source(member);
        source.next.add(waiter);
        source.wantedSeqno = Math.max(source.wantedSeqno, waiter.seqno);
        if (!source.isReading) {
            begin(source, waiter.loop, true);
        }
    }

    private synchronized void giveUp(final Waiter waiter) {
        for (final Source source : sources.values()) {
            if (source.next.remove(waiter) || source.served.remove(waiter)) {
                tell(waiter, null);
            }
        }
    }

    /** Begins a read that sessions will soon wait for, unless the history has {@code seqno} or a read is running at that server. */
    public synchronized void readAhead(final long seqno, final ClusterMember member, final EventLoop loop) {
        final Source source = source(member);
        if (seqno >= 0 && covering(seqno) == null && !source.isReading) {
            source.wantedSeqno = Math.max(seqno, cluster.certified());
            begin(source, loop, true);
        }
    }

    /** A client of this endpoint has defined a program, as write set {@code seqno} at most. */
    public synchronized void defined(final long seqno, final ClusterMember member, final EventLoop loop) {
        definedSeqno = Math.max(definedSeqno, seqno);
        if (isDue(source(member))) {
            readAhead(seqno, member, loop);
        }
    }

    /**
     * To be called every second. Follows the cluster's DDL at {@code nearest}, and after a change scans the other servers once, so that
     * a failover to any of them needs only its counters.
     */
    public synchronized void refresh(final ClusterMember nearest, final EventLoop loop) {
        final ClusterView view = cluster.view();
        sources.values().removeIf(source -> !source.isReading
            && view.members().stream().noneMatch(member -> member.session().equals(source.member.session())));
        final Source first = source(nearest);
        final long seqno = Math.max(cluster.certified(), definedSeqno);
        if (isDue(first) && (first.scan == null || !isCurrent() || covering(seqno) == null)) {
            first.wantedSeqno = seqno;
            begin(first, loop, true);
        }
        for (final ClusterMember member : view.members()) {
            final Source other = source(member);
            if (other != first && isReached(member) && first.scan != null && other.changes < changes && isDue(other)) {
                other.wantedSeqno = known.seqno;
                begin(other, loop, false);
            }
        }
    }

    private static boolean isReached(final ClusterMember member) {
        return member.state() == NodeState.SYNCED && !member.isLost() && !member.endpoint().isEmpty();
    }

    private Source source(final ClusterMember member) {
        final Source source = sources.computeIfAbsent(member.session(), session -> new Source(member));
        source.member = member;
        return source;
    }

    private static boolean isDue(final Source source) {
        return !source.isReading && System.nanoTime() - source.pausesUntilNs >= 0;
    }

    /** {@code isPublished}: the result becomes the latest catalog; else it only spares that server a later scan. */
    private void begin(final Source source, final EventLoop loop, final boolean isPublished) {
        final UUID history = cluster.view().history();
        final long seqno = source.wantedSeqno;
        final long beganNs = System.nanoTime();
        source.isReading = true;
        source.wantedSeqno = -1;
        source.served = new ArrayList<>(source.next);
        source.next.clear();
        final CatalogRead read = new CatalogRead(loop, seqno, source.scan, known.history.catalog(),
            (scan, trouble) -> finish(source, scan, trouble, isPublished ? history : null, seqno, beganNs));
        loop.execute(() -> read.begin(links, source.member, user));
    }

    private synchronized void finish(final Source source, final @Nullable ServerScan scan, final String trouble,
        final @Nullable UUID publishedFor, final long seqno, final long beganNs) {
        final long nowNs = System.nanoTime();
        source.isReading = false;
        source.pausesUntilNs = nowNs + Math.min(PACE * (nowNs - beganNs), PAUSE_MAX_NS);
        if (scan == null) {
            if (!source.served.isEmpty() && !trouble.equals(lastTrouble)) {
                lastTrouble = trouble;
                LOG.warn("The stored programs of {} cannot be read, so sessions that may have run one are not replayed: {}",
                    source.member.name(), trouble);
            }
        } else {
            if (publishedFor != null) {
                publish(scan, publishedFor, seqno);
                changes += source.scan == null || !source.scan.counters().equals(scan.counters()) ? 1 : 0;
            }
            source.scan = scan;
            source.changes = changes;
        }
        source.served.forEach(waiter -> tell(waiter, scan == null ? null : known.history));
        source.served.clear();
        for (final Source any : sources.values()) {
            any.served.removeIf(this::tellIfCovered);
            any.next.removeIf(this::tellIfCovered);
        }
        if (!source.next.isEmpty()) {
            source.next.forEach(waiter -> source.wantedSeqno = Math.max(source.wantedSeqno, waiter.seqno));
            begin(source, source.next.getFirst().loop, true);
        }
    }

    /** A read that another one has overtaken is dropped, since the later catalog serves its sessions, too. */
    private void publish(final ServerScan scan, final UUID history, final long seqno) {
        final Known before = known;
        final boolean isSameCluster = history.equals(before.cluster);
        if (!isSameCluster || seqno < 0 || seqno >= before.seqno) {
            known = new Known(before.history.with(scan.catalog(), scan.missed(), isSameCluster ? before.seqno : -1), history, seqno);
        } else if (!scan.missed().isEmpty()) {
            known = new Known(before.history.with(before.history.catalog(), scan.missed(), seqno), history, before.seqno);
        }
        definedSeqno = isSameCluster ? definedSeqno : Math.min(definedSeqno, Math.max(seqno, cluster.certified()));
    }

    private boolean tellIfCovered(final Waiter waiter) {
        final ProgramHistory history = covering(waiter.seqno);
        if (history != null) {
            tell(waiter, history);
        }
        return history != null;
    }

    private static void tell(final Waiter waiter, final @Nullable ProgramHistory history) {
        if (waiter.patience != null) {
            waiter.patience.cancel(false);
        }
        waiter.loop.execute(() -> waiter.told.accept(history));
    }
}
