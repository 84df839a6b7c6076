// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.tunnel;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A packet of a tunnel (docs/internals/formats.md, "Reports between sidecars"). The links may lose it.
 *
 * @param tunnel chosen at random by the command's side.
 * @param isToServer whether the command's side has sent it.
 * @param number counts the sender's segments of the types DATA and END, from 0.
 * @param expected the sender has all of the receiver's segments below this number.
 */
record TunnelSegment(long tunnel, boolean isToServer, Type type, int number, int expected, byte[] data) {
    static final byte KIND = 5;
    static final int DATA_MAX = 32 << 10;
    private static final int HEADER_LENGTH = 3 + Long.BYTES + 2 * Integer.BYTES;

    /** The order is the packet's. */
    enum Type {
        /** The first one from the command's side is empty, and opens the tunnel. */
        DATA,
        /** The sender's connection has closed. */
        END,
        /** Only says what the sender expects, and that it lives. */
        ACKNOWLEDGEMENT,
        /** The sender knows no such tunnel. */
        RESET
    }

    byte[] encode() {
        return ByteBuffer.allocate(HEADER_LENGTH + data.length).order(ByteOrder.LITTLE_ENDIAN).put(KIND).put((byte) (isToServer ? 1 : 0))
            .put((byte) type.ordinal()).putLong(tunnel).putInt(number).putInt(expected).put(data).array();
    }

    /** Null for a payload of another kind. */
    static @Nullable TunnelSegment decode(final byte[] payload) {
        if (payload.length < HEADER_LENGTH || payload[0] != KIND || Byte.toUnsignedInt(payload[2]) >= Type.values().length) {
            return null;
        }
        final ByteBuffer in = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).position(3);
        return new TunnelSegment(in.getLong(), payload[1] != 0, Type.values()[payload[2]], in.getInt(), in.getInt(),
            Arrays.copyOfRange(payload, HEADER_LENGTH, payload.length));
    }
}
