// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.transport.FreePorts;
import io.carillon.sidecar.store.StoreTransaction.Isolation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How one node, and what was begun on it, ends. The time limit only ends a test that hangs. */
@Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StoreEndTest {
    private static final byte[] KEY = "k".getBytes(StandardCharsets.UTF_8);

    @TempDir
    private Path directory;
    private String address;

    @BeforeEach
    void findPort() throws IOException {
        address = FreePorts.nextAddress();
    }

    private Store open(final boolean bootstrap, final String options) {
        return Store.open(new StoreConfig("n1", directory.resolve("n1"), "test", address, address, bootstrap, options,
            Duration.ofSeconds(30)));
    }

    @Test
    void anEndedTransactionRefusesAll() {
        try (Store store = open(true, "")) {
            final StoreTransaction committed = store.begin(Isolation.SNAPSHOT);
            committed.put("t", KEY, KEY);
            committed.commit();
            final StoreTransaction closed = store.begin(Isolation.SERIALIZABLE);
            closed.close();
            for (final StoreTransaction ended : new StoreTransaction[] {committed, closed}) {
                assertThrows(IllegalStateException.class, () -> ended.get("t", KEY));
                assertThrows(IllegalStateException.class, () -> ended.scan("t", KEY, KEY));
                assertThrows(IllegalStateException.class, () -> ended.put("t", KEY, KEY));
                assertThrows(IllegalStateException.class, ended::commit);
            }
        }
    }

    @Test
    void aTransactionOfAClosedNodeIsRefused() {
        final StoreTransaction open;
        try (Store store = open(true, "")) {
            open = store.begin(Isolation.SNAPSHOT);
            open.put("t", KEY, KEY);
        }
        assertEquals(StoreException.Reason.UNAVAILABLE, assertThrows(StoreException.class, () -> open.get("t", new byte[1])).reason());
        assertEquals(StoreException.Reason.UNAVAILABLE, assertThrows(StoreException.class, open::commit).reason());
    }

    @Test
    @Tag("full")
    void whoHearsThatItEndedMayCloseIt() {
        final Store store = open(true, "");
        final CompletableFuture<Void> closed = store.ended().thenRun(store::close);
        final CompletableFuture<Void> answer = new CompletableFuture<>();
        try (StoreData data = new StoreData(directory.resolve("other")); StoreData.State state = data.new State()) {
            store.commit(state, null, 0, null, null, answer); // what throws on the engine's thread ends the engine
            closed.join();
        }
        final StoreException lost = (StoreException)assertThrows(CompletionException.class, answer::join).getCause();
        assertEquals(StoreException.Reason.UNKNOWN, lost.reason());
        open(false, "").close();
    }

    /** As {@link Store#ended} has it: the disk is well again, and the program was not ended. */
    @Test
    @Tag("full")
    void whoseLogCannotBeWrittenIsClosedAndOpenedAgain() throws IOException {
        final Path log = directory.resolve("n1/log/log");
        final Path away = directory.resolve("away");
        try (Store store = open(true, "")) {
            Files.move(log, away);
            assertThrows(StoreException.class, () -> {
                while (true) {
                    try (StoreTransaction large = store.begin(Isolation.SNAPSHOT)) {
                        large.put("t", KEY, new byte[4 << 20]);
                        large.commit();
                    }
                }
            });
            final String why = store.ended().join();
            assertTrue(why.contains("cannot write the log"), why);
        }
        Files.move(away, log);
        open(false, "").close();
    }

    @Test
    void aWrongOptionLeavesNothingOpen() {
        assertThrows(IllegalArgumentException.class, () -> open(true, "no.such=1"));
        open(true, "").close();
    }

    @Test
    void anInterruptIsToldAndKept() {
        Thread.currentThread().interrupt();
        final StoreException refused = assertThrows(StoreException.class, () -> open(false, ""));
        assertTrue(Thread.interrupted());
        assertTrue(refused.getMessage().contains("interrupted"), refused.getMessage());
        open(true, "").close();
    }
}
