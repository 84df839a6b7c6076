// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.EntryKind;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How long the members wait for a silent token holder after a large write set. */
class DiskBacklogTest {
    private static final long MS = RingWorld.MS;
    private static final String QUARTER_MIB = "x".repeat(256 << 10);

    private final RingWorld world = new RingWorld(3);

    @BeforeEach
    void form() {
        world.form();
    }

    private void order(final int mebibytes, final EntryKind kind) {
        for (int count = 0; count < 4 * mebibytes; count++) {
            assertTrue(world.node(0).offer(QUARTER_MIB, kind) > 0);
            world.run(MS);
        }
    }

    private void requireHolderReplacedWithin(final long ms) {
        world.node(0).pause();
        world.until(ms * MS, "a view of two", () -> world.node(1).isPrimary(2) && world.node(2).isPrimary(2));
    }

    @Test
    void holderMayWaitForItsDiskAfterALargeWriteSet() {
        final long epoch = world.node(1).core.epoch();
        order(20, EntryKind.FRAGMENT);
        world.node(0).pause();
        world.run(1000 * MS);
        world.node(0).resume();
        world.run(1000 * MS);
        assertTrue(world.allPrimary(3));
        assertEquals(epoch, world.node(1).core.epoch());
        requireHolderReplacedWithin(500);
    }

    @Test
    void holderThatHangsIsReplacedAllTheSame() {
        order(20, EntryKind.FRAGMENT);
        requireHolderReplacedWithin(1300);
    }

    @Test
    void holderThatDiesIsReplacedAtOnce() {
        order(20, EntryKind.FRAGMENT);
        world.node(0).crash();
        world.until(50 * MS, "a view of two", () -> world.node(1).isPrimary(2) && world.node(2).isPrimary(2));
    }

    @Test
    void ordinaryWriteSetsAddNoPatience() {
        order(14, EntryKind.WRITE_SET);
        order(6, EntryKind.FRAGMENT);
        requireHolderReplacedWithin(500);
    }

    @Test
    void patienceAfterALongImportIsBoundedAndEnds() {
        final DiskBacklog backlog = new DiskBacklog();
        assertEquals(0, backlog.patienceNs(-MS));
        for (int mebibytes = 0; mebibytes < 100_000; mebibytes++) {
            backlog.add(0, 1 << 20);
        }
        assertEquals(3000 * MS, backlog.patienceNs(0));
        assertEquals(0, backlog.patienceNs(15_000 * MS));
    }
}
