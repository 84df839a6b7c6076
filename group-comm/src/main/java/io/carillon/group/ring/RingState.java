// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.MemberId;
import io.carillon.group.message.AwaitedView;

/**
 * What a member must not forget beside its log.
 *
 * @param self own incarnation.
 * @param promisedEpoch nothing older is ever accepted or acknowledged again.
 * @param stableIndex a stable index known when this was written; a lower bound.
 * @param awaited until the log holds an entry of that epoch or a later one it proves nothing; null when it does.
 * @param keepsSince whatever of this epoch or a later one the member acknowledged, is in its log; 0: whatever it acknowledged.
 * @param countedIn whether a primary view had {@code self}: then it is nobody else who came back without its memory.
 * @param former the id that this node had until it could not prove its log; {@link MemberId#NONE} if there is none, and once
 *     it is counted in.
 */
public record RingState(MemberId self, long promisedEpoch, long stableIndex, AwaitedView awaited, long keepsSince, boolean countedIn,
    MemberId former) {
    /** State of a member without a former id. */
    public RingState(final MemberId self, final long promisedEpoch, final long stableIndex, final AwaitedView awaited,
        final long keepsSince, final boolean countedIn) {
        this(self, promisedEpoch, stableIndex, awaited, keepsSince, countedIn, MemberId.NONE);
    }

    /** State of a member that never gave a log up, and was in no primary view. */
    public RingState(final MemberId self, final long promisedEpoch, final long stableIndex) {
        this(self, promisedEpoch, stableIndex, null, 0, false);
    }

    /** Epoch of the ring whose view is awaited; 0: the log proves what it holds. */
    public long givenUpEpoch() {
        return awaited == null ? 0 : awaited.voters().epoch();
    }

    /** Of {@code other}, which begins with the same log, and has promised nothing. */
    public RingState inheritedBy(final MemberId other) {
        return new RingState(other, 0, stableIndex, awaited, 0, false, former);
    }

    /** State of a member that never was in a ring. */
    public static RingState fresh(final MemberId self) {
        return new RingState(self, 0, 0);
    }
}
