// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.certification.VerdictWindow;
import io.carillon.certification.log.VerdictFile;
import io.carillon.group.MemberId;
import io.carillon.group.RingView;
import io.carillon.group.ViewReader;
import io.carillon.replicator.delivery.Delivery;
import io.carillon.replicator.message.Control;
import io.carillon.sst.StateTransfer;
import io.carillon.sst.TransferMessage;
import io.carillon.sst.VerdictRecovery;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.ReplicatedApplication.ViewUse;
import java.util.ArrayDeque;
import java.util.UUID;
import org.agrona.collections.LongHashSet;

/**
 * Leads {@link Delivery} to the application: how far it may go, and what views and control entries mean for this node
 * when their place in the order has come.
 */
final class DeliveryControl implements Delivery.Listener {
    /** A member chosen for {@code joiner} by the entry {@code index}: to give a snapshot ({@code request}) or only verdicts (null). */
    private record Chosen(long index, MemberId member, MemberId joiner, UUID session, byte[] request) {
    }

    private final ReplicatorContext node;
    private final Delivery delivery;
    private final StateTransfer transfer;
    private final Runnable drained;
    private final AbsentApplication absent = new AbsentApplication();
    /** Choices made at stable for entries that are delivered later, in order. */
    private final ArrayDeque<Chosen> chosen = new ArrayDeque<>();
    /** Entries by which this node said that it is in sync when it was not any more: its server is not told so. */
    private final LongHashSet outdated = new LongHashSet();
    /** Seqnos delivered after which the verdicts are kept: a restart certifies at most so many again. */
    private final int verdictsStep;
    private VerdictFile verdictFile;
    private long verdictsStored;
    /** The view by which this node left, if it was told of that. */
    private Gtid ownLeave = Gtid.UNDEFINED;
    /** Where delivery was when the server's process ended. */
    private long endedAt;
    private boolean pumping;
    private boolean pumpAgain;
    /** The log does not hold what follows: a node that leaves has no more to wait for. */
    private boolean isStuck;

    /** {@code drained} runs when a node that leaves was given everything that it still takes. */
    DeliveryControl(final ReplicatorContext node, final ViewReader views, final Runnable drained) {
        this.node = node;
        this.drained = drained;
        verdictsStep = node.config.certifier().window() / 4;
        delivery = new Delivery(node.config.certifier(), views, node.codec, this);
        transfer = new StateTransfer(new TransferSide(node, views), delivery, node.config.certifier().window());
    }

    Delivery delivery() {
        return delivery;
    }

    StateTransfer transfer() {
        return transfer;
    }

    void verdictFile(final VerdictFile file) {
        verdictFile = file;
        transfer.verdicts().file(file);
    }

    /** The entry {@code index} chose {@code member} for {@code joiner}, whose server has {@code session}. */
    void choose(final long index, final MemberId member, final MemberId joiner, final UUID session, final byte[] request) {
        chosen.add(new Chosen(index, member, joiner, session, request));
    }

    /** This node was not in sync any more when the entry {@code index} said that it was. */
    void syncedTooLate(final long index) {
        outdated.add(index);
    }

    void forgetChoices() {
        chosen.clear();
        outdated.clear();
        isStuck = false;
    }

    /** The log does not continue what was delivered. */
    void forgetHistory() {
        delivery.forgetHistory();
        ownLeave = Gtid.UNDEFINED;
        verdictsStored = 0;
        if (verdictFile != null) {
            verdictFile.store(new VerdictWindow(node.config.certifier().window()), -1);
        }
    }

    /** Whoever was fed is gone, and nobody takes its place in the middle: delivery starts anew, by the verdicts kept. */
    void forsake() {
        if (delivery.isStarted()) {
            keepVerdicts();
            delivery.reset();
        }
    }

    /** Index up to which entries may be delivered now. */
    long limit() {
        final boolean leaves = node.lifecycle.is(NodePhase.LEAVING) || node.lifecycle.is(NodePhase.DRAINING);
        // Who leaves before it was fed keeps what an earlier membership gave it, and needs a position to go on from.
        final boolean isFed = node.lifecycle.is(NodePhase.FEEDING) || leaves && transfer.hasFed() && node.failures.own() == null;
        return isFed ? node.progress.stateCursor : delivery.cursor();
    }

    /** Tells whether the next pass would deliver something. */
    boolean canGoOn() {
        return delivery.isStarted() && node.application != null && !delivery.isComplete(limit()) && !node.application.isFeedFull();
    }

    /**
     * Tells whether the application of a node that has joined has committed all that was stable when it was first given everything,
     * and has little in its queue. What it was given is not enough: a server that still starts holds it for seconds, and a synced
     * node may have the others wait.
     */
    boolean isCaughtUp() {
        if (node.local.state() != NodeState.JOINED || !delivery.isComplete(node.progress.stateCursor)) {
            return false;
        }
        if (node.progress.inStepAt < 0) {
            node.progress.inStepAt = delivery.seqno();
        }
        return node.progress.released >= node.progress.inStepAt && node.progress.queueLength <= node.config.flow().limit();
    }

    /** Write sets that are stable and not applied: here, and in the application's queue. */
    long backlog() {
        final long waiting = delivery.isStarted() ? Math.max(0, node.progress.stableSeqno - delivery.seqno()) : 0;
        return waiting + node.progress.queueLength;
    }

    /** Delivers what a pass allows. May be called from within: then it goes on behind what is being delivered. */
    void pump() {
        if (pumping) {
            pumpAgain = true;
            return;
        }
        pumping = true;
        try {
            do {
                pumpAgain = false;
                if (delivery.isStarted() && node.application != null) {
                    node.readable.beforeDelivery();
                    delivery.pass(limit(), node.application);
                }
            } while (pumpAgain);
            if (node.lifecycle.is(NodePhase.FEEDING) && delivery.isStarted() && node.application != null) {
                node.openCalls.delivered(delivery.cursor(), node.application);
            }
            final boolean isDue = delivery.isStarted() && delivery.seqno() - verdictsStored >= verdictsStep;
            if (isDue && (verdictFile == null || !verdictFile.isBusy())) {
                keepVerdicts();
            }
        } finally {
            pumping = false;
        }
        if (node.lifecycle.is(NodePhase.DRAINING) && (!delivery.isStarted() || node.application == null || isStuck
            || delivery.isComplete(limit()) || node.application.isFeedFull())) {
            // What a full feed does not take any more stays in the log; a server that leaves must not wait for its own appliers.
            delivery.cutOff();
            drained.run();
        }
    }

    /** The server's process is gone, and this one goes on. */
    void ended() {
        endedAt = delivery.seqno();
    }

    /**
     * Certifies on without the server, for those who ask what became of its write sets; not so far that the verdicts which its data will
     * need are not kept any more. Tells whether the next pass should come at once, for a large write set.
     */
    boolean passAlone() {
        if (delivery.isStarted() && delivery.seqno() - endedAt < node.config.certifier().window() / 2) {
            delivery.pass(limit(), absent);
            return delivery.isCertifying() && !delivery.isComplete(limit());
        }
        return false;
    }

    /**
     * How far the server's tables are once it is through with {@code position}: its own leave is in none of them, as with Galera. Of
     * another history the same number may be a write set, which must not be applied twice.
     */
    long inTables(final Gtid position) {
        return position.equals(ownLeave) ? position.seqno() - 1 : position.seqno();
    }

    /** Seqno up to which verdicts are kept for the next start; what these need of the log must stay in it. */
    long verdictsKept() {
        return verdictFile == null ? verdictsStored : verdictFile.keptUpTo();
    }

    /**
     * Keeps the verdicts for the next start. Not those of a node that has begun anew and is not as far again: the log was purged by
     * what was kept before, and reaches back no farther than that needs.
     */
    void keepVerdicts() {
        if (!transfer.verdicts().areRegained()) {
            return;
        }
        node.readable.keep();
        verdictsStored = delivery.seqno();
        final VerdictWindow verdicts = delivery.certifier().verdicts();
        if (verdictFile != null && verdicts.position() >= 0) {
            verdictFile.store(verdicts, VerdictRecovery.epochAt(node.log(), verdicts.position()));
        }
    }

    @Override
    public void viewDelivered(final RingView view) {
        if (node.application == null) {
            return;
        }
        if (!view.contains(node.self()) && (node.lifecycle.is(NodePhase.LEAVING) || node.lifecycle.is(NodePhase.DRAINING))) {
            ownLeave = new Gtid(view.group(), view.seqno());
            node.application.onSkip(view.seqno());
        } else {
            final ViewUse use = transfer.useOf(view);
            node.application.onView(node.toView(view, new Gtid(view.group(), view.seqno())), use);
            if (use == ViewUse.CHANGE && view.index() == node.lifecycle.primarySince) {
                node.local.showState();
            }
        }
    }

    @Override
    public void controlDelivered(final long index, final long seqno, final MemberId origin, final Control control) {
        if (control instanceof Control.Fence fence) {
            node.fences.enforce(fence); // it may be from before this process entered, where the first cursor began
        }
        if (node.application == null || node.lifecycle.is(NodePhase.LOGGING)) { // A server can fail in the middle of a pass.
            return;
        }
        if (control instanceof Control.VoteResult result && seqno >= delivery.position()) {
            node.ballot.resultDelivered(index, result);
        }
        while (!chosen.isEmpty() && chosen.peek().index < index) {
            chosen.poll();
        }
        if (!chosen.isEmpty() && chosen.peek().index == index && chosen.peek().member.equals(node.self())) {
            final Chosen c = chosen.poll();
            transfer.donation().verdictsTo(c.joiner);
            if (c.request != null && transfer.donation().to(c.joiner, c.session, index)) {
                node.local.show(NodeState.DONOR, NodeState.DONOR.comment());
                node.application.onDonate(new Gtid(node.groupUuid, seqno), c.request, false);
            }
        }
        if (origin.equals(node.self()) && index > node.lifecycle.primarySince && !outdated.contains(index)) {
            ownControlDelivered(control);
        }
    }

    private void ownControlDelivered(final Control control) {
        switch (control) {
            case Control.Synced c -> {
                node.local.show(NodeState.SYNCED, NodeState.SYNCED.comment());
                node.application.onSynced();
            }
            case Control.Transfer(TransferMessage.Joined c) -> node.local.showState();
            case Control.Desync c -> node.local.showState();
            default -> {
            }
        }
    }

    @Override
    public boolean isOwn(final long originMsb, final long originLsb) {
        return node.self().msb() == originMsb && node.self().lsb() == originLsb;
    }

    @Override
    public boolean takeCall(final long sessionMsb, final long sessionLsb, final long call) {
        final boolean isAwaited = node.local.session.session().getMostSignificantBits() == sessionMsb
            && node.local.session.session().getLeastSignificantBits() == sessionLsb
            && node.openCalls.take(call);
        if (isAwaited) {
            node.commitLatency.certified(call, node.now());
        }
        return isAwaited;
    }

    @Override
    public void undeliverable(final String what) {
        isStuck = true;
        if (node.application != null) {
            transfer.fail(what);
        }
    }
}
