// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.binlog;

import io.carillon.binlog.RowEvents.UnreadableException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/** A table map. Its columns are read only on demand, so that an unknown type matters only to those who need that table's rows. */
public final class MappedTable {
    private static final int FLAGS_OFFSET = EventHeader.LENGTH + RowEvents.TABLE_ID_LENGTH;
    private static final int HAS_GENERATED_KEY = 4;

    private final byte[] event;
    private final String database;
    private final String name;
    private int @Nullable [] lengths;

    MappedTable(final byte[] event) throws UnreadableException {
        this.event = event;
        final ByteBuf names = Unpooled.wrappedBuffer(event).skipBytes(FLAGS_OFFSET + Short.BYTES);
        database = RowEvents.name(names);
        name = RowEvents.name(names);
    }

    public String database() {
        return database;
    }

    public String name() {
        return name;
    }

    /** Whether MySQL has given the table an invisible primary key. */
    public boolean hasGeneratedKey() {
        return (event[FLAGS_OFFSET] & HAS_GENERATED_KEY) != 0;
    }

    byte[] event() {
        return event;
    }

    /** For each column the bytes of a value, or, below 0, the bytes of the length that stands before the value. */
    int[] lengths() throws UnreadableException {
        if (lengths == null) {
            lengths = RowEvents.tableMap(Unpooled.wrappedBuffer(event).skipBytes(FLAGS_OFFSET)).lengths();
        }
        return lengths;
    }
}
