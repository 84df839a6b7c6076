// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.message;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a history comes from (docs/internals/ring.md, section 12). A member whose state is an old copy uses epochs and indexes a second
 * time, so these numbers cannot tell two histories apart. The stamps of their restarts can. Every configuration carries the lineage, and
 * every log keeps a configuration, so purging does not remove it.
 *
 * @param sinceEpoch all restarts of later epochs are listed; nothing is known of earlier ones.
 * @param restarts ascending by epoch.
 * @param formerVoters members that voted once and do not vote now, the oldest first.
 */
public record Lineage(long sinceEpoch, List<Restart> restarts, List<FormerVoter> formerVoters) {
    public static final int RESTARTS_MAX = 64;
    /** The result of {@link #forkSeqno} where no restart tells two histories apart. */
    public static final long NO_FORK = Long.MAX_VALUE;

    /** Why the ring of a restart was primary. The order is the wire's. */
    public enum Cause {
        /** A majority or all of the voters returned, by what their disks said. */
        RETURN,
        /** An operator bootstrapped it. */
        BOOTSTRAP,
        /** It continued without a majority because of {@code pc.ignore_sb} or {@code pc.ignore_quorum}, or began with half of the votes. */
        STANDING_WORD
    }

    /**
     * A ring at which a history may have forked.
     *
     * @param seqno of the ring's VIEW entry.
     * @param stamp a random number that no other ring has.
     */
    public record Restart(long epoch, long seqno, long stamp, Cause cause) {
    }

    /**
     * A member that left the group, or was dropped from it.
     *
     * @param awaited false once the group has restarted without it.
     */
    public record FormerVoter(MemberId id, String name, boolean awaited) {
    }

    public Lineage {
        restarts = List.copyOf(restarts);
        formerVoters = List.copyOf(formerVoters);
    }

    /** A lineage that knows nothing of {@code epoch} and before. */
    public static Lineage unknownThrough(final long epoch) {
        return new Lineage(epoch, List.of(), List.of());
    }

    /** This lineage with one more restart. The oldest one is forgotten if there are too many. */
    public Lineage with(final Restart restart) {
        final List<Restart> all = new ArrayList<>(restarts);
        all.add(restart);
        return new Lineage(all.size() > RESTARTS_MAX ? all.removeFirst().epoch() : sinceEpoch, all, formerVoters);
    }

    /** The restarts of this history that {@code other} certainly does not have. */
    private List<Restart> missingIn(final Lineage other) {
        return restarts.stream().filter(restart -> restart.epoch() > other.sinceEpoch && !other.restarts.contains(restart)).toList();
    }

    /** The first restart of this history that {@code other} certainly does not have, or null. */
    public @Nullable Restart firstMissingIn(final Lineage other) {
        final List<Restart> missing = missingIn(other);
        return missing.isEmpty() ? null : missing.getFirst();
    }

    /** Tells whether this history has a restart of that cause that {@code other} does not have. */
    public boolean hasAlone(final Cause cause, final Lineage other) {
        return missingIn(other).stream().anyMatch(restart -> restart.cause() == cause);
    }

    /** The two histories have no entry in common after this seqno; {@link #NO_FORK} if they have the same restarts. */
    public long forkSeqno(final Lineage other) {
        return Math.min(seqnoBefore(firstMissingIn(other)), seqnoBefore(other.firstMissingIn(this)));
    }

    /**
     * The seqno before the first restart that an operator has forced in this history, and of which {@code other} knows nothing either way;
     * {@link #NO_FORK} if there is none. The other history may be of the other side of that split.
     */
    public long doubtfulAfter(final Lineage other) {
        return seqnoBefore(restarts.stream()
            .filter(restart -> restart.epoch() <= other.sinceEpoch && restart.cause() != Cause.RETURN && restart.seqno() > 1)
            .findFirst().orElse(null));
    }

    private static long seqnoBefore(final @Nullable Restart restart) {
        return restart == null ? NO_FORK : restart.seqno() - 1;
    }

    /**
     * The lineage of the configuration {@code after}, which follows {@code before}. A voter that nobody knew replaces the oldest former
     * voter, so the list does not grow where nodes are exchanged.
     */
    public Lineage following(final List<RingMember> before, final List<RingMember> after) {
        final List<FormerVoter> known = new ArrayList<>(formerVoters);
        before.stream().filter(member -> member.weight() > 0).forEach(voter -> known.add(new FormerVoter(voter.id(), voter.name(), true)));
        final List<RingMember> voters = after.stream().filter(member -> member.weight() > 0).toList();
        final List<FormerVoter> former = absent(known, voters);
        final int newcomers = voters.size() - (known.size() - former.size());
        return new Lineage(sinceEpoch, restarts, former.subList(Math.min(newcomers, former.size()), former.size()));
    }

    /** This lineage after the group has restarted with {@code present}: the next restart does not wait for the other former voters. */
    public Lineage restartedWith(final List<RingMember> present) {
        final List<FormerVoter> missing = absent(formerVoters, present);
        return new Lineage(sinceEpoch, restarts, formerVoters.stream()
            .map(former -> missing.contains(former) ? new FormerVoter(former.id(), former.name(), false) : former).toList());
    }

    /** Those of {@code known} that are not among {@code present}. A member whose id is not known stands for one voter of its name. */
    public static List<FormerVoter> absent(final List<FormerVoter> known, final List<RingMember> present) {
        final List<FormerVoter> absent = new ArrayList<>(known);
        final List<String> names = new ArrayList<>();
        for (final RingMember member : present) {
            if (!absent.removeIf(voter -> voter.id().equals(member.id()))) {
                names.add(member.name());
            }
        }
        for (final String name : names) {
            absent.stream().filter(voter -> voter.name().equals(name)).findFirst().ifPresent(absent::remove);
        }
        return absent;
    }
}
