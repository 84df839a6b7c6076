// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.tls;

import io.carillon.wsrep.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task after some files have changed. If the task fails, the log says so once.
 *
 * <p><b>Threading:</b> any thread; the task runs on the timer, which must have only one thread.
 */
public final class FileWatch implements AutoCloseable {
    /** How often the files' times and sizes are read. */
    public static final long PERIOD_MS = 3000;
    private static final Logger LOG = LoggerFactory.getLogger(FileWatch.class);

    /** Reads the files. The message of its exception is for the operator. */
    @FunctionalInterface
    public interface Reload {
        void run() throws IOException, TlsException;
    }

    private final List<Path> files;
    private final ScheduledExecutorService timer;
    private @Nullable Future<?> polls;
    /** The files when they were last read, whatever came of it. */
    private List<String> tried;
    /** The files at the last poll. */
    private List<String> seen;

    /** Notes how the files are now. Read them after this call, so that no change is missed. */
    public FileWatch(final List<Path> files, final ScheduledExecutorService timer) {
        this.files = List.copyOf(files);
        this.timer = timer;
        tried = stamps(this.files);
        seen = tried;
    }

    public synchronized FileWatch start(final Reload reload, final long periodMs) {
        polls = timer.scheduleWithFixedDelay(() -> poll(reload), periodMs, periodMs, TimeUnit.MILLISECONDS);
        return this;
    }

    /** Runs {@code reload} soon, even if nothing seems to have changed. */
    void force(final Reload reload) {
        timer.execute(() -> run(reload, stamps(files)));
    }

    @Override
    public synchronized void close() {
        if (polls != null) {
            polls.cancel(false);
        }
    }

    /** Files that belong together are written one after the other, so they are read only once they stayed the same for two polls. */
    private void poll(final Reload reload) {
        final List<String> now = stamps(files);
        if (now.equals(seen) && !now.equals(tried)) {
            run(reload, now);
        }
        seen = now;
    }

    private void run(final Reload reload, final List<String> now) {
        tried = now;
        try {
            reload.run();
        } catch (final IOException | TlsException | RuntimeException e) {
            LOG.warn("New certificates are not taken, and the old ones stay in use: {}", e.getMessage());
        }
    }

    private static List<String> stamps(final List<Path> files) {
        final List<String> stamps = new ArrayList<>();
        for (final Path file : files) {
            try {
                // The time of the last change of status, since a file may have become readable.
                stamps.add(Files.readAttributes(file, "unix:ctime,size,ino").toString());
            } catch (final IOException e) {
                stamps.add(e.toString()); // reading the file will explain it better
            }
        }
        return stamps;
    }
}
