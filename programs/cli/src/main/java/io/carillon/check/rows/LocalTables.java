// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import io.carillon.sql.Nodes;
import io.carillon.sql.StepFailure;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tables whose rows may differ on purpose, as the nodes' option {@code carillon.local_tables} names them. */
public final class LocalTables {
    /** The rows of all tables are compared. */
    public static final LocalTables NONE = new LocalTables(List.of());
    /** The value of a node that does not list the option. */
    public static final String ALL = "all";

    private final boolean hasOtherEngines;
    private final List<String> names;

    /** Each of {@code options} is one node's value. A table is local if any node says so. */
    public LocalTables(final Collection<String> options) {
        hasOtherEngines = options.stream().anyMatch(ALL::equalsIgnoreCase);
        names = options.stream().flatMap(option -> Stream.of(option.split(","))).map(name -> name.strip().replace("`", "")).toList();
    }

    public static LocalTables of(final Nodes nodes) throws StepFailure, InterruptedException {
        return new LocalTables(nodes.read(node -> node.providerOption("carillon.local_tables").orElse(ALL)).values());
    }

    /** A pattern that is meant for a database's caches must not hide its InnoDB tables, so those count only by their whole names. */
    public boolean has(final TableName table, final String engine) {
        return engine.equals(TableDefinition.INNODB) ? names.contains(table.toString())
            : hasOtherEngines || names.stream().anyMatch(name -> matches(name, table));
    }

    private static boolean matches(final String name, final TableName table) {
        return Pattern.compile(Stream.of(name.split("\\*+", -1)).map(Pattern::quote).collect(Collectors.joining(".*")), Pattern.DOTALL)
            .matcher(table.toString()).matches();
    }
}
