// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import io.carillon.sql.Quoting;
import io.carillon.sql.ResultRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The leading columns of an index, along which a table is cut into chunks. They need not be unique. Only the servers compare their
 * values, so every collation is right.
 *
 * @param index its name.
 * @param parts none if the table has no usable index, and is one chunk.
 */
record ChunkKey(String index, List<Part> parts) {
    static final ChunkKey NONE = new ChunkKey("", List.of());

    /**
     * A column of the key, which is NOT NULL.
     *
     * @param column a number, a string, or of a printed type.
     * @param collation of a text; else empty.
     * @param isDescending whether the index sorts it so.
     */
    record Part(TableColumn column, String collation, boolean isDescending) {
        String quoted() {
            return Quoting.identifier(column.name());
        }

        /** A string travels as its bytes, since a conversion to the connection's character set can lose characters. */
        Value value(final String printed, final String hex) {
            if (column.type() != TableColumn.Type.STRING) {
                final String literal = column.type() == TableColumn.Type.NUMBER ? printed : Quoting.literal(printed);
                return new Value(literal, literal);
            }
            final String literal = (collation.isEmpty() ? "" : "_" + collation.replaceFirst("_.*", "") + " ") + "X'" + hex + "'";
            final boolean isReadable = !collation.isEmpty() && printed.matches("[^\\p{C}\\\\?\\uFFFD]*");
            return new Value(literal, isReadable ? Quoting.literal(printed) : literal);
        }
    }

    /**
     * One column's value at the end of a range.
     *
     * @param literal for the check's queries.
     * @param readable the same for the operator.
     */
    record Value(String literal, String readable) {
    }

    /**
     * The rows whose keys follow {@code after} in the index, up to and including {@code through}.
     *
     * @param after empty: from the table's beginning.
     * @param through empty: to the table's end.
     */
    record Range(List<Value> after, List<Value> through) {
    }

    /** What follows the table's name in a query. */
    String hint() {
        return parts.isEmpty() ? "" : " FORCE INDEX (" + Quoting.identifier(index) + ")";
    }

    /** The query for the key of the range's row number {@code row}, counted from 1. */
    String boundaryQuery(final TableName table, final Range range, final long row) {
        final List<String> columns = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            final String column = parts.get(i).quoted();
            final boolean isString = parts.get(i).column().type() == TableColumn.Type.STRING;
            final boolean isBinary = isString && parts.get(i).collation().isEmpty();
            columns.add((isBinary ? "''" : "CAST(" + column + " AS CHAR)") + " AS printed" + i);
            columns.add((isString ? "HEX(" + column + ")" : "''") + " AS hex" + i);
        }
        // The table's alias keeps ORDER BY from taking a result column for a key column of the same name.
        return "SELECT " + String.join(", ", columns) + " FROM " + table.quoted() + " t" + hint() + " WHERE " + condition(range)
            + parts.stream().map(part -> "t." + part.quoted() + (part.isDescending() ? " DESC" : ""))
                .collect(Collectors.joining(", ", " ORDER BY ", " LIMIT 1 OFFSET " + (row - 1)));
    }

    /** Reads the result of {@link #boundaryQuery}. */
    List<Value> boundary(final ResultRow row) {
        final List<Value> values = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            values.add(parts.get(i).value(row.text("printed" + i), row.text("hex" + i)));
        }
        return values;
    }

    String condition(final Range range) {
        return condition(range, Value::literal);
    }

    String readableCondition(final Range range) {
        return condition(range, Value::readable);
    }

    private String condition(final Range range, final Function<Value, String> spelling) {
        final List<String> conditions = new ArrayList<>();
        if (!range.after().isEmpty()) {
            conditions.add(comparison(range.after().stream().map(spelling).toList(), 0, true));
        }
        if (!range.through().isEmpty()) {
            conditions.add(comparison(range.through().stream().map(spelling).toList(), 0, false));
        }
        return conditions.isEmpty() ? "TRUE" : String.join(" AND ", conditions);
    }

    /**
     * Selects the rows after a key, or exactly all the others. It is spelled out, because the servers do not use an index for
     * {@code (a, b) > (1, 2)}.
     */
    private String comparison(final List<String> values, final int from, final boolean isAfter) {
        final Part part = parts.get(from);
        final String operator = isAfter == part.isDescending() ? " <" : " >";
        final String value = values.get(from);
        if (from == parts.size() - 1) {
            return part.quoted() + operator + (isAfter ? " " : "= ") + value;
        }
        return "(" + part.quoted() + operator + " " + value + " OR " + part.quoted() + " = " + value + " AND "
            + comparison(values, from + 1, isAfter) + ")";
    }
}
