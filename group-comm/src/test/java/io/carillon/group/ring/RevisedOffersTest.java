// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import static io.carillon.group.ring.RingWorld.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A process that stood still may come back without ever having noticed that the others went on. */
final class RevisedOffersTest {
    private final RingWorld world = new RingWorld(3);

    @Test
    void whatItOffersAgainIsOrderedAsItsOwnerRevisedIt() {
        world.form();
        final RingWorldNode frozen = world.node(2);
        frozen.revision = writeSet -> writeSet.putStringWithoutLengthAscii(0, "void");
        world.loss = (from, to, type) -> from == frozen.number || to == frozen.number;
        assertTrue(frozen.offer("late write") > 0);
        frozen.pause();
        world.until(20_000 * MS, "a view of two", () -> world.node(1).isPrimary(2));
        world.loss = (from, to, type) -> false;
        frozen.resume();
        world.until(20_000 * MS, "three", () -> world.allPrimary(3));
        world.run(1000 * MS);
        world.nodes.forEach(node -> assertEquals(List.of("void write"), node.delivered(), node.name));
    }
}
