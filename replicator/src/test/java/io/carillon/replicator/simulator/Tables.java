// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;

/** How the rows are spread over tables: one table has all, unless the run has long DDL. A set of tables has a bit for each. */
final class Tables {
    /** The set of whatever may pass no DDL statement. */
    static final int ALL = -1;
    static final int NONE = 0;

    private final byte[][] names;

    Tables(final int count) {
        names = IntStream.range(0, count).mapToObj(table -> String.valueOf((char) ('t' + table)).getBytes(StandardCharsets.UTF_8))
            .toArray(byte[][]::new);
    }

    int count() {
        return names.length;
    }

    /** Number of the table that has {@code row}. */
    int of(final int row) {
        return row % names.length;
    }

    byte[] nameOf(final int row) {
        return names[of(row)];
    }

    int[] rows(final int table) {
        return IntStream.range(0, ReferenceOrder.ROWS).filter(row -> of(row) == table).toArray();
    }

    /** The set of the tables that have {@code rows}. */
    int setOf(final int... rows) {
        int set = NONE;
        for (final int row : rows) {
            set |= 1 << of(row);
        }
        return set;
    }

    /** The set of the tables in a write set's section of names. */
    static int named(final DirectBuffer section, final int offset, final int length) {
        int set = NONE;
        for (int at = offset; at < offset + length;) {
            at += Short.BYTES + section.getShort(at, LITTLE_ENDIAN);
            // A table's name is one letter, after its database and a zero.
            if (section.getByte(at - 2) == 0) {
                set |= 1 << section.getByte(at - 1) - 't';
            }
        }
        return set;
    }
}
