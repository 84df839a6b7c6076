// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.group.message.Configuration;
import io.carillon.group.message.ControlMessage;
import io.carillon.group.message.Electorate;
import io.carillon.group.message.EpochTable;
import io.carillon.group.message.Lineage;
import io.carillon.group.message.Obstacle;
import io.carillon.group.message.Overrides;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What the representative decides once every STATE is in: a pure function of them (docs/internals/ring.md, section 4). */
final class RingDecision {
    private final List<ControlMessage.State> states;
    private final List<VoteEvidence> testimonies;
    private final ProvenRules rules;
    private final TreeSet<MemberId> present = new TreeSet<>();
    private Overrides overrides = Overrides.NONE;
    private @Nullable Obstacle obstacle;

    private RingDecision(final List<ControlMessage.State> states, final ProvenRules rules) {
        this.states = states;
        this.rules = rules;
        this.testimonies = states.stream().map(VoteEvidence::of).toList();
        for (final ControlMessage.State state : states) {
            overrides = overrides.or(state.overrides());
        }
    }

    /** @param states sorted by member id. */
    static ControlMessage.Install decide(final long epoch, final List<ControlMessage.State> states, final String reason) {
        return decide(epoch, states, reason, ProvenRules.ALL);
    }

    static ControlMessage.Install decide(final long epoch, final List<ControlMessage.State> states, final String reason,
        final ProvenRules rules) {
        final RingDecision decision = new RingDecision(Histories.withoutOverruled(states), rules);
        final List<String> diverged = Histories.diverged(decision.states);
        if (rules.staysApart(!diverged.isEmpty())) {
            decision.obstacle = new Obstacle(Obstacle.Kind.MIXED, diverged);
            return decision.notPrimary(epoch, reason);
        }
        ControlMessage.Install primary = null;
        int primaries = 0;
        for (final UUID group : decision.groups()) {
            final ControlMessage.Install install = decision.decideIn(group, epoch, reason);
            if (install != null) {
                primary = install;
                primaries++;
            }
        }
        if (decision.groups().isEmpty()) {
            return decision.withoutHistory(epoch, reason);
        }
        // Two histories that could each go on must never be mixed: an operator has to choose.
        return primaries == 1 ? primary : decision.notPrimary(epoch, primaries > 1 ? "two groups of different history meet" : reason);
    }

    /** Those present by their logs, and who can speak for itself all the same. */
    private Set<MemberId> voting(final Electorate electorate) {
        final Set<MemberId> voting = new HashSet<>(present);
        states.stream().filter(state -> state.vouchesFor(electorate)).forEach(state -> voting.add(state.member().id()));
        return voting;
    }

    /** The token goes round only where everybody would have it so: the parked one is what all can agree upon. */
    private boolean rotates() {
        return states.stream().allMatch(ControlMessage.State::rotates);
    }

    private List<UUID> groups() {
        final List<UUID> groups = new ArrayList<>();
        for (final ControlMessage.State state : states) {
            if (state.latest() != null && !groups.contains(state.latest().group())) {
                groups.add(state.latest().group());
            }
        }
        return groups;
    }

    private static boolean isOf(final ControlMessage.State state, final UUID group) {
        return state.latest() != null && state.latest().group().equals(group);
    }

    /** The primary ring of {@code group}; null if there is none, and then {@link #obstacle} may say why. */
    private ControlMessage.Install decideIn(final UUID group, final long epoch, final String reason) {
        final List<Electorate> known = VoteEvidence.known(testimonies, group);
        // Whose log holds no configuration of the group proves nothing of what its id once acknowledged.
        final List<ControlMessage.State> logs = states.stream().filter(state -> isOf(state, group)).toList();
        present.clear();
        logs.forEach(state -> present.add(state.member().id()));
        final boolean majority = rules.isPrimary(known.stream()
            .allMatch(electorate -> electorate.hasMajority(voting(electorate)) && rules.mayMiss(electorate, present)));
        if (known.isEmpty()) {
            return null;
        }
        return majority ? byMajority(logs, known, epoch, reason) : withoutMajority(logs, known, epoch);
    }

    private ControlMessage.Install byMajority(final List<ControlMessage.State> logs, final List<Electorate> known, final long epoch,
        final String reason) {
        final ControlMessage.State winner = winner(logs, known);
        if (winner == null) {
            return null;
        }
        final List<ControlMessage.State> ahead = aheadOf(winner, logs);
        final List<ControlMessage.State> behind =
            logs.stream().filter(state -> VoteEvidence.votes(state.member().id(), known) && mustStartOver(state, winner)).toList();
        if (ahead.isEmpty() && !behind.isEmpty()) {
            return without(behind, winner.latest().group(), epoch, reason);
        }
        if (ahead.isEmpty()) {
            final RestartDecision restart = new RestartDecision(states, logs, winner.latest(), known, rules);
            return isHeldBy(overrides.bootstrap() ? null : restart.obstacle()) ? null : goneOn(winner, epoch, known, reason, restart);
        }
        if (!winner.standing().isRestarted() && ahead.stream().allMatch(state -> Histories.lacksStable(state, winner))) {
            // The histories have diverged, and no lineage tells it, as with older versions: the members that ran on keep their group.
            return without(ahead, winner.latest().group(), epoch, reason);
        }
        if (overrides.bootstrap()) {
            return foundedAnew(logs, known, epoch, Lineage.Cause.BOOTSTRAP, true);
        }
        obstacle = new Obstacle(Obstacle.Kind.STALE_VOTERS, logs.stream().filter(state -> VoteEvidence.votes(state.member().id(), known))
            .map(state -> state.member().name()).toList());
        return null;
    }

    /** The decision if the logs of {@code some} count for nothing. */
    private ControlMessage.Install without(final List<ControlMessage.State> some, final UUID group, final long epoch, final String reason) {
        final RingDecision rest =
            new RingDecision(states.stream().map(state -> some.contains(state) ? state.discounted() : state).toList(), rules);
        final ControlMessage.Install install = rest.decideIn(group, epoch, reason);
        return isHeldBy(rest.obstacle) ? null : install;
    }

    /**
     * Tells whether a restarted member has to replace its log, as an old copy does whose next entries are purged everywhere. It does so
     * only when the view is stable, so the view must not need its vote.
     */
    private boolean mustStartOver(final ControlMessage.State state, final ControlMessage.State winner) {
        if (state == winner || !state.standing().isRestarted()) {
            return false;
        }
        final EpochTable table = table(winner, winner.latest().group());
        final long common = state.table().common(state.latest().knownLineage(), table, winner.latest().knownLineage());
        return rules.cannotVote(table.runs().isEmpty() || common < table.runs().getFirst().first() || Histories.lacksStable(winner, state));
    }

    private ControlMessage.Install withoutMajority(final List<ControlMessage.State> logs, final List<Electorate> known, final long epoch) {
        if (isForced(known)) {
            return foundedAnew(logs, known, epoch, overrides.bootstrap() ? Lineage.Cause.BOOTSTRAP : Lineage.Cause.STANDING_WORD,
                !known.stream().allMatch(electorate -> electorate.hasHalf(voting(electorate))));
        }
        final Configuration base = winner(logs, List.of()).latest();
        final ReturningMembers returning = new ReturningMembers(states, base.group(), present);
        if (!returning.isEverybody()) {
            return null;
        }
        final Obstacle withoutLogs = returning.obstacle();
        final RestartDecision restart = new RestartDecision(states, logs, base, known, rules);
        return isHeldBy(rules.continuesByNames(withoutLogs == null) ? restart.obstacle() : withoutLogs) ? null
            : foundedAnew(logs, known, epoch, Lineage.Cause.RETURN, !restart.hasHalfThatRanOn());
    }

    private boolean isHeldBy(final @Nullable Obstacle found) {
        obstacle = found == null ? obstacle : found;
        return found != null;
    }

    /** A majority goes on with the log of {@code winner}. */
    private ControlMessage.Install goneOn(final ControlMessage.State winner, final long epoch, final List<Electorate> known,
        final String reason, final RestartDecision restart) {
        final Configuration base = winner.latest();
        final List<RingMember> members = new ArrayList<>(states.size());
        int total = 0;
        for (final ControlMessage.State state : states) {
            final int weight = isOf(state, base.group()) ? base.weightOf(state.member().id()) : 0;
            total += weight;
            members.add(state.member().withWeight(weight));
        }
        if (total == 0) {
            return null;
        }
        final Configuration view = new Configuration(epoch, winner.logEnd() + 1, base.group(), base.number() + 1, base.foundedEpoch(),
            reason, members, known, List.of(),
            restart.lineage(epoch, winner.endSeqno() + 1, members, restart.reliesOnRestarted() ? Lineage.Cause.RETURN : null));
        return new ControlMessage.Install(epoch, true, winner.member().id(), winner.logEnd(), winner.endSeqno(),
            table(winner, base.group()), view, rotates());
    }

    /**
     * Who lost its memory cannot hold the new entry for the old electorates: this is a new start, by everybody's word or an operator's, of
     * those who kept theirs. The longest log goes on; where some server is ahead of it, that one's data does.
     */
    private ControlMessage.Install foundedAnew(final List<ControlMessage.State> logs, final List<Electorate> known, final long epoch,
        final Lineage.Cause cause, final boolean mayLoseCommits) {
        final String reason = cause != Lineage.Cause.RETURN ? "primary by an operator's word"
            : "all voters are back, some without their log" + (mayLoseCommits ? ": commits may be lost" : "");
        final ControlMessage.State winner = winner(logs, List.of());
        final Configuration base = winner.latest();
        final ControlMessage.State server = new ReturningMembers(states, base.group(), present).furthestServer(winner);
        final ControlMessage.State first = server == null ? winner : server;
        final List<RingMember> members = new ArrayList<>(states.size());
        for (final ControlMessage.State state : states) {
            // A log that is given up is no voter's.
            final boolean keepsLog = server == null && isOf(state, base.group()) && !mustStartOver(state, winner);
            final int weight = keepsLog ? base.weightOf(state.member().id()) : 0;
            members.add(state.member().withWeight(state == first && weight == 0 ? Math.max(state.member().weight(), 1) : weight));
        }
        final long seqno = server == null ? winner.endSeqno() : server.applied();
        final Configuration view = new Configuration(epoch, first.logEnd() + 1, base.group(), base.number() + 1, epoch, reason, members,
            List.of(), List.of(), new RestartDecision(states, logs, base, known, rules).lineage(epoch, seqno + 1, members, cause));
        return new ControlMessage.Install(epoch, true, first.member().id(), first.logEnd(), seqno,
            server == null ? table(winner, base.group()) : new EpochTable(List.of()), view, rotates(), null, mayLoseCommits);
    }

    /** The winner's history as far back as anybody present holds it: who only lacks its end need not start over. */
    private EpochTable table(final ControlMessage.State winner, final UUID group) {
        EpochTable table = winner.table();
        for (final ControlMessage.State state : states) {
            if (isOf(state, group) && Histories.common(state, winner) == state.table().common(winner.table())) {
                table = table.extendedBy(state.table());
            }
        }
        return table;
    }

    /**
     * Rule 2: the present voter that was in sync last, with the longest log; anybody's where {@code known} is empty. That log lacks stable
     * entries only if somebody's state is an old copy. Then the best log wins that has them all, if there is one.
     */
    private ControlMessage.State winner(final List<ControlMessage.State> logs, final List<Electorate> known) {
        final List<ControlMessage.State> voters =
            logs.stream().filter(state -> known.isEmpty() || VoteEvidence.votes(state.member().id(), known)).toList();
        final ControlMessage.State best = best(voters);
        if (best == null || aheadOf(best, logs).isEmpty()) {
            return best;
        }
        final ControlMessage.State complete =
            best(voters.stream().filter(state -> !isFoundedLater(best, state) && aheadOf(state, logs).isEmpty()).toList());
        return complete == null ? best : complete;
    }

    private static ControlMessage.State best(final List<ControlMessage.State> candidates) {
        ControlMessage.State best = null;
        for (final ControlMessage.State state : candidates) {
            if (best == null || isAhead(state, best)) {
                best = state;
            }
        }
        return best;
    }

    /** The members that know entries to be stable that {@code state} lacks, unless a later founding has given these up. */
    private List<ControlMessage.State> aheadOf(final ControlMessage.State state, final List<ControlMessage.State> logs) {
        return logs.stream()
            .filter(other -> other != state && !isFoundedLater(state, other) && rules.isStale(Histories.lacksStable(state, other)))
            .toList();
    }

    private static boolean isFoundedLater(final ControlMessage.State one, final ControlMessage.State other) {
        return one.latest().foundedEpoch() > other.latest().foundedEpoch();
    }

    private static boolean isAhead(final ControlMessage.State state, final ControlMessage.State other) {
        return state.lastEpoch() != other.lastEpoch() ? state.lastEpoch() > other.lastEpoch() : state.logEnd() > other.logEnd();
    }

    private boolean isForced(final List<Electorate> known) {
        return overrides.ignoreQuorum() || overrides.bootstrap()
            || overrides.ignoreSplitBrain() && known.stream().allMatch(electorate -> electorate.hasHalf(present));
    }

    /** No member has a history: they begin a group if an operator says so, or if enough of them are empty. */
    private ControlMessage.Install withoutHistory(final long epoch, final String reason) {
        final ControlMessage.State told = states.stream().filter(state -> state.overrides().bootstrap()).findFirst().orElse(null);
        if (told != null) {
            return founded(epoch, told, "primary by an operator's word");
        }
        final FoundingDecision byCount = new FoundingDecision(states);
        final ControlMessage.State founder = byCount.founder();
        obstacle = byCount.obstacle();
        return founder == null ? notPrimary(epoch, reason) : founded(epoch, founder, RingView.FOUNDED_BY_COUNT);
    }

    /** A new group, in which {@code winner} is the only voter. */
    private ControlMessage.Install founded(final long epoch, final ControlMessage.State winner, final String reason) {
        final List<RingMember> members = new ArrayList<>(states.size());
        for (final ControlMessage.State state : states) {
            members.add(state.member().withWeight(state == winner ? Math.max(state.member().weight(), 1) : 0));
        }
        final MemberId id = winner.member().id();
        final Configuration view = new Configuration(epoch, winner.logEnd() + 1, Founding.groupOf(id, epoch), 1, epoch,
            reason, members, List.of(), List.of());
        return new ControlMessage.Install(epoch, true, id, winner.logEnd(), winner.endSeqno(), winner.table(), view,
            rotates());
    }

    private ControlMessage.Install notPrimary(final long epoch, final String reason) {
        Configuration newest = null;
        for (final ControlMessage.State state : states) {
            final Configuration latest = state.latest();
            if (latest != null && (newest == null || latest.electorate().isNewerThan(newest.electorate()))) {
                newest = latest;
            }
        }
        final List<RingMember> members = new ArrayList<>(states.size());
        for (final ControlMessage.State state : states) {
            members.add(state.member().withWeight(newest == null ? 0 : newest.weightOf(state.member().id())));
        }
        final Configuration view = new Configuration(epoch, 0, newest == null ? Configuration.NO_GROUP : newest.group(), 0, 0, reason,
            members,
            List.of(), List.of());
        return new ControlMessage.Install(epoch, false, MemberId.NONE, 0, -1, new EpochTable(List.of()), view, false, obstacle, false);
    }
}
