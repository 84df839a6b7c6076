// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import static io.carillon.group.ring.RingWorld.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.group.message.Emptiness;
import io.carillon.group.message.Obstacle;
import io.carillon.wsrep.DataContents;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which empty members begin a group, and which leaves are ordered under {@code carillon.min_voters}. */
class FoundingByCountTest {
    private final RingWorld world = new RingWorld(3);

    private void start(final int number, final int expected, final DataContents data) {
        world.node(number).start(false, -1);
        world.node(number).core.process(number + 1, true);
        world.node(number).core.emptiness(world.nowNs, expected == 0 ? null : new Emptiness(expected, data));
        world.node(number).settle();
    }

    private void assertNoGroup() {
        world.run(10_000 * MS);
        assertTrue(world.nodes.stream().allMatch(node -> node.log.endIndex() == 0));
    }

    @Test
    void groupBeginsWithTheLastMemberAndFromAnInitialisedServer() {
        start(0, 3, DataContents.NO_SERVER);
        start(1, 3, DataContents.NOTHING);
        assertNoGroup();
        start(2, 3, DataContents.SYSTEM_TABLES);
        world.until(2000 * MS, "a group", () -> world.allPrimary(3));
        assertEquals(List.of(world.node(2).id()), voters(0));
    }

    @Test
    void highestCountHolds() {
        start(0, 2, DataContents.NOTHING);
        start(1, 3, DataContents.NOTHING);
        assertNoGroup();
    }

    @Test
    void arbitratorsBeginNothing() {
        start(0, 2, DataContents.NO_SERVER);
        start(1, 2, DataContents.NO_SERVER);
        assertNoGroup();
    }

    @Test
    void memberThatIsNotSureHoldsTheOthersUntilItIs() {
        start(0, 0, DataContents.NOTHING);
        start(1, 2, DataContents.NOTHING);
        start(2, 2, DataContents.NOTHING);
        assertNoGroup();
        world.node(0).core.emptiness(world.nowNs, new Emptiness(2, DataContents.NOTHING));
        world.node(0).settle();
        world.until(2000 * MS, "a group", () -> world.allPrimary(3));
    }

    @Test
    void linkedMemberThatIsSilentDoesNotCountAsEmpty() {
        start(0, 2, DataContents.NOTHING);
        start(1, 0, DataContents.NOTHING);
        world.run(1000 * MS);
        world.node(1).pause();
        start(2, 2, DataContents.NOTHING);
        assertNoGroup();
    }

    @Test
    void databasesAreNeverDiscarded() {
        start(0, 2, DataContents.DATABASES);
        start(1, 2, DataContents.SYSTEM_TABLES);
        start(2, 2, DataContents.SYSTEM_TABLES);
        assertNoGroup();
        assertEquals(new Obstacle(Obstacle.Kind.UNREPLICATED_DATA, List.of("n0")), world.node(2).core.obstacle());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void leavesAtTheSameTimeKeepTheLeastNumberOfVoters(final int stays) {
        world.form();
        world.nodes.forEach(node -> node.core.minVoters(2));
        for (final RingWorldNode node : world.nodes) {
            if (node.number != stays) {
                node.core.leave(world.nowNs);
                node.settle();
            }
        }
        world.run(10_000 * MS);
        assertTrue(voters(stays).size() >= 2);
        assertNull(world.node(stays).core.stableConfiguration(), "one voter must not go on");
    }

    @Test
    void spareVoterLeavesInOrder() {
        world.form();
        world.nodes.forEach(node -> node.core.minVoters(2));
        world.node(0).core.leave(world.nowNs);
        world.node(0).settle();
        world.until(200 * MS, "the leave", () -> world.node(1).isPrimary(2) && world.node(2).isPrimary(2));
        assertEquals("n0 leaves", world.node(1).view().reason());
    }

    private List<MemberId> voters(final int number) {
        return world.node(number).core.latestConfiguration().members().stream().filter(member -> member.weight() > 0).map(RingMember::id)
            .toList();
    }
}
