// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.ServerSession;
import io.carillon.sql.Quoting;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Tables that are not replicated, or only slowly. */
final class TableKindCheck implements Examination {
    private static final String OF_USERS = "table_schema NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')";

    @Override
    public String subject() {
        return "tables";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws SQLException {
        if (machine.servers().isEmpty()) {
            return;
        }
        final ServerSession server = machine.servers().getFirst();
        // Joining the two on the server would take minutes with many tables.
        final Set<List<String>> keyed = new HashSet<>(server.query(
            "SELECT table_schema, table_name FROM information_schema.statistics WHERE index_name = 'PRIMARY' AND " + OF_USERS));
        final List<String> otherEngines = new ArrayList<>();
        final List<String> keyless = new ArrayList<>();
        for (final List<String> table : server.query("SELECT table_schema, table_name, engine FROM information_schema.tables WHERE "
            + OF_USERS + " AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') ORDER BY 1, 2")) {
            final String name = Quoting.identifier(table.get(0)) + "." + Quoting.identifier(table.get(1));
            if (!table.get(2).equalsIgnoreCase("InnoDB")) {
                otherEngines.add(name);
            } else if (!keyed.contains(table.subList(0, 2))) {
                keyless.add(name);
            }
        }
        if (!otherEngines.isEmpty()) {
            advice.error("These tables are not InnoDB's, so their rows are not replicated: " + Advice.listed(otherEngines) + ".",
                "Dump each on the node that has its rows, empty and convert it in an SQL client, and load the dump's rows:",
                "ALTER TABLE " + otherEngines.getFirst() + " ENGINE = InnoDB;");
        }
        if (!keyless.isEmpty()) {
            advice.warning("These tables have no primary key: " + Advice.listed(keyless) + ". The other nodes may scan such a table for"
                + " each row that changes, and writers conflict more often.", "Give each a key of columns that it has, in an SQL client:",
                "ALTER TABLE " + keyless.getFirst() + " ADD PRIMARY KEY (COLUMN, ...);");
        }
    }
}
