// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

/**
 * Whether one member may hold one moving address now. It has no clock and does no I/O. The holder asks its sidecar again and again, and
 * each answer rests on a read barrier, which proves that a majority still knew the assignment after the question was sent.
 */
public final class AddressLease {
    /** An answer is good for so long after its question was sent. */
    public static final long LEASE_NS = 400_000_000L;
    /** A new holder waits for the lease of the former holder, and leaves that member the time to remove the address. */
    public static final long TAKEOVER_NS = 500_000_000L;
    /** In an answer: the address is assigned to another member, or to none. */
    public static final long NOT_ASSIGNED = -1;

    private boolean wasGranted;
    private long endNs;

    /**
     * The question that was sent at {@code askedNs} is answered: the address had been assigned to this member for {@code assignedNs} when
     * the question arrived. A holder whose lease has not ended need not wait again, since no other member can have waited long enough.
     */
    public void answered(final long askedNs, final long assignedNs, final long nowNs) {
        if (assignedNs >= TAKEOVER_NS || assignedNs >= 0 && isValid(nowNs)) {
            endNs = wasGranted && endNs - askedNs > LEASE_NS ? endNs : askedNs + LEASE_NS;
            wasGranted = true;
        }
    }

    public boolean isValid(final long nowNs) {
        return leftNs(nowNs) > 0;
    }

    /** Zero once it has ended. */
    public long leftNs(final long nowNs) {
        return wasGranted ? Math.max(endNs - nowNs, 0) : 0;
    }
}
