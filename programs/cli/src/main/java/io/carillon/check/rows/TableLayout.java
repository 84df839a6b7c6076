// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import io.carillon.sql.Quoting;
import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * How a table's rows are read.
 *
 * @param table its name.
 * @param columns those that are compared.
 * @param key along which the table is cut into chunks.
 */
record TableLayout(TableName table, List<TableColumn> columns, ChunkKey key) {
    /** Other types sort otherwise than they compare, or have no exact literal. */
    private static final Set<TableColumn.Type> KEY_TYPES =
        Set.of(TableColumn.Type.NUMBER, TableColumn.Type.PRINTED, TableColumn.Type.STRING);
    /** Stands for a row that the server could not hash. No sum of hashes is as large. */
    private static final BigDecimal UNHASHED = BigDecimal.TEN.pow(40);

    /**
     * What a node has in a range.
     *
     * @param rows how many.
     * @param sum of 64 bits of each row's SHA-256. A sum does not depend on the rows' order, and unlike XOR it counts duplicates.
     */
    record Digest(long rows, BigDecimal sum) {
    }

    /** Fails unless the catalog lists exactly the columns of {@code definition}. */
    static TableLayout read(final Server node, final TableName table, final TableDefinition definition) throws StepFailure {
        final List<TableColumn> columns = new ArrayList<>();
        final Map<String, ChunkKey.Part> keyColumns = new HashMap<>();
        final List<ResultRow> listed = node.query("SELECT column_name, data_type, is_nullable, collation_name, extra, "
            + "generation_expression FROM information_schema.columns WHERE " + table.condition() + " ORDER BY ordinal_position");
        if (!listed.stream().map(row -> Quoting.identifier(row.text("column_name"))).toList().equals(definition.columns())) {
            throw new StepFailure(StepFailure.Kind.DISTURBED, node, "the catalog lists other columns than SHOW CREATE TABLE does");
        }
        for (final ResultRow row : listed) {
            // A virtual column has no stored value. Each node stamps the period of a system-versioned row by itself.
            if (row.text("extra").contains("VIRTUAL") || row.text("generation_expression").matches("ROW (START|END)")) {
                continue;
            }
            final TableColumn column = new TableColumn(row.text("column_name"),
                TableColumn.Type.of(row.text("data_type").toLowerCase(Locale.ROOT)));
            columns.add(column);
            if (row.text("is_nullable").equals("NO") && KEY_TYPES.contains(column.type()) && !sortsPadded(node, row)) {
                final String collation = column.type() == TableColumn.Type.STRING ? row.text("collation_name") : "";
                keyColumns.put(column.name(), new ChunkKey.Part(column, collation.replaceFirst("^utf8_", "utf8mb3_"), false));
            }
        }
        return new TableLayout(table, columns, chooseKey(node, table, keyColumns));
    }

    /** MariaDB's index sorts a CHAR with the blanks that fill it, and a NO PAD collation compares it without them. */
    private static boolean sortsPadded(final Server node, final ResultRow column) {
        return node.isMariaDb() && column.text("data_type").equals("char") && column.text("collation_name").matches(".*_(nopad|0900)_.*");
    }

    /** Prefers the primary key, then a unique index, then the index of which most columns are usable. */
    private static ChunkKey chooseKey(final Server node, final TableName table, final Map<String, ChunkKey.Part> keyColumns)
        throws StepFailure {
        final Map<String, List<ResultRow>> indexes = node.query("SELECT index_name, non_unique, column_name, collation, sub_part "
            + "FROM information_schema.statistics WHERE " + table.condition() + " AND index_type = 'BTREE' AND "
            + (node.isMariaDb() ? "ignored = 'NO'" : "is_visible = 'YES'") + " ORDER BY index_name, seq_in_index").stream()
            .collect(Collectors.groupingBy(row -> row.text("index_name"), LinkedHashMap::new, Collectors.toList()));
        record Candidate(ChunkKey key, boolean isUnique) {
        }
        final List<Candidate> candidates = new ArrayList<>();
        indexes.forEach((name, rows) -> {
            final List<ChunkKey.Part> parts = new ArrayList<>();
            for (final ResultRow row : rows) {
                final ChunkKey.Part part = keyColumns.get(row.text("column_name"));
                if (part == null || !row.text("sub_part").isEmpty()) {
                    break;
                }
                parts.add(new ChunkKey.Part(part.column(), part.collation(), row.text("collation").equals("D")));
            }
            if (!parts.isEmpty()) {
                final boolean isUnique = parts.size() == rows.size() && rows.getFirst().number("non_unique") == 0;
                candidates.add(new Candidate(new ChunkKey(name, parts), isUnique));
            }
        });
        return candidates.stream().max(Comparator.comparing(Candidate::isUnique)
            .thenComparing(candidate -> candidate.key().index().equals("PRIMARY"))
            .thenComparingInt(candidate -> candidate.key().parts().size())
            .thenComparing(candidate -> candidate.key().index())).map(Candidate::key).orElse(ChunkKey.NONE);
    }

    TableLayout asOneChunk() {
        return new TableLayout(table, columns, ChunkKey.NONE);
    }

    long count(final Server node) throws StepFailure {
        return node.query("SELECT COUNT(*) AS found FROM " + table.quoted()).getFirst().number("found");
    }

    boolean hasLargeColumns() {
        return columns.stream().anyMatch(column -> column.type() == TableColumn.Type.LARGE);
    }

    /** The key of the range's row number {@code row}, counted from 1; empty if the range has fewer rows, or the table has no key. */
    List<ChunkKey.Value> boundary(final Server node, final ChunkKey.Range range, final long row) throws StepFailure {
        final List<ResultRow> found = key.parts().isEmpty() ? List.of() : node.query(key.boundaryQuery(table, range, row));
        return found.isEmpty() ? List.of() : key.boundary(found.getFirst());
    }

    /** The server hashes the rows, so they do not cross the network. */
    Digest digest(final Server node, final ChunkKey.Range range) throws StepFailure {
        return digest(node, key.condition(range));
    }

    Digest digest(final Server node, final String condition) throws StepFailure {
        final String row = columns.stream().map(column -> ", " + column.encoded()).collect(Collectors.joining("", "CONCAT(_binary''", ")"));
        final ResultRow result = node.query("SELECT COUNT(*) AS found, IFNULL(SUM(IFNULL(CAST(CONV(LEFT(SHA2(" + row
            + ", 256), 16), 16, 10) AS UNSIGNED), " + UNHASHED + ")), 0) AS total FROM " + table.quoted() + key.hint() + " WHERE "
            + condition).getFirst();
        final BigDecimal sum = new BigDecimal(result.text("total"));
        if (sum.compareTo(UNHASHED) >= 0) {
            throw new StepFailure(StepFailure.Kind.REJECTED, node, "the server cannot hash a row. Raise its max_allowed_packet");
        }
        return new Digest(result.number("found"), sum);
    }
}
