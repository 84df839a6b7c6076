// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import static org.junit.jupiter.api.Assertions.fail;

import io.carillon.group.simulator.OldStateRun;
import io.carillon.group.simulator.SimulationFailure;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** {@link OldStateRun} notices each rule against old copies that is broken on purpose, within its first seeds. */
@Tag("simulation")
@Tag("full")
class OldStateBugTest {
    private static final int SEEDS_MAX = 2_000;

    private record Bug(String name, ProvenRules rules) {
    }

    private static final List<Bug> BUGS = List.of(
        new Bug("a majority does not wait after an outage", new ProvenRules() {
            @Override
            boolean waitsAfterOutage(final boolean patient) {
                return false;
            }
        }),
        new Bug("all restarts have the same stamp", new ProvenRules() {
            @Override
            long stampOfRestart(final long stamp) {
                return 1;
            }
        }),
        new Bug("diverged members make a ring", new ProvenRules() {
            @Override
            boolean staysApart(final boolean diverged) {
                return false;
            }
        }),
        new Bug("a voter with an old copy wins", new ProvenRules() {
            @Override
            boolean isStale(final boolean lacksStable) {
                return false;
            }
        }),
        new Bug("a voter counts whose next entries are purged", new ProvenRules() {
            @Override
            boolean cannotVote(final boolean mustStartOver) {
                return false;
            }
        }),
        new Bug("an empty node is taken for a lost voter", new ProvenRules() {
            @Override
            boolean continuesByNames(final boolean keepHalf) {
                return true;
            }
        }),
        new Bug("the end of a log is cut without doubt", new ProvenRules() {
            @Override
            boolean doubtsTail(final boolean replaced) {
                return false;
            }
        }),
        new Bug("write sets are not saved", new ProvenRules() {
            @Override
            boolean savesAbandoned(final boolean some) {
                return false;
            }
        }));

    @TestFactory
    List<DynamicTest> eachIsNoticed() {
        return BUGS.stream().map(bug -> DynamicTest.dynamicTest(bug.name(), () -> search(bug))).toList();
    }

    private static void search(final Bug bug) {
        for (long seed = 1; seed <= SEEDS_MAX; seed++) {
            try {
                OldStateRun.run(seed, (config, restored, log, effects) -> new RingCore(config, restored, log, effects, bug.rules()));
            } catch (final SimulationFailure failure) {
                System.out.println(bug.name() + ": seed " + seed + ": " + failure.getMessage().lines().findFirst().orElseThrow());
                OldStateRun.run(seed, RingCore::new); // the seed holds without the bug
                return;
            }
        }
        fail("not noticed in " + SEEDS_MAX + " seeds");
    }
}
