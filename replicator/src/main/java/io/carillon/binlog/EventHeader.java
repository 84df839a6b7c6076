// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.binlog;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;

/** The header with which every event begins: time, type, server id, length, position and flags, all little-endian. */
public final class EventHeader {
    static final int LENGTH = 19;
    static final int TYPE_OFFSET = 4;
    /** The length that stands here includes the header. */
    static final int LENGTH_OFFSET = 9;
    static final int FLAGS_OFFSET = 17;
    /** A reader that does not know the event's type skips an event with this flag. */
    static final byte MAY_BE_IGNORED = (byte) 0x80;

    private EventHeader() {
    }

    /** Tells whether the first {@code length} of {@code total} bytes of data are binary log events. An embedded store's data is not. */
    public static boolean areEvents(final DirectBuffer data, final int offset, final int length, final long total) {
        long at = 0;
        while (at + LENGTH <= length) {
            final long eventLength = Integer.toUnsignedLong(data.getInt(offset + (int) at + LENGTH_OFFSET, LITTLE_ENDIAN));
            if (eventLength < LENGTH) {
                return false;
            }
            at += eventLength;
        }
        return length < total ? at <= total : at == total;
    }

    /** An event with its header written. The buffer's position is at the body. */
    static ByteBuffer newEvent(final int type, final int bodyLength) {
        return ByteBuffer.allocate(LENGTH + bodyLength).order(LITTLE_ENDIAN).putInt(0).put((byte) type).putInt(0)
            .putInt(LENGTH + bodyLength).putInt(0).putShort((short) 0);
    }
}
