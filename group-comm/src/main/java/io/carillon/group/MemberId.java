// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group;

import java.security.SecureRandom;

/**
 * One incarnation of a member: a UUID, ordered as unsigned 128 bits.
 *
 * @param msb upper half.
 * @param lsb lower half.
 */
public record MemberId(long msb, long lsb) implements Comparable<MemberId> {
    /** Nobody. */
    public static final MemberId NONE = new MemberId(0, 0);

    /**
     * A new id, of RFC 9562's version 7, which grows with time: members are sorted by id, so whoever came first is first, and servers
     * number their AUTO_INCREMENT by that.
     */
    public static MemberId create() {
        final SecureRandom random = new SecureRandom();
        final long msb = System.currentTimeMillis() << 16 | 0x7000 | random.nextInt(1 << 12);
        return new MemberId(msb, random.nextLong() >>> 2 | 1L << 63);
    }

    /** Written out: a record's own goes through method handles, which the quick compiler does not inline, and each pass compares ids. */
    @Override
    public boolean equals(final Object other) {
        return other instanceof final MemberId id && msb == id.msb && lsb == id.lsb;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(msb) + Long.hashCode(lsb);
    }

    @Override
    public int compareTo(final MemberId other) {
        final int upper = Long.compareUnsigned(msb, other.msb);
        return upper != 0 ? upper : Long.compareUnsigned(lsb, other.lsb);
    }

    @Override
    public String toString() {
        return new java.util.UUID(msb, lsb).toString();
    }
}
