// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * What a transaction changes, as the data of a write set: for each key its length, the key, the length of the value, -1 if
 * it is deleted, the value.
 */
final class StoreChanges {
    private static final int DELETED = -1;

    private StoreChanges() {
    }

    /** Writes one change at {@code offset}; the offset behind it. {@code value} null deletes. */
    static int put(final ExpandableArrayBuffer into, final int offset, final byte[] key, final byte[] value) {
        into.putInt(offset, key.length, LITTLE_ENDIAN);
        into.putBytes(offset + Integer.BYTES, key);
        final int at = offset + Integer.BYTES + key.length;
        into.putInt(at, value == null ? DELETED : value.length, LITTLE_ENDIAN);
        if (value == null) {
            return at + Integer.BYTES;
        }
        into.putBytes(at + Integer.BYTES, value);
        return at + Integer.BYTES + value.length;
    }

    /** All changes in {@code data} as one of the database. */
    static WriteBatch batch(final DirectBuffer data, final int length) throws RocksDBException {
        final WriteBatch batch = new WriteBatch();
        for (int at = 0; at < length;) {
            final byte[] key = new byte[data.getInt(at, LITTLE_ENDIAN)];
            data.getBytes(at + Integer.BYTES, key);
            at += Integer.BYTES + key.length;
            final int valueLength = data.getInt(at, LITTLE_ENDIAN);
            at += Integer.BYTES;
            if (valueLength == DELETED) {
                batch.delete(key);
            } else {
                final byte[] value = new byte[valueLength];
                data.getBytes(at, value);
                batch.put(key, value);
                at += valueLength;
            }
        }
        return batch;
    }
}
