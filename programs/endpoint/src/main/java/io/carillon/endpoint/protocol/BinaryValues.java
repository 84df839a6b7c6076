// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/** Values as the binary protocol has them: in the parameters of a prepared statement, and in the rows that answer it. */
public final class BinaryValues {
    private static final int TINY = 1;
    private static final int SHORT = 2;
    private static final int LONG = 3;
    private static final int FLOAT = 4;
    private static final int DOUBLE = 5;
    private static final int NULL = 6;
    private static final int LONGLONG = 8;
    private static final int INT24 = 9;
    private static final int YEAR = 13;
    private static final int VARCHAR = 15;
    private static final int BOOL = 244;
    /** This type and all above it are sent as texts. */
    private static final int TINY_BLOB = 249;

    private BinaryValues() {
    }

    /** Reads a value that is not NULL. Integers are given as unsigned digits, other numbers as decimals, and all else byte by byte. */
    public static String read(final ByteBuf in, final int type) {
        return switch (type) {
            case TINY -> Integer.toString(in.readUnsignedByte());
            case SHORT, YEAR -> Integer.toString(in.readUnsignedShortLE());
            case LONG, INT24 -> Long.toString(in.readUnsignedIntLE());
            case LONGLONG -> Long.toUnsignedString(in.readLongLE());
            case FLOAT -> Double.toString(in.readFloatLE());
            case DOUBLE -> Double.toString(in.readDoubleLE());
            case NULL -> "";
            default -> new String(Packets.readBytes(in), StandardCharsets.ISO_8859_1);
        };
    }

    /** Skips a value that is not NULL. False: clients and MySQL do not agree on the length of that type. */
    static boolean skip(final ByteBuf in, final int type) {
        if (type == NULL || type == INT24 || type == YEAR || type == BOOL) {
            return false;
        }
        in.skipBytes(switch (type) {
            case TINY -> Byte.BYTES;
            case SHORT -> Short.BYTES;
            case LONG, FLOAT -> Integer.BYTES;
            case LONGLONG, DOUBLE -> Long.BYTES;
            default -> Packets.length(in);
        });
        return true;
    }

    public static boolean isText(final int type) {
        return type == VARCHAR || type >= TINY_BLOB;
    }

    /** Tells whether bit {@code index} is set in the bitmap of NULLs that begins at {@code bitmap}. */
    public static boolean isNull(final ByteBuf in, final int bitmap, final int index) {
        return (in.getByte(bitmap + index / Byte.SIZE) >> index % Byte.SIZE & 1) != 0;
    }
}
