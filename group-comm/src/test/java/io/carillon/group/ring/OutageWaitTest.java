// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import static io.carillon.group.ring.RingWorld.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.carillon.group.MemberId;
import io.carillon.group.MemoryLog;
import io.carillon.group.message.Obstacle;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who waits for whom after a total outage of three members, and for how long. */
class OutageWaitTest {
    private static final long WAIT_NS = 10_000 * MS;

    private final RingWorld world = new RingWorld(3);

    @BeforeEach
    void form() {
        world.nodes.forEach(node -> node.outage = new OutagePolicy(WAIT_NS, false));
        world.form();
        world.run(100 * MS);
    }

    private void killAll() {
        world.nodes.forEach(node -> node.alive = false);
        world.nodes.forEach(RingWorldNode::crash);
    }

    private void leave(final int... numbers) {
        for (final int number : numbers) {
            world.node(number).core.leave(world.nowNs);
            world.node(number).settle();
            world.run(100 * MS);
            world.node(number).crash();
        }
    }

    private void start(final int... numbers) {
        for (final int number : numbers) {
            world.node(number).start(false, -1);
        }
        world.run(1_000 * MS);
    }

    private void assertBlocked(final int number, final Obstacle.Kind kind, final String... names) {
        assertNull(world.node(number).core.stableConfiguration());
        assertEquals(new Obstacle(kind, List.of(names)), world.node(number).core.obstacle());
    }

    private void assertPrimary(final int number) {
        assertNotNull(world.node(number).core.stableConfiguration());
    }

    @Test
    void allMembersContinueAtOnce() {
        killAll();
        start(0, 1, 2);
        assertPrimary(0);
    }

    @Test
    void aMajorityContinuesWhenTheWaitIsOver() {
        killAll();
        start(0, 1);
        world.run(WAIT_NS - 2_000 * MS);
        assertBlocked(0, Obstacle.Kind.AWAITED, "n2");
        world.run(2_000 * MS);
        assertPrimary(0);
    }

    @Test
    void oneMemberThatWaitsForAllHoldsTheOthersUntilTheLastComes() {
        killAll();
        world.node(1).outage = new OutagePolicy(0, true);
        start(0, 1);
        world.run(10 * WAIT_NS);
        assertBlocked(0, Obstacle.Kind.AWAITED, "n2");
        start(2);
        assertPrimary(0);
    }

    @Test
    void nobodyWaitsBesideAMemberThatKeptRunning() {
        world.node(1).alive = false;
        world.node(2).crash();
        world.node(1).crash();
        world.run(100 * MS);
        start(1);
        assertPrimary(0);
    }

    @Test
    void theLastMemberWaitsOnceForThoseThatLeft() {
        leave(2, 1, 0);
        start(0);
        assertBlocked(0, Obstacle.Kind.AWAITED, "n2", "n1");
        world.run(WAIT_NS);
        assertPrimary(0);
        leave(0);
        start(0);
        assertPrimary(0);
    }

    @Test
    void theOrderToBeginEndsTheWaitWithoutALeapOfTheEpoch() {
        leave(2, 1, 0);
        final long promised = world.node(0).state.promisedEpoch();
        start(0);
        world.node(0).core.begin(world.nowNs);
        world.node(0).settle();
        world.run(100 * MS);
        assertEquals(promised + 1, world.node(0).core.stableConfiguration().epoch());
    }

    @Test
    void anOldCopyThatWasFoundOutDoesNotContinueWhenTheOthersExit() {
        leave(2, 1, 0);
        final RingState state = world.node(0).state;
        final MemoryLog image = new MemoryLog();
        world.node(0).log.entries().forEach(held -> image.append(held.index(), held.seqno(), held.epoch(), held.origin().msb(),
            held.origin().lsb(), held.originSeq(), held.kind(), new UnsafeBuffer(held.payload()), 0, held.payload().length));
        start(0, 1, 2);
        world.promote(1);
        leave(2, 1, 0);
        world.node(0).state = state;
        world.node(0).log = image;
        start(0, 1);
        assertBlocked(1, Obstacle.Kind.STALE_VOTERS, "n0");
        world.node(1).crash();
        world.run(2 * WAIT_NS);
        assertBlocked(0, Obstacle.Kind.STALE_VOTERS, "n0");
    }

    @Test
    void votersWithoutProofAreKnownByTheirFormerIdsUnderNewNames() {
        killAll();
        for (final RingWorldNode node : world.nodes) {
            node.state = new RingState(new MemberId(1, node.number), 0, node.state.stableIndex(), null, 0, false, node.id());
            node.config = RingConfig.defaults("renamed" + node.number);
        }
        start(0, 1, 2);
        assertPrimary(0);
    }
}
