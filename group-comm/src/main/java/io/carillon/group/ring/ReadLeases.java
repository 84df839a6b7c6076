// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import io.carillon.group.message.PacketType;
import io.carillon.group.message.RingPacket;
import java.util.Collection;
import org.agrona.DirectBuffer;

/**
 * Lets a member read without a barrier (docs/internals/ring.md, section 7). While it has a lease from each other member, none of them
 * proves an entry stable that it has not logged. So its own log tells how far a fresh read must see.
 */
final class ReadLeases {
    static final long LENGTH_NS = 30_000_000;
    static final long LENGTH_MAX_NS = 100_000_000;
    /** The holder gives up a tenth of each lease, for clocks that run at different rates. */
    private static final int MARGIN_DIVISOR = 10;
    /** A member that takes longer to acknowledge would set the pace of the commits. */
    private static final long SLOW_NS = 5_000_000;
    private static final long REFUSAL_NS = 200_000_000;
    /** For so long after a request, a statement on that member may show this member's commits before this member's server does. */
    private static final long READS_NS = 1_000_000_000;
    private static final long PAST = Long.MIN_VALUE;

    private static final class Lease {
        final MemberId member;
        /** By this member's clock. */
        long givenUntilNs = PAST;
        long refusedUntilNs = PAST;
        /** By the reader's clock. */
        long takenUntil = RingEffects.NO_LEASE;

        Lease(final MemberId member) {
            this.member = member;
        }
    }

    private final RingMachine machine;
    /** By the slots of the ring that was installed last. */
    private Lease[] leases = {};
    private long givenUntilNs = PAST;
    private long quietUntilNs = PAST;
    private long readsUntilNs = PAST;
    private long othersReadUntilNs = PAST;
    /** An entry that a majority has logged, and that waits for a holder since {@link #heldSinceNs}. */
    private long heldIndex;
    private long heldSinceNs;
    private long takenUntil = RingEffects.NO_LEASE;
    private long toldUntil = RingEffects.NO_LEASE;
    private long neededSeqno;

    ReadLeases(final RingMachine machine) {
        this.machine = machine;
    }

    /** A former process of this member may have given leases that still run. */
    void onRestart() {
        quietUntilNs = machine.nowNs + LENGTH_MAX_NS;
    }

    /** The members of the new ring gave their leases up when they promised. Those of all others have to run out. */
    void onInstalled() {
        final Ring ring = machine.ring;
        for (final Lease lease : leases) {
            if (ring.slotOf(lease.member) < 0) {
                quietUntilNs = Math.max(quietUntilNs, lease.givenUntilNs);
            }
        }
        leases = new Lease[ring.size()];
        for (int slot = 0; slot < leases.length; slot++) {
            leases[slot] = new Lease(ring.ids[slot]);
        }
        givenUntilNs = PAST;
        heldIndex = 0;
    }

    /** Tells whether this member must acknowledge nothing, since a lease of a former ring may still run. */
    boolean isQuiet() {
        return quietUntilNs != PAST;
    }

    // ---- the member that reads

    /** See {@link RingCore#lease}. A member that wants no lease asks all the same, since that tells the others of its reads. */
    void ask(final long askedAt, final boolean atAnyDistance) {
        readsUntilNs = machine.nowNs + READS_NS;
        if (askedAt == RingEffects.NO_LEASE || !machine.isOperational()
            || machine.tail.configurations().latest().protocol() < ProtocolRange.ONE_SERVER) {
            return;
        }
        final Ring ring = machine.ring;
        final boolean wants = machine.tail.end() >= ring.reportedHorizon && (atAnyDistance || isNearAll(ring) || isLoneWriter(ring));
        for (final Peer peer : ring.peers) {
            if (peer != null) {
                send(peer, PacketType.LEASE_REQUEST, askedAt, wants ? LENGTH_NS + 2 * Math.max(0, peer.leastRoundTripNs) : 0);
            }
        }
        take(ring.self, askedAt, LENGTH_MAX_NS);
    }

    /** A request may be lost. So grants and barriers say this too, without which no lease lasts and no read goes on. */
    boolean hasReaders() {
        return machine.nowNs < readsUntilNs;
    }

    private static boolean isNearAll(final Ring ring) {
        for (final Peer peer : ring.peers) {
            if (peer != null && peer.leastRoundTripNs > SLOW_NS) {
                return false;
            }
        }
        return true;
    }

    /** Every entry passes such a member first, so nobody waits for it however far away it is. */
    private static boolean isLoneWriter(final Ring ring) {
        return ring.holder == ring.self && (!ring.rotates || ring.parked);
    }

    void onGrant(final int slot, final DirectBuffer buffer, final int offset) {
        if (buffer.getByte(offset + RingPacket.LEASE_READERS_OFFSET) != 0) {
            onOthersRead();
        }
        if (machine.isOperational()) {
            take(slot, RingPacket.i64(buffer, offset + RingPacket.LEASE_ASKED_OFFSET), lengthIn(buffer, offset));
        }
    }

    private void take(final int from, final long askedAt, final long lengthNs) {
        leases[from].takenUntil = Math.max(leases[from].takenUntil, askedAt + lengthNs - lengthNs / MARGIN_DIVISOR);
        takenUntil = Long.MAX_VALUE;
        for (int slot = 0; slot < leases.length; slot++) {
            if (machine.ring.isMember(slot) || slot == machine.ring.self) {
                takenUntil = Math.min(takenUntil, leases[slot].takenUntil);
            }
        }
    }

    /** An entry with that seqno was appended. A member's own server has committed its write sets before it acknowledges them. */
    void onAppended(final long seqno, final boolean isOwnWriteSet) {
        if (toldUntil != RingEffects.NO_LEASE && seqno > neededSeqno && (!isOwnWriteSet || machine.nowNs < othersReadUntilNs)) {
            neededSeqno = seqno;
            machine.effects.lease(neededSeqno, toldUntil);
        }
    }

    /** Another member's clients may see this member's commits before its own do. */
    void onOthersRead() {
        othersReadUntilNs = machine.nowNs + READS_NS;
        onAppended(machine.tail.log().endSeqno(), false);
    }

    /** Called after each event, so before a promise leaves this member. */
    void update() {
        if (machine.nowNs >= quietUntilNs) {
            quietUntilNs = PAST;
        }
        if (!machine.isOperational() || machine.ring.gone[machine.ring.self]) {
            takenUntil = RingEffects.NO_LEASE;
        } else if (machine.tail.end() < machine.ring.reportedHorizon) {
            return; // a grantor called more entries stable before it gave the lease
        }
        if (takenUntil != toldUntil) {
            neededSeqno = toldUntil == RingEffects.NO_LEASE ? machine.tail.log().endSeqno() : neededSeqno;
            toldUntil = takenUntil;
            machine.effects.lease(neededSeqno, toldUntil);
        }
    }

    // ---- the other members

    void onRequest(final Peer from, final DirectBuffer buffer, final int offset) {
        onOthersRead();
        final long lengthNs = lengthIn(buffer, offset);
        if (!machine.isOperational() || !machine.ring.isMember(from.slot) || lengthNs == 0) {
            return;
        }
        final Lease lease = leases[from.slot];
        if (isHeld() && machine.nowNs - heldSinceNs > SLOW_NS && machine.ring.horizon.acknowledged(from.slot) < heldIndex) {
            lease.refusedUntilNs = machine.nowNs + REFUSAL_NS;
        }
        if (machine.nowNs >= lease.refusedUntilNs) {
            lease.givenUntilNs = Math.max(lease.givenUntilNs, machine.nowNs + lengthNs);
            givenUntilNs = Math.max(givenUntilNs, lease.givenUntilNs);
            send(from, PacketType.LEASE_GRANT, RingPacket.i64(buffer, offset + RingPacket.LEASE_ASKED_OFFSET), lengthNs);
        }
    }

    /** A majority has logged everything up to {@code index}. Returns how much of that all holders of a lease have logged, too. */
    long limit(final long index) {
        if (machine.nowNs >= givenUntilNs || !machine.rules.awaitsLeaseHolders()) {
            return index;
        }
        long limit = index;
        for (int slot = 0; slot < leases.length; slot++) {
            if (runs(slot)) {
                limit = Math.min(limit, machine.ring.horizon.acknowledged(slot));
            }
        }
        if (limit < index && heldIndex <= Math.max(limit, machine.tail.stable())) {
            heldIndex = index;
            heldSinceNs = machine.nowNs;
        }
        return limit;
    }

    /** Tells whether another member than the one in {@code slot} has a lease, whose acknowledgements that member does not get. */
    boolean isHeldByThird(final int slot) {
        for (int other = 0; machine.nowNs < givenUntilNs && other < leases.length; other++) {
            if (other != slot && runs(other)) {
                return true;
            }
        }
        return false;
    }

    /** Tells whether all holders are among {@code members}. */
    boolean areAllAmong(final Collection<MemberId> members) {
        for (int slot = 0; machine.nowNs < givenUntilNs && slot < leases.length; slot++) {
            if (runs(slot) && !members.contains(leases[slot].member)) {
                return false;
            }
        }
        return true;
    }

    long deadlineNs() {
        long deadline = isQuiet() ? quietUntilNs : Long.MAX_VALUE;
        for (int slot = 0; machine.nowNs < givenUntilNs && slot < leases.length; slot++) {
            if (runs(slot)) {
                deadline = Math.min(deadline, leases[slot].givenUntilNs);
            }
        }
        return deadline;
    }

    private boolean runs(final int slot) {
        return machine.nowNs < leases[slot].givenUntilNs;
    }

    private boolean isHeld() {
        return heldIndex > machine.tail.stable();
    }

    private static long lengthIn(final DirectBuffer buffer, final int offset) {
        return Math.clamp(RingPacket.i64(buffer, offset + RingPacket.LEASE_LENGTH_OFFSET), 0, LENGTH_MAX_NS);
    }

    private void send(final Peer peer, final byte type, final long askedAt, final long lengthNs) {
        final var packet = machine.transmitter.begin(type);
        packet.putLong(RingPacket.LEASE_ASKED_OFFSET, askedAt, LITTLE_ENDIAN);
        packet.putLong(RingPacket.LEASE_LENGTH_OFFSET, lengthNs, LITTLE_ENDIAN);
        packet.putByte(RingPacket.LEASE_READERS_OFFSET, (byte) (hasReaders() ? 1 : 0));
        machine.transmitter.send(peer, RingPacket.LEASE_PACKET_LENGTH, TrafficClass.CONTROL);
    }
}
