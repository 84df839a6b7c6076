// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.message;

import io.carillon.group.MemberId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a member says of its own start in STATE (docs/internals/ring.md, section 12).
 *
 * @param stamp a random number of its process; 0 for a member of an older version.
 * @param patience whether it waits for missing members.
 * @param stableSeqno the last seqno of its log that it knows to be stable; -1 when unknown.
 * @param diverged names of the members that it has met, and whose history has diverged from its own.
 * @param former the id that it had until it could not prove its log; {@link MemberId#NONE} if there is none.
 * @param emptiness null if the member knows a group, is not sure yet, or takes no part in founding by count.
 */
public record Standing(long stamp, Patience patience, long stableSeqno, List<String> diverged, MemberId former,
    @Nullable Emptiness emptiness) {
    /** The standing of a member of an older version. */
    public static final Standing UNKNOWN = new Standing(0, Patience.NOT_RESTARTED, -1, List.of(), MemberId.NONE);

    /** The order is the wire's. */
    public enum Patience {
        /** The member was in a primary view since it read its disk, so its state is no old copy. */
        NOT_RESTARTED,
        /** It waits for a limited time. */
        LIMITED,
        /** That time has passed. */
        EXPIRED,
        /** It waits until all members are there. */
        UNLIMITED,
        /** An operator told it to begin the group. */
        WAIVED
    }

    public Standing {
        diverged = List.copyOf(diverged);
    }

    /** The standing of a member that does not call itself empty. */
    public Standing(final long stamp, final Patience patience, final long stableSeqno, final List<String> diverged, final MemberId former) {
        this(stamp, patience, stableSeqno, diverged, former, null);
    }

    /** Tells whether the member knows its state from its disk only, which may be an old copy. */
    public boolean isRestarted() {
        return patience != Patience.NOT_RESTARTED;
    }
}
