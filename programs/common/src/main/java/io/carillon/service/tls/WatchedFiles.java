// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.tls;

import io.carillon.wsrep.tls.TlsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A value that is read from some files, and read again after they have changed. If that fails, the old value stays.
 *
 * <p><b>Threading:</b> {@link #get} any thread; files are read on that of the timer, for up to a tenth of a second.
 */
public final class WatchedFiles<T> implements AutoCloseable {
    /** Reads the value. The message of its exception is for the operator. */
    public interface Source<T> {
        T read() throws IOException, TlsException;
    }

    private final Source<T> source;
    private final FileWatch watch;
    private volatile T latest;

    /** Reads at once, and polls the files every {@code periodMs}. Throws if they cannot be used. */
    public WatchedFiles(final List<Path> files, final Source<T> source, final ScheduledExecutorService timer, final long periodMs)
        throws IOException {
        this.source = source;
        watch = new FileWatch(files, timer);
        try {
            latest = source.read();
        } catch (final TlsException e) {
            throw new IOException(e.getMessage(), e);
        }
        watch.start(this::read, periodMs);
    }

    public T get() {
        return latest;
    }

    /** Reads the files soon, even if nothing seems to have changed. */
    public void reread() {
        watch.force(this::read);
    }

    private void read() throws IOException, TlsException {
        latest = source.read();
    }

    @Override
    public void close() {
        watch.close();
    }
}
