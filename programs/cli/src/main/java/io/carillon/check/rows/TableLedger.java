// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import io.carillon.check.report.Difference;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records which tables are compared, under which names, so that no table escapes the check by being renamed or replaced. It outlasts the
 * sessions, so another check with the same ledger continues where the first has stopped.
 */
public final class TableLedger {
    /**
     * A table under one name on one node.
     *
     * @param node the name of the node that has it.
     * @param name which it has at the moment.
     * @param identity see {@link TableIdentities}.
     */
    public record Entry(String node, TableName name, String identity) {
    }

    /** How far a table's check had come when it was abandoned. */
    record Position(TableLayout layout, List<ChunkKey.Value> after, Set<Entry> met) {
    }

    private final Map<Server, TableIdentities> identities = new ConcurrentHashMap<>();
    private final Map<Difference, DifferingRows> rows = new HashMap<>();
    private final Set<Entry> compared = new HashSet<>();
    private final Set<TableName> reported = new HashSet<>();
    private @Nullable Position position;

    /** Another check continues, with new sessions. It tries again what could not be compared. */
    public void resume() {
        identities.clear();
        reported.clear();
    }

    /** Empty for a difference of another kind than rows. */
    public Optional<DifferingRows> rowsOf(final Difference difference) {
        return Optional.ofNullable(rows.get(difference));
    }

    void addRows(final Difference difference, final DifferingRows differing) {
        rows.put(difference, differing);
    }

    void keepPosition(final Position reached) {
        position = reached;
    }

    /** A position counts only for the very nodes with which it was reached. */
    Optional<Position> takePosition(final TableName table, final List<Server> nodes) {
        final Optional<Position> taken = Optional.ofNullable(position).filter(kept -> kept.layout.table().equals(table));
        position = taken.isPresent() ? null : position;
        return taken.filter(kept -> kept.met.stream().map(Entry::node).collect(Collectors.toSet()).equals(names(nodes)));
    }

    private static Set<String> names(final List<Server> nodes) {
        return nodes.stream().map(Server::name).collect(Collectors.toSet());
    }

    /** What the names stand for now. That cannot change while the node's session has a table's metadata lock. */
    public List<Entry> identify(final Server node, final Collection<TableName> names) throws StepFailure {
        final TableIdentities ofNode = identities.computeIfAbsent(node, TableIdentities::new);
        ofNode.refresh();
        return names.stream().map(name -> new Entry(node.name(), name, ofNode.of(name))).toList();
    }

    /** Takes all entries that one table's check has met. It has compared a table whole only if each node had the same one throughout. */
    void addCompared(final Set<Entry> met) {
        if (met.stream().map(Entry::node).distinct().count() == met.size()) {
            compared.addAll(met);
        }
    }

    /** The report says already that the table of this name is missing somewhere, or could not be compared. */
    void addReported(final TableName name) {
        reported.add(name);
    }

    /** The names of the entries that still have to be compared on some of {@code nodes}. */
    public Set<TableName> open(final List<Entry> entries, final List<Server> nodes) {
        final Set<String> names = names(nodes);
        return entries.stream().filter(each -> names.contains(each.node()) && !compared.contains(each) && !reported.contains(each.name()))
            .map(Entry::name).collect(Collectors.toCollection(LinkedHashSet::new));
    }
}
