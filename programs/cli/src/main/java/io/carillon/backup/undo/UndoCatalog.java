// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.undo;

import io.carillon.binlog.RowChange;
import io.carillon.binlog.RowImage;
import io.carillon.check.rows.TableName;
import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The present definitions of the tables that matter to an undo: its own, their children, the parents whose cascades can reach any of
 * those, and their other parents.
 *
 * @param references the foreign keys that refer to these tables.
 */
record UndoCatalog(Map<TableName, UndoTable> tables, Set<Reference> references) {
    private static final Set<String> RULES_WITHOUT_ACTION = Set.of("RESTRICT", "NO ACTION");

    /** A foreign key. It acts if it changes the child's rows, as CASCADE and SET NULL do. */
    record Reference(TableName child, TableName parent, List<String> parentColumns, boolean actsOnDelete, boolean actsOnUpdate) {
        boolean acts() {
            return actsOnDelete || actsOnUpdate;
        }
    }

    static UndoCatalog read(final Server server, final Set<TableName> own) throws StepFailure {
        final List<Reference> all = readReferences(server);
        final Set<TableName> related = new HashSet<>(own);
        follow(related, all, Reference::parent, Reference::child);
        all.stream().filter(each -> own.contains(each.parent())).forEach(each -> related.add(each.child()));
        follow(related, all, Reference::child, Reference::parent);
        all.stream().filter(each -> own.contains(each.child())).forEach(each -> related.add(each.parent()));
        final Map<TableName, UndoTable> tables = new HashMap<>();
        for (final TableName name : related) {
            tables.put(name, UndoTable.read(server, name));
        }
        return new UndoCatalog(tables, all.stream().filter(each -> related.contains(each.parent())).collect(Collectors.toSet()));
    }

    UndoTable table(final TableName name) {
        return Objects.requireNonNull(tables.get(name));
    }

    List<Reference> referencesTo(final TableName parent) {
        return references.stream().filter(each -> each.parent().equals(parent)).toList();
    }

    /** The tables whose rows may have changed by a cascade of these changes to {@code name}. No event has such rows. */
    Set<TableName> cascadesOf(final TableName name, final List<RowChange> changes) {
        final Set<TableName> reached = new LinkedHashSet<>();
        final UndoTable table = table(name);
        for (final Reference reference : referencesTo(name)) {
            final BitSet referenced = table.numbersOf(reference.parentColumns());
            if (reference.acts() && changes.stream().anyMatch(change -> cascades(reference, table, referenced, change))) {
                reached.add(reference.child());
            }
        }
        follow(reached, references, Reference::parent, Reference::child);
        return reached;
    }

    private static boolean cascades(final Reference reference, final UndoTable table, final BitSet referenced, final RowChange change) {
        final RowImage before = change.before();
        final RowImage after = change.after();
        if (before == null || after == null) {
            return before != null && reference.actsOnDelete();
        }
        // A system-versioned table, which no image fits, logs a delete as an update.
        return !table.fits(before) || !table.fits(after) || (reference.actsOnUpdate() && !before.equalsIn(referenced, after));
    }

    /** Adds all tables to which chains of acting foreign keys lead. */
    private static void follow(final Set<TableName> tables, final Collection<Reference> references,
        final Function<Reference, TableName> from, final Function<Reference, TableName> to) {
        boolean hasGrown = !tables.isEmpty();
        while (hasGrown) {
            hasGrown = tables.addAll(references.stream().filter(each -> each.acts() && tables.contains(from.apply(each))).map(to).toList());
        }
    }

    /** A child may be in any database. The server would join the two tables slowly, and without regard to case. */
    private static List<Reference> readReferences(final Server server) throws StepFailure {
        final Function<ResultRow, List<String>> constraint =
            row -> List.of(row.text("constraint_schema"), row.text("table_name"), row.text("constraint_name"));
        final Map<List<String>, ResultRow> rules = new HashMap<>();
        server.query("SELECT constraint_schema, table_name, constraint_name, delete_rule, update_rule "
            + "FROM information_schema.referential_constraints").forEach(row -> rules.put(constraint.apply(row), row));
        final List<Reference> references = new ArrayList<>();
        server.query("SELECT constraint_schema, table_name, constraint_name, referenced_table_schema, referenced_table_name, "
            + "referenced_column_name FROM information_schema.key_column_usage WHERE referenced_table_name IS NOT NULL "
            + "ORDER BY ordinal_position").stream().collect(Collectors.groupingBy(constraint)).forEach((name, columns) -> {
                final ResultRow first = columns.getFirst();
                final ResultRow rule = rules.getOrDefault(name, new ResultRow(Map.of())); // an unknown rule counts as one that acts
                references.add(new Reference(new TableName(first.text("constraint_schema"), first.text("table_name")),
                    new TableName(first.text("referenced_table_schema"), first.text("referenced_table_name")),
                    columns.stream().map(column -> column.text("referenced_column_name")).toList(),
                    !RULES_WITHOUT_ACTION.contains(rule.text("delete_rule")), !RULES_WITHOUT_ACTION.contains(rule.text("update_rule"))));
            });
        return references;
    }
}
