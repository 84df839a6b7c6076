// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.binlog;

import io.carillon.binlog.RowEvents.UnreadableException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** An event that inserts, updates or deletes rows of one table. */
public final class RowsEvent implements ChangeEvent {
    private static final int FLAGS_OFFSET = EventHeader.LENGTH + RowEvents.TABLE_ID_LENGTH;
    private static final int ENDS_STATEMENT = 1;
    private static final int NO_FOREIGN_KEY_CHECKS = 2;
    /** A packed number from this value on is the mark {@link #TWO_BYTES_FOLLOW} and two bytes. */
    private static final int LEAST_LONG_NUMBER = 251;
    private static final int TWO_BYTES_FOLLOW = 252;

    private final MappedTable table;
    private final RowChange.Kind kind;
    private final byte[] event;
    private final int columns;
    private final BitSet columnsBefore;
    private final BitSet columnsAfter;
    private final int imagesAt;

    RowsEvent(final MappedTable table, final RowChange.Kind kind, final byte[] event) throws UnreadableException {
        this.table = table;
        this.kind = kind;
        this.event = event;
        final ByteBuf body = Unpooled.wrappedBuffer(event).skipBytes(FLAGS_OFFSET + Short.BYTES);
        if (isOfMySql()) {
            RowEvents.take(body, body.readUnsignedShortLE() - Short.BYTES); // further data, whose length counts itself
        }
        columns = (int) RowEvents.packedNumber(body);
        columnsBefore = RowEvents.bitmap(body, columns);
        columnsAfter = kind == RowChange.Kind.UPDATE ? RowEvents.bitmap(body, columns) : columnsBefore;
        imagesAt = body.readerIndex();
    }

    /** A table map and an event that make these changes as one statement. They must have one table, one kind, and whole images. */
    public static byte[] statementOf(final List<RowChange> changes, final boolean isForMySql, final boolean checksForeignKeys) {
        final RowChange first = changes.getFirst();
        final byte[] map = first.table().event();
        final ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.write(map, EventHeader.LENGTH, RowEvents.TABLE_ID_LENGTH);
        body.writeBytes(new byte[] {(byte) (ENDS_STATEMENT | (checksForeignKeys ? 0 : NO_FOREIGN_KEY_CHECKS)), 0});
        if (isForMySql) {
            body.writeBytes(new byte[] {Short.BYTES, 0});
        }
        final int count = first.images().getFirst().columns();
        body.writeBytes(count < LEAST_LONG_NUMBER ? new byte[] {(byte) count}
            : new byte[] {(byte) TWO_BYTES_FOLLOW, (byte) count, (byte) (count >> Byte.SIZE)});
        final BitSet all = new BitSet();
        all.set(0, count);
        first.images().forEach(_ -> body.writeBytes(all.toByteArray()));
        changes.forEach(change -> change.images().forEach(image -> image.writeTo(body)));
        final int type = switch (first.kind()) {
            case INSERT -> isForMySql ? EventType.WRITE_ROWS_2 : EventType.WRITE_ROWS;
            case UPDATE -> isForMySql ? EventType.UPDATE_ROWS_2 : EventType.UPDATE_ROWS;
            case DELETE -> isForMySql ? EventType.DELETE_ROWS_2 : EventType.DELETE_ROWS;
        };
        // The server logs the rows with the time of their event.
        final int now = (int) Instant.now().getEpochSecond();
        return join(map, EventHeader.newEvent(type, body.size()).put(body.toByteArray()).putInt(0, now).array());
    }

    public MappedTable table() {
        return table;
    }

    public boolean isOfMySql() {
        return type() >= EventType.WRITE_ROWS_2 && type() <= EventType.DELETE_ROWS_2;
    }

    public boolean isCompressed() {
        return type() >= EventType.WRITE_ROWS_COMPRESSED;
    }

    /** False if binlog_row_image has left columns out. The images then number only the columns that they have. */
    public boolean hasWholeImages() {
        return columnsBefore.cardinality() == columns && columnsAfter.cardinality() == columns;
    }

    /** The table map and this event, as a statement of their own. */
    public byte[] asStatement() {
        final byte[] events = join(table.event(), event);
        events[table.event().length + FLAGS_OFFSET] |= ENDS_STATEMENT;
        return events;
    }

    public List<RowChange> changes() throws UnreadableException {
        try {
            return isCompressed() ? cut(WriteSetEvents.inflate(event, imagesAt), 0) : cut(event, imagesAt);
        } catch (final IndexOutOfBoundsException cutOff) {
            throw new UnreadableException("an event ends too early: " + cutOff.getMessage());
        }
    }

    private List<RowChange> cut(final byte[] images, final int start) throws UnreadableException {
        final int[] lengthsBefore = lengthsOf(columnsBefore);
        final int[] lengthsAfter = lengthsOf(columnsAfter);
        final List<RowChange> changes = new ArrayList<>();
        for (int at = start; at < images.length; at += changes.getLast().length()) {
            final RowImage before = kind == RowChange.Kind.INSERT ? null : new RowImage(lengthsBefore, images, at);
            final int afterAt = before == null ? at : at + before.length();
            changes.add(new RowChange(table, before, kind == RowChange.Kind.DELETE ? null : new RowImage(lengthsAfter, images, afterAt)));
            if (changes.getLast().length() == 0) {
                throw new UnreadableException("bytes of rows that have no columns");
            }
        }
        return changes;
    }

    private int[] lengthsOf(final BitSet present) throws UnreadableException {
        final int[] all = table.lengths();
        if (all.length != columns) {
            throw new UnreadableException("rows without their table map");
        }
        return present.cardinality() == columns ? all : present.stream().map(column -> all[column]).toArray();
    }

    private int type() {
        return Byte.toUnsignedInt(event[EventHeader.TYPE_OFFSET]);
    }

    private static byte[] join(final byte[] first, final byte[] second) {
        return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
    }
}
