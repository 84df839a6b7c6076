// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.undo;

import io.carillon.backup.changes.NamedTables;
import io.carillon.binlog.RowImage;
import io.carillon.check.rows.TableName;
import io.carillon.sql.Quoting;
import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What undo needs of a table's present definition.
 *
 * @param type as in the information schema; empty if there is no such table.
 * @param primaryKey the numbers of its columns, from 0.
 * @param hiddenColumns how many columns of hashed or functional indexes an image may have after the others.
 * @param stored the columns that are not virtual. Servers log whatever they have computed for the others.
 */
record UndoTable(TableName name, String type, String engine, List<Column> columns, List<Integer> primaryKey, int hiddenColumns,
    BitSet stored) {
    private static final String ORDINARY = "BASE TABLE";
    /** Functions whose results depend on a setting of the session. */
    private static final Pattern DEPENDENT_CALL =
        Pattern.compile("\\b(?:from_unixtime|unix_timestamp|date_format|dayname|monthname|aes_encrypt|aes_decrypt)\\(");

    /** {@code type} is the whole type, such as "int unsigned". {@code expression} is empty unless the column is generated. */
    record Column(String name, String type, String expression) {
        boolean isGenerated() {
            return !expression.isEmpty();
        }

        boolean usesValueOf(final Column other) {
            final String quoted = Quoting.identifier(other.name).toLowerCase(Locale.ROOT);
            // MySQL shows an expression with further escapes, in which an unusual name cannot be found.
            return isGenerated() && (!other.name.matches("\\w+") || expression.replace(quoted + " is ", "").contains(quoted));
        }

        boolean isInteger() {
            return type.matches("(?s)(tiny|small|medium|big)?int\\b.*");
        }

        /** Integers and plain texts as SQL has them, and other values as the bytes of the image. */
        String show(final byte[] value) {
            if (isInteger() && value.length <= Long.BYTES) {
                final long bits = ByteBuffer.wrap(Arrays.copyOf(value, Long.BYTES)).order(ByteOrder.LITTLE_ENDIAN).getLong();
                final int unused = Long.SIZE - Byte.SIZE * value.length;
                return type.contains("unsigned") ? Long.toUnsignedString(bits) : Long.toString((bits << unused) >> unused);
            }
            final String text = new String(value, StandardCharsets.UTF_8);
            return type.matches("(?s)\\w*(char|text)\\b.*") && text.matches("[^\\p{C}\\uFFFD]*") ? Quoting.literal(text)
                : "x'" + HexFormat.of().formatHex(value) + "'";
        }
    }

    static UndoTable read(final Server server, final TableName name) throws StepFailure {
        final String where =
            " WHERE table_schema = " + Quoting.literal(name.database()) + " AND table_name = " + Quoting.literal(name.name());
        final ResultRow table = server.query("SELECT table_type, engine FROM information_schema.tables" + where).stream().findFirst()
            .orElse(new ResultRow(Map.of()));
        final List<Column> columns = new ArrayList<>();
        final BitSet stored = new BitSet();
        for (final ResultRow row : server.query("SELECT column_name, column_type, extra, generation_expression "
            + "FROM information_schema.columns" + where + " ORDER BY ordinal_position")) {
            stored.set(columns.size(), !row.text("extra").contains("VIRTUAL GENERATED"));
            columns.add(new Column(row.text("column_name"), row.text("column_type"),
                row.text("generation_expression").toLowerCase(Locale.ROOT)));
        }
        final List<Integer> primaryKey = new ArrayList<>();
        int hidden = 0;
        for (final ResultRow part : server.query("SELECT index_name, index_type, column_name, seq_in_index "
            + "FROM information_schema.statistics" + where + " ORDER BY seq_in_index")) {
            if (part.text("index_name").equals("PRIMARY")) {
                primaryKey.add(columns.stream().map(Column::name).toList().indexOf(part.text("column_name")));
            } else if (part.text("column_name").isEmpty() || (part.text("index_type").equals("HASH") && part.number("seq_in_index") == 1)) {
                hidden++;
            }
        }
        return new UndoTable(name, table.text("table_type"), table.text("engine"), columns, primaryKey, hidden, stored);
    }

    void requireUndoable() throws UndoRefusal {
        if (type.isEmpty()) {
            throw new UndoRefusal(UndoRefusal.Reason.LATER_DDL, name + " has been dropped or renamed since");
        }
        require(!name.database().equals(NamedTables.SYSTEM_DATABASE), "is a system table");
        require(type.equals(ORDINARY), "is no ordinary table, but of the type " + type);
        require(engine.equals("InnoDB"), "has the engine " + engine + ", not InnoDB");
        require(!primaryKey.isEmpty() && !primaryKey.contains(-1), "has no primary key, by which its rows could be followed");
        require(primaryKey.stream().noneMatch(column -> columns.get(column).isGenerated()), "has a generated column in its primary key");
        requireRepeatableValues();
    }

    /** Whether the image has this table's columns at their numbers. */
    boolean fits(final RowImage image) {
        return type.equals(ORDINARY) && (image.columns() == columns.size() || image.columns() == columns.size() + hiddenColumns);
    }

    /** The numbers of these columns; of all columns if one is not found. */
    BitSet numbersOf(final List<String> names) {
        final BitSet numbers = new BitSet();
        IntStream.range(0, columns.size()).filter(number -> names.stream().anyMatch(columns.get(number).name()::equalsIgnoreCase))
            .forEach(numbers::set);
        if (numbers.cardinality() != names.size()) {
            numbers.set(0, columns.size());
        }
        return numbers;
    }

    /** The bytes of the primary key, as a string because that is the smallest key for a map. */
    String keyOf(final RowImage image) {
        final StringBuilder key = new StringBuilder();
        for (final int column : primaryKey) {
            final byte[] value = image.value(column);
            key.append(value.length).append(':').append(new String(value, StandardCharsets.ISO_8859_1));
        }
        return key.toString();
    }

    /** Whether keys with different bytes are different keys for the server, too. A collation or a prefix can make them equal. */
    boolean hasExactKeys() {
        return primaryKey.stream().allMatch(column -> columns.get(column).isInteger());
    }

    String showKey(final RowImage image) {
        return primaryKey.stream().map(column -> columns.get(column).name() + " = " + columns.get(column).show(image.value(column)))
            .collect(Collectors.joining(", "));
    }

    /** The server computes stored columns anew for the reversal, and the log does not say with which settings it once did. */
    private void requireRepeatableValues() throws UndoRefusal {
        final List<Column> dependent = new ArrayList<>(columns.stream().filter(column -> column.type().startsWith("timestamp")).toList());
        for (int number = 0; number < columns.size(); number++) {
            final Column column = columns.get(number);
            if (column.isGenerated() && (dependent.contains(column) || dependent.stream().anyMatch(column::usesValueOf)
                || DEPENDENT_CALL.matcher(column.expression()).find())) {
                require(!stored.get(number), "stores the generated column " + column.name() + ", whose former values may depend on the "
                    + "time zone or another setting of their writer");
                dependent.add(column);
            }
        }
    }

    private void require(final boolean condition, final String otherwise) throws UndoRefusal {
        if (!condition) {
            throw new UndoRefusal(UndoRefusal.Reason.TABLE, name + " " + otherwise);
        }
    }
}
