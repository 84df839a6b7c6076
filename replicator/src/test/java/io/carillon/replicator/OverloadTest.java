// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.NodeState;
import java.util.List;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The clients of one node write more than the other servers apply, in simulated time. Each client waits for its commit. */
final class OverloadTest {
    private static final long MS = 1_000_000L;
    private static final int CLIENTS = 32;
    /** A client begins to commit this often. The step does not divide the period of leases, so their renewals are late. */
    private static final int STEP_MS = 7;
    private static final int STEPS = 1500;

    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer writer = cluster.seed();
    private final List<ToyServer> slow = List.of(cluster.joined("b"), cluster.joined("c"));
    private long released = writer.position.seqno();
    private int rows;

    /** Returns the largest lag of a synced node. The slow servers commit one write set in each of the chosen steps. */
    private long overload(final int steps, final IntPredicate commitsIn) {
        long largest = 0;
        slow.forEach(server -> server.starting = true);
        for (int step = 0; step < steps; step++) {
            writer.tick(STEP_MS * MS);
            cluster.settle();
            for (int client = writer.open(); client < CLIENTS; client++) {
                writer.write("row " + rows++, "1");
            }
            cluster.settle();
            released += commitsIn.test(step) && released < writer.position.seqno() ? 1 : 0;
            for (final ToyServer server : slow) {
                final long lag = server.position.seqno() - released;
                server.tick(STEP_MS * MS);
                server.replicator.progress(released, (int) lag);
                cluster.settle();
                largest = Math.max(largest, server.state == NodeState.SYNCED ? lag : 0);
            }
        }
        return largest;
    }

    @Test
    void syncedNodeStaysBelowItsCeilingAndTheWritersGoOn() {
        final long lag = overload(STEPS, _ -> true);
        assertTrue(lag <= BacklogCeiling.LEAST + 2 * CLIENTS, "a synced node was behind by " + lag);
        assertTrue(writer.rows.size() >= STEPS, "the writers have committed only " + writer.rows.size());
        assertTrue(slow.stream().anyMatch(server -> server.state == NodeState.SYNCED));
    }

    @Test
    void writeSetsThatEachLookLikeAStandstillHaveACeilingToo() {
        final int stepsOfEach = 20;
        final long lag = overload(STEPS, step -> step % stepsOfEach == 0);
        assertTrue(lag <= BacklogCeiling.LEAST + 2 * stepsOfEach * CLIENTS, "a synced node was behind by " + lag);
    }

    @Test
    void serverThatHangsAboveItsCeilingStopsTheWritersForOneSecond() {
        overload(STEPS / 10, _ -> true);
        assertEquals(CLIENTS, writer.open());
        overload((int) (SlowServer.LONG_STANDSTILL_NS / (STEP_MS * MS)) + 3, _ -> false);
        assertEquals(0, writer.open());
    }

    @Test
    @Tag("full")
    void firstStandstillAndLongOnesCostNoNodeItsState() {
        assertTrue(overload(STEPS / 10, _ -> false) > 2 * BacklogCeiling.LEAST);
        overload(3, _ -> true);
        overload(STEPS / 4, _ -> false);
        overload(3, _ -> true);
        slow.forEach(server -> assertEquals(NodeState.SYNCED, server.state));
    }
}
