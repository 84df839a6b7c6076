// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group;

import java.util.List;
import org.agrona.MutableDirectBuffer;

/** What the group tells the layer above. On the engine's thread; may call {@link Group}. */
public interface GroupListener {
    /** The log grew up to {@code index}: time to prefetch. */
    void onOrdered(long index);

    /** Everything up to {@code index} is stable: read it from the log and deliver it in order. */
    void onStable(long index);

    /** This member is not in a primary view. */
    void onNotPrimary(RingView view);

    /** An own offer will never be ordered. */
    void onRejected(long originSeq, long reason);

    /** See {@link io.carillon.group.ring.RingEffects#offeringAgain}. Comes from within the ring: may read the log, and call no more. */
    default void onOfferingAgain(final long viewIndex, final List<MutableDirectBuffer> writeSets) {
    }

    /** Answer to {@link Group#barrier}: an index, or a negative result. */
    void onBarrier(long barrier, long index);

    /** See {@link io.carillon.group.ring.RingEffects#lease}. Comes from within the ring, so it may call nothing of the group. */
    default void onLease(final long seqno, final long until) {
    }

    /**
     * The log was reset: the next stable entry does not follow the last one. See {@link
     * io.carillon.group.ring.RingEffects#historyDiffers}.
     */
    void onHistoryDiffers(String what);

    /** The member has left in order, or {@link Group#leave} gave up waiting. */
    void onLeft();

    /** The group links no more to this member's process, since an operator had it evicted; may be said again until it leaves. */
    void onEvicted();

    /** End of a pass of the engine's loop: send what was coalesced. */
    void onBatchEnd();
}
