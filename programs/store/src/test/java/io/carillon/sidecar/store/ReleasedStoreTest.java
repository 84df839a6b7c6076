// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.transport.FreePorts;
import io.carillon.sidecar.store.StoreTransaction.Isolation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of the embedded store goes on with the files of a released version. The time limit only ends a test that hangs. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class ReleasedStoreTest {
    private static final String TABLE = "rows";
    private static final long LAST = 345;

    @TempDir
    Path directory;

    @Test
    void everyRowIsThereAndMoreCanBeWritten() throws Exception {
        ReleasedFiles.unpack("store.zip.gz", directory);
        final List<Object> before = data();
        final List<Store> nodes = open();
        try {
            final Map<String, String> expected = rows();
            for (final Store node : nodes) {
                assertEquals(expected, rows(node));
                assertTrue(node.position() >= LAST, "at " + node.position());
            }
            for (final Store node : nodes) {
                final String key = "new " + nodes.indexOf(node);
                try (StoreTransaction transaction = node.begin(Isolation.SERIALIZABLE)) {
                    transaction.put(TABLE, key.getBytes(UTF_8), key.getBytes(UTF_8));
                    transaction.commit();
                }
                expected.put(key, key);
            }
            for (final Store node : nodes) {
                assertEquals(expected, rows(node));
            }
            assertEquals(before, data(), "a node went on with a copy of another one's data");
        } finally {
            nodes.forEach(Store::close);
        }
    }

    /** What tells the nodes' databases from copies that take their places. */
    private List<Object> data() throws IOException {
        final List<Object> keys = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            keys.add(Files.readAttributes(directory.resolve("n" + node + "/data"), BasicFileAttributes.class).fileKey());
        }
        return keys;
    }

    /** All at once, as after an outage: each waits until it has what the others know. */
    private List<Store> open() throws IOException {
        final List<String> addresses = List.of(FreePorts.nextAddress(), FreePorts.nextAddress(), FreePorts.nextAddress());
        final List<CompletableFuture<Store>> opening = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            final StoreConfig config = new StoreConfig("n" + node, directory.resolve("n" + node), "released", addresses.get(node - 1),
                String.join(",", addresses), false);
            opening.add(CompletableFuture.supplyAsync(() -> Store.open(config), task -> Thread.ofPlatform().start(task)));
        }
        return opening.stream().map(CompletableFuture::join).toList();
    }

    private static Map<String, String> rows(final Store node) {
        final Map<String, String> rows = new TreeMap<>();
        try (StoreTransaction look = node.begin(Isolation.SNAPSHOT)) {
            look.scan(TABLE, "a".getBytes(UTF_8), "z".getBytes(UTF_8))
                .forEach((key, value) -> rows.put(new String(key, UTF_8), new String(value, UTF_8)));
        }
        return rows;
    }

    /** As the released version left them. */
    private static Map<String, String> rows() {
        final Map<String, String> rows = new TreeMap<>();
        put(rows, 10, 20, "again");
        put(rows, 20, 100, "first");
        put(rows, 100, 200, "second");
        put(rows, 200, 240, "third");
        put(rows, 240, 300, "later");
        put(rows, 300, 310, "last");
        return rows;
    }

    private static void put(final Map<String, String> rows, final int from, final int to, final String value) {
        for (int row = from; row < to; row++) {
            rows.put("key %03d".formatted(row), value + " " + row);
        }
    }
}
