// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.place;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Gives up on a call that hangs. Neither a write to a socket nor a network file system has a timeout of its own. */
final class DeadlinePlace implements ObjectStore {
    /** A call that hangs may keep its thread and its object for ever. */
    private static final int CALLS_MAX = 24;

    private final ObjectStore place;
    private final Duration deadline;
    private final Semaphore calls = new Semaphore(CALLS_MAX);
    private final ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().name("carillon-place").daemon().factory());

    DeadlinePlace(final ObjectStore place, final Duration deadline) {
        this.place = place;
        this.deadline = deadline;
    }

    @Override
    public void put(final String name, final byte[] content) throws IOException {
        call(() -> {
            place.put(name, content);
            return name;
        });
    }

    @Override
    public byte[] get(final String name) throws IOException {
        return call(() -> place.get(name));
    }

    @Override
    public List<Entry> list(final String folder, final String after) throws IOException {
        return call(() -> place.list(folder, after));
    }

    @Override
    public List<String> folders() throws IOException {
        return call(place::folders);
    }

    @Override
    public void delete(final String name) throws IOException {
        call(() -> {
            place.delete(name);
            return name;
        });
    }

    private <T> T call(final Callable<T> work) throws IOException {
        try {
            if (!calls.tryAcquire(deadline.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new TimeoutException();
            }
            return threads.submit(() -> {
                try {
                    return work.call();
                } finally {
                    calls.release();
                }
            }).get(deadline.toNanos(), TimeUnit.NANOSECONDS);
        } catch (final TimeoutException e) {
            throw new IOException(place + " has not answered for " + deadline.toSeconds() + " seconds. Check the store and the network", e);
        } catch (final RejectedExecutionException e) {
            throw new IOException(place + " was closed while it was in use", e);
        } catch (final ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(place + " has failed: " + e.getCause(), e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the wait for " + place + " was interrupted");
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        place.close();
    }

    @Override
    public String toString() {
        return place.toString();
    }
}
