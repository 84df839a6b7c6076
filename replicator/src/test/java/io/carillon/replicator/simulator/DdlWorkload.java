// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.simulator.Xoshiro256;
import java.util.HashMap;
import java.util.Map;

/** The long DDL statements of a run: how often they come, how long they take and where they fail. It has its own random numbers. */
final class DdlWorkload {
    private static final long MS = 1_000_000L;
    private static final int TABLES = 4;
    private static final long RUN_MAX_NS = 6_000 * MS;

    private final Xoshiro256 random;
    private final long everyNs;
    private final long passAfterNs;
    private final double failures;
    private final double crashes;
    private final Tables tables;
    /** By the call that sent it. */
    private final Map<Long, DdlStatement> statements = new HashMap<>();

    /** The run {@code seed} has none without {@code mayHappen}. */
    DdlWorkload(final long seed, final boolean mayHappen) {
        random = Xoshiro256.stream(seed, "long DDL");
        everyNs = mayHappen && random.chance(0.5) ? random.spread(300 * MS, 10_000 * MS) : 0;
        passAfterNs = random.spread(MS, 200 * MS);
        failures = random.chance(0.5) ? 0.2 : 0;
        crashes = random.chance(0.5) ? 0.05 : 0;
        tables = new Tables(happens() ? TABLES : 1);
    }

    /** Tells whether this run has any. */
    boolean happens() {
        return everyNs > 0;
    }

    /** Tells whether some of them fail. */
    boolean mayFail() {
        return happens() && failures > 0;
    }

    Tables tables() {
        return tables;
    }

    /** Until a server's next statement. */
    long nextNs() {
        return random.exponential(everyNs);
    }

    /** {@code carillon.ddl.pass_after}. */
    long passAfterNs() {
        return passAfterNs;
    }

    /** Draws the statement that {@code call} sends. */
    DdlStatement draw(final long call, final int nodes) {
        final int table = random.below(TABLES);
        final boolean failsEverywhere = random.chance(failures);
        final DdlStatement statement = new DdlStatement(table, failsEverywhere ? new int[0] : tables.rows(table),
            random.spread(passAfterNs / 2, 1_500 * MS), !failsEverywhere && random.chance(failures) ? random.below(nodes) : -1);
        statements.put(call, statement);
        return statement;
    }

    /** The statement that {@code call} has sent; null if that is another write set. */
    DdlStatement sentBy(final long call) {
        return statements.get(call);
    }

    /** How long {@code statement} takes this time. Now and then a node hangs for longer than the others wait. */
    long runNs(final DdlStatement statement) {
        return random.chance(0.05) ? RUN_MAX_NS : random.spread(statement.usualNs() / 2, 2 * statement.usualNs());
    }

    /** Tells whether a server crashes while it forces something to its disk. */
    boolean crashes() {
        return random.chance(crashes);
    }

    /** How long a server takes to force something to its disk. */
    long forceNs() {
        return random.spread(MS / 10, 100 * MS);
    }
}
