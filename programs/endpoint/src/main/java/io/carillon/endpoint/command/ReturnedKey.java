// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import io.carillon.endpoint.protocol.BinaryValues;
import io.carillon.endpoint.protocol.Packets;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the key of the first row in the answer to {@code INSERT ... RETURNING}. That answer is a result set, so it has no OK packet that
 * tells the key. The key is the value of the column that the server marks as AUTO_INCREMENT.
 */
final class ReturnedKey {
    /** The definitions of all columns and the first row must fit. */
    private static final int LENGTH_MAX = 64 << 10;
    private static final int AUTO_INCREMENT_FLAG = 0x200;
    /** Distances from the end of a column's definition. */
    private static final int TYPE_FROM_END = 6;
    private static final int FLAGS_FROM_END = 5;
    /** A binary row's bitmap of NULLs begins with two bits that are not used. */
    private static final int UNUSED_BITS = 2;
    private static final int TEXT_NULL = 0xFB;
    private static final Pattern DIGITS = Pattern.compile("\\d{1,18}");

    private final ByteBuf head = Unpooled.buffer(128, LENGTH_MAX);

    /** Takes the next part of the answer's body. */
    void add(final ByteBuf in, final int index, final int length) {
        head.writeBytes(in, index, Math.min(length, head.maxWritableBytes()));
    }

    /** The key; 0 where the answer has no such column or no row. {@code hasEof}: a packet separates definitions and rows. */
    long key(final boolean isBinary, final boolean hasEof) {
        final ByteBuf count = packet();
        final int[] types = new int[count == null ? 0 : (int) Packets.readNumber(count)];
        int keyColumn = -1;
        for (int column = 0; column < types.length; column++) {
            final ByteBuf definition = packet();
            if (definition == null) {
                return 0;
            }
            types[column] = definition.getUnsignedByte(definition.writerIndex() - TYPE_FROM_END);
            final int flags = definition.getUnsignedShortLE(definition.writerIndex() - FLAGS_FROM_END);
            keyColumn = keyColumn < 0 && (flags & AUTO_INCREMENT_FLAG) != 0 ? column : keyColumn;
        }
        final ByteBuf row = keyColumn < 0 || hasEof && packet() == null ? null : packet();
        if (row == null) {
            return 0;
        }
        final String value = isBinary ? binaryValue(row, types, keyColumn) : textValue(row, keyColumn);
        return DIGITS.matcher(value).matches() ? Long.parseLong(value) : 0;
    }

    private static String binaryValue(final ByteBuf row, final int[] types, final int wanted) {
        row.skipBytes(1 + (types.length + UNUSED_BITS + Byte.SIZE - 1) / Byte.SIZE);
        String value = "";
        for (int column = 0; column <= wanted; column++) {
            value = BinaryValues.isNull(row, 1, column + UNUSED_BITS) ? "" : BinaryValues.read(row, types[column]);
        }
        return value;
    }

    private static String textValue(final ByteBuf row, final int wanted) {
        String value = "";
        for (int column = 0; column <= wanted; column++) {
            if (row.getUnsignedByte(row.readerIndex()) == TEXT_NULL) {
                row.skipBytes(1);
                value = "";
            } else {
                value = Packets.readText(row);
            }
        }
        return value;
    }

    /** The next packet's payload; null where it is not whole. */
    private @Nullable ByteBuf packet() {
        if (head.readableBytes() < Packets.HEADER_LENGTH) {
            return null;
        }
        final int length = Packets.payloadLength(head, head.readerIndex());
        return length > head.readableBytes() - Packets.HEADER_LENGTH ? null : head.skipBytes(Packets.HEADER_LENGTH).readSlice(length);
    }
}
