// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.binlog;

import static io.carillon.binlog.EventType.ANNOTATE_ROWS;
import static io.carillon.binlog.EventType.DELETE_ROWS;
import static io.carillon.binlog.EventType.DELETE_ROWS_2;
import static io.carillon.binlog.EventType.FORMAT_DESCRIPTION;
import static io.carillon.binlog.EventType.GTID;
import static io.carillon.binlog.EventType.QUERY;
import static io.carillon.binlog.EventType.TABLE_MAP;
import static io.carillon.binlog.EventType.UPDATE_ROWS;
import static io.carillon.binlog.EventType.UPDATE_ROWS_2;
import static io.carillon.binlog.EventType.WRITE_ROWS;
import static io.carillon.binlog.EventType.WRITE_ROWS_2;
import static io.carillon.binlog.EventType.XID;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the integers of the rows in a write set's binlog events, as MariaDB and MySQL write them. It refuses every event and column type
 * that it does not know, since it could not tell which rows these change.
 */
public final class RowEvents {
    /** The events are malformed, or may change rows in a way that is not read here. */
    public static final class UnreadableException extends Exception {
        private static final long serialVersionUID = 1;

        UnreadableException(final String why) {
            super(why, null, false, false);
        }
    }

    /** Takes what the events say. */
    public interface Rows {
        /** Rows of this table follow. {@code widths}: for each column the bytes of its integer type, or 0 for another type. */
        void table(String schema, String name, int[] widths);

        /** An image of a row has this value, as an unsigned number. */
        void value(int column, long bits);

        /** An image of a row leaves this integer column out. */
        void absent(int column);
    }

    static final int TABLE_ID_LENGTH = 6;
    private static final int COLUMNS_MAX = 4096;

    private static final int TINY = 1;
    private static final int SHORT = 2;
    private static final int LONG = 3;
    private static final int FLOAT = 4;
    private static final int DOUBLE = 5;
    private static final int LONGLONG = 8;
    private static final int INT24 = 9;
    private static final int DATE = 10;
    private static final int YEAR = 13;
    private static final int VARCHAR = 15;
    private static final int BIT = 16;
    private static final int TIMESTAMP2 = 17;
    private static final int DATETIME2 = 18;
    private static final int TIME2 = 19;
    private static final int BLOB_COMPRESSED = 140;
    private static final int VARCHAR_COMPRESSED = 141;
    private static final int VECTOR = 242;
    private static final int JSON = 245;
    private static final int NEWDECIMAL = 246;
    private static final int ENUM = 247;
    private static final int SET = 248;
    private static final int BLOB = 252;
    private static final int STRING = 254;
    private static final int GEOMETRY = 255;

    /** {@code lengths}: for each column the bytes of a value, or, below 0, the bytes of the length that stands before the value. */
    record TableMap(String schema, String name, int[] widths, int[] lengths) {
    }

    private final Map<Long, TableMap> maps = new HashMap<>();
    private final Rows rows;

    private RowEvents(final Rows rows) {
        this.rows = rows;
    }

    /** Gives {@code rows} all images before and after each change. It may have got some of them when this fails. */
    public static void read(final byte[] events, final Rows rows) throws UnreadableException {
        final RowEvents reader = new RowEvents(rows);
        final ByteBuf in = Unpooled.wrappedBuffer(events);
        try {
            while (in.isReadable()) {
                final int type = in.getUnsignedByte(in.readerIndex() + EventHeader.TYPE_OFFSET);
                final ByteBuf event = take(in, in.getUnsignedIntLE(in.readerIndex() + EventHeader.LENGTH_OFFSET));
                reader.event(type, event.skipBytes(EventHeader.LENGTH));
            }
        } catch (final IndexOutOfBoundsException e) {
            throw new UnreadableException("an event ends too early: " + e.getMessage());
        }
    }

    private void event(final int type, final ByteBuf body) throws UnreadableException {
        switch (type) {
            case TABLE_MAP -> maps.put(number(body, TABLE_ID_LENGTH), tableMap(body));
            case WRITE_ROWS, DELETE_ROWS, WRITE_ROWS_2, DELETE_ROWS_2 -> rows(body, 1, type >= WRITE_ROWS_2);
            case UPDATE_ROWS, UPDATE_ROWS_2 -> rows(body, 2, type >= WRITE_ROWS_2);
            case QUERY -> requireSavepoint(body);
            case FORMAT_DESCRIPTION, XID, ANNOTATE_ROWS, GTID -> {
                // These change no row.
            }
            default -> throw new UnreadableException("an event of type " + type);
        }
    }

    private static void requireSavepoint(final ByteBuf body) throws UnreadableException {
        final int schemaLength = body.skipBytes(2 * Integer.BYTES).readUnsignedByte();
        final int statusLength = body.skipBytes(Short.BYTES).readUnsignedShortLE();
        final String text = body.skipBytes(statusLength + schemaLength + 1).toString(StandardCharsets.ISO_8859_1);
        if (!text.startsWith("SAVEPOINT ") && !text.startsWith("ROLLBACK TO ")) {
            throw new UnreadableException("a statement in place of rows");
        }
    }

    /** Reads what follows the table's id. */
    static TableMap tableMap(final ByteBuf body) throws UnreadableException {
        final String schema = name(body.skipBytes(Short.BYTES));
        final String name = name(body);
        final ByteBuf types = take(body, packedNumber(body));
        final ByteBuf metadata = take(body, packedNumber(body));
        final int count = types.readableBytes();
        if (count == 0 || count > COLUMNS_MAX) {
            throw new UnreadableException("a table of " + count + " columns");
        }
        final TableMap map = new TableMap(schema, name, new int[count], new int[count]);
        for (int column = 0; column < count; column++) {
            final int type = types.readUnsignedByte();
            map.widths[column] = integerWidth(type);
            map.lengths[column] = map.widths[column] > 0 ? map.widths[column] : length(type, metadata);
        }
        if (metadata.isReadable()) {
            throw new UnreadableException("more metadata than the columns' types have");
        }
        return map;
    }

    private static int integerWidth(final int type) {
        return switch (type) {
            case TINY -> 1;
            case SHORT -> 2;
            case INT24 -> 3;
            case LONG -> 4;
            case LONGLONG -> 8;
            default -> 0;
        };
    }

    /** As {@link TableMap#lengths} has it. The temporal types of MariaDB 5.3 are refused, since an event does not tell their length. */
    private static int length(final int type, final ByteBuf metadata) throws UnreadableException {
        return switch (type) {
            case YEAR -> 1;
            case DATE -> 3;
            case FLOAT, DOUBLE -> metadata.readUnsignedByte();
            case TIME2 -> 3 + (metadata.readUnsignedByte() + 1) / 2;
            case TIMESTAMP2 -> 4 + (metadata.readUnsignedByte() + 1) / 2;
            case DATETIME2 -> 5 + (metadata.readUnsignedByte() + 1) / 2;
            case BIT -> Integer.signum(metadata.readUnsignedByte()) + metadata.readUnsignedByte();
            case NEWDECIMAL -> {
                final int precision = metadata.readUnsignedByte();
                final int scale = metadata.readUnsignedByte();
                yield digitsLength(precision - scale) + digitsLength(scale);
            }
            case VARCHAR, VARCHAR_COMPRESSED -> metadata.readUnsignedShortLE() > 0xFF ? -2 : -1;
            case BLOB, BLOB_COMPRESSED, GEOMETRY, JSON, VECTOR -> -metadata.readUnsignedByte();
            case STRING -> {
                // The first byte has the real type, and lends two of its bits to the length.
                final int real = metadata.readUnsignedByte();
                final int length = metadata.readUnsignedByte() | (~real & 0x30) << 4;
                yield real == ENUM || real == SET ? length : length > 0xFF ? -2 : -1;
            }
            default -> throw new UnreadableException("a column of type " + type);
        };
    }

    /** Nine decimal digits take four bytes. */
    private static int digitsLength(final int digits) {
        return digits / 9 * 4 + (digits % 9 + 1) / 2;
    }

    private void rows(final ByteBuf body, final int imagesPerRow, final boolean hasFurtherData) throws UnreadableException {
        final TableMap map = maps.get(number(body, TABLE_ID_LENGTH));
        body.skipBytes(Short.BYTES);
        if (hasFurtherData) {
            take(body, body.readUnsignedShortLE() - Short.BYTES); // its length counts itself
        }
        if (map == null || packedNumber(body) != map.widths.length) {
            throw new UnreadableException("rows without their table map");
        }
        final List<BitSet> images = new ArrayList<>();
        for (int image = 0; image < imagesPerRow; image++) {
            images.add(bitmap(body, map.widths.length));
        }
        rows.table(map.schema, map.name, map.widths);
        int before;
        do { // a row of nothing but defaults has no bytes
            before = body.readerIndex();
            for (final BitSet present : images) {
                image(body, map, present);
            }
        } while (body.isReadable() && body.readerIndex() > before);
        if (body.isReadable()) {
            throw new UnreadableException("bytes of rows that have no columns");
        }
    }

    private void image(final ByteBuf body, final TableMap map, final BitSet present) throws UnreadableException {
        final BitSet nulls = bitmap(body, present.cardinality());
        int nth = 0;
        for (int column = 0; column < map.widths.length; column++) {
            if (!present.get(column)) {
                if (map.widths[column] > 0) {
                    rows.absent(column);
                }
            } else if (!nulls.get(nth++)) {
                final int length = map.lengths[column];
                if (map.widths[column] > 0) {
                    rows.value(column, number(body, length));
                } else {
                    take(body, length >= 0 ? length : number(body, -length));
                }
            }
        }
    }

    static BitSet bitmap(final ByteBuf in, final int bits) throws UnreadableException {
        return BitSet.valueOf(take(in, (bits + 7) / 8).nioBuffer()).get(0, bits);
    }

    static String name(final ByteBuf in) throws UnreadableException {
        final String name = take(in, in.readUnsignedByte()).toString(StandardCharsets.UTF_8);
        in.skipBytes(1);
        return name;
    }

    static ByteBuf take(final ByteBuf in, final long length) throws UnreadableException {
        if (length < 0 || length > in.readableBytes()) {
            throw new UnreadableException("a length of " + length + " where " + in.readableBytes() + " bytes are left");
        }
        return in.readSlice((int) length);
    }

    static long packedNumber(final ByteBuf in) {
        final int first = in.readUnsignedByte();
        return first < 252 ? first : number(in, first == 252 ? 2 : first == 253 ? 3 : Long.BYTES);
    }

    static long number(final ByteBuf in, final int length) {
        long number = 0;
        for (int at = 0; at < length; at++) {
            number |= (long) in.readUnsignedByte() << Byte.SIZE * at;
        }
        return number;
    }
}
