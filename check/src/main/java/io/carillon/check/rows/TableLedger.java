// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Records which tables are compared, under which names, so that no table escapes the check by being renamed or replaced. */
public final class TableLedger {
    /**
     * A table under one name on one node.
     *
     * @param node that has it.
     * @param name which it has at the moment.
     * @param identity see {@link TableIdentities}.
     */
    public record Entry(Server node, TableName name, String identity) {
    }

    private final Map<Server, TableIdentities> identities = new ConcurrentHashMap<>();
    private final Set<Entry> compared = new HashSet<>();
    private final Set<TableName> reported = new HashSet<>();

    /** What the names stand for now. That cannot change while the node's session has a table's metadata lock. */
    public List<Entry> identify(final Server node, final Collection<TableName> names) throws StepFailure {
        final TableIdentities ofNode = identities.computeIfAbsent(node, TableIdentities::new);
        ofNode.refresh();
        return names.stream().map(name -> new Entry(node, name, ofNode.of(name))).toList();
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
        return entries.stream().filter(each -> nodes.contains(each.node()) && !compared.contains(each) && !reported.contains(each.name()))
            .map(Entry::name).collect(Collectors.toCollection(LinkedHashSet::new));
    }
}
