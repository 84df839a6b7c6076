// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.binlog;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.CRC32;

/** Makes what a binary log needs around the events of write sets: its first bytes, its format description, and statements. */
public final class FramingEvents {
    private static final byte[] MAGIC = {(byte) 0xfe, 'b', 'i', 'n'};
    private static final int QUERY_HEADER_LENGTH = 13;
    /** The version tells readers that the description names a checksum algorithm, and that MariaDB's events may follow. */
    private static final String SERVER_VERSION = "10.11.0-MariaDB-carillon";
    private static final int SERVER_VERSION_LENGTH = 50;
    private static final int EVENT_TYPES = 171;
    private static final int MYSQL_EVENT_TYPES = 41;
    /** Pairs of an event type and the length of its fixed part, for those that have one. */
    private static final int[][] FIXED_LENGTHS = {{1, 56}, {2, 13}, {4, 8}, {6, 18}, {8, 4}, {9, 4}, {10, 4}, {11, 4}, {12, 18},
        {17, 4}, {18, 26}, {19, 8}, {23, 8}, {24, 8}, {25, 8}, {26, 2}, {30, 10}, {31, 10}, {32, 10}, {161, 4}, {162, 19}, {163, 4},
        {165, 13}, {166, 8}, {167, 8}, {168, 8}, {169, 10}, {170, 10}, {171, 10}};

    private FramingEvents() {
    }

    /** The first bytes of a file, which its format description follows. */
    public static byte[] magic() {
        return MAGIC.clone();
    }

    public static byte[] formatDescription() {
        return formatDescription(SERVER_VERSION, EVENT_TYPES);
    }

    /** A description that MySQL's server accepts in a BINLOG statement. */
    public static byte[] mySqlFormatDescription() {
        return formatDescription("8.0.27", MYSQL_EVENT_TYPES);
    }

    private static byte[] formatDescription(final String serverVersion, final int eventTypes) {
        final ByteBuffer event = EventHeader.newEvent(EventType.FORMAT_DESCRIPTION,
            2 + SERVER_VERSION_LENGTH + 4 + 1 + eventTypes + 1 + 4);
        event.putShort((short) 4).put(serverVersion.getBytes(StandardCharsets.US_ASCII));
        event.position(EventHeader.LENGTH + 2 + SERVER_VERSION_LENGTH).putInt(0).put((byte) EventHeader.LENGTH);
        final int lengths = event.position();
        for (final int[] fixed : FIXED_LENGTHS) {
            if (fixed[0] <= eventTypes) {
                event.put(lengths + fixed[0] - 1, (byte) fixed[1]);
            }
        }
        event.put(lengths + EventType.FORMAT_DESCRIPTION - 1, (byte) (lengths - EventHeader.LENGTH + eventTypes));
        // Algorithm 0 says that the events have no checksums. The description itself always has one.
        event.position(lengths + eventTypes).put((byte) 0);
        final CRC32 checksum = new CRC32();
        checksum.update(event.array(), 0, event.position());
        return event.putInt((int) checksum.getValue()).array();
    }

    /** The event of a statement, which must be ASCII. */
    public static byte[] query(final String statement) {
        final byte[] text = statement.getBytes(StandardCharsets.US_ASCII);
        // The fixed part is all zero: no thread, no status variables, and an empty name of the database with its terminator.
        return EventHeader.newEvent(EventType.QUERY, QUERY_HEADER_LENGTH + 1 + text.length)
            .position(EventHeader.LENGTH + QUERY_HEADER_LENGTH + 1).put(text).array();
    }

    /** Bytes that are no events, as a statement that shows them and changes nothing. */
    public static byte[] asEvent(final byte[] bytes) {
        return query("DO x'" + HexFormat.of().formatHex(bytes) + "'");
    }
}
