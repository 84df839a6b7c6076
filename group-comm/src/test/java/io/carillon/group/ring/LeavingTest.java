// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import static io.carillon.group.ring.RingWorld.MS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No later request of a member replaces its request to leave. Otherwise it would exit as a voter, and could take the majority along. */
class LeavingTest {
    private final RingWorld world = new RingWorld(2);
    private final RingWorldNode leaver = world.node(1);

    @BeforeEach
    void join() {
        world.node(0).start(true, -1);
        leaver.start(false, -1);
        world.until(2000 * MS, "a view of two", () -> world.allPrimary(2));
        world.run(100 * MS);
    }

    @Test
    void aMemberThatCatchesUpWhileItLeavesGetsNoVote() {
        leaver.core.leave(world.nowNs);
        leaver.core.promote(world.nowNs);
        assertThatTheOtherMemberGoesOn();
    }

    @Test
    void aNewWeightDoesNotKeepAMemberFromLeaving() {
        world.promote(1);
        leaver.core.leave(world.nowNs);
        leaver.core.weight(world.nowNs, 2);
        assertThatTheOtherMemberGoesOn();
    }

    private void assertThatTheOtherMemberGoesOn() {
        leaver.settle();
        world.until(5000 * MS, "it has left", () -> leaver.left);
        leaver.crash();
        world.run(1000 * MS);
        assertTrue(world.node(0).isPrimary(1));
    }
}
