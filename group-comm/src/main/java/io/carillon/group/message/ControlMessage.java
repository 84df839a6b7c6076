// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.message;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Messages of a change of ring (docs/internals/ring.md, section 4). They are rare; protobuf carries them. */
public sealed interface ControlMessage {
    /**
     * Gathering, or, with {@code gathering} unset, merely a sign of life to a peer outside the sender's ring.
     *
     * @param promisedEpoch that the sender promised.
     * @param ringEpoch of the sender's ring, 0 if it has none.
     * @param gathering whether the sender is in GATHER.
     * @param primary whether its ring is primary.
     * @param group of the sender's log; zero when unknown.
     * @param weight of the sender in the latest configuration that it knows.
     * @param reach whom the sender hears, itself included, sorted.
     * @param heardBy who of these hears the sender, as far as it knows, sorted.
     * @param choice gathering: whom it would make a ring with, sorted, empty while it still waits for answers; else who is in its ring.
     * @param reason why it gathers.
     * @param overrides its operator's word.
     * @param stableKnown whether the first of {@code electorates} is known stable.
     * @param electorates of the latest stable configuration and of the newer ones in the sender's log, of the same votes the newest.
     * @param descent which history the sender's log is of; null if it names no configuration, or the sender is of an older version.
     */
    record Join(long promisedEpoch, long ringEpoch, boolean gathering, boolean primary, UUID group, int weight,
        List<MemberId> reach, List<MemberId> heardBy, List<MemberId> choice, GatherReason reason, Overrides overrides,
        boolean stableKnown, List<Electorate> electorates, @Nullable Descent descent) implements ControlMessage {
        /** A JOIN without a descent. */
        public Join(final long promisedEpoch, final long ringEpoch, final boolean gathering, final boolean primary, final UUID group,
            final int weight, final List<MemberId> reach, final List<MemberId> heardBy, final List<MemberId> choice,
            final GatherReason reason, final Overrides overrides, final boolean stableKnown, final List<Electorate> electorates) {
            this(promisedEpoch, ringEpoch, gathering, primary, group, weight, reach, heardBy, choice, reason, overrides, stableKnown,
                electorates, null);
        }

        /** The same, but hearing others. */
        public Join withReach(final List<MemberId> other) {
            return new Join(promisedEpoch, ringEpoch, gathering, primary, group, weight, other, heardBy, choice, reason, overrides,
                stableKnown, electorates, descent);
        }
    }

    /** The representative's word for a ring of {@code epoch}: promise it and state your log. */
    record Commit(long epoch, List<MemberId> members) implements ControlMessage {
    }

    /**
     * What a member holds, stated after the promise.
     *
     * @param epoch promised.
     * @param member itself; the weight is the one it would like.
     * @param logEnd last index.
     * @param endSeqno seqno as of the last entry.
     * @param stableIndex known stable.
     * @param table epochs of the log.
     * @param stableKnown whether the first of {@code configurations} is known stable.
     * @param configurations the latest stable and the newer ones in the log, of the same votes the newest.
     * @param overrides its operator's word.
     * @param rotates whether it would have the token go round.
     * @param history group that its server's data is of; zero when unknown.
     * @param applied seqno up to which the server had that when this member started; -1 when unknown.
     * @param countedIn whether a primary view had this member, under this id.
     * @param keepsSince see {@code RingState.keepsSince}; {@link Long#MAX_VALUE} when unknown.
     * @param awaited see {@code RingState.awaited}; null where the log proves what it holds.
     * @param standing what it says of its own start.
     */
    record State(long epoch, RingMember member, long logEnd, long endSeqno, long stableIndex, EpochTable table,
        boolean stableKnown, List<Configuration> configurations, Overrides overrides, boolean rotates, UUID history,
        long applied, boolean countedIn, long keepsSince, AwaitedView awaited, Standing standing) implements ControlMessage {
        /** The state of a member that says nothing of its start. */
        public State(final long epoch, final RingMember member, final long logEnd, final long endSeqno, final long stableIndex,
            final EpochTable table, final boolean stableKnown, final List<Configuration> configurations, final Overrides overrides,
            final boolean rotates, final UUID history, final long applied, final boolean countedIn, final long keepsSince,
            final AwaitedView awaited) {
            this(epoch, member, logEnd, endSeqno, stableIndex, table, stableKnown, configurations, overrides, rotates, history, applied,
                countedIn, keepsSince, awaited, Standing.UNKNOWN);
        }

        /** The state of a member without a server that would have the token parked. */
        public State(final long epoch, final RingMember member, final long logEnd, final long endSeqno, final long stableIndex,
            final EpochTable table, final boolean stableKnown, final List<Configuration> configurations, final Overrides overrides) {
            this(epoch, member, logEnd, endSeqno, stableIndex, table, stableKnown, configurations, overrides, false, Configuration.NO_GROUP,
                -1, false, Long.MAX_VALUE, null);
        }

        /**
         * Tells whether this member, whose log names no configuration, can still say that as a voter by {@code electorate} it acknowledged
         * nothing: its log would hold it, and ends before.
         */
        public boolean vouchesFor(final Electorate electorate) {
            return configurations.isEmpty() && keepsSince <= electorate.epoch() && lastEpoch() < electorate.epoch()
                && electorate.weightOf(member.id()) > 0;
        }

        /** This state with a log that counts for nothing, as that of a member that has lost its memory. */
        public State discounted() {
            return new State(epoch, member, logEnd, endSeqno, stableIndex, table, false, List.of(), overrides, rotates, history, applied,
                false, Long.MAX_VALUE, awaited, standing);
        }

        public long lastEpoch() {
            return table.runs().isEmpty() ? 0 : table.runs().getLast().epoch();
        }

        /** The newest configuration of its log, or null. */
        public Configuration latest() {
            return configurations.isEmpty() ? null : configurations.getLast();
        }
    }

    /**
     * The representative's decision.
     *
     * @param epoch of the ring.
     * @param primary whether it may order.
     * @param winner whose log becomes everybody's.
     * @param winnerEnd last index of that log.
     * @param winnerSeqno its seqno; a later one where the winner's server is ahead of every log: it begins a new one behind that.
     * @param table its epochs.
     * @param view what the VIEW entry will say; marks are filled in by the winner.
     * @param rotates whether the token goes round.
     * @param obstacle why it is not primary; null if it is, or if it merely lacks a majority.
     * @param mayLoseCommits whether it is founded anew with a log that may lack acknowledged entries.
     */
    record Install(long epoch, boolean primary, MemberId winner, long winnerEnd, long winnerSeqno, EpochTable table,
        Configuration view, boolean rotates, @Nullable Obstacle obstacle, boolean mayLoseCommits) implements ControlMessage {
        /** A decision without an obstacle or a loss. */
        public Install(final long epoch, final boolean primary, final MemberId winner, final long winnerEnd, final long winnerSeqno,
            final EpochTable table, final Configuration view, final boolean rotates) {
            this(epoch, primary, winner, winnerEnd, winnerSeqno, table, view, rotates, null, false);
        }
    }
}
