// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.group.message.Electorate;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * The decisions on which the proof rests (docs/internals/proof.md, whose lemma each names). Tests override one at a time, so that the
 * simulator can show that it would notice.
 */
class ProvenRules {
    static final ProvenRules ALL = new ProvenRules();

    // ---- L1, promise

    /** Whether a member that promised {@code promised} still takes part in the ring of {@code epoch}. */
    boolean takesPart(final long epoch, final long promised) {
        return epoch == promised;
    }

    /** Whether a packet of {@code packetEpoch} is one of the ring of {@code epoch}. */
    boolean isOfRing(final long packetEpoch, final long epoch) {
        return packetEpoch == epoch;
    }

    /** Whether a promise is answered only when it is on the disk. */
    boolean awaitsDisk() {
        return true;
    }

    // ---- L3, one numbering

    /** Whether a member whose log ends at {@code end} may number behind {@code former}, where the holder before it ended. */
    boolean mayNumber(final long end, final long former) {
        return end >= former;
    }

    /** From where a visit of the token numbers: {@code last} by the token, {@code end} by the own log. */
    long numbersFrom(final long last, final long end) {
        return last;
    }

    /** What the token says when it leaves: it came with {@code arrived}, and this visit ended at {@code numbered}. */
    long passes(final long arrived, final long numbered) {
        return numbered;
    }

    /** Whether a token that was here already is taken once more. */
    boolean takesTokenAgain(final boolean rotates) {
        return false;
    }

    /** Whether what others numbered counts as numbered. */
    boolean countsOthersNumbers() {
        return true;
    }

    // ---- L5 and L6, winner and configurations

    /** Whether a ring is primary in which {@code isMajority} says so. */
    boolean isPrimary(final boolean isMajority) {
        return isMajority;
    }

    /** Whether those of {@code electorate} who are absent may be missing. */
    boolean mayMiss(final Electorate electorate, final Collection<MemberId> present) {
        return true;
    }

    /** Whether a configuration's entry needs majorities of the ones before it, too. */
    boolean asksFormer() {
        return true;
    }

    /** What {@code member} counts, which has {@code weight}; null for one that is not in the configuration. */
    int counts(final @Nullable RingMember member, final int weight) {
        return weight;
    }

    // ---- L7, what is called stable is stable

    /** What is acknowledged of a log that is durable up to {@code logged}. */
    long acknowledges(final long logged, final long end) {
        return logged;
    }

    /** What is called stable: {@code proven} is. */
    long callsStable(final long proven, final long end, final boolean isOperational) {
        return proven;
    }

    /** Whether a read is answered when {@code answered} have said how far they are. */
    boolean isAnswered(final Electorate electorate, final Collection<MemberId> answered) {
        return electorate.hasMajority(answered);
    }

    // ---- L8, a log replaced

    /** Whether a former voter's log may go, which the group has taken in if {@code isTakenIn}. */
    boolean mayReplaceLog(final boolean isTakenIn) {
        return isTakenIn;
    }

    // ---- Old copies of a member's state (section 8)

    /** Whether restarted members wait for missing ones, where they are {@code patient}. */
    boolean waitsAfterOutage(final boolean patient) {
        return patient;
    }

    /** What tells the ring of a restart from every other one of its epoch. */
    long stampOfRestart(final long stamp) {
        return stamp;
    }

    /** Whether two members make no ring together, whose histories have {@code diverged}. */
    boolean staysApart(final boolean diverged) {
        return diverged;
    }

    /** Whether a log cannot win that {@code lacksStable} entries of another member. */
    boolean isStale(final boolean lacksStable) {
        return lacksStable;
    }

    /** Whether a voter does not count that {@code mustStartOver}. */
    boolean cannotVote(final boolean mustStartOver) {
        return mustStartOver;
    }

    /** Whether voters that are all back continue by themselves, where their logs hold half of the votes if {@code keepHalf}. */
    boolean continuesByNames(final boolean keepHalf) {
        return keepHalf;
    }

    /** Whether the end of a log may have been acknowledged, which a ring of restarted members has {@code replaced}. */
    boolean doubtsTail(final boolean replaced) {
        return replaced;
    }

    /** Whether the owner is asked to save entries before they go, where there are {@code some}. */
    boolean savesAbandoned(final boolean some) {
        return some;
    }

    // ---- Leases for reads

    /** Whether an entry is stable only when the holders of leases have logged it. */
    boolean awaitsLeaseHolders() {
        return true;
    }

    // ---- Offers (rule 8) and packets

    /** Whether an own offer whose entry was cut is offered again. */
    boolean repeatsCutOffers() {
        return true;
    }

    /** Whether open offers outlive a change of the ring: some are ordered already. */
    boolean keepsOpenOffers() {
        return true;
    }

    /** Whether a packet's checksum is held against it. */
    boolean checksPackets() {
        return true;
    }
}
