// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.sql;

import io.carillon.check.ClusterCheck;
import io.carillon.check.report.Findings;
import io.carillon.check.report.ProgressBar;
import io.carillon.check.rows.LocalTables;
import io.carillon.check.rows.TableCheck;
import io.carillon.check.rows.TableLedger;
import io.carillon.check.snapshot.CommonSnapshot;
import io.carillon.check.snapshot.Pace;
import io.carillon.check.snapshot.Steps;
import io.carillon.sidecar.scrub.KnownDifference;
import io.carillon.sidecar.scrub.ScrubNews;
import io.carillon.sidecar.scrub.ScrubOrder;
import io.carillon.sql.Nodes;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import io.carillon.wsrep.Suspect;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Compares the nodes as its sidecar orders (docs/internals/scrub.md). More urgent work runs within the rests of less urgent work, on the
 * same sessions: the definitions that DDL has named, then the rows of suspect tables, then the round over everything. Every method throws
 * {@link UncheckedIOException} if the sidecar does not answer.
 */
final class ScrubWorker {
    private static final Duration POLL_PERIOD = Duration.ofSeconds(1);
    private static final Duration MAX_PAUSE = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** So often the worker tries what it could not compare. The next round tries again. */
    private static final int ATTEMPTS = 3;
    private static final String OTHER_SERIES = "the definitions and accounts of servers of different series";
    private static final int SUSPECTS_MAX = 8192;
    private static final int REASON_LENGTH_MAX = 1000;

    /** The least urgent comes first. */
    private enum Work { NONE, ROUND, ROWS, DEFINITIONS }

    /** A comparison of everything, which outlasts pauses and failures. */
    private static final class Round {
        final long beganMs = System.currentTimeMillis();
        final TableLedger ledger = new TableLedger();
        boolean hasDiffered;
        int attempts;
    }

    /** A comparison of one table's rows, which outlasts pauses. */
    private record RowComparison(Suspect suspect, long beganMs, TableLedger ledger) {
    }

    /** The connections to the members of one order. */
    private record Sessions(Map<String, String> members, Nodes nodes, CommonSnapshot snapshot) {
        List<String> names() {
            return nodes.all().stream().map(Server::name).toList();
        }
    }

    private final SidecarLink sidecar;
    private final Set<Suspect> suspects = new LinkedHashSet<>();
    /** How often each suspect could not be compared, and when it is tried again. */
    private final Map<Suspect, Integer> failures = new HashMap<>();
    private final Map<Suspect, Long> retriesNs = new HashMap<>();
    /** Urgent work leaves the work that it interrupts as much time as it has taken. */
    private final Map<Work, Long> notBeforeNs = new EnumMap<>(Work.class);
    private ScrubOrder order = ScrubOrder.PAUSE;
    private final Pace pace = new Pace(() -> order.loadPercent(), this::rest);
    private long polledNs;
    private Work work = Work.NONE;
    private @Nullable Round round;
    private @Nullable RowComparison unfinished;
    private @Nullable Sessions sessions;

    ScrubWorker(final SidecarLink sidecar) {
        this.sidecar = sidecar;
    }

    void run() throws InterruptedException {
        long retryAtNs = System.nanoTime();
        for (poll(); order.action() != ScrubOrder.Action.EXIT; poll()) {
            final boolean hasWork = round != null || order.isRoundDue() || hasSuspects();
            if (order.action() != ScrubOrder.Action.WORK || !hasWork || System.nanoTime() - retryAtNs < 0) {
                Thread.sleep(POLL_PERIOD);
            } else if (!attempt()) {
                retryAtNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(order.retryMs());
            }
        }
    }

    /** Returns false after a failure. */
    private boolean attempt() throws InterruptedException {
        final Map<String, String> members = order.members();
        try (Nodes nodes = sidecar.connect(members, TIMEOUT, new Findings())) {
            final Sessions open = new Sessions(members, nodes, new CommonSnapshot(nodes, MAX_PAUSE, pace, new Findings()));
            sessions = open;
            tell(new ScrubNews.Failure(""));
            notBeforeNs.clear();
            compareSuspects(open);
            return (round == null && !order.isRoundDue()) || continueRound(open);
        } catch (final IOException | StepFailure | Steps.Abandoned failure) {
            poll();
            final boolean isInterrupted = !order.members().equals(members);
            if (!isInterrupted) {
                tell(new ScrubNews.Failure(shortened(String.valueOf(failure.getMessage()))));
            }
            return isInterrupted;
        } finally {
            sessions = null;
            work = Work.NONE;
        }
    }

    private boolean continueRound(final Sessions open) throws Steps.Abandoned, InterruptedException {
        final Round current = round != null ? round : new Round();
        round = current;
        work = Work.ROUND;
        current.ledger.resume();
        final Findings findings = findings(() -> current.hasDiffered = true);
        new ClusterCheck(context(open, findings), current.ledger, List.of(), List.of()).run();
        requireAllMembers(open);
        final String omission = shortened(findings.reasonsOfFailures().stream().findFirst().orElse(""));
        if (!omission.isEmpty() && ++current.attempts < ATTEMPTS) {
            return false;
        }
        round = null;
        tell(new ScrubNews.Round(open.names(), current.beganMs, !current.hasDiffered,
            omission.isEmpty() && !open.nodes.areOfOneSeries() ? OTHER_SERIES : omission));
        return true;
    }

    private void compareSuspects(final Sessions open) throws Steps.Abandoned, InterruptedException {
        for (final Work urgent : List.of(Work.DEFINITIONS, Work.ROWS)) {
            final long beganNs = System.nanoTime();
            final List<Suspect> taken = suspects.stream().filter(suspect -> suspect.withRows() == (urgent == Work.ROWS)).toList();
            final boolean hasWork = !taken.isEmpty() || (urgent == Work.ROWS && unfinished != null);
            if (hasWork && urgent.compareTo(work) > 0 && beganNs - notBeforeNs.getOrDefault(urgent, beganNs) >= 0) {
                final Work interrupted = work;
                work = urgent;
                if (urgent == Work.ROWS) {
                    compareRows(open, taken);
                } else {
                    compareDefinitions(open, taken);
                }
                work = interrupted;
                notBeforeNs.put(urgent, 2 * System.nanoTime() - beganNs);
            }
        }
    }

    private void compareDefinitions(final Sessions open, final List<Suspect> taken) throws Steps.Abandoned, InterruptedException {
        taken.forEach(suspects::remove); // first, since one that comes again meanwhile must be compared again
        try {
            compare(open, taken, System.currentTimeMillis(), new TableLedger());
        } catch (final Steps.Abandoned abandoned) {
            suspects.addAll(taken);
            throw abandoned;
        }
    }

    private void compareRows(final Sessions open, final List<Suspect> taken) throws Steps.Abandoned, InterruptedException {
        if (unfinished != null) {
            finish(open, unfinished);
        }
        for (final Suspect suspect : taken) {
            suspects.remove(suspect);
            finish(open, new RowComparison(suspect, System.currentTimeMillis(), new TableLedger()));
        }
    }

    private void finish(final Sessions open, final RowComparison comparison) throws Steps.Abandoned, InterruptedException {
        unfinished = comparison;
        comparison.ledger.resume();
        compare(open, List.of(comparison.suspect), comparison.beganMs, comparison.ledger);
        unfinished = null;
    }

    private void compare(final Sessions open, final List<Suspect> taken, final long beganMs, final TableLedger ledger)
        throws Steps.Abandoned, InterruptedException {
        final Findings findings = findings(() -> { });
        new ClusterCheck(context(open, findings), ledger, List.of(), List.of()).run(taken);
        requireAllMembers(open);
        if (findings.reasonsOfFailures().isEmpty()) {
            taken.forEach(failures::remove);
            taken.stream().filter(suspect -> suspect.withRows() || open.nodes.areOfOneSeries())
                .forEach(suspect -> tell(new ScrubNews.Compared(suspect, open.names(), beganMs)));
        } else {
            tell(new ScrubNews.Failure(shortened(findings.reasonsOfFailures().getFirst())));
            taken.forEach(this::retryLater);
        }
    }

    private void retryLater(final Suspect suspect) {
        if (failures.merge(suspect, 1, Integer::sum) < ATTEMPTS) {
            retriesNs.put(suspect, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(order.retryMs()));
        } else {
            failures.remove(suspect);
        }
    }

    private boolean hasSuspects() {
        return !suspects.isEmpty() || unfinished != null;
    }

    private void rest(final Duration time) throws Steps.Abandoned, StepFailure, InterruptedException {
        final Sessions open = Objects.requireNonNull(sessions);
        for (Duration left = time;;) {
            if (System.nanoTime() - polledNs >= POLL_PERIOD.toNanos()) {
                poll();
            }
            requireAllMembers(open);
            compareSuspects(open);
            if (left.isZero()) {
                return;
            }
            open.snapshot.prepareRest(left);
            final Duration part = left.compareTo(POLL_PERIOD) < 0 ? left : POLL_PERIOD;
            Thread.sleep(part);
            left = left.minus(part);
        }
    }

    /** An order to pause or to exit has no members. */
    private void requireAllMembers(final Sessions open) throws Steps.Abandoned {
        if (!order.members().equals(open.members) || open.nodes.all().size() < open.members.size()) {
            throw new Steps.Abandoned("a server has not answered, or has not caught up");
        }
    }

    /** The sessions last as long as a round, and the operator may name a local table meanwhile. */
    private static TableCheck.Context context(final Sessions open, final Findings findings) throws Steps.Abandoned, InterruptedException {
        try {
            return new TableCheck.Context(open.nodes, open.snapshot, new Steps(open.nodes, open.snapshot, findings, TIMEOUT), findings,
                new ProgressBar(System.err, false), 0, LocalTables.of(open.nodes));
        } catch (final StepFailure failure) {
            throw new Steps.Abandoned(String.valueOf(failure.getMessage()));
        }
    }

    /** The sidecar hears of a table once, and again only if it differs on further nodes. */
    private Findings findings(final Runnable onDifference) {
        final Map<List<String>, Set<String>> told = new HashMap<>();
        return new Findings(0, difference -> {
            onDifference.run();
            final boolean hasMajority = !difference.minority().isEmpty();
            final Set<String> nodes = told.computeIfAbsent(List.of(difference.kind(), difference.fullName()), any -> new TreeSet<>());
            if (nodes.addAll(hasMajority ? difference.minority()
                : difference.groups().stream().flatMap(group -> group.nodes().stream()).toList())) {
                final long nowMs = System.currentTimeMillis();
                final long all = difference.groups().stream().mapToLong(group -> group.nodes().size()).sum();
                tell(new ScrubNews.Differs(new KnownDifference(difference.suspect(), difference.kind(), difference.fullName(),
                    List.copyOf(nodes), nodes.size() < all, nowMs, nowMs)));
            }
        });
    }

    private void poll() {
        final boolean isIdle = work == Work.NONE && round == null && !hasSuspects() && retriesNs.isEmpty();
        order = tell(new ScrubNews.Poll(ProcessHandle.current().pid(), isIdle));
        polledNs = System.nanoTime();
        retriesNs.entrySet().stream().filter(retry -> polledNs - retry.getValue() >= 0).map(Map.Entry::getKey).forEach(suspects::add);
        retriesNs.keySet().removeAll(suspects);
        order.suspects().stream().limit(Math.max(0, SUSPECTS_MAX - suspects.size())).forEach(suspects::add);
    }

    private ScrubOrder tell(final ScrubNews news) {
        try {
            return sidecar.tell(news);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String shortened(final String reason) {
        return reason.length() <= REASON_LENGTH_MAX ? reason : reason.substring(0, REASON_LENGTH_MAX) + "...";
    }
}
