// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.ddl;

import io.carillon.jepsen.ddl.Change.Effect;
import java.util.List;
import java.util.Random;

/** Chooses DDL statements. No name is used twice, so a definition shows which statements have reached it. */
final class Changes {
    /** A column or index stays for some statements, so that a node that was away is compared before it is dropped. */
    static final int ADDED_MAX = 3;

    private static final String COLUMN = "column_";
    private static final String INDEX = "index_";
    private static final String COPY = ", ALGORITHM = COPY";
    private static final int WORKLOAD_ONE_IN = 5;
    private static final int REBUILD_ONE_IN = 4;

    private final Random random;
    private final List<String> workloadTables;
    private final DdlLedger ledger;
    private int number;

    Changes(final Random random, final List<String> workloadTables, final DdlLedger ledger) {
        this.random = random;
        this.workloadTables = workloadTables;
        this.ledger = ledger;
    }

    Change next() {
        final String table = random.nextInt(WORKLOAD_ONE_IN) == 0 ? workloadTables.get(random.nextInt(workloadTables.size()))
            : Ballast.TABLE;
        if (random.nextInt(REBUILD_ONE_IN) == 0) {
            return new Change(table, Effect.REBUILDS, "", rebuild(table));
        }
        final List<String> added = ledger.droppable(table);
        return added.size() >= ADDED_MAX ? drop(table, added.getFirst()) : add(table);
    }

    private String rebuild(final String table) {
        if (!table.equals(Ballast.TABLE)) {
            return "OPTIMIZE TABLE " + table + ", " + Ballast.TABLE; // a table of the workload is too small to last long by itself
        }
        return oneOf("OPTIMIZE TABLE " + table, "ALTER TABLE " + table + " FORCE", "ALTER TABLE " + table + " FORCE" + COPY);
    }

    private Change add(final String table) {
        number++;
        final String alter = "ALTER TABLE " + table + " ADD ";
        if (random.nextBoolean()) {
            // A column in front of others makes a node that lacks it unable to apply later rows.
            return new Change(table, Effect.ADDS, COLUMN + number, alter + "COLUMN " + COLUMN + number + " INT NOT NULL DEFAULT " + number
                + oneOf("", " FIRST", " AFTER k") + oneOf(COPY, ", FORCE"));
        }
        final String name = INDEX + number;
        final String key = " (v(" + Ballast.TEXT_LENGTH + "))";
        return new Change(table, Effect.ADDS, name,
            oneOf("CREATE INDEX " + name + " ON " + table + key, alter + "INDEX " + name + key + oneOf("", COPY)));
    }

    private Change drop(final String table, final String name) {
        final String alter = "ALTER TABLE " + table + " DROP ";
        return new Change(table, Effect.DROPS, name, name.startsWith(COLUMN) ? alter + "COLUMN " + name + oneOf(COPY, ", FORCE")
            : oneOf("DROP INDEX " + name + " ON " + table, alter + "INDEX " + name + oneOf(COPY, ", FORCE")));
    }

    private String oneOf(final String... texts) {
        return texts[random.nextInt(texts.length)];
    }
}
