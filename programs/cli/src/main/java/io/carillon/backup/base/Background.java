// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Work in a thread of its own, so that the thread that waits for it can watch the node. */
final class Background<T> {
    private static final long LOOK_PERIOD_MS = 250;

    /** Throws if the work is to be given up. */
    interface Watch {
        void look() throws IOException, InterruptedException;
    }

    private final FutureTask<T> task;

    Background(final String name, final Callable<T> work) {
        task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().name(name).start(task);
    }

    T await(final Watch watch) throws IOException, InterruptedException {
        while (true) {
            try {
                return task.get(LOOK_PERIOD_MS, TimeUnit.MILLISECONDS);
            } catch (final TimeoutException stillRunning) {
                watch.look();
            } catch (final ExecutionException failure) {
                if (failure.getCause() instanceof final StepFailure cause) {
                    throw new IOException(cause.getMessage(), cause);
                }
                throw failure.getCause() instanceof final IOException cause ? cause : new IOException(failure.getCause());
            }
        }
    }
}
