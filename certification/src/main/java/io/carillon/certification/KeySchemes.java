// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification;

import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import java.util.Arrays;

/**
 * The latest write sets of each way to make keys. Keys of two schemes do not tell whether they name the same row, so such write sets
 * count as having one in common. That happens only to those under way when a group becomes mixed, or ceases to be.
 */
final class KeySchemes {
    private static final int COUNT = 3;
    private static final int NO_KEY = WriteSetLayout.NO_TABLE << WriteSetLayout.KEY_TABLE_SHIFT | WriteSetLayout.KEY_TYPE_MASK;

    private final long[] latest = new long[COUNT];
    private final long[] latestOfAnother = new long[COUNT];

    /** Adds to {@code probe} what a write set with these flags finds of other schemes above {@code floor}. */
    void test(final int flags, final long floor, final KeyProbe probe) {
        final int own = of(flags);
        for (int scheme = 0; scheme < COUNT; scheme++) {
            if (scheme != own && Reference.seqno(latest[scheme]) > floor) {
                probe.depend(latest[scheme]);
                final long other = probe.isConflict(latest[scheme]) ? latest[scheme] : latestOfAnother[scheme];
                if (probe.isConflict(other)) {
                    probe.conflict(other, WriteSetLayout.KEY_TYPE_MASK, 0, NO_KEY, Integer.MAX_VALUE);
                }
            }
        }
    }

    /** The seqno of the latest write set that is not of {@code origin}, or 0. */
    long latestOfOthers(final int origin) {
        long found = 0;
        for (int scheme = 0; scheme < COUNT; scheme++) {
            found = Math.max(found, Reference.seqno(Reference.origin(latest[scheme]) != origin ? latest[scheme] : latestOfAnother[scheme]));
        }
        return found;
    }

    void put(final int flags, final long reference) {
        final int scheme = of(flags);
        if (Reference.origin(latest[scheme]) != Reference.origin(reference)) {
            latestOfAnother[scheme] = latest[scheme];
        }
        latest[scheme] = reference;
    }

    void clear() {
        Arrays.fill(latest, 0);
        Arrays.fill(latestOfAnother, 0);
    }

    private static int of(final int flags) {
        return (flags & WriteSetFlags.MIXED_KEYS) != 0 ? 2 : (flags & WriteSetFlags.PLUGIN_KEYS) != 0 ? 1 : 0;
    }
}
