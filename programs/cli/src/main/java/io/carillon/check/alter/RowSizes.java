// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import io.carillon.check.alter.TableShape.Index;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Upper bounds for the sizes of a table's rows in InnoDB. A row that one node accepts and another cannot store would cost a node and the
 * row. The server's strict mode does not rule that out, since it checks only new definitions, and MySQL's takes long values for short.
 */
final class RowSizes {
    private static final Set<String> SHORT_TYPES = Set.of("tinyint", "smallint", "mediumint", "int", "bigint", "float", "double", "bit",
        "date", "time", "datetime", "timestamp", "year", "enum", "set", "inet4");
    private static final int SHORT_TYPE_BYTES = 8;
    private static final int DECIMAL_BYTES = 32;
    private static final int LONGEST_SHORT_STRING = 255;
    /** What stays in the row of a value that may move to other pages. */
    private static final int REFERENCE_BYTES = 40;
    private static final int PREFIX_AND_REFERENCE_BYTES = 788;
    private static final int LENGTH_AND_NULL_BYTES = 3;
    private static final int LONGEST_KEY = 3072;
    private static final int LONGEST_CHARACTER = 4;

    /** As in information_schema.columns; {@code octets} is 0 where that has NULL. */
    record Column(String name, String type, long octets) {
        long longestValue() {
            if (SHORT_TYPES.contains(type)) {
                return SHORT_TYPE_BYTES;
            }
            return Set.of("decimal", "uuid", "inet6").contains(type) ? DECIMAL_BYTES : octets > 0 ? octets : Integer.MAX_VALUE;
        }

        long bytesInRow(final RowFormat format) {
            final boolean mayStay = type.equals("char") || type.equals("binary") || longestValue() <= LONGEST_SHORT_STRING;
            return Math.min(longestValue(), mayStay || format.keepsPrefixes() ? PREFIX_AND_REFERENCE_BYTES : REFERENCE_BYTES);
        }
    }

    private final List<Column> columns;
    private final long pageBytes;

    RowSizes(final List<Column> columns, final long pageBytes) {
        this.columns = columns;
        this.pageBytes = pageBytes;
    }

    /** {@code formats} are all that any node has before or after a rebuild; empty for other changes. */
    void requireSameRowsFit(final TableShape before, final TableShape after, final Collection<RowFormat> formats) throws Refused {
        for (final RowFormat format : formats) {
            if (formats.size() > 1 && Math.max(largestRow(before, format), largestRow(after, format)) > format.safeRowBytes()) {
                throw Refused.incompatible("the nodes would have different row formats for a while, and the table's columns allow rows "
                    + "that may be too large for " + format + ". One node could accept a row that another cannot store");
            }
        }
        // The undo record of a row must fit into one page. It has all indexed columns, beside half a page of other values.
        final Map<String, Long> indexedBefore = indexedBytes(before, index -> true);
        final Map<String, Long> indexedAfter = indexedBytes(after, index -> true);
        if (!indexedBefore.equals(indexedAfter) && Math.max(sum(indexedBefore), sum(indexedAfter)) > pageBytes / 2) {
            throw Refused.incompatible("the table's indexed columns can have more than " + pageBytes / 2 + " bytes together. An update or "
                + "a delete could fail only on the nodes that index more of them");
        }
    }

    /** A key never leaves its page. In a compressed page the records of the other indexes can be too large, too. */
    private long largestRow(final TableShape shape, final RowFormat format) {
        return sum(indexedBytes(shape, index -> index.isUnique() || format.isCompressed()))
            + columns.stream().filter(column -> !shape.virtualColumns().contains(column.name()))
                .mapToLong(column -> column.bytesInRow(format) + LENGTH_AND_NULL_BYTES).sum();
    }

    /** For each column of these indexes, the most that any of them holds of it. */
    private Map<String, Long> indexedBytes(final TableShape shape, final Predicate<Index> counts) {
        final Map<String, Long> bytes = new HashMap<>();
        for (final Index index : shape.indexes().stream().filter(each -> each.isPlain() || each.isUnique()).filter(counts).toList()) {
            for (final Column column : columns) {
                if (index.columns().contains(column.name())) {
                    final Integer characters = index.prefixes().get(column.name());
                    final long longest = characters == null ? LONGEST_KEY : Math.min(LONGEST_KEY, characters * LONGEST_CHARACTER);
                    bytes.merge(column.name(), Math.min(column.longestValue(), longest), Math::max);
                }
            }
        }
        return bytes;
    }

    private static long sum(final Map<String, Long> bytes) {
        return bytes.values().stream().mapToLong(Long::longValue).sum();
    }
}
