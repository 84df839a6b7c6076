// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check;

import static io.carillon.sql.Quoting.literal;

import io.carillon.check.definitions.DefinitionCheck;
import io.carillon.check.definitions.DefinitionKind;
import io.carillon.check.rows.TableCheck;
import io.carillon.check.rows.TableLedger;
import io.carillon.check.rows.TableName;
import io.carillon.check.snapshot.Steps.Abandoned;
import io.carillon.sql.ResultRow;
import io.carillon.wsrep.Suspect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The course of a whole check: accounts, then the definitions of each database, then the tables. */
public final class ClusterCheck {
    private static final List<DefinitionKind> OF_DATABASE =
        List.of(DefinitionKind.DATABASE, DefinitionKind.VIEW, DefinitionKind.TRIGGER, DefinitionKind.ROUTINE, DefinitionKind.EVENT);
    /** MariaDB lists other directories of the data directory, too, such as lost+found. */
    private static final String DATABASES = "SELECT schema_name AS name, 0 AS size FROM information_schema.schemata WHERE "
        + "CAST(schema_name AS BINARY) NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') "
        + "AND schema_name NOT LIKE '#mysql50#%'";
    private static final int FEWEST_ROUNDS_BEFORE_GIVING_UP = 5;

    /**
     * The chosen tables at one moment.
     *
     * @param sizes the estimated rows of each.
     * @param entries what their names stand for on each node.
     */
    private record Listing(Map<TableName, Long> sizes, List<TableLedger.Entry> entries) {
    }

    private final TableCheck.Context context;
    private final TableLedger ledger;
    private final DefinitionCheck definitions;
    private final List<String> chosenDatabases;
    private final List<String> chosenTables;

    /** If no databases and no tables are chosen, everything is compared. A table is named {@code DATABASE.TABLE}. */
    public ClusterCheck(final TableCheck.Context context, final TableLedger ledger, final List<String> chosenDatabases,
        final List<String> chosenTables) {
        this.context = context;
        this.ledger = ledger;
        this.definitions = new DefinitionCheck(context.nodes(), context.snapshot(), context.steps(), context.findings());
        this.chosenDatabases = chosenDatabases;
        this.chosenTables = chosenTables;
    }

    public void run() throws Abandoned, InterruptedException {
        if (isEverything()) {
            compareSystem();
        }
        final Set<String> databases = listDatabases();
        compareDefinitions(databases.stream().filter(this::isWhole).toList());
        final Listing tables = listTables();
        chosenDatabases.stream().filter(chosen -> !databases.contains(chosen)).forEach(
            chosen -> context.findings().unchecked("database " + chosen, "no node has it, or it is one of the server's own"));
        chosenTables.stream().filter(chosen -> tables.sizes().keySet().stream().noneMatch(table -> table.toString().equals(chosen)))
            .forEach(chosen -> context.findings().unchecked("table " + chosen, "no node has it. A table is named DATABASE.TABLE"));
        compare(tables);
        compareWhatHasMoved();
    }

    /** Compares only the {@code suspects}. One that no node has any more counts as equal. */
    public void run(final Collection<Suspect> suspects) throws Abandoned, InterruptedException {
        context.snapshot().expire();
        final Set<String> databases = listDatabases();
        if (suspects.contains(Suspect.SYSTEM)) {
            compareSystem();
            compareDefinitions(databases);
        } else {
            compareDefinitions(databases.stream()
                .filter(database -> suspects.stream().anyMatch(each -> !each.withRows() && each.covers(database))).toList());
        }
        for (final String database : databases) {
            final List<Suspect> inDatabase = suspects.stream().filter(suspect -> suspect.covers(database)).toList();
            for (final String table : inDatabase.isEmpty() ? Set.<String>of() : listTables(database).keySet()) {
                final List<Suspect> meant = inDatabase.stream().filter(suspect -> suspect.covers(database, table)).toList();
                if (!meant.isEmpty()) {
                    new TableCheck(context, ledger, new TableName(database, table), meant.stream().anyMatch(Suspect::withRows)).run();
                }
            }
        }
    }

    private void compareSystem() throws Abandoned, InterruptedException {
        definitions.compare(DefinitionKind.ACCOUNT, null);
        definitions.compare(DefinitionKind.TABLESPACE, null);
    }

    private void compareDefinitions(final Collection<String> databases) throws Abandoned, InterruptedException {
        for (final String database : databases) {
            for (final DefinitionKind kind : OF_DATABASE) {
                definitions.compare(kind, database);
            }
        }
    }

    /**
     * The rows of a table that was renamed or replaced may now be under any name. They cannot have escaped a round in which each listed
     * table was still found under its name.
     */
    private void compareWhatHasMoved() throws Abandoned, InterruptedException {
        final long deadlineNs = System.nanoTime() + context.steps().timeout().toNanos();
        for (int round = 1;; round++) {
            context.snapshot().expire(); // MySQL's catalog shows the tables that existed at the snapshot
            final Listing tables = listTables();
            compare(tables);
            final Set<TableName> escaped = ledger.open(tables.entries(), context.nodes().all());
            if (escaped.isEmpty()) {
                return;
            }
            if (round >= FEWEST_ROUNDS_BEFORE_GIVING_UP && System.nanoTime() - deadlineNs > 0) {
                escaped.forEach(table -> context.findings().unchecked("table " + table,
                    "tables keep being renamed or replaced while they are compared. Raise --timeout, or choose the other tables"));
                return;
            }
        }
    }

    private void compare(final Listing tables) throws Abandoned, InterruptedException {
        final Map<TableName, Long> open = new LinkedHashMap<>(tables.sizes());
        open.keySet().retainAll(ledger.open(tables.entries(), context.nodes().all()));
        open.values().forEach(context.progress()::expect);
        for (final Map.Entry<TableName, Long> table : open.entrySet()) {
            context.progress().beginTable(table.getKey().toString(), table.getValue());
            new TableCheck(context, ledger, table.getKey(), true).run();
        }
    }

    private boolean isEverything() {
        return chosenDatabases.isEmpty() && chosenTables.isEmpty();
    }

    private boolean isWhole(final String database) {
        return isEverything() || chosenDatabases.contains(database);
    }

    private Set<String> listDatabases() throws Abandoned, InterruptedException {
        return list("the list of databases", DATABASES).keySet();
    }

    private Listing listTables() throws Abandoned, InterruptedException {
        final Map<TableName, Long> sizes = new LinkedHashMap<>();
        for (final String database : listDatabases()) {
            if (isWhole(database) || chosenTables.stream().anyMatch(table -> table.startsWith(database + "."))) {
                listTables(database).forEach((name, rows) -> {
                    if (isWhole(database) || chosenTables.contains(database + "." + name)) {
                        sizes.put(new TableName(database, name), rows);
                    }
                });
            }
        }
        final List<TableLedger.Entry> entries = new ArrayList<>();
        context.steps().run("the tables", () -> context.snapshot()
            .read(context.nodes().all(), null, node -> ledger.identify(node, sizes.keySet())).values().forEach(entries::addAll));
        return new Listing(sizes, entries);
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
