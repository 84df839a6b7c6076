// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import io.carillon.group.MemberId;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Votes on the result of applying a seqno, counted in order: the result of most members wins, success when equally
 * many have it. Members that have no data, or another's, have no vote, and nobody waits
 * for one whose server does not keep up. By a policy of n above 0, n successes suffice, however many
 * others there are.
 *
 * <p>A vote for skipping a write set holds up only its own server, and may cost a committed transaction. So such a round also waits for
 * slow members, and for those that are just entering with their data.
 *
 * <p>Nodes vote only beside a member of release 1.0.0, and must count exactly as that does. {@link VoteRounds} leads the rounds.
 */
public final class Votes {
    /** Result of a member that applied it without error. */
    public static final long SUCCESS = 0;
    /** Of a member that has not applied it itself: its data is another's, who votes. */
    public static final long ABSTAINS = -1;

    /** Of a member of release 1.0.0 whose server has rolled the write set back, and waits for the decision. */
    public static final long SKIPS = 1;

    private static final int ROUNDS_MAX = 256;

    private final Map<Long, Map<MemberId, Long>> open = new LinkedHashMap<>();
    private final Map<Long, Long> decided = new LinkedHashMap<>();
    /** Who voted what in these, also later. */
    private final Map<Long, Map<MemberId, Long>> closed = new LinkedHashMap<>();

    /** Remembers a vote without counting it. */
    public void remember(final MemberId member, final long seqno, final long hash) {
        final Map<Long, Map<MemberId, Long>> rounds = decided.containsKey(seqno) ? closed : open;
        rounds.computeIfAbsent(seqno, s -> new HashMap<>()).putIfAbsent(member, hash);
        bound(rounds);
    }

    /** Remembers a decision of {@link VoteRounds}, in place of any earlier one. */
    public void decide(final long seqno, final long result) {
        decided.remove(seqno);
        adopt(seqno, result);
    }

    /** Others had decided {@code seqno} before this member was there. False when it knows a decision. */
    public boolean adopt(final long seqno, final long result) {
        close(seqno);
        final boolean isNews = decided.putIfAbsent(seqno, result) == null;
        bound(decided);
        return isNews;
    }

    /** Result that the group agreed on for {@code seqno}, or null while it has not. */
    public Long decision(final long seqno) {
        return decided.get(seqno);
    }

    /** What {@code member} voted on {@code seqno}, or null. */
    public Long of(final MemberId member, final long seqno) {
        final Map<MemberId, Long> votes = open.containsKey(seqno) ? open.get(seqno) : closed.get(seqno);
        return votes == null ? null : votes.get(member);
    }

    /** Nobody needs to vote on {@code seqno} any more. */
    public void close(final long seqno) {
        final Map<MemberId, Long> votes = open.remove(seqno);
        if (votes != null) {
            closed.put(seqno, votes);
            bound(closed);
        }
    }

    /** Seqnos that are being voted on, ascending as begun. */
    public Iterable<Long> open() {
        return List.copyOf(open.keySet());
    }

    public void clear() {
        open.clear();
        decided.clear();
        closed.clear();
    }

    static Long winner(final Map<MemberId, Long> votes, final List<MemberState> members, final int policy) {
        int voters = 0;
        int voted = 0;
        // Unsigned order puts success first, then the same hash everywhere.
        final TreeMap<Long, Integer> counts = new TreeMap<>(Long::compareUnsigned);
        final boolean isAboutSkipping = votes.containsValue(SKIPS);
        for (final MemberState member : members) {
            final Long vote = votes.get(member.id());
            if (!counts(member, vote, isAboutSkipping)) {
                continue;
            }
            voters++;
            if (vote != null) {
                voted++;
                counts.merge(vote, 1, Integer::sum);
            }
        }
        final int successes = counts.getOrDefault(SUCCESS, 0);
        if (policy > 0 && successes >= policy) {
            return SUCCESS;
        }
        final boolean isOpen = policy > 0 && successes + voters - voted >= policy;
        Map.Entry<Long, Integer> best = null;
        for (final Map.Entry<Long, Integer> count : counts.entrySet()) {
            if (best == null || count.getValue() > best.getValue()) {
                best = count;
            }
        }
        final boolean isDecided = best != null && (voted == voters || 2 * best.getValue() > voters && !isOpen);
        return isDecided ? best.getKey() : null;
    }

    private static boolean counts(final MemberState member, final Long vote, final boolean isAboutSkipping) {
        if (vote != null && vote == ABSTAINS) {
            return false;
        }
        return isAboutSkipping ? member.hasData() || member.isEntering() : member.hasData() && !(member.isSlow && vote == null);
    }

    private static void bound(final Map<?, ?> rounds) {
        final Iterator<?> oldest = rounds.keySet().iterator();
        while (rounds.size() > ROUNDS_MAX) {
            oldest.next();
            oldest.remove();
        }
    }
}
