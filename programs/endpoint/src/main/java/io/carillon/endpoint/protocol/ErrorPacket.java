// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;

/**
 * An ERR packet.
 *
 * @param code MariaDB's number.
 * @param state SQLSTATE; empty before a login.
 */
public record ErrorPacket(int code, String state, String message) {
    public static final int HEADER = 0xFF;
    /** Not an error: how far a long statement is. */
    public static final int PROGRESS = 0xFFFF;
    public static final int TOO_MANY_CONNECTIONS = 1040;
    public static final int HANDSHAKE = 1043;
    public static final int ACCESS_DENIED = 1045;
    public static final int UNKNOWN_COMMAND = 1047;
    public static final int SHUTDOWN = 1053;
    public static final int NORMAL_SHUTDOWN = 1077;
    public static final int NO_SUCH_THREAD = 1094;
    public static final int TOO_LARGE = 1153;
    public static final int RECORD_CHANGED = 1020;
    public static final int DEADLOCK = 1213;
    public static final int CANNOT_READ_BINARY_LOG = 1236;
    public static final int UNKNOWN_STATEMENT = 1243;
    public static final int TOO_MANY_STATEMENTS = 1461;
    public static final int CONNECTION_KILLED = 1927;
    public static final int INSECURE_TRANSPORT = 3159;
    /** MySQL's {@link #CONNECTION_KILLED}. */
    public static final int SESSION_KILLED = 3169;
    /** SQLSTATE by which drivers and pools know that a connection is lost. */
    public static final String LINK_FAILURE = "08S01";
    /**
     * SQLSTATE of a lost connection whose last statement may be committed. Frameworks run a statement again after {@link #LINK_FAILURE}.
     * 40003 would not do, since JDBC drivers report its class as a rollback.
     */
    public static final String RESOLUTION_UNKNOWN = "08007";

    /** Reads the payload at the reader's index. */
    public static ErrorPacket read(final ByteBuf payload) {
        payload.skipBytes(1);
        final int code = payload.readUnsignedShortLE();
        String state = "";
        if (payload.isReadable() && payload.getByte(payload.readerIndex()) == '#' && payload.readableBytes() >= 6) {
            payload.skipBytes(1);
            state = payload.readCharSequence(5, StandardCharsets.US_ASCII).toString();
        }
        return new ErrorPacket(code, state, payload.readCharSequence(payload.readableBytes(), StandardCharsets.UTF_8).toString());
    }

    /** The whole packet. */
    public ByteBuf encode(final ByteBufAllocator allocator, final int sequence) {
        final ByteBuf out = allocator.buffer(64 + 3 * message.length());
        final int start = Packets.begin(out, sequence);
        out.writeByte(HEADER).writeShortLE(code);
        if (!state.isEmpty()) {
            out.writeByte('#').writeCharSequence(state, StandardCharsets.US_ASCII);
        }
        out.writeCharSequence(message, StandardCharsets.UTF_8);
        Packets.end(out, start);
        return out;
    }
}
