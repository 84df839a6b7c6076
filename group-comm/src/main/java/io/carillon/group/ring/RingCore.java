// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.EntryKind;
import io.carillon.group.MemberId;
import io.carillon.group.RingLog;
import io.carillon.group.RingMember;
import io.carillon.group.message.Configuration;
import io.carillon.group.message.Emptiness;
import io.carillon.group.message.GatherReason;
import io.carillon.group.message.Obstacle;
import io.carillon.group.message.Overrides;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The ring protocol of one member as a pure state machine (docs/internals/ring.md): no clock, socket, disk, thread, random
 * number or logger inside, so that the same code runs in production and under the simulator.
 *
 * <p><b>Threading:</b> one owner thread. Every call may produce effects before it returns; {@link #flush} ends a
 * batch of calls and sends what was coalesced.
 */
public final class RingCore {
    private final RingMachine machine;
    private final PacketDispatcher packets;
    /** When the owner was last told that a timer would be due. */
    private long expectedNs = Long.MAX_VALUE;

    /** @param log everything in it is durable at the configured durability: this member may acknowledge it. */
    public RingCore(final RingConfig config, final RingState restored, final RingLog log, final RingEffects effects) {
        this(config, restored, log, effects, ProvenRules.ALL);
    }

    RingCore(final RingConfig config, final RingState restored, final RingLog log, final RingEffects effects, final ProvenRules rules) {
        this.machine = new RingMachine(config, restored, log, effects, rules);
        this.packets = new PacketDispatcher(machine);
    }

    /** Before {@link #start}: the group that the server's data is of, null for none; founding without entries continues it. */
    public void history(final UUID history) {
        machine.history = history;
    }

    /**
     * Before {@link #start}: says which process this is. Without the call the member acts as one of a version that keeps no lineage.
     *
     * @param stamp a random number other than 0, drawn for this start.
     * @param restarted whether the member knows its state from its disk only, which may be an old copy.
     */
    public void process(final long stamp, final boolean restarted) {
        machine.outage.process(stamp, restarted);
    }

    /** Sets how a restarted member waits for the others after a total outage; at once. */
    public void outagePolicy(final OutagePolicy policy) {
        machine.outage.policy(policy);
    }

    /**
     * Lets this member begin a group with other empty members; null: it must not, as long as its owner has heard of a group or waits for an
     * answer.
     */
    public void emptiness(final long nowNs, final @Nullable Emptiness emptiness) {
        enter(nowNs);
        machine.founding.offer(emptiness);
    }

    /** Clients wait for {@code member} alone, so its silence is judged as soon as the holder's. {@link MemberId#NONE}: for nobody. */
    public void watch(final MemberId member) {
        machine.liveness.watch(member);
    }

    /** While this member holds the token, it orders no leave after which fewer members would vote. */
    public void minVoters(final int count) {
        machine.wishes.minVoters(count);
    }

    /** Why the present ring is not primary; null if it is, or if it merely lacks a majority. */
    public @Nullable Obstacle obstacle() {
        final Obstacle decided = machine.outage.obstacle();
        return decided != null ? decided : machine.divergence.obstacle();
    }

    /**
     * Begins: with {@code found} it starts a new group, or continues the one of its log, alone; else it gathers with
     * the peers that get linked. {@code wantedSeqno} is the first seqno that the server lacks, or -1.
     */
    public void start(final long nowNs, final boolean found, final long wantedSeqno, final byte[] info) {
        machine.nowNs = nowNs;
        machine.wantedSeqno = wantedSeqno;
        machine.appliedSeqno = Math.max(wantedSeqno, 0) - 1;
        machine.info = info.clone();
        machine.wishes.reset();
        machine.ring = null;
        machine.installer.link();
        if (machine.tail.stable() > machine.tail.log().baseIndex()) {
            machine.effects.stable(machine.tail.stable());
        }
        if (found) {
            machine.committer.found();
        } else {
            machine.enter(Phase.NOT_PRIMARY);
            machine.gatherer.enter(GatherReason.STARTED);
        }
        exit();
    }

    /** A peer can be reached under the handle {@code peer} (small, reused only after {@link #onPeerDown}). */
    public void onPeerUp(final long nowNs, final int peer, final MemberId id) {
        enter(nowNs);
        final Peer added = machine.peers.add(peer, id, nowNs);
        machine.installer.link();
        if (machine.phase() != Phase.CLOSED) {
            machine.gatherer.onPeerUp(added);
        }
        exit();
    }

    /** The peer's connections closed. */
    public void onPeerDown(final long nowNs, final int peer) {
        enter(nowNs);
        final Peer gone = machine.peers.at(peer);
        if (gone != null) {
            machine.peers.remove(gone);
            final Ring ring = machine.ring;
            final boolean member = machine.liveness.matters(gone);
            if (ring != null && gone.slot != Peer.NO_SLOT && ring.peers[gone.slot] == gone) {
                ring.peers[gone.slot] = null;
            }
            machine.committer.onPeerDown(gone.id);
            if (member && machine.phase() != Phase.COMMIT) {
                machine.gatherer.enter(GatherReason.CONNECTION_CLOSED);
            } else {
                machine.gatherer.step();
            }
        }
        exit();
    }

    /** Takes note of the round trip to {@code peer}, nanoseconds, as the owner measures it; negative before it was measured. */
    public void onRoundTrip(final int peer, final long roundTripNs) {
        final Peer measured = machine.peers.at(peer);
        if (measured != null) {
            measured.roundTripNs = roundTripNs;
            if (measured.leastRoundTripNs < 0 || roundTripNs >= 0 && roundTripNs < measured.leastRoundTripNs) {
                measured.leastRoundTripNs = roundTripNs;
            }
        }
    }

    /** A packet of a linked peer. Garbage is dropped and traced. */
    public void onPacket(final long nowNs, final int peer, final DirectBuffer buffer, final int offset, final int length) {
        enter(nowNs);
        final Peer from = machine.peers.at(peer);
        if (from == null || machine.phase() == Phase.CLOSED) {
            return;
        }
        packets.onPacket(from, buffer, offset, length);
        exit();
    }

    /** To be called when {@code nowNs >= nextDeadlineNs()}. */
    public void onTimer(final long nowNs) {
        enter(nowNs);
        if (machine.phase() != Phase.CLOSED) {
            machine.liveness.onTimer();
            machine.gatherer.onTimer();
            machine.committer.onTimer();
            machine.installer.onTimer();
            machine.outage.onTimer();
            machine.founding.onTimer();
            machine.token.onTimer();
            machine.rotation.onTimer();
            machine.offers.onTimer();
            machine.catchUp.onTimer();
            machine.barrier.onTimer();
            machine.wishes.onTimer();
        }
        exit();
    }

    /** When {@link #onTimer} is due; {@code Long.MAX_VALUE} for never. */
    public long nextDeadlineNs() {
        if (machine.phase() == Phase.CLOSED) {
            expectedNs = Long.MAX_VALUE;
            return expectedNs;
        }
        long deadline = machine.liveness.deadlineNs();
        deadline = Math.min(deadline, machine.gatherer.deadlineNs());
        deadline = Math.min(deadline, machine.committer.deadlineNs());
        deadline = Math.min(deadline, machine.installer.deadlineNs());
        deadline = Math.min(deadline, machine.outage.deadlineNs());
        deadline = Math.min(deadline, machine.founding.deadlineNs());
        deadline = Math.min(deadline, machine.token.deadlineNs());
        deadline = Math.min(deadline, machine.rotation.deadlineNs());
        deadline = Math.min(deadline, machine.offers.deadlineNs());
        deadline = Math.min(deadline, machine.catchUp.deadlineNs());
        deadline = Math.min(deadline, machine.barrier.deadlineNs());
        deadline = Math.min(deadline, machine.leases.deadlineNs());
        deadline = Math.min(deadline, machine.wishes.deadlineNs());
        expectedNs = Math.max(deadline, machine.nowNs);
        return deadline;
    }

    /**
     * The newest stable configuration of the ring that this member is in; null when that is not primary, or its VIEW is not
     * stable here.
     */
    public Configuration stableConfiguration() {
        final Configuration first = machine.isOperational() ? machine.tail.configurations().first() : null;
        return first == null || first.epoch() != machine.ring.epoch ? null : first;
    }

    /** The newest configuration in this member's log, stable or not; null where the log holds none. */
    public Configuration latestConfiguration() {
        return machine.tail.configurations().latest();
    }

    /** Tells whether {@code members} are a majority of the latest stable configuration in this member's log, and of each newer one. */
    public boolean isMajority(final List<MemberId> members) {
        final List<Configuration> counted = machine.tail.configurations().distinct();
        return !counted.isEmpty() && counted.stream().allMatch(configuration -> configuration.electorate().hasMajority(members));
    }

    /** A {@link RingEffects#persist} is durable, and all before it. */
    public void onPersisted(final long nowNs, final long ticket) {
        enter(nowNs);
        machine.persistedTicket = Math.max(machine.persistedTicket, ticket);
        machine.committer.onPersisted(ticket);
        exit();
    }

    /** The log is durable, at the configured durability, up to {@code index}. Never reported of an entry that was cut since. */
    public void onLogged(final long nowNs, final long index) {
        enter(nowNs);
        machine.tail.onLogged(index);
        exit();
    }

    /** Has a payload ordered. Its own count (originSeq, positive), or a negative {@link RingResult}. The buffer is copied. */
    public long offer(final long nowNs, final EntryKind kind, final DirectBuffer buffer, final int offset, final int length) {
        enter(nowNs);
        final long result = machine.ordering.offer(kind, buffer, offset, length);
        exit();
        return result;
    }

    /**
     * Starts a read barrier, or joins the one that starts next. Its number; answered by {@link RingEffects#barrier},
     * not before {@link #flush}.
     */
    public long barrier(final long nowNs) {
        enter(nowNs);
        return machine.barrier.request();
    }

    /**
     * Asks for a lease for reads, which {@link RingEffects#lease} may bring. It counts from {@code askedAt}, in nanoseconds of any steady
     * clock, which the reader has looked at before this call. With {@link RingEffects#NO_LEASE} it asks for none, and only lets its next
     * barriers say that clients read here.
     */
    public void lease(final long nowNs, final long askedAt) {
        enter(nowNs);
        machine.leases.ask(askedAt, false);
        exit();
    }

    /** As {@link #lease}, for a time in which no commit could gain from a member that does without. */
    public void leaseAtAnyDistance(final long nowNs, final long askedAt) {
        enter(nowNs);
        machine.leases.ask(askedAt, true);
        exit();
    }

    /** Before {@link #start}: an earlier process of this member may have been in a ring a moment ago. */
    public void followsFormerProcess(final long nowNs) {
        machine.nowNs = nowNs;
        machine.leases.onRestart();
    }

    /** Names of those who vote by the newest configuration in the log and are not linked: who is not primary may wait for them. */
    public List<String> missingVoters() {
        final Configuration latest = machine.tail.configurations().latest();
        final List<String> missing = new ArrayList<>();
        for (final RingMember member : latest == null ? List.<RingMember>of() : latest.members()) {
            if (member.weight() > 0 && !member.id().equals(machine.self) && machine.peers.of(member.id()) == null) {
                missing.add(member.name());
            }
        }
        return missing;
    }

    /**
     * Tells whether those who vote and are not in this member's ring are a majority: what was acknowledged may then be in their logs only.
     * Also where this member's log cannot prove who votes.
     */
    public boolean isMajorityAway() {
        final List<Configuration> proven = machine.tail.proven();
        final List<MemberId> here = machine.takesPart() ? machine.ring.present() : List.of(machine.self);
        return proven.isEmpty() || !proven.stream().allMatch(configuration -> configuration.electorate().hasHalf(here));
    }

    /** Asks to become a voter with the configured weight: base and log are complete. No effect on a voter. */
    public void promote(final long nowNs) {
        enter(nowNs);
        machine.wishes.promote();
        exit();
    }

    /** Changes this member's weight by an ordered record. */
    public void weight(final long nowNs, final int weight) {
        enter(nowNs);
        machine.wishes.weight(weight);
        exit();
    }

    /** Keepalives and the patience with those who are silent are those of {@code config} from now on; nothing else of it counts here. */
    public void silences(final long nowNs, final RingConfig config) {
        enter(nowNs);
        machine.config = machine.config.withSilencesOf(config);
        exit();
    }

    /** What the layer above says about this member from the next view on. */
    public void info(final long nowNs, final byte[] info) {
        enter(nowNs);
        machine.info = info.clone();
    }

    /** Leaves by an ordered record where that is possible within {@code installNs}, else at once. {@link RingEffects#left} follows. */
    public void leave(final long nowNs) {
        enter(nowNs);
        if (machine.phase() != Phase.CLOSED) {
            machine.offers.sendNew(); // what was offered before is ordered before
            machine.wishes.leave();
        }
        exit();
    }

    /**
     * An operator sets the quorum aside: half of the weight suffices, or any component is primary. It takes effect in
     * a component that is not primary at once.
     */
    public void overrides(final long nowNs, final boolean ignoreSplitBrain, final boolean ignoreQuorum) {
        enter(nowNs);
        override(new Overrides(ignoreSplitBrain, ignoreQuorum, machine.overrides.bootstrap()));
        exit();
    }

    /** An operator makes the present component primary, once. No effect in a primary one. */
    public void bootstrap(final long nowNs) {
        enter(nowNs);
        if (machine.ring == null || !machine.ring.primary) {
            override(new Overrides(machine.overrides.ignoreSplitBrain(), machine.overrides.ignoreQuorum(), true));
        }
        exit();
    }

    /**
     * An operator has this member begin the group that it was in: for the next ring half of the weight suffices. Whoever is outside can
     * then neither have more nor go on. It also ends the wait after an outage. No effect in a primary ring, or on another obstacle.
     */
    public void begin(final long nowNs) {
        enter(nowNs);
        machine.outage.waive();
        if (machine.phase() == Phase.NOT_PRIMARY && obstacle() == null) {
            machine.begins = true;
            machine.gatherer.enter(GatherReason.OPERATOR);
        }
        exit();
    }

    /** Makes a new ring, and so a new view, for a server that has given the present one up. No effect where one is due anyway. */
    public void renew(final long nowNs) {
        enter(nowNs);
        if (machine.phase() == Phase.OPERATIONAL) {
            machine.gatherer.enter(GatherReason.SERVER_RETURNS);
        }
        exit();
    }

    private void override(final Overrides overrides) {
        final boolean news = !machine.overrides.equals(overrides);
        machine.overrides = overrides;
        if (news && machine.phase() == Phase.NOT_PRIMARY) {
            machine.gatherer.enter(GatherReason.OPERATOR);
        }
    }

    /** Epoch of the ring installed last, 0 before the first. */
    public long epoch() {
        return machine.ring == null ? 0 : machine.ring.epoch;
    }

    /** Seqno at which the primary ring began whose history this member's log is part of; -1 outside of one. */
    public long startSeqno() {
        return machine.follows() ? machine.ring.install.winnerSeqno() : -1;
    }

    /** Who has the token of the primary ring that this member works in, as far as it knows; null outside of one. */
    public MemberId holder() {
        return machine.orders() ? machine.ring.ids[machine.ring.holder] : null;
    }

    /** Number of that token: it grows by one each time the token is passed, modulo 2^32; 0 outside of a primary ring. */
    public long tokenSeq() {
        return machine.orders() ? Integer.toUnsignedLong(machine.ring.tokenSeq) : 0;
    }

    /** Tells whether the token of the present ring goes round. */
    public boolean rotates() {
        return machine.ring != null && machine.ring.rotates;
    }

    /** Name of the state that the protocol is in, for people. */
    public String state() {
        return machine.phase().name();
    }

    /** Bytes of own offers that the log does not hold. */
    public long offeredBytes() {
        return machine.own.bytes();
    }

    /** Bytes of others' payloads that are not ordered yet. */
    public long heldBytes() {
        return machine.ring == null ? 0 : machine.ring.heldBytes();
    }

    /** Entries that this member numbered as the token's holder and does not know to be stable; 0 at everybody else. */
    public long numberedUnstable() {
        return holdsToken() ? machine.ordering.numberedUnstable() : 0;
    }

    /** Order records of what is beyond the log's end. */
    public int heldOrders() {
        return machine.ring == null ? 0 : machine.ring.window.count(machine.tail.end());
    }

    /** Bytes that this member has asked another one for and not got. */
    public long askedBytes() {
        return machine.catchUp.asked();
    }

    /** Tells whether this member numbers. */
    public boolean holdsToken() {
        return machine.orders() && (machine.ring.holds || machine.rotation.isHere());
    }

    /** Ends a batch: sends coalesced order records, acknowledgements and horizons. */
    public void flush(final long nowNs) {
        enter(nowNs);
        if (machine.phase() == Phase.CLOSED) {
            return;
        }
        if (machine.orders()) {
            machine.offers.sendNew();
            machine.wishes.update();
            if (machine.ring.rotates) {
                machine.rotation.visit();
            } else if (machine.ring.holds) {
                machine.ordering.numberWaiting();
                machine.announcer.announce(Integer.MAX_VALUE);
                machine.token.moveWithLoad();
            }
            machine.tail.report();
            machine.barrier.update();
            machine.horizons.acknowledge();
        }
    }

    private void enter(final long nowNs) {
        machine.nowNs = Math.max(nowNs, machine.nowNs);
        // This process was paused, not the others: what queued up meanwhile is heard before anybody is suspected.
        final long lateNs = machine.nowNs - expectedNs;
        if (expectedNs != Long.MAX_VALUE && lateNs > machine.config.pauseNs()) {
            expectedNs = Long.MAX_VALUE;
            machine.trace(TraceEvent.PAUSE_SEEN, lateNs, 0, 0);
            machine.postpone(lateNs);
        }
    }

    /** What follows from a call, once. */
    private void exit() {
        machine.leases.update();
        machine.horizons.update();
        machine.wishes.leaveWhenDone();
        if (machine.orders()) {
            machine.token.hold();
            machine.catchUp.update();
            machine.installer.update();
            machine.tail.report();
        }
    }
}
