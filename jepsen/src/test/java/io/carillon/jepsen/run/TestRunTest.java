// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.carillon.jepsen.cluster.MemoryCluster;
import io.carillon.jepsen.database.MemoryDatabase;
import io.carillon.jepsen.database.MemoryDatabase.Bug;
import io.carillon.jepsen.history.Operation;
import io.carillon.jepsen.nemesis.Schedule;
import io.carillon.jepsen.workload.Finding;
import io.carillon.jepsen.workload.Load;
import io.carillon.jepsen.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole runs against a store in memory: without a bug every promise is kept, and each bug is seen from the history alone. */
class TestRunTest {
    private static final String SNAPSHOTS = "snapshot-isolation";
    private static final String STRONG = "strong-snapshot-isolation";
    private static final int RUN_MS = 200;
    private static final int RUNS_MAX = 20;
    /** Between the two looks of a transaction somebody else must commit. */
    private static final long PAUSE_NS = 200_000;

    @Test
    @Tag("full")
    void aGoodStoreKeepsWhatItPromises() throws InterruptedException {
        for (final Load load : Stream.of(Load.values()).filter(each -> !each.takesLocks()).toList()) {
            final List<Finding> findings = run(load, STRONG, Bug.NONE);
            assertTrue(findings.size() > 4 && findings.stream().allMatch(Finding::kept), () -> load + ": " + findings);
        }
    }

    @Test
    @Tag("full")
    void everyBugIsSeen() throws InterruptedException {
        assertBroken(Load.APPEND, STRONG, Bug.LOST_UPDATES, STRONG);
        assertBroken(Load.APPEND, STRONG, Bug.NO_SNAPSHOT, STRONG);
        assertBroken(Load.APPEND, STRONG, Bug.STALE_READS, STRONG);
        assertBroken(Load.APPEND, STRONG, Bug.DIRTY, STRONG);
        assertBroken(Load.REGISTER, STRONG, Bug.STALE_READS, STRONG);
        assertBroken(Load.LINEARIZABLE, STRONG, Bug.STALE_READS, "each register answers as one copy");
        assertBroken(Load.BANK, STRONG, Bug.LOST_UPDATES, "the total stays the same");
        assertBroken(Load.SET, STRONG, Bug.STALE_READS, "what was acknowledged is seen at once");
        assertBroken(Load.COUNTER, STRONG, Bug.LOST_UPDATES, "each number is given once");
    }

    /** Each of these loads exists for one anomaly. */
    @Test
    void whatALoadIsForItFinds() throws InterruptedException {
        assertBroken(Load.FORK, SNAPSHOTS, Bug.LONG_FORK, SNAPSHOTS);
        assertBroken(Load.ATOMIC, SNAPSHOTS, Bug.NO_SNAPSHOT, SNAPSHOTS);
        assertBroken(Load.PREDICATE, SNAPSHOTS, Bug.NO_SNAPSHOT, "a group looks the same twice");
        assertBroken(Load.SKEW, "serializable", Bug.NONE, "serializable"); // it has snapshots only
        assertBroken(Load.PREDICATE, "serializable", Bug.NONE, "a group has one member");
    }

    /** Also where the promised model allows that nobody had seen them. */
    @Test
    @Tag("full")
    void lostCommitsAreSeenInTheEnd() throws InterruptedException {
        for (final Load load : List.of(Load.APPEND, Load.REGISTER, Load.BANK, Load.SET)) {
            assertBroken(load, SNAPSHOTS, Bug.LOST_COMMITS, "nothing acknowledged is lost");
        }
        assertBroken(Load.LINEARIZABLE, STRONG, Bug.LOST_COMMITS, "each register answers as one copy");
    }

    @Test
    void nodesThatDifferInTheEndAreSeen() throws InterruptedException {
        assertBroken(Load.APPEND, SNAPSHOTS, Bug.STALE_READS, "all nodes have the same in the end");
    }

    /** Whether clients meet in a run is up to the scheduler: one of a few shows it. */
    private static void assertBroken(final Load load, final String promise, final Bug bug, final String broken)
        throws InterruptedException {
        List<Finding> findings = List.of();
        for (int attempt = 0; attempt < RUNS_MAX; attempt++) {
            findings = run(load, promise, bug);
            if (findings.stream().anyMatch(finding -> finding.promise().equals(broken) && !finding.kept())) {
                return;
            }
        }
        fail(load + " does not see " + bug + ": " + findings);
    }

    private static List<Finding> run(final Load load, final String promise, final Bug bug) throws InterruptedException {
        final Workload workload = load.workload(load == Load.PREDICATE ? PAUSE_NS : 0);
        final TestRun run = new TestRun(new MemoryCluster(new MemoryDatabase(3, bug)), workload, Schedule.parse(""), 6, 1,
            TimeUnit.MILLISECONDS.toNanos(RUN_MS), 0);
        run.run();
        final List<Operation> history = run.history();
        assertEquals(history.size(), history.get(history.size() - 1).index() + 1);
        final List<Finding> findings = new ArrayList<>(workload.judge(history, List.of(promise)));
        findings.addAll(run.findings());
        return findings;
    }
}
