// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.group.message.AwaitedView;
import io.carillon.group.message.ControlMessage;
import io.carillon.group.message.Electorate;
import io.carillon.group.message.Obstacle;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Members of a group that are here, those among them that lost their memory recognised by their former ids or their names
 * (docs/internals/ring.md, section 8). Names need not differ: whom a primary view had as itself is not taken for another one.
 */
final class ReturningMembers {
    private final List<ControlMessage.State> states;
    private final UUID group;
    /** Whose log is of the group. */
    private final Set<MemberId> present;

    ReturningMembers(final List<ControlMessage.State> states, final UUID group, final Set<MemberId> present) {
        this.states = states;
        this.group = group;
        this.present = present;
    }

    /** Tells whether every voter of each configuration in play is here, as itself or by its name. */
    boolean isEverybody() {
        return known().stream().allMatch(this::isBack);
    }

    /**
     * Why everybody's return does not suffice, or null. Logs that hold half of the votes meet every majority, so they had all that was
     * acknowledged. A name alone has nothing, and neither have logs of which none reaches the configuration in which they vote.
     */
    @Nullable Obstacle obstacle() {
        for (final Electorate electorate : known()) {
            final List<Electorate.Vote> empty = electorate.votes().stream()
                .filter(vote -> !isPresent(vote, electorate) && logsOf(vote).findAny().isEmpty()).toList();
            if (2 * empty.stream().mapToInt(Electorate.Vote::weight).sum() > electorate.total()) {
                return new Obstacle(Obstacle.Kind.EMPTY_VOTERS, names(empty));
            }
            if (isKnownStable(electorate)
                && electorate.votes().stream().flatMap(this::logsOf).noneMatch(state -> state.logEnd() >= electorate.index())) {
                return new Obstacle(Obstacle.Kind.STALE_VOTERS, names(electorate.votes()));
            }
        }
        return null;
    }

    private Stream<ControlMessage.State> logsOf(final Electorate.Vote vote) {
        return states.stream().filter(state -> present.contains(state.member().id()))
            .filter(state -> state.member().id().equals(vote.id()) || !state.countedIn() && nameOf(state).equals(vote.name()));
    }

    private boolean isKnownStable(final Electorate electorate) {
        return states.stream().anyMatch(state -> electorate.equals(VoteEvidence.of(state).stable()));
    }

    private static List<String> names(final List<Electorate.Vote> votes) {
        return votes.stream().map(Electorate.Vote::name).toList();
    }

    /** As {@link VoteEvidence#known}: who came back without its memory testifies as who it was. */
    private List<Electorate> known() {
        final List<VoteEvidence> testimonies = new ArrayList<>(states.size());
        for (final ControlMessage.State state : states) {
            testimonies.add(VoteEvidence.of(state).of(former(state)));
        }
        final List<Electorate> known = new ArrayList<>(VoteEvidence.known(testimonies, group));
        known.addAll(unheardOf());
        return known;
    }

    /** Views of which somebody was told, and of which no log here knows what became: their voters may go on elsewhere. */
    private List<Electorate> unheardOf() {
        final long heard = states.stream().filter(state -> present.contains(state.member().id())).mapToLong(ControlMessage.State::lastEpoch)
            .max().orElse(0);
        return states.stream().map(ControlMessage.State::awaited)
            .filter(awaited -> awaited != null && awaited.group().equals(group) && awaited.voters().epoch() > heard)
            .map(AwaitedView::voters).toList();
    }

    /** The id that a voter of this name had, if nobody has it any more; else the member's own. */
    private MemberId former(final ControlMessage.State state) {
        if (state.countedIn()) {
            return state.member().id();
        }
        for (final ControlMessage.State witness : states) {
            final VoteEvidence testimony = VoteEvidence.of(witness);
            for (final Electorate electorate : testimony.isOf(group) ? testimony.electorates() : List.<Electorate>of()) {
                for (final Electorate.Vote vote : electorate.votes()) {
                    if (vote.name().equals(nameOf(state)) && !present.contains(vote.id())) {
                        return vote.id();
                    }
                }
            }
        }
        return state.member().id();
    }

    /** The name under which a member voted: that of its former id, since a host's name may have changed; else its present name. */
    private String nameOf(final ControlMessage.State state) {
        return states.stream().flatMap(witness -> witness.configurations().stream())
            .map(configuration -> configuration.member(state.standing().former())).filter(Objects::nonNull).map(RingMember::name)
            .findFirst().orElse(state.member().name());
    }

    private boolean isBack(final Electorate electorate) {
        final TreeSet<String> names = new TreeSet<>();
        for (final Electorate.Vote vote : electorate.votes()) {
            if (!names.add(vote.name()) || !isPresent(vote, electorate) && !isBackWithoutMemory(vote, electorate)) {
                return false;
            }
        }
        return true;
    }

    private boolean isPresent(final Electorate.Vote vote, final Electorate electorate) {
        return present.contains(vote.id())
            || states.stream().anyMatch(state -> state.member().id().equals(vote.id()) && state.vouchesFor(electorate));
    }

    private boolean isBackWithoutMemory(final Electorate.Vote vote, final Electorate electorate) {
        int found = 0;
        for (final ControlMessage.State state : states) {
            final RingMember member = state.member();
            final boolean isSomebodyElse = state.countedIn() || electorate.weightOf(member.id()) > 0 && present.contains(member.id());
            if (nameOf(state).equals(vote.name()) && !isSomebodyElse) {
                found++;
            }
        }
        return found == 1;
    }

    /**
     * The member whose server is farthest ahead of the log of {@code winner}, and of the same history; null for none. With durability
     * {@code os} a machine that lost its power may have kept more of its server's data than of any log. If no server could continue from
     * its own log, the longest log would have no donor, so the furthest server counts even where that log is ahead of it.
     */
    ControlMessage.State furthestServer(final ControlMessage.State winner) {
        ControlMessage.State furthest = null;
        long applied = states.stream().allMatch(this::needsSnapshot) ? -1 : winner.endSeqno();
        for (final ControlMessage.State state : states) {
            final boolean isSame = state.history().equals(group) && present.contains(state.member().id())
                && state.latest().foundedEpoch() == winner.latest().foundedEpoch();
            if (isSame && state.applied() > applied) {
                furthest = state;
                applied = state.applied();
            }
        }
        return furthest;
    }

    /** STATE has the position from the member's start, which says nothing of a member that has been in a primary view since. */
    private boolean needsSnapshot(final ControlMessage.State state) {
        return (state.standing().isRestarted() || !state.countedIn())
            && (!state.history().equals(group) || state.applied() < 0 || (state.latest() != null && state.applied() > state.endSeqno()));
    }
}
