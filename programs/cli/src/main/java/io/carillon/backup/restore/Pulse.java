// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** What a restore looks after while it waits. It ends the wait by throwing. */
interface Pulse {
    Duration PERIOD = Duration.ofMillis(100);

    void beat() throws IOException;

    /** Waits for one period. */
    static void pause() throws InterruptedIOException {
        try {
            Thread.sleep(PERIOD);
        } catch (final InterruptedException e) {
            throw interrupted();
        }
    }

    static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("the restore was interrupted");
    }

    /** Does {@code work}, which may hang, on another thread, and beats meanwhile. */
    default <T> T during(final Callable<T> work) throws IOException {
        final FutureTask<T> task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().name("carillon-restore-work").start(task);
        try {
            while (true) {
                try {
                    return task.get(PERIOD.toMillis(), TimeUnit.MILLISECONDS);
                } catch (final TimeoutException stillRuns) {
                    beat();
                }
            }
        } catch (final ExecutionException failure) {
            throw failure.getCause() instanceof final IOException known ? known : new IOException(failure.getCause());
        } catch (final InterruptedException e) {
            throw interrupted();
        } finally {
            task.cancel(true);
        }
    }
}
