// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.replicator.message.Control;
import io.carillon.sst.DonorChoice;
import io.carillon.sst.TransferMembers;
import io.carillon.sst.TransferMessage;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.LongDdl;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.WriterTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The members and their states, a function of the ordered stream from the last view on: a view starts it anew from
 * what the members say in it, so that a joiner needs nothing earlier.
 */
public final class GroupState implements TransferMembers {
    private final DonorChoice donorChoice;
    private final Terms terms = new Terms();
    private final AddressRule addresses = new AddressRule();
    private RingView view;
    private List<MemberState> members = List.of();
    private MemberId writer = MemberId.NONE;
    private MemberId eventRunner = MemberId.NONE;
    /** Of the entry that is being taken. */
    private long index;
    private long lastViewEntry;
    private long changes;

    public GroupState(final DonorChoice donorChoice) {
        this.donorChoice = donorChoice;
    }

    /** The entry {@code next} is about to be taken. */
    public void at(final long next) {
        index = next;
    }

    private void changed() {
        changes++;
        writer = WriterRule.writer(writer, members);
        eventRunner = WriterRule.eventRunner(writer, members);
        addresses.changed(member(writer), members);
    }

    /** A VIEW entry. */
    public void view(final RingView newView) {
        index = newView.index();
        lastViewEntry = index;
        final List<MemberState> next = new ArrayList<>(newView.members().size());
        for (final RingMember member : newView.members()) {
            next.add(new MemberState(member, index));
            // A log of 1.0.0 can hold views of older protocols, and every node must read them as that release does.
            next.getLast().isLost &= newView.protocol() >= Control.Drain.SINCE; // else it could not say that it is back
            if (newView.protocol() < Control.Term.SINCE) { // all members must name the same writer
                next.getLast().isReadOnly = false;
                next.getLast().addresses = AddressPlan.NONE;
            }
        }
        // A transfer under way outlives the view when both sides do; everything else is said anew by each member.
        for (final MemberState before : members) {
            final MemberState after = find(next, before.id);
            if (after == null) {
                continue;
            }
            if (before.isDonating() && find(next, before.donatesTo) != null) {
                after.donatesTo = before.donatesTo;
            }
            if (!before.donor.equals(MemberId.NONE) && find(next, before.donor) != null) {
                after.donor = before.donor;
            }
        }
        // The view in which a member leaves in order continues its ring, and repeats what the others said when that ring was formed.
        final boolean continuesRing = view != null && view.epoch() == newView.epoch() && view.group().equals(newView.group());
        // That is outdated, and would move the writer and its address back and forth. Members of earlier versions go by it all the same.
        final boolean keepsStates = continuesRing && view.protocol() >= Control.Term.SINCE;
        for (final MemberState before : keepsStates ? members : List.<MemberState>of()) {
            final MemberState after = find(next, before.id);
            if (after != null) {
                after.continueFrom(before);
            }
        }
        view = newView;
        members = List.copyOf(next);
        writer = keepsStates ? writer : WriterRule.lastKnown(members);
        terms.view(index,
            members.stream().filter(member -> continuesRing ? terms.isClaimedBy(member.id) : member.info.routing().claimsTerm())
                .map(MemberState::id).collect(Collectors.toSet()));
        changed();
    }

    /** A CONFIG entry: weights changed, states stay. */
    public void config(final RingView newView) {
        index = newView.index();
        final List<MemberState> next = new ArrayList<>(newView.members().size());
        for (final RingMember member : newView.members()) {
            final MemberState before = find(members, member.id());
            final MemberState after = new MemberState(before == null ? member
                : new RingMember(member.id(), member.name(), member.weight(), before.info.encode(), member.speaks()), index);
            if (before != null) {
                after.continueFrom(before);
                after.donatesTo = before.donatesTo;
                after.donor = before.donor;
                after.runsDdl = before.runsDdl;
            }
            next.add(after);
        }
        view = newView;
        members = List.copyOf(next);
        changed();
    }

    /** A state request of {@code joiner}. The donor, or null when there is none now. */
    public MemberState stateRequest(final MemberId joiner, final TransferMessage.StateRequest request) {
        final MemberState asks = member(joiner);
        if (asks == null) {
            return null;
        }
        asks.be(NodeState.JOINER, index);
        asks.donor = MemberId.NONE;
        final List<MemberState> others = new ArrayList<>(members);
        others.removeIf(member -> request.failed().contains(member.id));
        final MemberState other = member(donorChoice.choose(others, joiner, request.donors()));
        final MemberState donor = other != null ? other : member(donorChoice.choose(members, joiner, request.donors()));
        if (donor != null) {
            donor.be(NodeState.DONOR, index);
            donor.desyncCount++;
            donor.donatesTo = joiner;
            asks.donor = donor.id;
        }
        changed();
        return donor;
    }

    /** Tells whether nobody can ever give {@code joiner} a snapshot as long as the members are these. */
    @Override
    public boolean isHopeless(final MemberId joiner, final String donors) {
        return donorChoice.isHopeless(members, joiner, donors);
    }

    /**
     * {@code member} is complete, or done with a donation. What it gave to whom is for people; the count alone
     * decides, since a joiner knows no more.
     */
    public void joined(final MemberId member, final TransferMessage.Joined joined) {
        final MemberState state = member(member);
        if (state == null) {
            return;
        }
        if (!joined.joiner().equals(MemberId.NONE)) {
            state.donatesTo = MemberId.NONE;
            resync(state);
        } else if (!state.hasData()) {
            state.be(NodeState.JOINED, index);
            state.donor = MemberId.NONE;
            state.asOf = Long.MAX_VALUE;
        }
        changed();
    }

    /** {@code member} says whom it gives a snapshot: only people want to know. */
    public void gives(final MemberId member, final TransferMessage.Gives gives) {
        changes++;
        final MemberState donor = member(member);
        final MemberState joiner = member(gives.joiner());
        if (donor != null && joiner != null && gives.isUnderWay()) {
            donor.donatesTo = joiner.id;
            joiner.donor = donor.id;
        }
    }

    /** {@code member} has caught up. False when that cannot be. */
    public boolean synced(final MemberId member) {
        final MemberState state = member(member);
        if (state == null || state.state != NodeState.JOINED) {
            return false;
        }
        state.be(NodeState.SYNCED, index);
        state.isSlow = false;
        changed();
        return true;
    }

    /**
     * {@code member} does not keep up. False when it must all the same: of those with data more than half are to be in sync, or where all
     * servers are slow nobody would be asked to write less.
     */
    public boolean behind(final MemberId member) {
        final MemberState state = member(member);
        final long synced = members.stream().filter(one -> one.state == NodeState.SYNCED).count();
        final long all = members.stream().filter(MemberState::hasData).count();
        if (state == null || state.state != NodeState.SYNCED || 2 * (synced - 1) <= all) {
            return false;
        }
        state.be(NodeState.JOINED, index);
        state.inSyncSince = -1;
        state.isSlow = true;
        changed();
        return true;
    }

    /** {@code member} says whether its server keeps up. */
    public void slow(final MemberId member, final boolean on) {
        changes++;
        final MemberState state = member(member);
        if (state != null) {
            state.isSlow = on;
        }
    }

    /** {@code member} desyncs or resyncs. False when it may not: it has no data, or was not desynced. */
    public boolean desync(final MemberId member, final boolean on) {
        final MemberState state = member(member);
        if (state == null || !state.hasData()) {
            return false;
        }
        if (!on) {
            final boolean counts = resync(state);
            changed();
            return counts;
        }
        state.desyncCount++;
        state.be(NodeState.DONOR, index);
        changed();
        return true;
    }

    /** {@code member} corrects what the view says of it. */
    public void correct(final MemberId member, final Control.StateIs is) {
        final MemberState state = member(member);
        if (state != null) {
            state.inSyncSince = is.state() == NodeState.JOINED ? -1 : state.inSyncSince; // not a donation's end: it was cut off
            state.be(is.state(), index);
            state.desyncCount = Math.max(0, is.desyncCount());
            state.asOf = Long.MAX_VALUE;
            changed();
        }
    }

    /** By an operator's word the server of {@code member} is to get no more clients, or may have some again. */
    public void drain(final MemberId member, final boolean on) {
        final MemberState state = member(member);
        if (state != null) {
            state.isDraining = on;
            state.clients = -1;
            changed();
        }
    }

    /** What endpoints need to know of the server of {@code member}. */
    public void serves(final MemberId member, final Control.Serves serves) {
        final MemberState state = member(member);
        if (state != null) {
            state.endpoint = serves.endpoint();
            state.clients = serves.clients();
            if (state.isLost && !serves.isLost() && state.inSyncSince >= 0) {
                state.inSyncSince = index; // whoever comes back comes last
            }
            state.isLost = serves.isLost();
            changed();
        }
    }

    /** The server of {@code member} has {@code read_only} set, or has not. */
    public void readOnly(final MemberId member, final boolean on) {
        final MemberState state = member(member);
        if (state != null) {
            state.isReadOnly = on;
            changed();
        }
    }

    /** {@code member} can hold the moving addresses of {@code plan}. */
    public void addresses(final MemberId member, final AddressPlan plan) {
        final MemberState state = member(member);
        if (state != null) {
            state.addresses = plan;
            changed();
        }
    }

    /** See {@link AddressRule#assignments}. */
    public List<AddressRule.Assignment> addresses() {
        return addresses.assignments();
    }

    /**
     * What {@code member} says of a long DDL statement. Tells whether it counts: a report for an earlier view does not, since
     * the member says in each view what is so then.
     */
    public boolean ddl(final MemberId member, final Control.Ddl report) {
        final MemberState state = member(member);
        final boolean counts = state != null && report.asOf() == lastViewEntry;
        if (counts) {
            state.runsDdl = report.ddl().phase() != LongDdl.Phase.ENDED;
        }
        return counts;
    }

    /** Index of the last VIEW entry, whatever CONFIG entries followed it. */
    public long lastViewEntry() {
        return lastViewEntry;
    }

    /** A step of the term of {@code member}. Tells whether it counts. */
    public boolean term(final MemberId member, final Control.Term term) {
        changes++;
        return member(member) != null && terms.ordered(index, member, term);
    }

    public Terms terms() {
        return terms;
    }

    /** To whom all endpoints send writes; {@link MemberId#NONE}: nobody can take them. */
    public MemberId writer() {
        return writer;
    }

    public MemberId eventRunner() {
        return eventRunner;
    }

    public void position(final MemberId member, final long released) {
        final MemberState state = member(member);
        if (state != null) {
            state.released = Math.max(state.released, released);
        }
    }

    private boolean resync(final MemberState state) {
        if (state.desyncCount == 0) {
            return false;
        }
        if (--state.desyncCount == 0) {
            state.be(NodeState.JOINED, index);
        }
        return true;
    }

    /** Grows with whatever may have changed but how far members have committed. */
    public long changes() {
        return changes;
    }

    /** What the member {@code self} says of the cluster. */
    public ClusterView seenBy(final MemberId self, final UUID history, final boolean isPrimary) {
        final List<ClusterMember> seen = new ArrayList<>(members.size());
        for (final MemberState member : members) {
            seen.add(new ClusterMember(member.id.toString(), member.session(), member.name(), member.incoming(), member.segment(),
                member.weight, member.state, member.comment(), member.id.equals(self), member.endpoint,
                member.isDraining, member.isLost, member.info.product(), member.isReadOnly));
        }
        return new ClusterView(history, view == null ? -1 : view.number(), isPrimary, seen,
            isPrimary && !writer.equals(MemberId.NONE) ? writer.toString() : "", isPrimary ? terms.shown() : WriterTerm.VACANT);
    }

    /** Last VIEW or CONFIG; null before the first. */
    public RingView view() {
        return view;
    }

    @Override
    public long viewIndex() {
        return view.index();
    }

    /** Version of the protocol that the members speak with each other; the newest that this program knows before the first view. */
    public int protocol() {
        return view == null ? ProtocolRange.OWN.newest() : view.protocol();
    }

    @Override
    public List<MemberState> members() {
        return members;
    }

    /** The member {@code id}, or null. */
    @Override
    public MemberState member(final MemberId id) {
        return find(members, id);
    }

    private static MemberState find(final List<MemberState> members, final MemberId id) {
        for (int nth = 0; nth < members.size(); nth++) { // in every pass, so without an iterator
            final MemberState member = members.get(nth);
            if (member.id.equals(id)) {
                return member;
            }
        }
        return null;
    }

    /** Least seqno released by all members that have data; {@code ifNone} when nobody has. */
    public long releasedByAll(final long ifNone) {
        return least(ifNone, MemberState::hasData);
    }

    /** Least seqno released by those who still catch up, whose own log may be behind, too; {@code ifNone} when nobody does. */
    public long releasedByLate(final long ifNone) {
        return least(ifNone, member -> member.state() == NodeState.JOINED);
    }

    private long least(final long ifNone, final Predicate<MemberState> whose) {
        long least = Long.MAX_VALUE;
        for (final MemberState member : members) {
            if (whose.test(member)) {
                least = Math.min(least, member.released);
            }
        }
        return least == Long.MAX_VALUE ? ifNone : least;
    }
}
