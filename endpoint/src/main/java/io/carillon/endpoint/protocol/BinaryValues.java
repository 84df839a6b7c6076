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

    /** Tells whether bit {@code index} is set in the bitmap of NULLs that begins at {@code bitmap}. */
    public static boolean isNull(final ByteBuf in, final int bitmap, final int index) {
        return (in.getByte(bitmap + index / Byte.SIZE) >> index % Byte.SIZE & 1) != 0;
    }
}
