// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.archive;

import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.log.NodeLog;
import io.carillon.backup.place.PlaceSettings;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.Span;
import io.carillon.backup.repository.Verification;
import io.carillon.sidecar.backup.ArchiveNews;
import io.carillon.sidecar.backup.ArchiveOrder;
import io.carillon.sidecar.backup.BackupJson;
import io.carillon.sidecar.backup.BackupSettings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The archiver's process. Shipping, keeping bases and reporting each have a thread, so that a store that hangs is reported, and a long
 * listing delays no piece. The process ends when its sidecar closes the pipe of orders.
 */
public final class Archiver {
    private static final long POLL_MS = 250;
    private static final long RETRY_MS = 2000;
    private static final long STALL_S = 15;
    private static final long FAREWELL_MS = 4000;
    private static final long SHORTFALL_REPORT_NS = TimeUnit.DAYS.toNanos(1);

    /** What the shipping thread has opened, once the place has a piece. */
    private record Destination(Repository repository, FeedRecord.ViewChange view) {
    }

    private record Shipped(String history, long stored, long archivedMs) {
    }

    private final Path stateDirectory;
    private final BaseKeeper keeper;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile ArchiveOrder order;
    private volatile @Nullable Destination destination;
    private volatile Shipped shipped = new Shipped("", -1, 0);
    private volatile long shippedNs = System.nanoTime();
    private volatile String error = "";
    private volatile String keeperError = "";
    private volatile String shortfall = "";
    private volatile long shortfallNs;

    private Archiver(final Path stateDirectory, final ArchiveOrder order) {
        this.stateDirectory = stateDirectory;
        this.order = order;
        keeper = new BaseKeeper(stateDirectory);
    }

    /** Answers each order with news, until the orders end. */
    public static void run(final Path stateDirectory, final BufferedReader orders, final PrintStream news)
        throws IOException, InterruptedException {
        String line = orders.readLine();
        if (line == null) {
            return;
        }
        final Archiver archiver = new Archiver(stateDirectory, BackupJson.read(line, ArchiveOrder.class));
        final FutureTask<Void> shipping = start("carillon-archive", archiver::ship);
        final FutureTask<Void> keeping = start("carillon-bases", archiver::keep);
        for (; line != null && !shipping.isDone() && !keeping.isDone(); line = orders.readLine()) {
            archiver.order = BackupJson.read(line, ArchiveOrder.class);
            news.println(BackupJson.write(archiver.news()));
            news.flush();
        }
        final FutureTask<Void> awaited = keeping.isDone() ? keeping : shipping;
        archiver.ended.countDown();
        try {
            awaited.get(FAREWELL_MS, TimeUnit.MILLISECONDS);
        } catch (final ExecutionException e) {
            throw new IllegalStateException("internal error in the archiver: " + e.getCause(), e);
        } catch (final TimeoutException e) {
            throw new IOException("the archiver exits before its last piece is stored; the next archiver stores that piece", e);
        }
    }

    private static FutureTask<Void> start(final String name, final Callable<Void> work) {
        final FutureTask<Void> task = new FutureTask<>(work);
        Thread.ofPlatform().name(name).daemon().start(task);
        return task;
    }

    private boolean endsWithin(final long milliseconds) throws InterruptedException {
        return ended.await(milliseconds, TimeUnit.MILLISECONDS);
    }

    /** Each try reads the files with the keys again, so that an operator's correction needs no restart. */
    private Void ship() throws InterruptedException {
        do {
            final BackupSettings settings = order.settings();
            final List<Long> files = modificationTimes(settings);
            try (Repository repository = Repository.open(PlaceSettings.of(settings), true)) {
                if (order.isLogEncrypted() && repository.keyId().isEmpty()) {
                    throw new IOException("this node encrypts its log, and does not archive it in clear. Set carillon.backup.key_file");
                }
                final long storedBefore = order.stored(); // another archiver may store more while the place is listed
                try (LogShipper shipper = LogShipper.open(repository, NodeLog.open(stateDirectory), System.nanoTime())) {
                    if (shipper != null) {
                        noteShortfall(repository, shipper.endAtStart(), storedBefore);
                        ship(repository, shipper, () -> files.equals(modificationTimes(settings)));
                    } else if (isStalled()) {
                        error = "the log of this node has not reached the end of the archive in " + repository;
                    }
                } finally {
                    destination = null;
                }
            } catch (final IOException e) {
                error = String.valueOf(e.getMessage());
            }
        } while (!endsWithin(error.isEmpty() ? POLL_MS : RETRY_MS));
        return null;
    }

    private void ship(final Repository repository, final LogShipper shipper, final BooleanSupplier hasSameKeys)
        throws IOException, InterruptedException {
        LogShipper.Outcome outcome;
        do {
            outcome = shipper.ship(System.nanoTime());
            if (outcome == LogShipper.Outcome.OUTDATED) {
                return;
            }
            shipped = new Shipped(shipper.current().branch().history().toString(), shipper.stored(), shipper.archivedMs());
            shippedNs = System.nanoTime();
            error = "";
            if (destination == null && shipper.stored() >= 0) {
                destination = new Destination(repository, shipper.current());
            }
        } while (hasSameKeys.getAsBoolean() && !endsWithin(outcome == LogShipper.Outcome.BUSY ? 0 : POLL_MS));
        shipper.flush(System.nanoTime());
    }

    private void noteShortfall(final Repository repository, final long found, final long expected) {
        if (found < expected) {
            shortfallNs = System.nanoTime();
            shortfall = "the cluster had archived up to seqno " + expected + ", but this node found "
                + (found < 0 ? "nothing" : "only seqno " + found) + " in " + repository
                + ". Either objects were deleted, or the nodes do not share that place";
        }
    }

    private static List<Long> modificationTimes(final BackupSettings settings) {
        return Stream.of(settings.keyFile(), settings.s3File()).filter(file -> !file.isEmpty())
            .map(file -> Path.of(file).toFile().lastModified()).toList();
    }

    private Void keep() throws InterruptedException {
        Destination tended = null;
        do {
            final Destination now = destination;
            if (now != tended) {
                keeper.forgetTimeline();
                tended = now;
            }
            try {
                if (now != null) {
                    keeper.tend(now.repository(), now.view(), order);
                }
                keeperError = "";
            } catch (final IOException e) {
                keeper.forgetTimeline();
                keeperError = now == destination ? String.valueOf(e.getMessage()) : "";
            }
        } while (!endsWithin(keeperError.isEmpty() ? POLL_MS : RETRY_MS));
        return null;
    }

    private boolean isStalled() {
        return System.nanoTime() - shippedNs > TimeUnit.SECONDS.toNanos(STALL_S);
    }

    private ArchiveNews news() {
        final Shipped last = shipped;
        final BaseKeeper.Survey survey = keeper.survey();
        final Span span = survey.span();
        final Verification verification = survey.verification();
        final long untilMs = span == null ? 0 : survey.newest() == null ? span.toMs() : last.archivedMs();
        final long fromMs = span == null || span.fromMs() == 0 ? untilMs : span.fromMs();
        final boolean isShort = !shortfall.isEmpty() && System.nanoTime() - shortfallNs < SHORTFALL_REPORT_NS;
        // With a seqno, the nodes replace the times that they remember from the previous archiver.
        final long stored = survey == BaseKeeper.Survey.NONE && keeperError.isEmpty() ? -1 : last.stored();
        return new ArchiveNews(last.history(), stored, last.archivedMs(), fromMs,
            untilMs, survey.baseMs(), verification == null ? 0 : verification.timeMs(), keeper.isTakingBase(),
            error.isEmpty() && isStalled() ? "the store has not answered for " + STALL_S + " seconds, or the node is overloaded" : error,
            keeperError.isEmpty() ? keeper.error() : keeperError, verification == null ? "" : verification.error(),
            isShort ? shortfall : survey.gap());
    }
}
