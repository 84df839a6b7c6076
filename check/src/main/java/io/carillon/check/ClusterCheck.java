// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check;

import static io.carillon.sql.Quoting.literal;

import io.carillon.check.definitions.DefinitionCheck;
import io.carillon.check.definitions.DefinitionKind;
import io.carillon.check.rows.TableCheck;
import io.carillon.check.rows.TableName;
import io.carillon.check.snapshot.Steps.Abandoned;
import io.carillon.sql.ResultRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The course of a whole check: accounts, then the definitions of each database, then the tables. */
public final class ClusterCheck {
    private static final List<DefinitionKind> OF_DATABASE =
        List.of(DefinitionKind.DATABASE, DefinitionKind.VIEW, DefinitionKind.TRIGGER, DefinitionKind.ROUTINE, DefinitionKind.EVENT);
    /** MariaDB lists other directories of the data directory, too, such as lost+found. */
    private static final String DATABASES = "SELECT schema_name AS name, 0 AS size FROM information_schema.schemata WHERE "
        + "CAST(schema_name AS BINARY) NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') "
        + "AND schema_name NOT LIKE '#mysql50#%'";

    private final TableCheck.Context context;
    private final DefinitionCheck definitions;
    private final List<String> chosenDatabases;
    private final List<String> chosenTables;

    /** If no databases and no tables are chosen, everything is compared. A table is named {@code DATABASE.TABLE}. */
    public ClusterCheck(final TableCheck.Context context, final List<String> chosenDatabases, final List<String> chosenTables) {
        this.context = context;
        this.definitions = new DefinitionCheck(context.nodes(), context.snapshot(), context.steps(), context.findings());
        this.chosenDatabases = chosenDatabases;
        this.chosenTables = chosenTables;
    }

    public void run() throws Abandoned, InterruptedException {
        final boolean isEverything = chosenDatabases.isEmpty() && chosenTables.isEmpty();
        if (isEverything) {
            definitions.compare(DefinitionKind.ACCOUNT, null);
            definitions.compare(DefinitionKind.TABLESPACE, null);
        }
        final List<String> databases = new ArrayList<>(list("the list of databases", DATABASES).keySet());
        final Map<TableName, Long> tables = new LinkedHashMap<>();
        for (final String database : databases) {
            final boolean isWhole = isEverything || chosenDatabases.contains(database);
            for (final DefinitionKind kind : isWhole ? OF_DATABASE : List.<DefinitionKind>of()) {
                definitions.compare(kind, database);
            }
            if (isWhole || chosenTables.stream().anyMatch(table -> table.startsWith(database + "."))) {
                listTables(database).forEach((name, rows) -> {
                    if (isWhole || chosenTables.contains(database + "." + name)) {
                        tables.put(new TableName(database, name), rows);
                    }
                });
            }
        }
        chosenDatabases.stream().filter(chosen -> !databases.contains(chosen)).forEach(
            chosen -> context.findings().unchecked("database " + chosen, "no node has it, or it is one of the server's own"));
        chosenTables.stream().filter(chosen -> tables.keySet().stream().noneMatch(table -> table.toString().equals(chosen))).forEach(
            chosen -> context.findings().unchecked("table " + chosen, "no node has it. A table is named DATABASE.TABLE"));
        tables.values().forEach(context.progress()::expect);
        for (final Map.Entry<TableName, Long> table : tables.entrySet()) {
            context.progress().beginTable(table.getKey().toString(), table.getValue());
            new TableCheck(context, table.getKey()).run();
        }
    }

    /** The server opens each table to estimate its rows, so it is asked for that only if there is a progress bar. */
    private Map<String, Long> listTables(final String database) throws Abandoned, InterruptedException {
        return list("the tables of " + database, "SELECT table_name AS name, "
            + (context.progress().isShown() ? "IFNULL(table_rows, 0) + 1" : "1") + " AS size FROM information_schema.tables "
            + "WHERE table_schema = " + literal(database) + " AND table_type <> 'VIEW'");
    }

    /** The names that any node lists, each with its greatest size. */
    private Map<String, Long> list(final String what, final String query) throws Abandoned, InterruptedException {
        final Map<String, Long> sizes = new TreeMap<>();
        context.steps().run(what, () -> {
            for (final List<ResultRow> rows : context.snapshot().read(context.nodes().all(), null, node -> node.query(query)).values()) {
                rows.forEach(row -> sizes.merge(row.text("name"), row.number("size"), Math::max));
            }
        });
        return sizes;
    }
}
