// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.simulator.KeptSeeds;
import io.carillon.group.simulator.PlantedBugs;
import io.carillon.group.simulator.SimulationFailure;
import io.carillon.group.simulator.Trouble;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Whatever {@link NodeBug} does wrong is noticed, with the seed kept for it in {@code planted-node-bugs.txt}, and the same
 * seed holds without it.
 */
@Tag("simulation")
@Tag("full")
class NodeBugTest {
    private static final PlantedBugs<NodeBug> BUGS = new PlantedBugs<>(NodeBug.class);

    @TestFactory
    List<DynamicTest> eachIsFoundByItsSeed() {
        return BUGS.tests(NodeBugTest.class, "planted-node-bugs.txt", NodeBugTest::isFoundBy);
    }

    /** By the rule that it breaks. */
    private static void isFoundBy(final NodeBug bug, final KeptSeeds.Kept kept) {
        final SimulationFailure failure = assertThrows(SimulationFailure.class, () -> runWith(bug, kept.seed()));
        assertTrue(failure.getMessage().contains(kept.why()), failure.getMessage());
        run(bug, NodeBug.NONE, kept.seed());
    }

    private static void runWith(final NodeBug bug, final long seed) {
        run(bug, bug, seed);
    }

    /** Makes the kind of run that finds {@code sought}. */
    private static void run(final NodeBug sought, final NodeBug planted, final long seed) {
        if (sought == NodeBug.FAILED_WRITE_SET_SKIPPED || sought == NodeBug.OUTCOME_NOT_COMPARED) {
            NodeRuns.runWithFailingAppliers(seed, NodeRuns.FEW_EVENTS, planted);
        } else if (sought.compareTo(NodeBug.LEASE_HOLDERS_NOT_AWAITED) >= 0) {
            NodeRuns.runAsOneServer(seed, NodeRuns.ONE_SERVER_EVENTS, planted, Set.of());
        } else {
            NodeRuns.run(seed, NodeRuns.EVENTS, planted, without(sought));
        }
    }

    /** Without what came later a seed means what it meant when it found this one. */
    private static Set<String> without(final NodeBug bug) {
        final Set<String> later = new HashSet<>(List.of(NodeTrouble.BOOTSTRAPS.name(), Trouble.OUTSIDERS.name(), Trouble.DIRECTIONS.name(),
            Trouble.FILTERS.name(), Trouble.ROUND_TRIPS.name(), Trouble.UPGRADES.name(), Trouble.OUTAGES.name()));
        if (bug != NodeBug.NOT_ISOLATED && bug != NodeBug.RESYNC_IS_DESYNC) {
            later.add(NodeTrouble.OPERATIONS.name());
        }
        if (bug.compareTo(NodeBug.DDL_NOT_RECORDED) < 0) {
            later.add(NodeTrouble.LONG_DDL.name());
        }
        if (bug == NodeBug.READ_NOT_ORDERED) {
            later.add(NodeTrouble.LONE_DEATHS.name());
        }
        return later;
    }

    /** Looks for new seeds: {@code -Dcarillon.nodes.plant=KEY_SKIPPED,TAIL_LOST}, or {@code all}. */
    @Test
    @EnabledIfSystemProperty(named = "carillon.nodes.plant", matches = ".+")
    @Tag("long")
    void search() {
        BUGS.search(System.getProperty("carillon.nodes.plant"), NodeBugTest::runWith);
    }

    /** What is left of the trouble is in the last line, and leads to a failure again. */
    @Test
    void aFailureIsMadeSimple() {
        final NodeBug bug = NodeBug.SNAPSHOT_CUT_WRONG;
        final SimulationFailure failure = assertThrows(SimulationFailure.class, () -> runWith(bug, 1));
        final String simplest = NodeRuns.shrink(1, NodeRuns.EVENTS, bug, failure).getMessage().lines().toList().getLast();
        assertTrue(simplest.contains("-Dcarillon.nodes.seed=1 "), simplest);
        final long events = Long.parseLong(simplest.replaceAll(".*events=(\\d+).*", "$1"));
        final Set<String> without = Set.of(simplest.replaceAll(".*without=", "").split(","));
        assertTrue(events < NodeRuns.EVENTS && without.contains("READS"), simplest);
        assertThrows(SimulationFailure.class, () -> NodeRuns.run(1, events, bug, without));
    }
}
