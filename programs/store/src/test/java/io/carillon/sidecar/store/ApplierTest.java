// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.Gtid;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whoever waits for a change is answered, however the applier ends. The time limit only ends a test that hangs. */
@Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ApplierTest {
    private static final UUID GROUP = new UUID(1, 2);
    private static final byte[] NOTHING = {};
    private static final byte[] MALFORMED = {1};

    @TempDir
    private Path directory;

    @Test
    void aFailureAnswersAllThatWait() {
        final CompletableFuture<Throwable> failure = new CompletableFuture<>();
        final CountDownLatch queued = new CountDownLatch(1);
        try (StoreData data = new StoreData(directory.resolve("data"));
            Applier applier = new Applier("n", data, () -> { }, failure::complete)) {
            applier.run(() -> awaitUninterruptibly(queued));
            final CompletableFuture<Void> good = add(applier, 1, NOTHING);
            final CompletableFuture<Void> bad = add(applier, 2, MALFORMED);
            final CompletableFuture<Void> behind = add(applier, 3, NOTHING);
            queued.countDown();
            good.join();
            assertUnknown(bad);
            assertUnknown(behind);
            failure.join();
            assertUnknown(add(applier, 4, NOTHING));
            assertEquals(new Gtid(GROUP, 1), data.position());
        }
    }

    @Test
    void closingAnswersAllThatWait() {
        final CountDownLatch queued = new CountDownLatch(1);
        final CompletableFuture<Void> waiting;
        try (StoreData data = new StoreData(directory.resolve("data"))) {
            try (Applier applier = new Applier("n", data, () -> { }, failure -> { })) {
                applier.run(() -> {
                    awaitUninterruptibly(queued);
                    Thread.currentThread().interrupt(); // as close() does, but before the next step for sure
                });
                waiting = add(applier, 1, NOTHING);
                queued.countDown();
            }
            assertUnknown(waiting);
        }
    }

    @Test
    void anInterruptedCallerWaitsUntilNothingIsWritten() throws InterruptedException {
        final CountDownLatch begun = new CountDownLatch(1);
        final CountDownLatch mayEnd = new CountDownLatch(1);
        final AtomicBoolean working = new AtomicBoolean(true);
        final AtomicBoolean closedAtWork = new AtomicBoolean();
        final AtomicBoolean keptInterrupt = new AtomicBoolean();
        try (StoreData data = new StoreData(directory.resolve("data"))) {
            final Applier applier = new Applier("n", data, () -> { }, failure -> { });
            applier.run(() -> {
                begun.countDown();
                awaitUninterruptibly(mayEnd);
                working.set(false);
            });
            begun.await();
            final Thread closing = new Thread(() -> {
                Thread.currentThread().interrupt();
                applier.close();
                closedAtWork.set(working.get());
                keptInterrupt.set(Thread.interrupted());
            });
            closing.start();
            while (closing.isAlive() && closing.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            mayEnd.countDown();
            closing.join();
        }
        assertFalse(closedAtWork.get(), "close() returned while the data was being changed");
        assertTrue(keptInterrupt.get());
    }

    private static CompletableFuture<Void> add(final Applier applier, final long seqno, final byte[] changes) {
        final CompletableFuture<Void> done = new CompletableFuture<>();
        applier.add(new Gtid(GROUP, seqno), changes, done);
        return done;
    }

    private static void assertUnknown(final CompletableFuture<Void> answer) {
        final StoreException refused = (StoreException)assertThrows(CompletionException.class, answer::join).getCause();
        assertEquals(StoreException.Reason.UNKNOWN, refused.reason());
    }

    private static void awaitUninterruptibly(final CountDownLatch latch) {
        boolean interrupted = false;
        while (latch.getCount() > 0) {
            try {
                latch.await();
            } catch (final InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
