// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import io.carillon.group.MemberId;
import io.carillon.replicator.message.Control;
import io.carillon.wsrep.WriterTerm;
import java.util.HashSet;
import java.util.Set;

/**
 * Whose {@link WriterTerm} it is, as the order says: the same on all members at the same place. A term begins only while no member claims
 * one, so two terms never overlap.
 *
 * <p>What members say in a view may be older than the last entries before the view. So a view keeps only the claims, which a member
 * announces before it begins a term and withdraws after it has ended it. The holder then says again that its term goes on.
 */
public final class Terms {
    private final Set<MemberId> claims = new HashSet<>();
    /** Index of the last view, or of the last end of a term. */
    private long since;
    private MemberId holder = MemberId.NONE;
    private long number;
    private boolean isClosing;

    /** These members of the view at {@code index} claim a term. */
    public void view(final long index, final Set<MemberId> claimants) {
        claims.clear();
        claims.addAll(claimants);
        since = index;
        holder = MemberId.NONE;
    }

    /** The message of {@code from}, a member of the view, is ordered at {@code index}. Tells whether it counts. */
    public boolean ordered(final long index, final MemberId from, final Control.Term term) {
        if (term.step() == Control.Term.Step.END) {
            if (claims.remove(from)) {
                holder = holder.equals(from) ? MemberId.NONE : holder;
                since = index;
            }
            return true;
        }
        // A message that was delayed beyond a view, or beyond another member's term, rests on what is no longer true.
        final boolean counts = term.asOf() == since
            && (term.step() == Control.Term.Step.BEGIN ? claims.isEmpty()
                : claims.contains(from) && (holder.equals(MemberId.NONE) || holder.equals(from)));
        if (counts) {
            claims.add(from);
            holder = from;
            number = term.number();
            isClosing = term.step() == Control.Term.Step.CLOSE;
        }
        return counts;
    }

    /** What the next message must name as {@link Control.Term#asOf}; also the number of a term that begins now. */
    long since() {
        return since;
    }

    boolean isUnclaimed() {
        return claims.isEmpty();
    }

    boolean isClaimedBy(final MemberId member) {
        return claims.contains(member);
    }

    /** Tells whether the group knows that {@code member} holds the term, and whether that is {@code closing}. */
    boolean isHeld(final MemberId member, final boolean closing) {
        return holder.equals(member) && isClosing == closing;
    }

    /** As endpoints are told. */
    public WriterTerm shown() {
        return holder.equals(MemberId.NONE) ? WriterTerm.VACANT
            : new WriterTerm(isClosing ? WriterTerm.Phase.CLOSING : WriterTerm.Phase.OPEN, number, holder.toString());
    }
}
