// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.carillon.wsrep.Gtid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** The data says so when it is closed: the native library would end the process. */
class StoreDataTest {
    private static final byte[] KEY = "k".getBytes(StandardCharsets.UTF_8);
    private static final Gtid POSITION = new Gtid(new UUID(1, 2), 3);

    @TempDir
    private Path directory;

    @Test
    void afterACopyThatCouldNotBeTakenNothingIsRead() throws RocksDBException {
        try (StoreData data = filled("data")) {
            final StoreData.State before = data.new State();
            assertThrows(UncheckedIOException.class, () -> data.replace(directory.resolve("none")));
            assertRefused(() -> before.get(KEY));
            before.close();
            assertRefused(data::position);
            assertRefused(() -> data.keep(POSITION));
            assertRefused(() -> data.copyTo(directory.resolve("copy")));
        }
    }

    @Test
    void aCopyTakesThePlaceOfTheData() throws RocksDBException {
        try (StoreData data = new StoreData(directory.resolve("data")); StoreData other = filled("other")) {
            other.copyTo(directory.resolve("copy"));
            final StoreData.State before = data.new State();
            data.replace(directory.resolve("copy"));
            assertRefused(() -> before.get(KEY));
            before.close();
            assertEquals(POSITION, data.position());
            try (StoreData.State now = data.new State()) {
                assertArrayEquals(KEY, now.get(KEY));
            }
        }
    }

    /** Killed between the two moves. */
    @Test
    void aCopyThatDidNotTakeItsPlaceLeavesTheDataAsTheyWere() throws RocksDBException, IOException {
        filled("data").close();
        Files.move(directory.resolve("data"), directory.resolve("data.former"));
        try (StoreData data = new StoreData(directory.resolve("data"))) {
            assertEquals(POSITION, data.position());
        }
        assertFalse(Files.exists(directory.resolve("data.former")));
    }

    @Test
    void messagesOfEarlierStartsDoNotPileUp() throws IOException {
        for (int i = 0; i < 15; i++) {
            new StoreData(directory.resolve("data")).close();
        }
        try (Stream<Path> files = Files.list(directory.resolve("data"))) {
            assertEquals(10, files.filter(file -> file.getFileName().toString().startsWith("LOG")).count());
        }
    }

    @Test
    void closedItRefusesAll() throws RocksDBException {
        final StoreData data = filled("data");
        final StoreData.State before = data.new State();
        data.close();
        assertRefused(() -> before.get(KEY));
        before.close();
        assertRefused(data::position);
        assertRefused(() -> data.keep(POSITION));
    }

    private StoreData filled(final String name) throws RocksDBException {
        final StoreData data = new StoreData(directory.resolve(name));
        try (WriteBatch batch = new WriteBatch()) {
            batch.put(KEY, KEY);
            data.apply(batch, POSITION);
        }
        return data;
    }

    private static void assertRefused(final Executable use) {
        assertEquals(StoreException.Reason.UNAVAILABLE, assertThrows(StoreException.class, use).reason());
    }
}
