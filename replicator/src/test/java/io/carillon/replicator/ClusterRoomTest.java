// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static io.carillon.replicator.ClusterRoom.Shortage.NONE;
import static io.carillon.replicator.ClusterRoom.Shortage.OF_CLUSTER;
import static io.carillon.replicator.ClusterRoom.Shortage.OF_NODE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.certification.log.DiskSpace;
import io.carillon.wsrep.Room;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterRoomTest {
    private static final long MB = 1 << 20;
    private static final long GB = 1 << 30;

    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer a = cluster.seed();
    private final ToyServer b = cluster.joined("b");
    private final ToyServer c = cluster.joined("c");

    private void measure(final ToyServer server, final long free, final long total) {
        server.replicator.room().measured(List.of(new DiskSpace(500 * GB, 1000 * GB), new DiskSpace(free, total)));
        cluster.settle();
    }

    private void assertShortages(final ClusterRoom.Shortage... expected) {
        assertEquals(List.of(expected), Stream.of(a, b, c).map(server -> server.replicator.room().shortage()).toList());
        assertEquals(Stream.of(expected).map(one -> one != NONE).toList(),
            Stream.of(a, b, c).map(one -> one.room.refusesWrites()).toList());
    }

    @Test
    void ordinaryDisksRefuseNothing() {
        measure(a, 20 * GB, 2000 * GB);
        measure(b, 0, 0);
        assertEquals(Room.AMPLE, a.room);
        assertEquals(Room.AMPLE, b.room, "a directory that cannot be examined");
        measure(a, 3 * GB, 80 * GB);
        measure(b, 30 * MB, 64 * MB);
        assertShortages(NONE, NONE, NONE);
        assertTrue(a.room.forWrites() > GB && b.room.forWrites() > 10 * MB, a.room + ", " + b.room);
    }

    @Test
    void aMinorityStopsOnlyItself() {
        measure(c, 400 * MB, 80 * GB);
        assertShortages(NONE, NONE, OF_NODE);
        assertEquals(Room.AMPLE, a.room);
        assertTrue(c.room.forDeletes() > 100 * MB, c.room.toString());
    }

    @Test
    void aMajorityStopsAllUntilThereIsRoomAgain() {
        measure(b, 400 * MB, 80 * GB);
        measure(c, 400 * MB, 80 * GB);
        assertShortages(OF_CLUSTER, OF_CLUSTER, OF_CLUSTER);
        measure(b, 520 * MB, 80 * GB);
        assertShortages(OF_CLUSTER, OF_CLUSTER, OF_CLUSTER);
        measure(b, GB, 80 * GB);
        assertShortages(NONE, NONE, OF_NODE);
        assertEquals(b.room, a.room, "a write set must also fit on b");
    }

    @Test
    void aNewMemberHearsOfTheShortage() {
        Stream.of(a, b, c).forEach(server -> measure(server, 400 * MB, 80 * GB));
        final ToyServer d = cluster.joined("d");
        Stream.of(a, b, c).forEach(server -> measure(server, 400 * MB, 80 * GB));
        assertTrue(d.room.refusesWrites());
    }
}
