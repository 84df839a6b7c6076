// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.check.rows.LocalTables;
import io.carillon.check.rows.TableName;
import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.ServerSession;
import io.carillon.sql.Quoting;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tables that are not replicated, or only slowly. */
final class TableKindCheck implements Examination {
    private static final String OF_USERS = "table_schema NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')";
    private static final String OPTIONS = "wsrep_provider_options";
    private static final Pattern LOCAL_TABLES = Pattern.compile("carillon\\.local_tables\\s*=\\s*([^;]*)");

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
        final LocalTables local = localTables(machine, server);
        final List<String> otherEngines = new ArrayList<>();
        final List<String> keyless = new ArrayList<>();
        for (final List<String> table : server.query("SELECT table_schema, table_name, engine FROM information_schema.tables WHERE "
            + OF_USERS + " AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') ORDER BY 1, 2")) {
            final String name = Quoting.identifier(table.get(0)) + "." + Quoting.identifier(table.get(1));
            if (!table.get(2).equalsIgnoreCase("InnoDB")) {
                if (!local.has(new TableName(table.get(0), table.get(1)), table.get(2))) {
                    otherEngines.add(name);
                }
            } else if (!keyed.contains(table.subList(0, 2))) {
                keyless.add(name);
            }
        }
        if (!otherEngines.isEmpty()) {
            advice.error("Writes to these tables are refused, or will be after the upgrade, since their rows are not replicated: "
                + Advice.listed(otherEngines) + ".", "With MariaDB, name those that shall stay local in carillon.local_tables. Convert"
                + " each other one in an SQL client. If that is refused, dump its rows, empty and convert it, and load them:",
                "ALTER TABLE " + otherEngines.getFirst() + " ENGINE = InnoDB;");
        }
        if (!keyless.isEmpty()) {
            advice.warning("These tables have no primary key: " + Advice.listed(keyless) + ". The other nodes may scan such a table for"
                + " each row that changes, and writers conflict more often.", "Give each a key of columns that it has, in an SQL client:",
                "ALTER TABLE " + keyless.getFirst() + " ADD PRIMARY KEY (COLUMN, ...);");
        }
    }

    /** A node of release 1.0.0 shows {@code all} although nobody has chosen that, so this value counts only in an option file. */
    private static LocalTables localTables(final ExaminedMachine machine, final ServerSession server) {
        final Matcher shown = LOCAL_TABLES.matcher(server.variable(OPTIONS));
        final boolean isChosen = shown.find()
            && (!shown.group(1).equalsIgnoreCase(LocalTables.ALL) || LOCAL_TABLES.matcher(machine.setting(OPTIONS, "")).find());
        return isChosen ? new LocalTables(List.of(shown.group(1))) : LocalTables.NONE;
    }
}
