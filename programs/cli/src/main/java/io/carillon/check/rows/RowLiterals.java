// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import static io.carillon.sql.Quoting.identifier;

import io.carillon.sql.Quoting;
import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.SqlModes;
import io.carillon.sql.StepFailure;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** Reads a table's rows as SQL literals that give the same stored values again. Generated columns are left out. */
public final class RowLiterals {
    /** The server puts a byte before each value. A third one stands for JSON of MySQL with dates, which its text shows as strings. */
    private static final byte EXACT = 'v';
    private static final byte TOO_LARGE = 'x';
    /** What a session needs to insert such literals. */
    public static final String SETTINGS = "time_zone = '+00:00', " + SqlModes.assignment("ALLOW_INVALID_DATES,NO_AUTO_VALUE_ON_ZERO");

    /** Takes one row. */
    public interface Reader {
        /** {@code values} is the row's list of values in parentheses. It is not exact if only its text is the same. */
        void take(String values, boolean isExact) throws StepFailure;
    }

    record Size(long rows, long bytes) {
    }

    private record Column(String quoted, TableColumn.Type type, boolean isJson) {
        String selected() {
            final String value = switch (type) {
                case FLOATING -> quoted + " * 1e0";
                case ENUMERATED -> "CAST(" + quoted + " AS UNSIGNED)";
                case PRINTED -> "CAST(" + quoted + " AS CHAR)"; // as a binary string, a UUID or an address is its stored bytes
                case NUMBER, STRING, LARGE -> quoted;
            };
            final String mark = isJson ? "IF(CAST(CAST(" + quoted + " AS CHAR) AS JSON) = " + quoted + ", 'v', 'j')" : "'v'";
            return "IF(" + quoted + " IS NULL, NULL, IFNULL(CONCAT(CAST(" + mark + " AS BINARY), CAST(" + value + " AS BINARY)), 'x'))";
        }

        String literal(final byte[] marked) {
            final String text = new String(marked, 1, marked.length - 1, StandardCharsets.ISO_8859_1);
            return switch (type) {
                case NUMBER, ENUMERATED -> text;
                case FLOATING -> text.contains("e") ? text : text + "e0"; // a decimal literal has no negative zero
                case PRINTED -> Quoting.literal(text);
                case STRING, LARGE -> {
                    final String bytes = text.chars().allMatch(each -> each >= ' ' && each <= '~' && each != '\\')
                        ? "_binary'" + text.replace("'", "''") + "'" : "X'" + HexFormat.of().formatHex(marked, 1, marked.length) + "'";
                    yield isJson ? "CONVERT(" + bytes + " USING utf8mb4)" : bytes;
                }
            };
        }
    }

    private final TableName table;
    private final List<Column> columns;

    private RowLiterals(final TableName table, final List<Column> columns) {
        this.table = table;
        this.columns = columns;
    }

    public static RowLiterals of(final Server node, final TableName table) throws StepFailure {
        final List<Column> columns = node.query("SELECT column_name, data_type, generation_expression FROM information_schema.columns "
            + "WHERE " + table.condition() + " ORDER BY ordinal_position").stream()
            .filter(row -> row.text("generation_expression").isEmpty()).map(row -> new Column(identifier(row.text("column_name")),
                TableColumn.Type.of(row.text("data_type").toLowerCase(Locale.ROOT)), row.text("data_type").equals("json"))).toList();
        if (columns.isEmpty()) {
            throw new StepFailure(StepFailure.Kind.REJECTED, node, "the catalog lists no stored column of " + table);
        }
        return new RowLiterals(table, columns);
    }

    /** The beginning of a statement that inserts rows. */
    public String insert() {
        return columns.stream().map(Column::quoted).collect(Collectors.joining(", ", "INSERT INTO " + table.quoted() + " (", ") VALUES "));
    }

    /** How many rows, and about how many bytes of strings, the query with that {@code rest} would read. */
    Size measure(final Server node, final String rest) throws StepFailure {
        final ResultRow sums = node.query(columns.stream().filter(column -> column.type == TableColumn.Type.STRING
            || column.type == TableColumn.Type.LARGE).map(column -> " + IFNULL(LENGTH(" + column.quoted + "), 0)")
            .collect(Collectors.joining("", "SELECT COUNT(*) AS found, IFNULL(SUM(0", "), 0) AS bytes FROM " + table.quoted() + rest)))
            .getFirst();
        return new Size(sums.number("found"), sums.number("bytes"));
    }

    /** {@code rest} is what follows the table's name in the query. */
    public void read(final Server node, final String rest, final Reader reader) throws StepFailure {
        node.forEachRow(columns.stream().map(Column::selected).collect(Collectors.joining(", ", "SELECT ", " FROM ")) + table.quoted()
            + rest, values -> {
                final StringJoiner row = new StringJoiner(", ", "(", ")");
                boolean isExact = true;
                for (int i = 0; i < columns.size(); i++) {
                    final byte[] marked = values.get(i);
                    if (marked != null && marked[0] == TOO_LARGE) {
                        throw new StepFailure(StepFailure.Kind.REJECTED, node, "a value of " + table + " is too large to be read. Raise "
                            + "the server's max_allowed_packet");
                    }
                    isExact &= marked == null || marked[0] == EXACT;
                    row.add(marked == null ? "NULL" : columns.get(i).literal(marked));
                }
                reader.take(row.toString(), isExact);
            });
    }
}
