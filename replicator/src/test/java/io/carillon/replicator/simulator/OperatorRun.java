// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.node.GroupNode;
import io.carillon.group.simulator.Xoshiro256;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** One seed of whole nodes under an operator who makes mistakes (docs/internals/simulator.md, "An operator's mistakes"). */
final class OperatorRun {
    private static final int[] SIZES = {2, 2, 3, 3, 3, 3, 4, 5};
    private static final int MISTAKES_MAX = 6;

    final VirtualTime time = new VirtualTime();
    final RowLedger ledger = new RowLedger(this);
    final Xoshiro256 random;
    final List<OperatedNode> nodes;
    /** Is given the group of each sidecar that starts. */
    final Consumer<GroupNode> plantedBug;

    private final long seed;
    private final StringBuilder story = new StringBuilder();
    private final Set<OperatorMark> marks = EnumSet.noneOf(OperatorMark.class);

    OperatorRun(final long seed, final Consumer<GroupNode> plantedBug) {
        this.seed = seed;
        this.plantedBug = plantedBug;
        random = Xoshiro256.stream(seed, "operator");
        nodes = IntStream.range(0, SIZES[random.below(SIZES.length)]).mapToObj(number -> new OperatedNode(this, number)).toList();
    }

    /** Throws an {@link AssertionError} with the broken rule and all that has happened. */
    Set<OperatorMark> run() {
        try {
            final MistakenOperator mistaken = new MistakenOperator(this);
            mistaken.install();
            IntStream.rangeClosed(0, random.below(MISTAKES_MAX)).forEach(nth -> mistaken.makeMistake());
            final List<OperatedNode> left = shuffledNodes();
            while (left.size() > 1 && random.chance(0.2)) {
                note(left.getLast().name + " is gone for good");
                left.removeLast().kill();
            }
            note("the repair begins");
            new ObedientOperator(this, left).repair();
            requireEqualRows(left);
            return marks;
        } catch (final RuntimeException e) {
            throw new AssertionError(report(e.toString()), e);
        }
    }

    private void requireEqualRows(final List<OperatedNode> left) {
        final int row = ledger.newRow();
        left.getFirst().server.insert(row);
        require(time.passUntil(() -> left.stream().allMatch(node -> node.volume.rows.get(row)), 5 * VirtualTime.SECOND),
            "the repaired cluster does not commit");
        require(time.passUntil(() -> left.stream().map(node -> node.volume.rows).distinct().count() == 1, VirtualTime.SECOND),
            "the nodes differ: " + left.stream().map(node -> node.name + node.volume.rows).toList());
    }

    OperatedNode node(final String name) {
        return nodes.stream().filter(node -> node.name.equals(name)).findAny().orElseThrow();
    }

    List<OperatedNode> shuffledNodes() {
        final List<OperatedNode> shuffled = new ArrayList<>();
        nodes.forEach(node -> shuffled.add(random.below(shuffled.size() + 1), node));
        return shuffled;
    }

    /** Cuts {@code apart} off from the other nodes, and mends all other links. */
    void partition(final List<OperatedNode> apart) {
        note("cut off " + apart.stream().map(node -> node.name).toList());
        nodes.forEach(node -> node.side = apart.contains(node) ? 1 : 0);
        nodes.stream().filter(node -> node.mesh != null).forEach(node -> node.mesh.partitioned());
    }

    void note(final String event) {
        story.append("\n  ").append(time.nowNs() / VirtualTime.MS).append(" ms: ").append(event);
    }

    void met(final OperatorMark mark) {
        marks.add(mark);
    }

    void require(final boolean holds, final String broken) {
        if (!holds) {
            throw new AssertionError(report(broken));
        }
    }

    private String report(final String broken) {
        return broken + "; replay with -Dcarillon.operator.seed=" + seed + story;
    }
}
