// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.backup.place.ObjectStore;
import io.carillon.backup.place.UnreadableObjectException;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** A place in memory with short pages, which can fail before or after it has done what was asked. */
final class MemoryPlace implements ObjectStore {
    final NavigableMap<String, byte[]> objects = Collections.synchronizedNavigableMap(new TreeMap<>());
    volatile BooleanSupplier fails = () -> false;

    private void mayFail() throws IOException {
        if (fails.getAsBoolean()) {
            throw new IOException("injected");
        }
    }

    List<String> names(final String part) {
        return objects.keySet().stream().filter(name -> name.contains(part)).toList();
    }

    @Override
    public void put(final String name, final byte[] content) throws IOException {
        assertTrue(content.length <= OBJECT_LENGTH_MAX);
        mayFail();
        objects.put(name, content);
        mayFail();
    }

    @Override
    public byte[] get(final String name) throws IOException {
        return Optional.ofNullable(objects.get(name)).orElseThrow(() -> new UnreadableObjectException(name, "is missing"));
    }

    @Override
    public List<Entry> list(final String folder, final String after) {
        return objects.tailMap(after, false).entrySet().stream().filter(one -> one.getKey().startsWith(folder + "/")).limit(40)
            .map(one -> new Entry(one.getKey(), one.getValue().length)).toList();
    }

    @Override
    public List<String> folders() {
        return objects.keySet().stream().map(name -> name.split("/")[0]).distinct().toList();
    }

    @Override
    public void delete(final String name) throws IOException {
        mayFail();
        objects.remove(name);
    }

    @Override
    public void close() {
        // The objects outlive each user.
    }
}
