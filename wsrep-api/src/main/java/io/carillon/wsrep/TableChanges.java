// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What the committed write sets between two seqnos have changed: which tables, and which integers the changed rows had before and after.
 * Each fact has the first and the last seqno that caused it, so that one answer serves questions about several spans. It may report a
 * change that did not happen, and never misses one.
 *
 * @param after nothing is known of this seqno and earlier ones.
 * @param until nothing is known of later seqnos.
 * @param tables by their {@link #key}.
 */
public record TableChanges(long after, long until, Map<String, Table> tables) {
    /** Everything may have changed. */
    public static final TableChanges UNKNOWN = new TableChanges(Long.MAX_VALUE, Seqno.UNDEFINED, Map.of());

    /** The first and the last write set that did something. */
    public record Seqnos(long first, long last) {
        public static final Seqnos NONE = new Seqnos(Long.MAX_VALUE, Long.MIN_VALUE);

        public Seqnos with(final long seqno) {
            return new Seqnos(Math.min(first, seqno), Math.max(last, seqno));
        }

        /** Tells whether one of these write sets may be above {@code after} and not above {@code until}. */
        public boolean overlaps(final long after, final long until) {
            return last > after && first <= until;
        }
    }

    /** One table. Whoever builds it changes it no more once others can read it. */
    public static final class Table {
        /** Write sets that changed any row. */
        public Seqnos changed = Seqnos.NONE;
        /** Those of them whose rows are not listed, such as DDL. */
        public Seqnos unlisted = Seqnos.NONE;
        /** All columns of the listed rows, in the table's order. */
        public final List<Column> columns = new ArrayList<>();
    }

    /** The values that one column had in the changed rows. */
    public static final class Column {
        /** Bytes of its integer type; 0: it has another type, and lists no values. */
        public final int width;
        /** Write sets with rows whose value is not listed. */
        public Seqnos unlisted = Seqnos.NONE;
        /** The keys are the column's bytes as an unsigned number, since a row image does not tell whether a column has a sign. */
        public final Map<Long, Seqnos> values = new HashMap<>();

        public Column(final int width) {
            this.width = width;
        }

        /** Tells whether a row that changed in this span may have had {@code value}, before or afterwards. */
        public boolean mayHave(final long value, final long after, final long until) {
            final long bits = value & -1L >>> Long.SIZE - Byte.SIZE * width;
            return width == 0 || unlisted.overlaps(after, until) || values.getOrDefault(bits, Seqnos.NONE).overlaps(after, until);
        }
    }

    /**
     * The name by which a table is known here. Statements, row events and InnoDB's foreign keys spell a name in different cases and
     * encodings, so the key is in lower case and ends at the first character that any of them encodes. Tables can share a key.
     */
    public static String key(final String schema, final String table) {
        return plainPart(schema) + '.' + plainPart(table);
    }

    private static String plainPart(final String name) {
        int end = 0;
        while (end < name.length() && isPlain(name.charAt(end))) {
            end++;
        }
        return name.substring(0, end).toLowerCase(Locale.ROOT) + (end < name.length() ? "?" : "");
    }

    private static boolean isPlain(final char character) {
        return character < 0x80 && (Character.isLetterOrDigit(character) || character == '_');
    }

    /** Tells whether all write sets above {@code from} and up to {@code to} are accounted for. */
    public boolean covers(final long from, final long to) {
        return from >= after && to <= until;
    }
}
