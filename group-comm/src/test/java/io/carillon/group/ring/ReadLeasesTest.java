// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import static io.carillon.group.ring.RingWorld.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the lease of a member that reads costs the member that writes. */
final class ReadLeasesTest {
    private final RingWorld world = new RingWorld(3);
    private final RingWorldNode writer = world.node(0);
    private final RingWorldNode reader = world.node(2);

    @BeforeEach
    void form() {
        world.form();
        world.run(100 * MS);
    }

    private void takeLease() {
        reader.core.lease(world.nowNs, world.nowNs);
        reader.settle();
        world.run(MS);
    }

    private void commit(final String payload) {
        writer.offer(payload);
        world.until(1000 * MS, payload + " is stable", () -> writer.delivered().contains(payload));
    }

    private void assertOnePauseUntilTheLeaseEnds(final long leaseEnd) {
        commit("first");
        assertTrue(world.nowNs > leaseEnd && world.nowNs < leaseEnd + 10 * MS, "stable " + (world.nowNs - leaseEnd) + " ns after the end");
        final long began = world.nowNs;
        commit("second");
        assertTrue(world.nowNs - began < MS);
    }

    @Test
    void aHolderThatHangsCostsOnePause() {
        takeLease();
        reader.pause();
        assertOnePauseUntilTheLeaseEnds(reader.leaseEnd);
    }

    /** The server of a sidecar that has died goes on reading under its lease. */
    @Test
    void aNewRingWaitsForTheLeaseOfAMemberThatIsGone() {
        takeLease();
        reader.crash();
        assertOnePauseUntilTheLeaseEnds(reader.leaseEnd);
        assertTrue(writer.isPrimary(2));
    }

    @Test
    void aDistantMemberTakesALeaseOnlyWhileNothingCanCommit() {
        reader.core.onRoundTrip(writer.number, 20 * MS);
        takeLease();
        assertTrue(reader.leaseEnd < world.nowNs);
        reader.core.leaseAtAnyDistance(world.nowNs, world.nowNs);
        reader.settle();
        world.run(MS);
        assertTrue(reader.leaseEnd > world.nowNs);
    }

    @Test
    void aPauseMakesNoMemberDistant() {
        reader.core.onRoundTrip(writer.number, MS);
        reader.core.onRoundTrip(writer.number, 500 * MS);
        takeLease();
        assertTrue(reader.leaseEnd > world.nowNs);
    }

    @Test
    void aHolderKnowsOfEachCommitBeforeItIsStable() {
        takeLease();
        commit("news");
        assertEquals(writer.log.endSeqno(), reader.leasedSeqno);
    }
}
