// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.Check;
import io.carillon.group.MemberId;
import io.carillon.group.RingLog;
import io.carillon.group.message.AwaitedView;
import io.carillon.group.message.Configuration;
import io.carillon.group.message.Overrides;
import io.carillon.group.message.RingPacket;
import java.util.UUID;

/** What the handlers of one member share: its phase, promise, ring and parts. */
final class RingMachine {
    /** Only how long a silence may last changes while the member runs. */
    RingConfig config;
    final RingEffects effects;
    final MemberId self;
    final PeerTable peers = new PeerTable();
    final PayloadPool pool = new PayloadPool();
    final OwnOffers own = new OwnOffers(pool);
    final DiskBacklog diskBacklog = new DiskBacklog();
    final LogTail tail;
    final Transmitter transmitter;
    final StabilityTracker horizons;
    final Ordering ordering;
    final OfferSender offers;
    final OrderReceiver orderReceiver;
    final Announcer announcer;
    final TokenKeeper token;
    final Rotation rotation;
    final EntriesPacking packing;
    final CatchUp catchUp;
    final PullServer pullServer;
    final ReadBarrier barrier;
    final ReadLeases leases;
    final ConfigurationRequests wishes;
    final Liveness liveness;
    final AdmissionPolicy welcome;
    final Gatherer gatherer;
    final Committer committer;
    final Installer installer;
    final OutageWait outage;
    final FoundingWait founding;
    final Divergence divergence;

    long nowNs;
    private Phase phase = Phase.CLOSED;
    /** Rule 1: nothing of an older epoch is accepted, appended, acknowledged or ordered. */
    long promisedEpoch;
    /** See {@link RingState#awaited}. */
    AwaitedView awaited;
    /** See {@link RingState#keepsSince}. */
    long keepsSince;
    /** See {@link RingState#countedIn}. */
    boolean countedIn;
    /** Persisted last. */
    long persistedTicket;
    /** Installed last; null before the first, and alone without a majority. */
    Ring ring;
    long wantedSeqno = -1;
    /** Seqno up to which the server had applied when this member started; -1 when unknown, and once its history was given up. */
    long appliedSeqno = -1;
    /** Group that the server's data is of, or null; a founder without entries continues it. */
    UUID history;
    byte[] info = {};
    Overrides overrides = Overrides.NONE;
    /** Set once this member was in a primary view since it started. */
    boolean wasPrimary;
    /** See {@link RingCore#begin}; until the next ring. */
    boolean begins;
    final ProvenRules rules;
    private final MemberId former;
    private long ticket;

    RingMachine(final RingConfig config, final RingState restored, final RingLog log, final RingEffects effects,
        final ProvenRules rules) {
        this.rules = rules;
        this.config = config;
        this.effects = effects;
        this.self = restored.self();
        // Who forgot what it promised still has entries that it took after a promise.
        this.promisedEpoch = Math.max(restored.promisedEpoch(), log.endEpoch());
        this.awaited = restored.awaited();
        this.keepsSince = restored.keepsSince();
        this.countedIn = restored.countedIn();
        this.former = restored.former();
        this.tail = new LogTail(this, log, restored.stableIndex());
        this.transmitter = new Transmitter(this);
        this.horizons = new StabilityTracker(this);
        this.ordering = new Ordering(this);
        this.offers = new OfferSender(this);
        this.orderReceiver = new OrderReceiver(this);
        this.announcer = new Announcer(this);
        this.token = new TokenKeeper(this);
        this.rotation = new Rotation(this);
        this.packing = new EntriesPacking(PullServer.PACKET_LENGTH + RingPacket.ENTRY_LENGTH + config.entryLengthMax());
        this.catchUp = new CatchUp(this);
        this.pullServer = new PullServer(this);
        this.barrier = new ReadBarrier(this);
        this.leases = new ReadLeases(this);
        this.wishes = new ConfigurationRequests(this);
        this.liveness = new Liveness(this);
        this.welcome = new AdmissionPolicy(this);
        this.gatherer = new Gatherer(this);
        this.committer = new Committer(this);
        this.installer = new Installer(this);
        this.outage = new OutageWait(this);
        this.founding = new FoundingWait(this);
        this.divergence = new Divergence(this);
    }

    Phase phase() {
        return phase;
    }

    /** Goes on to the phase {@code next}, and notes it in the black box. */
    void enter(final Phase next) {
        Check.that(phase.mayBecome(next), "a member does not go from one of these phases to the other", phase.ordinal(), next.ordinal());
        if (next != phase) {
            trace(TraceEvent.PHASE, phase.ordinal(), next.ordinal(), promisedEpoch);
            phase = next;
        }
    }

    /** Tells whether the installed ring may still be worked in: nothing newer is promised. */
    boolean takesPart() {
        return phase != Phase.CLOSED && ring != null
            && rules.takesPart(ring.epoch, promisedEpoch);
    }

    /** Tells whether entries may be ordered, acknowledged and appended. */
    boolean orders() {
        return takesPart() && ring.primary;
    }

    /** Tells whether the own log is part of the group's history: what the others say of an index is true of it, too. */
    boolean follows() {
        return orders() && !catchUp.startsOver();
    }

    /** Tells whether the token goes round and this member is one of those it visits. */
    boolean rotates() {
        return ring.rotates && ring.weights[ring.self] > 0;
    }

    /** Tells whether the view is primary and stable here. */
    boolean isOperational() {
        return orders() && ring.operational;
    }

    /** Makes the promise and the stable index durable. The ticket. */
    long persist() {
        // What a majority has and this log has not yet is not what this log will be found to hold. One without a view proves
        // nothing, and is given up without a note on the disk: it will be found to hold anything.
        return persist(tail.configurations().latest() == null ? 0 : Math.min(tail.stable(), tail.logged()));
    }

    /** The same with a stable index that stays true whatever becomes of the log. */
    long persist(final long stableIndex) {
        effects.persist(++ticket, new RingState(self, promisedEpoch, stableIndex, awaited, keepsSince, countedIn, former()));
        return ticket;
    }

    /** See {@link RingEffects#historyDiffers}. The server's data is replaced, so its former position says nothing in later rings. */
    void historyDiffers(final String what) {
        appliedSeqno = -1;
        effects.historyDiffers(what);
    }

    /** See {@link RingState#former}. */
    MemberId former() {
        return countedIn ? MemberId.NONE : former;
    }

    UUID group() {
        final Configuration latest = tail.configurations().latest();
        return latest == null ? Configuration.NO_GROUP : latest.group();
    }

    /** Own weight in the latest configuration of the log. */
    int weight() {
        final Configuration latest = tail.configurations().latest();
        return latest == null ? 0 : latest.weightOf(self);
    }

    /** This process stood still for so long: nobody else is to blame for what is late. */
    void postpone(final long byNs) {
        peers.postponeSuspicion(nowNs);
        gatherer.postpone(byNs);
        committer.postpone(byNs);
        installer.postpone(byNs);
        rotation.postpone(byNs);
    }

    void trace(final TraceEvent event, final long a, final long b, final long c) {
        effects.trace(event, a, b, c);
    }

    /** Leaves: nothing is done any more. Open offers are rejected only if no other member can order them any more. */
    void close(final boolean inOrder) {
        enter(Phase.CLOSED);
        barrier.fail(RingResult.CLOSED);
        leases.update();
        if (inOrder) {
            ordering.rejectOpen(RingResult.CLOSED);
        }
        effects.left();
    }

    /**
     * The operator's word as this member may use it. To go on with half of the weight, or less, is for who was in the
     * primary view that lost the rest, and voted there: a member that just started would found a second one before it has looked for the
     * first, and one that the others had only begun to take in would go on beside them, with a history that counts as newer than theirs.
     */
    Overrides word() {
        final boolean lostMajority = wasPrimary && weight() > 0;
        return new Overrides(begins || lostMajority && overrides.ignoreSplitBrain(), lostMajority && overrides.ignoreQuorum(),
            overrides.bootstrap());
    }
}
