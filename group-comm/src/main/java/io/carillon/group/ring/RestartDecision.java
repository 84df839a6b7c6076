// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.group.message.Configuration;
import io.carillon.group.message.ControlMessage;
import io.carillon.group.message.Electorate;
import io.carillon.group.message.Lineage;
import io.carillon.group.message.Obstacle;
import io.carillon.group.message.Standing;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of the representative's decision that allows for old copies of a member's state: whether a ring that could be primary waits for
 * more members, and the lineage of its view (docs/internals/ring.md, section 12).
 */
final class RestartDecision {
    private final List<ControlMessage.State> states;
    /** The states whose logs are of the group. */
    private final List<ControlMessage.State> logs;
    /** The winner's newest configuration. */
    private final Configuration base;
    private final List<Electorate> known;
    private final ProvenRules rules;

    RestartDecision(final List<ControlMessage.State> states, final List<ControlMessage.State> logs, final Configuration base,
        final List<Electorate> known, final ProvenRules rules) {
        this.states = states;
        this.logs = logs;
        this.base = base;
        this.known = known;
        this.rules = rules;
    }

    /** Why the ring must not be primary yet, or null. */
    @Nullable Obstacle obstacle() {
        if (!logs.stream().allMatch(state -> state.standing().isRestarted())) {
            return null;
        }
        final List<String> diverged = logs.stream().flatMap(state -> state.standing().diverged().stream()).distinct()
            .filter(name -> states.stream().noneMatch(state -> state.member().name().equals(name))).toList();
        if (!diverged.isEmpty() && !hasMostOfTheKnownMembers()) {
            return new Obstacle(Obstacle.Kind.DIVERGED, diverged);
        }
        final List<String> awaited = Lineage.absent(awaited(), members(states)).stream().map(Lineage.FormerVoter::name)
            .filter(name -> !diverged.contains(name)).distinct().toList();
        return awaited.isEmpty() || !rules.waitsAfterOutage(isPatient()) ? null : new Obstacle(Obstacle.Kind.AWAITED, awaited);
    }

    /** The first member whose time has passed ends the wait: one that restarts again and again must not prolong it. */
    private boolean isPatient() {
        return !anybodyIs(Standing.Patience.WAIVED) && (anybodyIs(Standing.Patience.UNLIMITED) || !anybodyIs(Standing.Patience.EXPIRED));
    }

    private boolean anybodyIs(final Standing.Patience patience) {
        return logs.stream().anyMatch(state -> state.standing().patience() == patience);
    }

    /**
     * All voters are awaited. Former voters are awaited where one voter is a majority by itself: if its state is an old copy, no other
     * voter would know that the group went on.
     */
    private List<Lineage.FormerVoter> awaited() {
        final List<Lineage.FormerVoter> awaited = voters(known);
        final Electorate electorate = base.electorate();
        if (electorate.votes().stream().anyMatch(vote -> electorate.hasMajority(List.of(vote.id())))) {
            base.knownLineage().formerVoters().stream().filter(Lineage.FormerVoter::awaited).forEach(awaited::add);
        }
        return awaited;
    }

    private boolean hasMostOfTheKnownMembers() {
        final List<Lineage.FormerVoter> all = voters(List.of(base.electorate()));
        all.addAll(base.knownLineage().formerVoters());
        return 2 * Lineage.absent(all, members(logs)).size() < all.size();
    }

    private static List<Lineage.FormerVoter> voters(final List<Electorate> electorates) {
        return new ArrayList<>(electorates.stream().flatMap(electorate -> electorate.votes().stream())
            .map(vote -> new Lineage.FormerVoter(vote.id(), vote.name(), true)).distinct().toList());
    }

    /** These members, those that could not prove their logs under their former ids. */
    private static List<RingMember> members(final List<ControlMessage.State> some) {
        return some.stream().map(state -> state.standing().former().equals(MemberId.NONE) ? state.member()
            : new RingMember(state.standing().former(), state.member().name(), 0, state.member().info())).toList();
    }

    /** Tells whether the members that have not restarted are no majority, so that the ring relies on what was read from a disk. */
    boolean reliesOnRestarted() {
        final List<MemberId> ranOn = logs.stream().filter(state -> !state.standing().isRestarted()).map(state -> state.member().id())
            .toList();
        return !known.stream().allMatch(electorate -> electorate.hasMajority(ranOn));
    }

    /** Tells whether members that say that they have not restarted hold half of the votes: they have all that was acknowledged. */
    boolean hasHalfThatRanOn() {
        final List<MemberId> ranOn = logs.stream().filter(state -> state.standing().stamp() != 0 && !state.standing().isRestarted())
            .map(state -> state.member().id()).toList();
        return known.stream().allMatch(electorate -> electorate.hasHalf(ranOn));
    }

    /**
     * The lineage of the new view; null if no member keeps one.
     *
     * @param seqno of its VIEW entry.
     * @param cause why the ring is a restart; null if it is none.
     */
    @Nullable Lineage lineage(final long epoch, final long seqno, final List<RingMember> members, final Lineage.@Nullable Cause cause) {
        long stamp = 0;
        for (final ControlMessage.State state : states) {
            stamp = Founding.mix(stamp ^ state.standing().stamp());
        }
        if (stamp == 0) {
            return null;
        }
        final Lineage next = base.knownLineage().following(base.members(), members);
        return cause == null ? next
            : next.restartedWith(members(states)).with(new Lineage.Restart(epoch, seqno, rules.stampOfRestart(stamp), cause));
    }
}
