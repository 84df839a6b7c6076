// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.simulator;

import static io.carillon.group.simulator.PartitionedGroup.MS;
import static io.carillon.group.simulator.PartitionedGroup.S;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.group.RingView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two of five members get the processor only for moments, as pods do that start on a busy machine. They answer often enough to be admitted,
 * and then keep each step of a change of ring waiting. The three others must stay together.
 */
@Tag("simulation")
class StarvedMemberSeedsTest {
    private static final int SEEDS = Integer.getInteger("carillon.starved.seeds", 60);
    private static final int STARVED = 2;
    private static final long DURATION = 30 * S;

    @Test
    void theOthersKeepTheirMajority() {
        final List<String> failures = new ArrayList<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            final String failure = starve(new Random(seed));
            if (!failure.isEmpty()) {
                failures.add("seed " + seed + ": " + failure);
            }
        }
        assertEquals(List.of(), failures);
    }

    private static String starve(final Random random) {
        final PartitionedGroup group = new PartitionedGroup(new int[] {1, 1, 1, 1, 1}, true).form();
        final List<Integer> nodes = new ArrayList<>(group.everybody());
        Collections.shuffle(nodes, random);
        final List<Integer> prompt = nodes.subList(STARVED, nodes.size());
        for (final int node : nodes.subList(0, STARVED)) {
            group.leave(node);
            group.run(2 * S);
        }
        nodes.subList(0, STARVED).forEach(group::start);
        group.offerEvery(200 * MS);
        final long[] pausesAt = new long[nodes.size()];
        final long end = group.simulator().now() + DURATION;
        while (group.simulator().now() < end) {
            group.run(MS);
            for (final int node : nodes) {
                if (group.simulator().now() >= pausesAt[node] && group.node(node).running()) {
                    // The prompt members have the usual delays of a scheduler, which decide races between timers and packets.
                    final long pause = random.nextLong(MS, prompt.contains(node) ? 20 * MS : random.nextBoolean() ? 300 * MS : 2 * S);
                    group.node(node).pause(pause);
                    pausesAt[node] = group.simulator().now() + pause + random.nextLong(MS, prompt.contains(node) ? 200 * MS : 8 * MS);
                }
            }
            for (final int node : prompt) {
                final RingView view = group.node(node).application().view();
                if (view == null || !prompt.stream().allMatch(other -> view.contains(group.node(other).self()))) {
                    return "node " + node + " of " + prompt + (view == null ? " is not primary" : " lacks another") + " at "
                        + group.simulator().now() / MS + " ms, after " + group.reasons(node);
                }
            }
        }
        return "";
    }
}
