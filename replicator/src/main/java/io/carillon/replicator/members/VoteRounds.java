// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import io.carillon.group.MemberId;
import io.carillon.replicator.message.Control;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts votes one round after the other, the lowest seqno first.
 *
 * <p>Each decision and each view voids all votes, including those that are still on their way. Only the members that agree with the
 * decision vote again. So the winners of a round have lost no earlier round, and no sequence of rounds removes every member. The count
 * depends only on the order since the last view, so a member that has just entered counts as the others do.
 */
public final class VoteRounds {
    /** The value of {@link #seqno()} while nobody has voted. */
    public static final long NONE = Long.MAX_VALUE;

    private final Map<MemberId, Long> votes = new HashMap<>();
    private long seqno = NONE;
    private long asOf;

    /** Voids all votes, because the entry {@code index} is a view or has ended a round. */
    public void restart(final long index) {
        votes.clear();
        seqno = NONE;
        asOf = index;
    }

    /** The index that a vote must name to be counted. */
    public long asOf() {
        return asOf;
    }

    /** The seqno of the present round. */
    public long seqno() {
        return seqno;
    }

    /** Takes an ordered vote, and tells whether it counts. A vote on a lower seqno interrupts the present round. */
    public boolean add(final MemberId member, final Control.RoundVote vote) {
        if (vote.asOf() != asOf || vote.seqno() > seqno) {
            return false;
        }
        if (vote.seqno() < seqno) {
            votes.clear();
            seqno = vote.seqno();
        }
        votes.putIfAbsent(member, vote.result());
        return true;
    }

    /**
     * The result that wins the present round, or null while votes are missing. It is {@link Votes#ABSTAINS} if all members with data have
     * abstained, because such a round must not hold up the later ones.
     */
    public @Nullable Long winner(final List<MemberState> members, final int policy) {
        if (votes.isEmpty()) {
            return null;
        }
        final Long winner = Votes.winner(votes, members, policy);
        if (winner == null && votes.containsValue(Votes.ABSTAINS) && members.stream().filter(MemberState::hasData)
            .allMatch(member -> votes.getOrDefault(member.id(), Votes.SUCCESS) == Votes.ABSTAINS)) {
            return Votes.ABSTAINS;
        }
        return winner;
    }
}
