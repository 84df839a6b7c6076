// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.place.ObjectStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Fetches objects in parallel before they are needed, so that the store's latency is paid once for several. For one thread. */
final class ReadAhead {
    private static final int OBJECTS_MAX = 8;
    private static final long BYTES_MAX = 3L * ObjectStore.OBJECT_LENGTH_MAX;

    private record Fetch(Future<byte[]> object, long length) {
    }

    private final Repository repository;
    private final Map<String, Fetch> fetches = new HashMap<>();

    ReadAhead(final Repository repository) {
        this.repository = repository;
    }

    /** Returns false if enough objects are under way. */
    boolean request(final String name, final long length) {
        if (!fetches.containsKey(name)) {
            if (fetches.size() >= OBJECTS_MAX || fetches.values().stream().mapToLong(Fetch::length).sum() + length > BYTES_MAX) {
                return false;
            }
            final FutureTask<byte[]> object = new FutureTask<>(() -> repository.place().get(name));
            Thread.ofPlatform().name("carillon-read-ahead").daemon().start(object);
            fetches.put(name, new Fetch(object, length));
        }
        return true;
    }

    /** The content of the object, whether it was requested or not. */
    byte[] take(final String name) throws IOException {
        final Fetch fetch = fetches.remove(name);
        try {
            return fetch == null ? repository.get(name) : repository.unseal(name, fetch.object().get());
        } catch (final ExecutionException e) {
            clear(); // the others have probably failed, too, and a later try must ask the store again
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the wait for " + name + " was interrupted");
        }
    }

    void clear() {
        fetches.values().forEach(fetch -> fetch.object().cancel(true));
        fetches.clear();
    }
}
