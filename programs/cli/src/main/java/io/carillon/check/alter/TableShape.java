// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What SHOW CREATE TABLE says, parted into what the command may change and what it must not. The table's name is left out, so that a
 * table can be compared with its copy.
 *
 * @param indexes in the server's order, by which MariaDB numbers them in the keys of write sets.
 * @param options those of {@link #OPTIONS} that the table has.
 * @param rest columns, constraints, other options and partitions.
 * @param virtualColumns names of the generated columns that are not stored.
 * @param foreignKeyColumns the first column of each of the table's own foreign keys.
 */
record TableShape(List<Index> indexes, Map<String, String> options, List<String> rest, Set<String> virtualColumns,
    Set<String> foreignKeyColumns) {
    static final String[] OPTIONS = {TableChange.COMMENT, "ROW_FORMAT", "KEY_BLOCK_SIZE"};
    /** Stands for an expression among the columns of an index; no column has this name. */
    static final String EXPRESSION = "";

    /**
     * An index.
     *
     * @param kind the first word of its {@code text}: PRIMARY, UNIQUE, KEY, FULLTEXT, SPATIAL or VECTOR.
     * @param prefixes the number of characters, for each column of which the index has only the beginning.
     */
    record Index(String kind, String name, List<String> columns, Map<String, Integer> prefixes, String text) {
        boolean isPlain() {
            return kind.equals("KEY");
        }

        boolean isUnique() {
            return kind.equals("PRIMARY") || kind.equals("UNIQUE");
        }
    }

    static TableShape parse(final String definition) throws Refused {
        final SqlCursor sql = new SqlCursor(SqlToken.split(definition));
        while (sql.hasNext() && !sql.peek().is("(")) {
            sql.next();
        }
        final TableShape shape = new TableShape(new ArrayList<>(), new TreeMap<>(), new ArrayList<>(), new HashSet<>(), new HashSet<>());
        for (final List<SqlToken> item : sql.list()) {
            shape.addItem(item);
        }
        final List<SqlToken> others = new ArrayList<>();
        for (boolean isOfPartitions = false; sql.hasNext();) {
            final SqlToken token = sql.next();
            isOfPartitions |= token.is("PARTITION");
            if (!isOfPartitions && token.is(OPTIONS) && sql.skips("=")) {
                shape.options.put(token.text(), sql.next().text());
            } else {
                others.add(token);
            }
        }
        shape.rest.add(SqlToken.join(others));
        return shape;
    }

    /** The server quotes each column's name, so no column begins like an index. */
    private void addItem(final List<SqlToken> item) throws Refused {
        final SqlCursor sql = new SqlCursor(item);
        final SqlToken first = sql.next();
        if (first.is("PRIMARY", "UNIQUE", "KEY", "FULLTEXT", "SPATIAL", "VECTOR")) {
            sql.skips("KEY");
            final String name = first.is("PRIMARY") ? first.text() : sql.name();
            final List<List<SqlToken>> parts = sql.list();
            indexes.add(new Index(first.text(), name, columns(parts), prefixes(parts), SqlToken.join(item)));
            return;
        }
        rest.add(SqlToken.join(item));
        if (first.is("CONSTRAINT") && sql.next().isName() && sql.skips("FOREIGN", "KEY")) {
            foreignKeyColumns.add(columns(sql.list()).getFirst());
        } else if (item.stream().anyMatch(token -> token.is("VIRTUAL"))) {
            virtualColumns.add(first.name());
        }
    }

    private static List<String> columns(final List<List<SqlToken>> parts) {
        return parts.stream().map(part -> part.getFirst().isName() ? part.getFirst().name() : EXPRESSION).toList();
    }

    private static Map<String, Integer> prefixes(final List<List<SqlToken>> parts) {
        return parts.stream().filter(part -> part.getFirst().isName() && part.size() > 2 && part.get(1).is("("))
            .collect(Collectors.toMap(part -> part.getFirst().name(), part -> Integer.parseInt(part.get(2).text())));
    }

    Optional<Index> index(final String name) {
        return indexes.stream().filter(index -> index.name().equalsIgnoreCase(name)).findAny();
    }

    /** Whether the server computes values for this index, which no row stores. */
    boolean computes(final Index index) {
        return index.columns().stream().anyMatch(column -> column.equals(EXPRESSION) || virtualColumns.contains(column));
    }

    /** This table with the indexes and options of {@code copy}, which lacks its foreign keys. */
    TableShape changedLike(final TableShape copy) {
        return new TableShape(copy.indexes, copy.options, rest, virtualColumns, foreignKeyColumns);
    }

    /** For a message: the first line that only one of the two has. */
    String differenceFrom(final TableShape other) {
        final List<String> own = lines();
        final List<String> others = other.lines();
        return Stream.concat(own.stream(), others.stream()).filter(line -> own.contains(line) != others.contains(line)).findFirst()
            .orElse("the order of indexes or columns");
    }

    private List<String> lines() {
        return Stream.of(indexes.stream().map(Index::text), options.entrySet().stream().map(Object::toString), rest.stream())
            .flatMap(lines -> lines).toList();
    }
}
