// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.GroupListener;
import io.carillon.group.RingView;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.sst.StateTransfer;
import io.carillon.sst.TransferMessage;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.WsrepStatus;
import java.util.List;
import org.agrona.MutableDirectBuffer;

/** What the group tells the replicator, handed to the parts that it is for; and what there is to do after each pass of its loop. */
final class GroupEventHandler implements GroupListener {
    private final ReplicatorContext node;
    private final Membership membership;
    private final Departure departure;
    private final StableCursor stable;
    private final DeliveryControl feed;
    private final StateTransfer transfer;
    private final LocalStateAnnouncer ownState;
    private final WriteSetSender sender;
    private final Ballot ballot;
    private final FlowControl flow;

    GroupEventHandler(final ReplicatorContext node, final Membership membership, final Departure departure, final StableCursor stable,
    final DeliveryControl feed,
        final LocalStateAnnouncer ownState, final WriteSetSender sender, final Ballot ballot, final FlowControl flow) {
        this.node = node;
        this.membership = membership;
        this.departure = departure;
        this.stable = stable;
        this.feed = feed;
        this.ownState = ownState;
        this.sender = sender;
        this.ballot = ballot;
        this.flow = flow;
        transfer = feed.transfer();
    }

    @Override
    public void onOrdered(final long index) {
        // Certification waits for stability; nothing to prefetch while the log's tail is in memory.
    }

    @Override
    public void onStable(final long index) {
        node.progress.stableIndex = index;
        if (node.lifecycle.is(NodePhase.CONNECTING)) {
            membership.tryEnter();
        }
        if (!node.lifecycle.is(NodePhase.CONNECTING) && !node.lifecycle.is(NodePhase.CLOSED)) {
            stable.advance();
            feed.pump();
        }
    }

    @Override
    public void onNotPrimary(final RingView view) {
        node.locks.interrupted();
        membership.notPrimary(view);
    }

    @Override
    public void onRejected(final long originSeq, final long reason) {
        node.offers.rejected(originSeq, reason);
    }

    @Override
    public void onOfferingAgain(final long viewIndex, final List<MutableDirectBuffer> writeSets) {
        node.fences.revise(viewIndex, writeSets);
    }

    /** Something offered was not taken. */
    void offerRejected(final SubmissionQueue.Tag tag, final long reason) {
        if (tag instanceof SubmissionQueue.Tag.Message m) {
            ownState.rejected(m.control());
            if (m.control() instanceof Control.Transfer(TransferMessage message)) {
                transfer.rejected(message);
            }
            ballot.rejected(m.control());
            node.eviction.rejected(m.control());
            node.drains.rejected(m.control());
            node.ddl.rejected(m.control());
            node.archive.settled(m.control());
            node.notes.rejected(m.control());
            if (m.control() instanceof Control.Outcome) {
                node.ddlOutcomes.orderAgain();
            } else if (m.control() instanceof Control.Failed) {
                node.failures.sayAgain();
            }
            node.answer(m.call(), WsrepStatus.TRX_FAIL, "not in a primary view");
        } else {
            sender.rejected(tag, reason);
        }
    }

    @Override
    public void onBarrier(final long barrier, final long index) {
        node.addresses.onBarrier(barrier, index);
        if (node.application != null) {
            node.syncPoints.onBarrier(barrier, index);
        }
    }

    @Override
    public void onLease(final long seqno, final long until) {
        node.syncPoints.onLease(seqno, until);
    }

    @Override
    public void onHistoryDiffers(final String what) {
        node.locks.interrupted();
        membership.historyDiffers(what);
    }

    @Override
    public void onLeft() {
        node.locks.interrupted();
        departure.left();
    }

    @Override
    public void onEvicted() {
        membership.evicted("at another node");
    }

    /** The application has everything that it still takes. */
    void drained() {
        departure.close();
    }

    @Override
    public void onBatchEnd() {
        if (node.group == null) {
            return;
        }
        if (membership.hasLookedAround()) {
            onStable(node.progress.stableIndex);
        }
        if (node.lifecycle.primary) {
            node.offers.retryMessages(); // what the node says of itself it says without a server, too
        }
        if (node.application != null && !node.lifecycle.is(NodePhase.LOGGING)) {
            if (node.isActive()) {
                sender.retry();
                node.syncPoints.start();
            }
            feed.pump();
            if (node.isActive() && node.fences.delivered(feed.delivery().cursor())) {
                sender.retry();
            }
            node.syncPoints.answerStable();
            flow.measure(feed.backlog(), node.now());
        }
        node.addresses.step();
        transfer.donation().announce();
        ownState.announce(feed.isCaughtUp());
        node.ddl.announce();
        node.ddlOutcomes.step(feed.delivery());
        membership.followFailure();
        node.notes.sendWaiting();
    }
}
