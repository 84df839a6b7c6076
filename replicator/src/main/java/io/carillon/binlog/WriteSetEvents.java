// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.binlog;

import io.carillon.binlog.RowEvents.UnreadableException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/** Reads the events of one write set one after the other, so that a write set of any size needs only the memory of an event. */
public final class WriteSetEvents {
    /** An event is copied a few times on its way to a server. */
    private static final long LONGEST_EVENT = Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 16);
    private static final int CHECKSUM_LENGTH = 4;
    /** In an annotation of the plugin for MySQL, the server's event follows this: a header, a byte, and the text. */
    private static final String STATEMENT_MARK = "\0statement\0";

    private final InputStream data;
    private final Map<Long, MappedTable> tables = new HashMap<>();
    private boolean hasChecksums;
    private long latestSecond;

    public WriteSetEvents(final InputStream data) {
        this.data = data;
    }

    /** The next event that says something, or null at the end. */
    public @Nullable ChangeEvent next() throws IOException, UnreadableException {
        try {
            for (byte[] bytes = readEvent(); bytes != null; bytes = readEvent()) {
                final ChangeEvent event = interpret(bytes);
                if (event != null) {
                    return event;
                }
            }
            return null;
        } catch (final IndexOutOfBoundsException cutOff) {
            throw new UnreadableException("an event ends too early: " + cutOff.getMessage());
        }
    }

    /** When the latest statement so far has begun, in milliseconds since 1970; 0 if no event has a time. */
    public long timeMs() {
        return TimeUnit.SECONDS.toMillis(latestSecond);
    }

    private byte @Nullable [] readEvent() throws IOException, UnreadableException {
        final byte[] header = data.readNBytes(EventHeader.LENGTH);
        if (header.length == 0) {
            return null;
        }
        final long length = Unpooled.wrappedBuffer(header).getUnsignedIntLE(EventHeader.LENGTH_OFFSET);
        final byte[] event = Arrays.copyOf(header, requireRoom(length));
        if (length < EventHeader.LENGTH || header.length + data.readNBytes(event, header.length, event.length - header.length) < length) {
            throw new UnreadableException("an event ends too early");
        }
        return event;
    }

    private @Nullable ChangeEvent interpret(final byte[] event) throws UnreadableException {
        final ByteBuf body = Unpooled.wrappedBuffer(event).skipBytes(EventHeader.LENGTH);
        final int type = body.getUnsignedByte(EventHeader.TYPE_OFFSET);
        latestSecond = Math.max(latestSecond, body.getUnsignedIntLE(0));
        return switch (type) {
            case EventType.TABLE_MAP -> {
                // Each statement maps its tables again. Their rows share the first of equal maps, whose headers differ in the time.
                tables.merge(RowEvents.number(body, RowEvents.TABLE_ID_LENGTH), new MappedTable(event), (known, again) -> Arrays.equals(
                    known.event(), EventHeader.LENGTH, known.event().length, event, EventHeader.LENGTH, event.length) ? known : again);
                yield null;
            }
            case EventType.FORMAT_DESCRIPTION -> { // only DDL has one
                hasChecksums = event[event.length - CHECKSUM_LENGTH - 1] == 1;
                yield null;
            }
            case EventType.WRITE_ROWS, EventType.WRITE_ROWS_2, EventType.WRITE_ROWS_COMPRESSED -> rows(RowChange.Kind.INSERT, body);
            case EventType.UPDATE_ROWS, EventType.UPDATE_ROWS_2, EventType.UPDATE_ROWS_COMPRESSED -> rows(RowChange.Kind.UPDATE, body);
            case EventType.DELETE_ROWS, EventType.DELETE_ROWS_2, EventType.DELETE_ROWS_COMPRESSED -> rows(RowChange.Kind.DELETE, body);
            case EventType.QUERY, EventType.QUERY_COMPRESSED -> statement(body, type == EventType.QUERY_COMPRESSED);
            case EventType.ANNOTATE_ROWS -> remark(body);
            case EventType.XID, EventType.GTID, EventType.IGNORABLE -> null;
            default -> new ChangeEvent.Unknown(type);
        };
    }

    private RowsEvent rows(final RowChange.Kind kind, final ByteBuf body) throws UnreadableException {
        final MappedTable table = tables.get(RowEvents.number(body, RowEvents.TABLE_ID_LENGTH));
        if (table == null || hasChecksums) {
            throw new UnreadableException(table == null ? "rows without their table map" : "rows with checksums");
        }
        return new RowsEvent(table, kind, body.array());
    }

    private ChangeEvent statement(final ByteBuf body, final boolean isCompressed) throws UnreadableException {
        final int databaseLength = body.skipBytes(2 * Integer.BYTES).readUnsignedByte();
        final int statusLength = body.skipBytes(Short.BYTES).readUnsignedShortLE();
        final int at = body.skipBytes(statusLength + databaseLength + 1).readerIndex();
        return new ChangeEvent.Statement(isCompressed ? new String(inflate(body.array(), at), StandardCharsets.UTF_8)
            : RowEvents.take(body, body.readableBytes() - (hasChecksums ? CHECKSUM_LENGTH : 0)).toString(StandardCharsets.UTF_8));
    }

    private static @Nullable ChangeEvent remark(final ByteBuf body) {
        final String text = body.toString(StandardCharsets.UTF_8);
        if (text.startsWith(STATEMENT_MARK)) {
            body.skipBytes(STATEMENT_MARK.length() + EventHeader.LENGTH + 1);
            return new ChangeEvent.Remark(body.toString(StandardCharsets.UTF_8));
        }
        return text.startsWith("\0") ? null : new ChangeEvent.Remark(text);
    }

    /** MariaDB writes a byte whose lowest three bits count the bytes of the length, that length in big-endian, and zlib's stream. */
    static byte[] inflate(final byte[] event, final int at) throws UnreadableException {
        final int streamAt = at + 1 + (event[at] & 7);
        long length = 0;
        for (int digit = at + 1; digit < streamAt; digit++) {
            length = (length << Byte.SIZE) | Byte.toUnsignedLong(event[digit]);
        }
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(event, streamAt, event.length - streamAt))) {
            final byte[] inflated = in.readNBytes(requireRoom(length));
            if (inflated.length < length || in.read() >= 0) {
                throw new UnreadableException("a compressed event of another length than it says");
            }
            return inflated;
        } catch (final IOException damaged) {
            throw new UnreadableException("a damaged compressed event: " + damaged.getMessage());
        }
    }

    private static int requireRoom(final long length) throws UnreadableException {
        if (length > LONGEST_EVENT) {
            throw new UnreadableException("an event of " + (length >> 20) + " MiB, which needs a larger -Xmx in CARILLON_JAVA_OPTS");
        }
        return (int) length;
    }
}
