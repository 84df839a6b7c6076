// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.simulator.Shrinker;
import io.carillon.group.simulator.SimulationFailure;
import io.carillon.group.simulator.SimulationReport;
import io.carillon.group.simulator.Simulator;
import io.carillon.group.simulator.Trouble;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Runs of whole nodes with their usual length, and how one that fails is made simple. */
final class NodeRuns {
    static final long EVENTS = 20_000;
    static final long MESSAGES = 200;
    static final long FEW_EVENTS = 1_500;
    static final long ONE_SERVER_EVENTS = 3_000;

    private NodeRuns() {
    }

    /** Runs {@code seed}. Throws {@link SimulationFailure}. */
    static SimulationReport run(final long seed, final NodeBug bug) {
        return run(seed, EVENTS, new SimulatedNodes(seed, bug, Set.of()), Set.of());
    }

    /** The same with {@code nodes}, at least so many events, and without those of {@code without} that are the ring's. */
    static SimulationReport run(final long seed, final long events, final SimulatedNodes nodes, final Set<String> without) {
        return Simulator.run(seed, events, MESSAGES, nodes, Trouble.of(without));
    }

    /** The same {@code without} some kinds of trouble: names of {@link Trouble} and {@link NodeTrouble}. */
    static SimulationReport run(final long seed, final long events, final NodeBug bug, final Set<String> without) {
        return run(seed, events, new SimulatedNodes(seed, bug, nodeTrouble(without)), without);
    }

    /**
     * Runs {@code seed} with appliers that fail, and gives what has happened. The run leaves out what costs much time, the operators'
     * bootstraps, and the older protocol versions, which skip write sets.
     */
    static Set<ObservedFailures.Mark> runWithFailingAppliers(final long seed, final long events, final NodeBug bug) {
        final SimulatedNodes nodes = new SimulatedNodes(seed, bug, Set.of(NodeTrouble.LARGE_WRITE_SETS, NodeTrouble.BOOTSTRAPS),
            ApplyFailures.draw(seed));
        Simulator.run(seed, events, 0, nodes,
            Set.of(Trouble.UPGRADES, Trouble.OUTSIDERS, Trouble.EXTREMES, Trouble.LOAD, Trouble.ROTATION));
        return nodes.observedFailures().marks();
    }

    /** Runs {@code seed} with clients that read under leases and take named locks, and gives what has happened. */
    static Set<ObservedOneServer.Mark> runAsOneServer(final long seed, final long events, final NodeBug bug, final Set<String> without) {
        final SimulatedNodes nodes = new SimulatedNodes(seed, bug, nodeTrouble(without));
        nodes.actAsOneServer();
        Simulator.run(seed, events, 0, nodes, Trouble.of(without));
        return nodes.observedOneServer().marks();
    }

    /** Those of {@code names} that are of whole nodes. */
    static Set<NodeTrouble> nodeTrouble(final Set<String> names) {
        return Arrays.stream(NodeTrouble.values()).filter(trouble -> names.contains(trouble.name())).collect(Collectors.toSet());
    }

    /** The simplest failure found that {@code seed} leads to, and how to replay it. {@code failure}: that with everything. */
    static SimulationFailure shrink(final long seed, final long events, final NodeBug bug, final SimulationFailure failure) {
        final List<String> kinds = new ArrayList<>(Trouble.names());
        Arrays.stream(NodeTrouble.values()).map(NodeTrouble::name).forEach(kinds::add);
        return Shrinker.shrink("carillon.nodes", seed, events, kinds, (fewer, without) -> run(seed, fewer, bug, without), failure);
    }
}
