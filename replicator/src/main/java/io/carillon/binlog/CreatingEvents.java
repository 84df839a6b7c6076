// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.binlog;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** MariaDB replicates CREATE TABLE ... SELECT as an ordinary transaction, which has the table's definition before its rows. */
public final class CreatingEvents {
    private static final int QUERY = 2;
    private static final int COMPRESSED_QUERY = 165;

    private CreatingEvents() {
    }

    /** Tells whether the first events of a transaction may create a table. Their last one may be cut off. */
    public static boolean areIn(final byte[] events) {
        final ByteBuffer buffer = ByteBuffer.wrap(events).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at + EventHeader.LENGTH <= events.length;) {
            final int length = Math.clamp(buffer.getInt(at + EventHeader.LENGTH_OFFSET), EventHeader.LENGTH, events.length - at);
            final int type = Byte.toUnsignedInt(events[at + EventHeader.TYPE_OFFSET]);
            // Savepoints are queries, too, and some applications set one in each transaction.
            if (type == COMPRESSED_QUERY
                || (type == QUERY && new String(events, at, length, StandardCharsets.ISO_8859_1).contains("CREATE "))) {
                return true;
            }
            at += length;
        }
        return false;
    }
}
