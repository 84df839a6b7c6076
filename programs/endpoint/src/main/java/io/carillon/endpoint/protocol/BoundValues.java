// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Finds the parts of a list of values: the bitmap of NULLs, a flag, the types if that flag is set, and the values. With
 * {@link QueryAttributes} the list has its count before it, a name behind each type, and the attributes behind the statement's parameters.
 * All positions count from the beginning of the packet.
 *
 * @param count of the parameters and attributes together.
 * @param types two bytes for each of them; null where the client has left them out, since it has sent them before.
 */
public record BoundValues(int count, int nullsAt, byte @Nullable [] types, int valuesAt, boolean hasNames) {
    /** Behind the header: type and number of the statement, flags, repetitions. */
    private static final int IN_EXECUTION = Packets.HEADER_LENGTH + 10;
    private static final int COUNT_MAX = 0xFFFF;
    private static final int UNSIGNED = 0x80;

    /** Reads a COM_STMT_EXECUTE, or its first piece, of a statement with so many {@code parameters}. Null: it has no such list. */
    public static @Nullable BoundValues ofExecution(final ByteBuf execution, final int parameters, final boolean hasNames) {
        final ByteBuf in = execution.slice();
        try {
            in.skipBytes(IN_EXECUTION);
            final long count = hasNames ? Packets.readNumber(in) : parameters;
            return parameters == 0 || count < parameters || count > COUNT_MAX ? null : read(in, (int) count, hasNames);
        } catch (final IndexOutOfBoundsException e) {
            return null;
        }
    }

    /** Moves {@code in} behind the {@code count} attributes of a COM_QUERY. False: a server might end their list elsewhere. */
    static boolean skipAttributes(final ByteBuf in, final long count) {
        if (count <= 0 || count > COUNT_MAX) {
            return count == 0;
        }
        final BoundValues list = read(in, (int) count, true);
        final byte[] types = list.types;
        for (int nth = 0; types != null && nth < count; nth++) {
            if (!list.isNull(in, nth) && ((types[2 * nth + 1] & 0xFF & ~UNSIGNED) != 0 || !BinaryValues.skip(in, types[2 * nth] & 0xFF))) {
                return false;
            }
        }
        return types != null;
    }

    private static BoundValues read(final ByteBuf in, final int count, final boolean hasNames) {
        final int nullsAt = in.readerIndex();
        final byte[] types = in.skipBytes(bitmapLength(count)).readBoolean() ? new byte[2 * count] : null;
        final int step = hasNames ? 2 : 2 * count;
        for (int at = 0; types != null && at < types.length; at += step) {
            in.readBytes(types, at, step);
            in.skipBytes(hasNames ? Packets.length(in) : 0);
        }
        return new BoundValues(count, nullsAt, types, in.readerIndex(), hasNames);
    }

    private static int bitmapLength(final int count) {
        return (count + Byte.SIZE - 1) / Byte.SIZE;
    }

    public boolean isNull(final ByteBuf packet, final int nth) {
        return BinaryValues.isNull(packet, nullsAt, nth);
    }

    /** How many bytes longer {@link #withTypes} makes the execution. */
    public int lengthOfTypes() {
        return (hasNames ? 3 : 2) * count;
    }

    /** A copy of {@code execution}, which has left out its types, with the {@code missing} ones. */
    public ByteBuf withTypes(final ByteBuf execution, final byte[] missing) {
        final int start = execution.readerIndex();
        final ByteBuf out = execution.alloc().buffer(execution.readableBytes() + lengthOfTypes());
        out.writeBytes(execution, start, valuesAt - 1).writeBoolean(true);
        for (int at = 0; at < missing.length; at += 2) {
            out.writeBytes(missing, at, 2).writeZero(hasNames ? 1 : 0);
        }
        return out.writeBytes(execution, start + valuesAt, execution.readableBytes() - valuesAt)
            .setMediumLE(0, Packets.payloadLength(execution, start) + lengthOfTypes());
    }
}
