// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.message.ControlMessage;
import io.carillon.group.message.Lineage;
import java.util.List;

/** Compares the histories of members of one group by what they state (docs/internals/ring.md, section 12). */
final class Histories {
    private Histories() {
    }

    /** Tells whether two histories have different stable entries, and no operator has chosen between them. */
    static boolean areDiverged(final Lineage one, final long oneStableSeqno, final Lineage other, final long otherStableSeqno) {
        return one.forkSeqno(other) < Math.min(oneStableSeqno, otherStableSeqno) && !isChosen(one, other) && !isChosen(other, one);
    }

    private static boolean isChosen(final Lineage lineage, final Lineage other) {
        return lineage.hasAlone(Lineage.Cause.BOOTSTRAP, other) || lineage.hasAlone(Lineage.Cause.STANDING_WORD, other);
    }

    /** The members whose history has diverged from that of another one of {@code states}. */
    static List<String> diverged(final List<ControlMessage.State> states) {
        return states.stream().filter(one -> states.stream().anyMatch(other -> areOfOneGroup(one, other)
            && areDiverged(lineage(one), one.standing().stableSeqno(), lineage(other), other.standing().stableSeqno())))
            .map(state -> state.member().name()).toList();
    }

    /**
     * The states, with the logs discounted that an operator has decided against. A history that went on by itself may have higher epochs
     * than the one that the operator bootstrapped, and would win by rule 2.
     */
    static List<ControlMessage.State> withoutOverruled(final List<ControlMessage.State> states) {
        return states.stream().map(state -> states.stream().anyMatch(other -> overrules(other, state)) ? state.discounted() : state)
            .toList();
    }

    private static boolean overrules(final ControlMessage.State chosen, final ControlMessage.State other) {
        if (!areOfOneGroup(chosen, other)) {
            return false;
        }
        final Lineage ours = lineage(chosen);
        final Lineage theirs = lineage(other);
        return ours.hasAlone(Lineage.Cause.BOOTSTRAP, theirs) && !isChosen(theirs, ours) && theirs.firstMissingIn(ours) != null
            && ours.forkSeqno(theirs) < Math.min(chosen.standing().stableSeqno(), other.standing().stableSeqno());
    }

    /** Tells whether the log of {@code holder} lacks entries that {@code other} knows to be stable. Both name a configuration. */
    static boolean lacksStable(final ControlMessage.State holder, final ControlMessage.State other) {
        final long common = common(holder, other);
        return other.stableIndex() > (common > 0 ? common : holder.logEnd())
            || other.standing().stableSeqno() > Math.min(holder.endSeqno(), lineage(holder).forkSeqno(lineage(other)));
    }

    /** See {@link io.carillon.group.message.EpochTable#common}. Both name a configuration. */
    static long common(final ControlMessage.State one, final ControlMessage.State other) {
        return one.table().common(lineage(one), other.table(), lineage(other));
    }

    private static boolean areOfOneGroup(final ControlMessage.State one, final ControlMessage.State other) {
        return one != other && one.latest() != null && other.latest() != null && one.latest().group().equals(other.latest().group());
    }

    private static Lineage lineage(final ControlMessage.State state) {
        return state.latest().knownLineage();
    }
}
