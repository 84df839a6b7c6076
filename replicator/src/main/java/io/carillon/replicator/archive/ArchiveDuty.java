// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.archive;

import io.carillon.group.MemberId;
import io.carillon.replicator.members.GroupState;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.Control.ArchiveBid;
import io.carillon.wsrep.NodeState;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides with the other members whether this node archives (docs/internals/backup.md). The members that name the same place choose one
 * of themselves. Each compares its ordered bid with what is so, and corrects it, so a lost message needs no case of its own.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
public final class ArchiveDuty {
    public static final long NO_TURN = 0;

    /** How long after a view a member waits for the bids of the others. A member that might make a gap waits longer. */
    private static final long BIDS_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long BETTER_BIDS_NS = TimeUnit.SECONDS.toNanos(5);
    /** The log can be read only as far as the server takes it, so a server that is not synced can hold the archive back. */
    private static final long UNSYNCED_LAG_NS = TimeUnit.SECONDS.toNanos(15);

    /** The node, as this class needs it. */
    public interface Side {
        MemberId self();

        long nowNs();

        /** Whether the node is in a primary view, and takes the order. */
        boolean isActive();

        long stableIndex();

        long stableSeqno();

        /** The first seqno from which the log can be read; {@link Long#MAX_VALUE}: none. */
        long firstSeqno();

        /** The last entry that this node has certified. */
        long deliveredIndex();

        /** Whether the VIEW entry {@code index} is a restart of the whole cluster. */
        boolean beginsBranch(long index);

        /** The message that the log has at {@code index}, if it has one. */
        @Nullable Control logged(long index);

        void send(Control control);
    }

    private final Side node;
    private final GroupState group;
    private final ArchiveBids bids = new ArchiveBids();
    private final ArchiveLag lag = new ArchiveLag();
    private final ArchiveMarks marks;
    private Supplier<String> setting = () -> "";
    private LongSupplier clockMs = () -> 0;
    private String placeName = "";
    /** Stands for the place and the history; 0: none. */
    private long place;
    private boolean hasRecalled;
    private @Nullable ArchiverTurn turn;
    private long turns;
    private long gaveUpAt;
    private int stalls;
    private long viewNs;
    private @Nullable Control underWay;

    public ArchiveDuty(final Side node, final GroupState group) {
        this.node = node;
        this.group = group;
        marks = new ArchiveMarks(node.nowNs());
    }

    /** Lets the node keep its log for the place that {@code placeSetting} names, if any. Call it before the node connects. */
    public void begin(final Supplier<String> placeSetting, final LongSupplier wallClockMs) {
        setting = placeSetting;
        clockMs = wallClockMs;
    }

    /** Takes the {@link #markIndex} of the node's former process, or 0. The node does not bid before this call. */
    public void recall(final long index) {
        hasRecalled = true;
        if (marks.stored() < 0) {
            marks.recall(index, node.logged(index), place);
        }
    }

    public long markIndex() {
        return marks.index();
    }

    /** The last seqno that the group knows to be whole in this node's place; -1: none. */
    public long stored() {
        return marks.stored();
    }

    /** The log must stay readable from this seqno on. While the archive's end is unknown, that is all of the log. */
    public long neededFrom() {
        return place == 0 ? Long.MAX_VALUE : marks.stored();
    }

    /** For how long the oldest seqno that the archive lacks has been stable here. */
    public long lagNs() {
        return lag.ns(node.nowNs());
    }

    /**
     * {@link #NO_TURN}, or a number for which one archiver must run on this node. A new number needs a new archiver. An archiver learns
     * its branch from the last view that it can read, so it starts only when the turn's view is delivered.
     */
    public long turn() {
        return turn == null || node.deliveredIndex() < turn.viewIndex ? NO_TURN : turn.number;
    }

    /** What the archiver of the turn {@code number} does, at least each second. Silence counts as failure. */
    public void report(final long number, final long stored, final boolean isFailing, final boolean isTakingBase) {
        final ArchiverTurn current = turn;
        if (current == null || current.number != number) {
            return;
        }
        final long seqno = stored <= node.stableSeqno() ? stored : -1; // a later seqno belongs to a branch that was given up
        final boolean works = !isFailing && (isTakingBase || isSynced() || lagNs() < UNSYNCED_LAG_NS);
        final boolean isComplete = seqno == node.stableSeqno();
        if (works && (isComplete || seqno > marks.stored())) {
            gaveUpAt = 0;
            stalls = 0;
        }
        current.reported(seqno, works, isComplete || seqno > current.stored(), isTakingBase, node.nowNs());
    }

    /** A VIEW entry is stable. An archiver runs on while its node claims the place again. */
    public void view() {
        bids.clear();
        underWay = null;
        viewNs = node.nowNs();
        if (turn != null && (group.member(node.self()) == null || node.beginsBranch(group.lastViewEntry()))) {
            turn = null;
        }
        findPlace();
    }

    /** The node has lost its primary view, or enters a group. What follows may be another branch. */
    public void interrupted() {
        turn = null;
        lag.clear();
    }

    /** The mark is read again, because a log that was cut or replaced may now give its seqnos to other write sets. */
    private void findPlace() {
        placeName = setting.get();
        final long named = placeName.isEmpty() ? 0
            : UUID.nameUUIDFromBytes((group.view().group() + placeName).getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
        if (named != place) {
            place = named;
            gaveUpAt = 0;
            interrupted();
        }
        marks.recall(marks.index(), node.logged(marks.index()), place);
    }

    public void ordered(final MemberId from, final ArchiveBid bid) {
        if (group.member(from) != null) {
            bids.ordered(from, bid);
        }
        if (from.equals(node.self())) {
            if (!bids.of(from).claims()) {
                turn = null;
            } else if (turn == null && bid.equals(underWay) && bid.place() == place) {
                turn = new ArchiverTurn(++turns, group.lastViewEntry(), node.nowNs());
            }
            settled(bid);
        }
    }

    public void ordered(final long index, final Control.Archived mark) {
        marks.ordered(index, mark, place);
        settled(mark);
    }

    /** A message of this node is no longer on its way. */
    public void settled(final Control control) {
        if (control.equals(underWay)) {
            underWay = null;
        }
    }

    /** About ten times a second, and before the log is purged. */
    public void tick(final long nowNs) {
        if (group.view() != null && !setting.get().equals(placeName)) {
            findPlace();
        }
        final MemberState self = node.isActive() ? group.member(node.self()) : null;
        if (self != null && place != 0) {
            lag.sample(node.stableSeqno(), marks.stored(), nowNs);
        }
        if (self == null) {
            turn = null;
            return;
        }
        giveUpIfFailing(nowNs);
        if (underWay == null) {
            announce(place != 0 && hasRecalled && self.hasData() ? bid(nowNs) : ArchiveBid.NONE, nowNs);
        }
    }

    private void giveUpIfFailing(final long nowNs) {
        if (turn != null && (turn.hasFailed(nowNs) || turn.hasStalled(stalls, nowNs))) {
            stalls += turn.hasFailed(nowNs) ? 0 : 1;
            gaveUpAt = node.stableIndex();
            turn = null;
        }
    }

    private void announce(final ArchiveBid bid, final long nowNs) {
        if (!bid.claims()) {
            turn = null;
        }
        final Control next = !bid.equals(bids.of(node.self())) ? bid
            : turn == null ? null : marks.due(place, turn.stored(), node.stableSeqno(), clockMs.getAsLong(), nowNs);
        if (next != null) {
            underWay = next;
            node.send(next);
        }
    }

    private ArchiveBid bid(final long nowNs) {
        final ArchiveBid.Reach reach = marks.stored() < 0 ? ArchiveBid.Reach.UNKNOWN
            : node.firstSeqno() <= marks.stored() ? ArchiveBid.Reach.ENOUGH : ArchiveBid.Reach.TOO_SHORT;
        final ArchiveBid bid = new ArchiveBid(place, reach, gaveUpAt, fitness(nowNs), turn != null);
        if (!bid.equals(bids.of(node.self()))) {
            return bid; // only a bid that is up to date is compared with the others
        }
        final boolean hasWaited = nowNs - viewNs >= (reach == ArchiveBid.Reach.ENOUGH ? BIDS_NS : BETTER_BIDS_NS)
            || group.members().stream().allMatch(member -> !member.hasServer() || bids.of(member.id()).place() != 0);
        return bid.claiming(bids.best(place).equals(node.self()) && (turn != null || (hasWaited && !bids.isClaimed(place))));
    }

    /** A node that desyncs, as for a base, remains the archiver while it keeps up. */
    private ArchiveBid.Fitness fitness(final long nowNs) {
        if (turn != null && (turn.isBusy(nowNs) || !isSynced())) {
            return ArchiveBid.Fitness.FIT;
        }
        return !isSynced() ? ArchiveBid.Fitness.NOT_SYNCED
            : group.writer().equals(node.self()) ? ArchiveBid.Fitness.WRITER : ArchiveBid.Fitness.FIT;
    }

    private boolean isSynced() {
        final MemberState self = group.member(node.self());
        return self != null && self.state() == NodeState.SYNCED && !self.isLost();
    }
}
