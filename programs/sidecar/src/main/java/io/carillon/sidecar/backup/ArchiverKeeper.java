// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.backup;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Keeps one archiver running while it is wanted, and replaces one that exits or hangs. For one thread. */
public final class ArchiverKeeper {
    private static final long ORDER_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SILENCE_S = 20;
    /** An archiver whose input has ended stores its last piece in this time. */
    private static final long EXIT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long START_EVERY_NS = TimeUnit.SECONDS.toNanos(5);

    /** An archiver's process. No method waits for it. */
    public interface Child {
        void order(ArchiveOrder order);

        /** What it has last said since the former call, if anything. */
        @Nullable ArchiveNews takeNews();

        OptionalInt exitStatus();

        /** Closes its input. */
        void end();

        void kill();
    }

    /** Starts an archiver. */
    public interface Starter {
        Child start() throws IOException;
    }

    /** An archiver is replaced if any of this changes. */
    record Task(long turn, BackupSettings settings, List<String> keyIds) {
    }

    private final Starter starter;
    private @Nullable Task task;
    private @Nullable Child running;
    /** No archiver starts before this one is gone, so processes that hang in a dead mount do not pile up. */
    private @Nullable Child ending;
    private ArchiveNews news = ArchiveNews.NONE;
    private long startNs;
    private long killNs;
    private long orderNs;
    private long heardNs;
    /** A start can take long on a busy machine. The group ends the turn of an archiver that never says anything. */
    private boolean hasSpoken;

    ArchiverKeeper(final Starter starter) {
        this.starter = starter;
    }

    /** Runs an archiver for {@code wanted}, or none. Returns what it has said, with the failure of its process as the error. */
    ArchiveNews tick(final @Nullable Task wanted, final ArchiveOrder order, final long nowNs) {
        if (!Objects.equals(wanted, task)) {
            task = wanted;
            end(nowNs + EXIT_NS);
            news = ArchiveNews.NONE;
            startNs = nowNs;
        }
        if (ending != null) {
            awaitExit(ending, nowNs);
        }
        if (task != null && running == null && ending == null && nowNs - startNs >= 0) {
            start(nowNs);
        }
        if (running != null) {
            attend(running, order, nowNs);
        }
        return news;
    }

    private void awaitExit(final Child child, final long nowNs) {
        if (child.exitStatus().isPresent()) {
            ending = null;
        } else if (nowNs - killNs >= 0) {
            child.kill();
            if (nowNs - killNs >= EXIT_NS) {
                news = news.failing("the former archiver's process cannot be killed, as when a mounted directory hangs");
            }
        }
    }

    private void start(final long nowNs) {
        startNs = nowNs + START_EVERY_NS;
        orderNs = nowNs;
        hasSpoken = false;
        try {
            running = starter.start();
        } catch (final IOException e) {
            news = news.failing("the archiver's process cannot be started: " + e.getMessage());
        }
    }

    private void attend(final Child child, final ArchiveOrder order, final long nowNs) {
        final ArchiveNews said = child.takeNews();
        if (said != null) {
            heardNs = nowNs;
            hasSpoken = true;
            news = said.after(news);
        }
        final OptionalInt status = child.exitStatus();
        if (status.isPresent() || (hasSpoken && nowNs - heardNs >= TimeUnit.SECONDS.toNanos(SILENCE_S))) {
            news = news.failing(status.isPresent() ? "the archiver's process has exited with status " + status.getAsInt()
                : "the archiver's process has not answered for " + SILENCE_S + " seconds, and was killed");
            end(nowNs);
        } else if (nowNs - orderNs >= 0) {
            orderNs = nowNs + ORDER_NS;
            child.order(order);
        }
    }

    /** Tells the archiver to exit. A tick after {@code deadlineNs} kills it. */
    void end(final long deadlineNs) {
        if (running != null) {
            running.end();
            ending = running;
            running = null;
            killNs = deadlineNs;
        }
    }
}
