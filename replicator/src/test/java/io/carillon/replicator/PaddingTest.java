// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The log of "a" wants to drop an import. */
class PaddingTest {
    private static final long A_SECOND_NS = 1_000_000_000L;

    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer a = cluster.seed();
    private final ToyServer b = cluster.joined("b");
    private final long imported = importRows();

    private long importRows() {
        a.writeLarge("dump", "x".repeat(600_000), 256 << 10);
        cluster.settle();
        final long seqno = a.position.seqno();
        a.group.promote();
        cluster.settle();
        a.surplus = index -> index >= cluster.order.indexOfSeqno(seqno) ? seqno : -1;
        return seqno;
    }

    private void idle() {
        for (int second = 0; second < 40; second++) {
            List.of(b, a).forEach(server -> server.tick(2 * A_SECOND_NS));
            cluster.settle();
        }
    }

    @Test
    void anIdleClusterGivesBackTheRoomAndThenRests() {
        idle();
        assertTrue(a.purgeable >= cluster.order.indexOfSeqno(imported), "purged up to " + a.purgeable);
        final long padded = a.position.seqno();
        assertTrue(padded < imported + 3 * ToyCluster.WINDOW, "padded up to " + padded);
        idle();
        assertEquals(padded, b.position.seqno());
        assertEquals(1, b.events.stream().filter(event -> event.contains(" commit of ")).count());
    }

    @Test
    void aWriteSetThatIsStillBeingSentIsNotLeftBehind() {
        final ToyServer.LargeWriteSet large = b.beginLarge("late", "y".repeat(600_000), 256 << 10);
        idle();
        assertTrue(a.position.seqno() > imported);
        large.end();
        cluster.settle();
        assertEquals(2, a.events.stream().filter(event -> event.contains("commit")).count(), a.events.toString());
        idle();
        assertTrue(a.purgeable >= cluster.order.indexOfSeqno(imported), "purged up to " + a.purgeable);
    }

    @Test
    void nothingIsSentWhileAServerLacksTheImport() {
        b.full = true;
        importRows();
        final long before = a.position.seqno();
        idle();
        assertEquals(before, a.position.seqno());
    }
}
