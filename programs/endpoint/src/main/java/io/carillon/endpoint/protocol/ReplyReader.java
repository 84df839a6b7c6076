// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/**
 * Follows a server's replies through the stream, wherever that is cut. Rows are only counted past; the packets that say how a result ends
 * are shown whole.
 *
 * <p><b>Threading:</b> the session's event loop.
 */
public final class ReplyReader {
    /** Takes replies, in the order of commands. */
    public interface Replies {
        /** A reply begins: the {@link CommandType} that it answers, or {@link #NOTHING}. */
        int next();

        /**
         * An OK, or the end of rows; {@code isLast}: no other result follows. What the client is to get in its place: null for the packet
         * as it is, an empty buffer for nothing.
         */
        @Nullable ByteBuf ok(ByteBuf in, int packet, int payloadLength, boolean isLast);

        /** The same of an error, which ends the reply; {@link #WITHHELD}: nothing of the reply, as far as it is in {@code in}. */
        @Nullable ByteBuf error(ByteBuf in, int packet, int payloadLength);

        /** The error was withheld, and with it the packets from the one with the number {@code sequence} on. */
        void withheld(int sequence);

        /** A statement was prepared; the number by which the client is to know it. */
        int prepared(int statement, int columns, int parameters);

        /** The server waits for a file of the client's, or for its next word on a password, behind its packet {@code sequence}. */
        void awaitsClient(int sequence);

        /** Bytes for the client, valid during the call. The first {@code bodyLength} of them are neither OK nor error. */
        void data(ByteBuf in, int index, int length, int bodyLength);

        /** The reply is complete, and all of it was given to {@link #data}. */
        void ended();
    }

    /** For {@link Replies#error}. */
    public static final ByteBuf WITHHELD = Unpooled.unreleasableBuffer(Unpooled.buffer(0, 0));
    /** No reply is expected. */
    public static final int NOTHING = 0;
    private static final int CONTROL_LENGTH_MAX = 1 << 20;
    private static final int LOCAL_FILE = 0xFB;
    private static final int EOF = 0xFE;
    private static final int EOF_LENGTH_MAX = 8;
    private static final int HEAD_LENGTH = Packets.HEADER_LENGTH + 1;

    private enum Part {
        FIRST, DEFINITIONS, DEFINITIONS_END, ROWS, PREPARED, FIELDS, STREAM, BETWEEN
    }

    private final Replies replies;
    private final ByteBufAllocator allocator;
    private final boolean hasNoEof;
    private int type;
    private Part part = Part.BETWEEN;
    private long remaining;
    /** Bytes of the present packet that are still to come, and pass. */
    private int passing;
    /** The next packet continues this one. */
    private boolean continues;
    private @Nullable ByteBuf held;
    /** Start of what passes, within what is being read. */
    private int from;

    /** @param capabilities of the session, as client and server agreed. */
    public ReplyReader(final Replies replies, final ByteBufAllocator allocator, final int capabilities) {
        this.replies = replies;
        this.allocator = allocator;
        hasNoEof = (capabilities & Capability.DEPRECATE_EOF) != 0;
    }

    /** Takes what a server sent; does not release it. {@link MalformedPacketException} where it is no reply. */
    public void read(final ByteBuf in) {
        while (in.isReadable()) {
            final ByteBuf before = held;
            if (before == null) {
                follow(in);
                if (in.isReadable()) {
                    held = allocator.buffer(Math.max(in.readableBytes(), HEAD_LENGTH)).writeBytes(in);
                }
                continue;
            }
            final int missing = wanted(before) - before.readableBytes();
            before.writeBytes(in, Math.min(missing, in.readableBytes()));
            if (before.readableBytes() >= wanted(before)) {
                held = null;
                try {
                    follow(before);
                } finally {
                    before.release();
                }
            }
        }
    }

    /** Lets go of what is held. */
    public void release() {
        if (held != null) {
            held.release();
            held = null;
        }
    }

    /** Tells whether a reply, or a part of one, is under way. */
    public boolean isWithin() {
        return part != Part.BETWEEN || passing > 0 || held != null;
    }

    /** Bytes that the packet at the reader's index must have here before it can be looked at. */
    private int wanted(final ByteBuf in) {
        final int readable = in.readableBytes();
        if (readable < Packets.HEADER_LENGTH) {
            return HEAD_LENGTH;
        }
        final int length = Packets.payloadLength(in, in.readerIndex());
        if (length == 0) {
            return Packets.HEADER_LENGTH;
        }
        if (readable < HEAD_LENGTH) {
            return HEAD_LENGTH;
        }
        final int first = in.getUnsignedByte(in.readerIndex() + Packets.HEADER_LENGTH);
        return isControl(first, length) ? Packets.HEADER_LENGTH + length : HEAD_LENGTH;
    }

    private void follow(final ByteBuf in) {
        from = in.readerIndex();
        while (in.isReadable()) {
            if (passing > 0) {
                final int here = Math.min(passing, in.readableBytes());
                in.skipBytes(here);
                passing -= here;
                if (passing == 0) {
                    passed(in);
                }
                continue;
            }
            if (part == Part.BETWEEN && !continues) {
                type = replies.next();
                part = type == CommandType.STMT_FETCH ? Part.ROWS : type == CommandType.FIELD_LIST ? Part.FIELDS : Part.FIRST;
            }
            if (in.readableBytes() < wanted(in)) {
                break;
            }
            packet(in);
        }
        pass(in, in.readerIndex(), 0);
    }

    /** Gives what passes up to {@code to}; {@code tail} bytes of it are no body. */
    private void pass(final ByteBuf in, final int to, final int tail) {
        if (to > from) {
            replies.data(in, from, to - from, to - from - tail);
            from = to;
        }
    }

    private void packet(final ByteBuf in) {
        final int at = in.readerIndex();
        final int length = Packets.payloadLength(in, at);
        final int first = length == 0 ? -1 : in.getUnsignedByte(at + Packets.HEADER_LENGTH);
        if (length > 0 && isControl(first, length)) {
            in.skipBytes(Packets.HEADER_LENGTH + length);
            control(in, at, length, first);
            return;
        }
        in.skipBytes(Packets.HEADER_LENGTH);
        passing = length;
        continues = length == Packets.PAYLOAD_MAX;
        if (passing == 0) {
            passed(in);
        }
    }

    /** A packet of definitions, or a row, is through. */
    private void passed(final ByteBuf in) {
        if (continues || part != Part.DEFINITIONS && part != Part.PREPARED || --remaining > 0) {
            return;
        }
        if (part == Part.PREPARED) {
            ended(in, in.readerIndex());
        } else {
            part = hasNoEof ? Part.ROWS : Part.DEFINITIONS_END;
        }
    }

    /** Tells whether a packet must be seen whole. */
    private boolean isControl(final int first, final int length) {
        if (continues) {
            return false;
        }
        final boolean control = switch (part) {
            case FIRST -> true;
            case DEFINITIONS, PREPARED -> false;
            case DEFINITIONS_END -> true;
            case ROWS, FIELDS -> first == ErrorPacket.HEADER
                || first == EOF && (hasNoEof ? length < Packets.PAYLOAD_MAX : length <= EOF_LENGTH_MAX);
            case STREAM -> first == ErrorPacket.HEADER || first == EOF && length <= EOF_LENGTH_MAX;
            case BETWEEN -> false;
        };
        if (control && length > CONTROL_LENGTH_MAX) {
            throw new MalformedPacketException("a packet of " + length + " bytes that should end a result");
        }
        return control;
    }

    private void control(final ByteBuf in, final int packet, final int length, final int first) {
        final int payload = packet + Packets.HEADER_LENGTH;
        if (first == ErrorPacket.HEADER && part != Part.DEFINITIONS_END) {
            if (length >= 3 && in.getUnsignedShortLE(payload + 1) == ErrorPacket.PROGRESS) {
                return;
            }
            final ByteBuf other = replies.error(in, packet, length);
            if (other == WITHHELD) {
                replies.withheld(in.getUnsignedByte(from + Packets.SEQUENCE_OFFSET));
                from = packet; // definitions, mostly, which a server sends before it waits for locks
            }
            replace(in, packet, other);
            ended();
            return;
        }
        switch (part) {
            case FIRST -> first(in, packet, length, first);
            case DEFINITIONS_END -> {
                // A stored program's own cursor sets the bit, too, in results that more follow.
                final int status = in.getUnsignedShortLE(payload + 3) & (ServerStatus.CURSOR_EXISTS | ServerStatus.MORE_RESULTS);
                if (type == CommandType.STMT_EXECUTE && status == ServerStatus.CURSOR_EXISTS) {
                    end(in, packet, length);
                } else {
                    // The bit says that a report is due, which this packet has no room for. It may differ in a replay, whose rows do not.
                    in.setShortLE(payload + 3, in.getUnsignedShortLE(payload + 3) & ~ServerStatus.SESSION_STATE_CHANGED);
                    part = Part.ROWS;
                }
            }
            default -> end(in, packet, length);
        }
    }

    private void first(final ByteBuf in, final int packet, final int length, final int first) {
        final int payload = packet + Packets.HEADER_LENGTH;
        switch (type) {
            case CommandType.STMT_PREPARE -> prepared(in, payload);
            case CommandType.STATISTICS -> ended(in, packet + Packets.HEADER_LENGTH + length);
            case CommandType.BINLOG_DUMP, CommandType.BINLOG_DUMP_GTID, CommandType.TABLE_DUMP -> part = Part.STREAM;
            case CommandType.CHANGE_USER -> {
                if (first == OkPacket.HEADER) {
                    end(in, packet, length);
                } else {
                    pass(in, in.readerIndex(), 0);
                    replies.awaitsClient(in.getUnsignedByte(packet + Packets.SEQUENCE_OFFSET));
                }
            }
            default -> {
                if (first == OkPacket.HEADER || first == EOF) {
                    end(in, packet, length);
                } else if (first == LOCAL_FILE) {
                    pass(in, in.readerIndex(), 0);
                    replies.awaitsClient(in.getUnsignedByte(packet + Packets.SEQUENCE_OFFSET));
                } else {
                    remaining = Packets.readNumber(in.slice(payload, length));
                    part = Part.DEFINITIONS;
                }
            }
        }
    }

    private void prepared(final ByteBuf in, final int payload) {
        final int statement = in.getIntLE(payload + 1);
        final int columns = in.getUnsignedShortLE(payload + 5);
        final int parameters = in.getUnsignedShortLE(payload + 7);
        in.setIntLE(payload + 1, replies.prepared(statement, columns, parameters));
        final int ends = hasNoEof ? 0 : Math.min(columns, 1) + Math.min(parameters, 1);
        remaining = (long) columns + parameters + ends;
        if (remaining == 0) {
            ended(in, in.readerIndex());
        } else {
            part = Part.PREPARED;
        }
    }

    /** An OK, or an EOF, is whole. */
    private void end(final ByteBuf in, final int packet, final int length) {
        final int payload = packet + Packets.HEADER_LENGTH;
        final boolean isEof = in.getUnsignedByte(payload) == EOF && !hasNoEof;
        final int status = isEof ? in.getUnsignedShortLE(payload + 3) : statusOf(in.slice(payload, length));
        final boolean isLast = (status & ServerStatus.MORE_RESULTS) == 0;
        replace(in, packet, replies.ok(in, packet, length, isLast));
        if (isLast) {
            ended();
        } else {
            part = Part.FIRST;
        }
    }

    private static int statusOf(final ByteBuf payload) {
        payload.skipBytes(1);
        Packets.readNumber(payload);
        Packets.readNumber(payload);
        return payload.readUnsignedShortLE();
    }

    /** Gives all up to the reader's index, with another packet in place of that at {@code packet} where there is one. */
    private void replace(final ByteBuf in, final int packet, final @Nullable ByteBuf other) {
        if (other == null) {
            pass(in, in.readerIndex(), in.readerIndex() - packet);
            return;
        }
        pass(in, packet, 0);
        from = in.readerIndex();
        try {
            if (other.isReadable()) {
                replies.data(other, other.readerIndex(), other.readableBytes(), 0);
            }
        } finally {
            other.release();
        }
    }

    private void ended(final ByteBuf in, final int to) {
        pass(in, to, 0);
        ended();
    }

    private void ended() {
        part = Part.BETWEEN;
        replies.ended();
    }
}
