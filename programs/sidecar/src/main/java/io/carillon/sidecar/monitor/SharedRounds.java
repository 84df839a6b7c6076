// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Work whose result all share who have asked before it began. Rounds do not overlap, and begin at most ten times a second, so no number of
 * clients keeps the engine busy. No result is older than its question.
 *
 * <p><b>Threading:</b> any thread; the work begins on the executor.
 */
final class SharedRounds<T> {
    private static final long SPACING_NS = 100_000_000L;

    private final ScheduledExecutorService executor;
    private final Supplier<CompletionStage<T>> work;
    private @Nullable CompletableFuture<T> next;
    private boolean isRunning;
    private long beganNs = System.nanoTime() - SPACING_NS;

    SharedRounds(final ScheduledExecutorService executor, final Supplier<CompletionStage<T>> work) {
        this.executor = executor;
        this.work = work;
    }

    synchronized CompletableFuture<T> join() {
        if (next == null) {
            next = new CompletableFuture<>();
            schedule();
        }
        return next.copy();
    }

    private synchronized void schedule() {
        final CompletableFuture<T> round = next;
        if (round != null && !isRunning) {
            isRunning = true;
            executor.schedule(() -> run(round), beganNs + SPACING_NS - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    private void run(final CompletableFuture<T> round) {
        synchronized (this) {
            next = null;
            beganNs = System.nanoTime();
        }
        CompletableFuture.completedFuture(work).thenCompose(Supplier::get).whenComplete((result, failure) -> {
            synchronized (this) {
                isRunning = false;
                schedule();
            }
            if (failure == null) {
                round.complete(result);
            } else {
                round.completeExceptionally(failure);
            }
        });
    }
}
