// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;

/**
 * Reads an OK packet, also one that ends rows, where it lies, and writes it anew for a client that asked for less. One object for all
 * packets of a session.
 */
public final class OkPacket {
    /** First byte of one that answers a command, and of one that ends rows. */
    public static final int HEADER = 0x00;
    public static final int END_HEADER = 0xFE;
    private static final int VARIABLE = 0;
    private static final int SCHEMA = 1;
    private static final int UNNAMED = 2;
    private static final int CHARACTERISTICS = 4;
    private static final int TRANSACTION_STATE = 5;

    private int header;
    private long affectedRows;
    private long insertId;
    private int status;
    private int warnings;
    private ByteBuf in = io.netty.buffer.Unpooled.EMPTY_BUFFER;
    private int infoAt;
    private int infoLength;
    private int changesAt;
    private int changesLength;

    /** Reads the payload at {@code index}, of a server that tracks its session. It must stay there until the next one is read. */
    public void read(final ByteBuf buffer, final int index, final int length) {
        final ByteBuf payload = buffer.slice(index, length);
        in = payload;
        header = payload.readUnsignedByte();
        affectedRows = Packets.readNumber(payload);
        insertId = Packets.readNumber(payload);
        status = payload.readUnsignedShortLE();
        warnings = payload.readUnsignedShortLE();
        infoLength = payload.isReadable() ? Packets.length(payload) : 0;
        infoAt = payload.readerIndex();
        payload.skipBytes(infoLength);
        changesLength = 0;
        // In a schema of UTF-16 or UTF-32, MariaDB pads this length with zeros, and each letter of the characteristics.
        while (changesLength == 0 && (status & ServerStatus.SESSION_STATE_CHANGED) != 0 && payload.isReadable()) {
            changesLength = Packets.length(payload);
        }
        changesAt = payload.readerIndex();
        payload.skipBytes(changesLength);
    }

    public long affectedRows() {
        return affectedRows;
    }

    public long insertId() {
        return insertId;
    }

    public int status() {
        return status;
    }

    public int warnings() {
        return warnings;
    }

    /** Its text for people, with a character for each byte. */
    public String info() {
        return infoLength == 0 ? "" : in.toString(infoAt, infoLength, StandardCharsets.ISO_8859_1);
    }

    /** Tells whether it ends a result set. */
    public boolean endsRows() {
        return header == END_HEADER;
    }

    /** Tells whether a client reads it as it is. */
    public boolean isPlain() {
        return changesLength == 0 && (status & ServerStatus.SESSION_STATE_CHANGED) == 0;
    }

    /** Tells {@code changes} what the server says. */
    public void tell(final SessionChanges changes) {
        if (changesLength == 0) {
            return;
        }
        final ByteBuf all = in.slice(changesAt, changesLength);
        while (all.isReadable()) {
            final int type = all.readUnsignedByte();
            final ByteBuf entry = all.readSlice(Packets.length(all));
            switch (type) {
                case VARIABLE -> {
                    while (entry.isReadable()) {
                        final String name = Packets.readText(entry);
                        changes.variable(name, Packets.readText(entry));
                    }
                }
                case SCHEMA -> changes.schema(Packets.readText(entry));
                case UNNAMED -> changes.unnamed();
                case CHARACTERISTICS -> changes.characteristics(Packets.readText(entry).replace("\0", ""));
                case TRANSACTION_STATE -> changes.transaction(Packets.readText(entry));
                default -> {
                }
            }
        }
    }

    /** The whole packet as a client gets it that wants what {@code wanted} says. */
    public ByteBuf encode(final ByteBufAllocator allocator, final int sequence, final WantedChanges wanted) {
        return encode(allocator, sequence, wanted, in.slice(infoAt, infoLength));
    }

    /** The same with another text. MariaDB puts the length before it for every client, whether that tracks its session or not. */
    public ByteBuf encode(final ByteBufAllocator allocator, final int sequence, final WantedChanges wanted, final ByteBuf info) {
        final ByteBuf out = allocator.buffer(Packets.HEADER_LENGTH + in.capacity() + 2);
        final int start = Packets.begin(out, sequence);
        out.writeByte(header);
        Packets.writeNumber(out, affectedRows);
        Packets.writeNumber(out, insertId);
        final int statusAt = out.writerIndex();
        out.writeShortLE(status & ~ServerStatus.SESSION_STATE_CHANGED).writeShortLE(warnings);
        final ByteBuf kept = changesLength == 0 ? io.netty.buffer.Unpooled.EMPTY_BUFFER : allocator.buffer(changesLength);
        try {
            if (wanted.tracks()) {
                keep(kept, wanted);
            }
            if (info.isReadable() || kept.isReadable()) {
                Packets.writeNumber(out, info.readableBytes());
                out.writeBytes(info);
            }
            if (kept.isReadable()) {
                out.setShortLE(statusAt, status);
                Packets.writeNumber(out, kept.readableBytes());
                out.writeBytes(kept);
            }
        } catch (final IndexOutOfBoundsException e) {
            out.release();
            throw e;
        } finally {
            kept.release();
        }
        Packets.end(out, start);
        return out;
    }

    private void keep(final ByteBuf kept, final WantedChanges wanted) {
        final ByteBuf all = in.slice(changesAt, changesLength);
        while (all.isReadable()) {
            final int from = all.readerIndex();
            final int type = all.readUnsignedByte();
            final ByteBuf entry = all.readSlice(Packets.length(all));
            if (wanted.takes(type, type == VARIABLE ? Packets.readText(entry) : "")) {
                kept.writeBytes(all, from, all.readerIndex() - from);
            }
        }
    }

    /** An OK of our own, to a command that changed nothing. */
    public static ByteBuf plain(final ByteBufAllocator allocator, final int sequence, final int status) {
        return of(allocator, sequence, status, 0, 0);
    }

    /** An OK of our own, with the count and the key that a server would have told. */
    public static ByteBuf of(final ByteBufAllocator allocator, final int sequence, final int status, final long affectedRows,
        final long insertId) {
        final ByteBuf out = allocator.buffer(32);
        final int start = Packets.begin(out, sequence);
        out.writeByte(HEADER);
        Packets.writeNumber(out, affectedRows);
        Packets.writeNumber(out, insertId);
        out.writeShortLE(status).writeShortLE(0);
        Packets.end(out, start);
        return out;
    }

    /** The packet that ends a result set of our own; {@code hasEof}: the client expects the older of the two forms. */
    public static ByteBuf endOfRows(final ByteBufAllocator allocator, final int sequence, final int status, final boolean hasEof) {
        final ByteBuf out = allocator.buffer(16);
        final int start = Packets.begin(out, sequence);
        out.writeByte(END_HEADER).writeShortLE(0).writeShortLE(status).writeZero(hasEof ? 0 : Short.BYTES);
        Packets.end(out, start);
        return out;
    }

    @Override
    public String toString() {
        return "OK: " + affectedRows + " rows, " + in.toString(infoAt, infoLength, StandardCharsets.UTF_8);
    }
}
