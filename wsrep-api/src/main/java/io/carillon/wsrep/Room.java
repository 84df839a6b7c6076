// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

/**
 * How many bytes a write set may have before disks would be too full for it.
 *
 * @param forWrites 0 if all writes are refused.
 * @param forDeletes for a write set that only deletes rows, which may use a part of the reserve.
 */
public record Room(long forWrites, long forDeletes) {
    /** Twice the largest write set, so that none can fill a disk before the others hear of it. Members do not tell of more. */
    public static final long AMPLE_BYTES = 4L << 30;
    public static final Room AMPLE = new Room(AMPLE_BYTES, AMPLE_BYTES);

    public boolean refusesWrites() {
        return forWrites == 0;
    }

    public Room least(final Room other) {
        return new Room(Math.min(forWrites, other.forWrites), Math.min(forDeletes, other.forDeletes));
    }
}
