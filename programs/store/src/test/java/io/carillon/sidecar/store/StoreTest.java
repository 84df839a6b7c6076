// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.transport.FreePorts;
import io.carillon.sidecar.store.StoreTransaction.Isolation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes over loopback in one process. The time limit only ends a test that hangs. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class StoreTest {
    private static final String TABLE = "t";

    @TempDir
    private Path directory;
    private final List<String> addresses = new ArrayList<>();
    private final List<Store> nodes = new ArrayList<>();

    @BeforeEach
    void open() throws IOException {
        for (int node = 0; node < 3; node++) {
            addresses.add(FreePorts.nextAddress());
        }
        for (int node = 0; node < 3; node++) {
            nodes.add(start(node, node == 0));
        }
    }

    @AfterEach
    void close() {
        nodes.forEach(Store::close);
    }

    private Store start(final int node, final boolean bootstrap) {
        return Store.open(new StoreConfig("n" + node, directory.resolve("n" + node), "test", addresses.get(node),
            String.join(",", addresses), bootstrap));
    }

    /** By the same command line as at first. */
    @Test
    void whoWasInAClusterBeginsNoSecondOne() {
        put(nodes.get(1), "k", "v");
        nodes.get(0).close();
        nodes.set(0, start(0, true));
        assertEquals(3, nodes.get(0).members());
        assertEquals("v", get(nodes.get(0), "k"));
    }

    @Test
    void anArrayMayBeUsedAgain() {
        final byte[] value = bytes("a");
        try (StoreTransaction transaction = nodes.get(0).begin(Isolation.SNAPSHOT)) {
            transaction.put(TABLE, bytes("k1"), value);
            value[0]++;
            transaction.put(TABLE, bytes("k2"), value);
            transaction.get(TABLE, bytes("k2"))[0]++;
            transaction.commit();
        }
        assertEquals("a", get(nodes.get(1), "k1"));
        assertEquals("b", get(nodes.get(1), "k2"));
    }

    @Test
    void whatIsCommittedIsSeenEverywhere() {
        for (int round = 0; round < 30; round++) {
            put(nodes.get(round % 3), "k" + round, "v" + round);
            assertEquals("v" + round, get(nodes.get((round + 1) % 3), "k" + round));
        }
        try (StoreTransaction look = nodes.get(2).begin(Isolation.SNAPSHOT)) {
            assertEquals(11, look.scan(TABLE, bytes("k1"), bytes("k19")).size());
            look.delete(TABLE, bytes("k10"));
            assertEquals(10, look.scan(TABLE, bytes("k1"), bytes("k19")).size());
        }
        assertEquals("v10", get(nodes.get(0), "k10"));
    }

    @Test
    void theSecondOfTwoWritersFails() {
        final StoreTransaction one = nodes.get(0).begin(Isolation.SNAPSHOT);
        final StoreTransaction two = nodes.get(1).begin(Isolation.SNAPSHOT);
        one.put(TABLE, bytes("k"), bytes("1"));
        two.put(TABLE, bytes("k"), bytes("2"));
        one.commit();
        assertEquals(StoreException.Reason.CONFLICT, assertThrows(StoreException.class, two::commit).reason());
        assertEquals("1", get(nodes.get(2), "k"));
    }

    @Test
    void writeSkewIsForWhoWantsItOnly() {
        assertEquals(2, skew(Isolation.SNAPSHOT, 1, 1));
        assertEquals(1, skew(Isolation.SERIALIZABLE, 1, 1));
        assertEquals(1, skew(Isolation.SERIALIZABLE, 0, 0));
    }

    /** Two look for anything in a range, on two nodes or one, and put something there if it is empty; how much is there then. */
    private int skew(final Isolation isolation, final int second, final int table) {
        final String name = isolation + "-" + second + "-" + table;
        final StoreTransaction one = nodes.get(0).begin(isolation);
        final StoreTransaction two = nodes.get(second).begin(isolation);
        for (final StoreTransaction each : List.of(one, two)) {
            assertEquals(0, each.scan(name, bytes("range-a"), bytes("range-z")).size());
            each.put(name, bytes(each == one ? "range-b" : "range-y"), bytes("1"));
        }
        one.commit();
        try {
            two.commit();
        } catch (final StoreException refused) {
            assertEquals(StoreException.Reason.CONFLICT, refused.reason());
        }
        try (StoreTransaction look = nodes.get(2).begin(isolation)) {
            return look.scan(name, bytes(""), bytes("z")).size();
        }
    }

    @Test
    void aLargeTransactionTravelsInPieces() {
        final byte[] large = new byte[3 << 20];
        large[large.length - 1] = 7;
        try (StoreTransaction transaction = nodes.get(0).begin(Isolation.SNAPSHOT)) {
            transaction.put(TABLE, bytes("large"), large);
            transaction.commit();
        }
        try (StoreTransaction look = nodes.get(1).begin(Isolation.SNAPSHOT)) {
            assertArrayEquals(large, look.get(TABLE, bytes("large")));
        }
    }

    @Test
    void aNodeComesBackWithWhatItMissed() {
        put(nodes.get(0), "before", "1");
        nodes.get(2).close();
        put(nodes.get(0), "meanwhile", "2");
        nodes.set(2, start(2, false));
        assertEquals("1", get(nodes.get(2), "before"));
        assertEquals("2", get(nodes.get(2), "meanwhile"));
        assertNull(get(nodes.get(2), "never"));
    }

    @Test
    void aNodeThatLostEverythingGetsACopy() throws IOException {
        for (int round = 0; round < 20; round++) {
            put(nodes.get(0), "k" + round, "v" + round);
        }
        nodes.get(2).close();
        StoreFiles.delete(directory.resolve("n2"));
        put(nodes.get(1), "k5", "new");
        nodes.set(2, start(2, false));
        assertEquals("v7", get(nodes.get(2), "k7"));
        assertEquals("new", get(nodes.get(2), "k5"));
        put(nodes.get(2), "k7", "w7");
        assertEquals("w7", get(nodes.get(0), "k7"));
    }

    /** A donor is JOINED for a moment between its donation and SYNCED, so the test has to ask without a pause. */
    @Test
    void aDonorStaysReady() throws IOException {
        nodes.get(2).close();
        StoreFiles.delete(directory.resolve("n2"));
        final CompletableFuture<Store> joined = CompletableFuture.supplyAsync(() -> start(2, false));
        boolean wereReady = true;
        while (!joined.isDone()) {
            wereReady &= nodes.get(0).isReady() && nodes.get(1).isReady();
        }
        nodes.set(2, joined.join());
        assertTrue(wereReady, "a node refused transactions while it gave a copy, or just after it");
        put(nodes.get(0), "k", "v");
        assertEquals("v", get(nodes.get(1), "k"));
    }

    @Test
    void aNodeWithoutAMajorityRefuses() {
        nodes.get(0).close();
        nodes.get(1).close();
        put(nodes.get(2), "alone", "1"); // they left in order: what stays is a cluster
        assertEquals("1", get(nodes.get(2), "alone"));
        final StoreException refused = assertThrows(StoreException.class, () -> Store.open(new StoreConfig("n0",
            directory.resolve("elsewhere"), "test", "127.0.0.1:1", addresses.get(0), false, "", Duration.ofSeconds(1))));
        assertEquals(StoreException.Reason.UNAVAILABLE, refused.reason());
    }

    private static void put(final Store node, final String key, final String value) {
        try (StoreTransaction transaction = node.begin(Isolation.SERIALIZABLE)) {
            transaction.put(TABLE, bytes(key), bytes(value));
            transaction.commit();
        }
    }

    private static String get(final Store node, final String key) {
        try (StoreTransaction transaction = node.begin(Isolation.SERIALIZABLE)) {
            final byte[] value = transaction.get(TABLE, bytes(key));
            return value == null ? null : new String(value, StandardCharsets.UTF_8);
        }
    }

    private static byte[] bytes(final String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
