// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Keys of all tables in one order: length of the table's name, name, key. One key stands before them all and holds the
 * position of the data.
 */
final class StoreKey {
    /** Of the position. */
    static final byte[] POSITION = {0};
    private static final int TABLE_MARK = 1;
    private static final int NAME_MAX = 255;

    private StoreKey() {
    }

    /** What all keys of a table begin with. */
    static byte[] prefix(final String table) {
        final byte[] name = table.getBytes(StandardCharsets.UTF_8);
        if (name.length == 0 || name.length > NAME_MAX) {
            throw new IllegalArgumentException("a table's name has 1 to " + NAME_MAX + " bytes, not " + name.length + ": " + table);
        }
        return ByteBuffer.allocate(2 + name.length).put((byte)TABLE_MARK).put((byte)name.length).put(name).array();
    }

    static byte[] of(final byte[] prefix, final byte[] key) {
        final byte[] whole = Arrays.copyOf(prefix, prefix.length + key.length);
        System.arraycopy(key, 0, whole, prefix.length, key.length);
        return whole;
    }
}
