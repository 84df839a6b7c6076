// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.ring.RingResult;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.WsrepStatus;
import java.util.UUID;

/** A node's way out of its group: the ring is left, the application is given what it still takes, and its position written down. */
final class Departure {
    /** How long the answer to a disconnect waits for the server to commit what it was given. */
    private static final long LEFT_NS = 1_000_000_000L;

    private final ReplicatorContext node;
    private final DeliveryControl feed;
    private final WriteSetSender sender;
    private long leaveCall = SubmissionQueue.NOBODY;
    private Runnable afterLeft;
    private Runnable retired;
    /** The session that connected; a later one has no part in how its membership ends. */
    private UUID connected;
    private long leftDeadlineNs;
    /** The application has dropped a part of what it was given: nobody here knows how far it is. */
    private boolean isPositionLost;

    Departure(final ReplicatorContext node, final DeliveryControl feed, final WriteSetSender sender) {
        this.node = node;
        this.feed = feed;
        this.sender = sender;
    }

    /** The session at hand connects: its membership is the one that will end. */
    void connects() {
        connected = node.local.session.session();
        leaveCall = SubmissionQueue.NOBODY;
        isPositionLost = false;
    }

    /** The application drops what it was given. */
    void givesUp() {
        isPositionLost = feed.delivery().isStarted();
        if (isPositionLost && node.lifecycle.is(NodePhase.CLOSED)) {
            node.progress.position = Gtid.UNDEFINED;
        }
    }

    /** The session at hand goes on in another membership, and hears nothing of the end of this one. */
    void unnoticed() {
        connected = null;
        leaveCall = SubmissionQueue.NOBODY;
    }

    /** The session at hand waits for the end with {@code call}. */
    void awaitedBy(final long call) {
        connected = node.local.session.session();
        leaveCall = call;
    }

    /** What is to be done once the node has left; instead of what was to be done before. */
    void then(final Runnable next) {
        afterLeft = next;
    }

    /** This process ends, and its application goes on without it: leaves, and then has {@code next} done. */
    void retire(final Runnable next) {
        retired = next;
        if (node.lifecycle.is(NodePhase.CLOSED)) {
            next.run();
        } else if (!isUnderWay()) {
            leave();
        }
    }

    /** The application is gone: nobody waits for an answer. */
    void detach() {
        leaveCall = SubmissionQueue.NOBODY;
        afterLeft = null;
    }

    /** Tells whether the node is leaving, or gone. */
    boolean isUnderWay() {
        return node.lifecycle.isDeparting();
    }

    void leave() {
        node.lifecycle.enter(NodePhase.LEAVING, "the server disconnects, or the node cannot stay");
        node.takeover.end();
        feed.transfer().missed().end();
        node.offers.rejectWaiting(RingResult.CLOSED);
        node.group.leave();
    }

    /** The node has left in order, or gave up waiting for that. */
    void left() {
        node.lifecycle.primary = false;
        node.eviction.primaryLost();
        node.lifecycle.enter(NodePhase.DRAINING, "the group continues without this node");
        feed.pump();
    }

    /** Everything that the application still takes was given to it. */
    void close() {
        node.lifecycle.enter(NodePhase.CLOSED, "the application has received everything");
        node.offers.rejectWaiting(RingResult.CLOSED);
        final boolean isSession = node.local.session != null && node.local.session.session().equals(connected);
        final boolean isSameSession = node.application != null && isSession;
        node.offers.forgetUnderWay(call -> {
            if (isSession) {
                node.answer(call, WsrepStatus.TRX_FAIL, "the node left the group before this was ordered");
            }
        });
        feed.forgetChoices();
        if (feed.delivery().isStarted()) {
            feed.keepVerdicts();
            node.progress.position = node.saved.isCorrupt() || isPositionLost ? Gtid.UNDEFINED
                : new Gtid(node.groupUuid, feed.delivery().position());
        }
        if (isSession && node.saved != null) {
            node.saved.left();
        }
        sender.left();
        if (isSameSession) {
            node.syncPoints.fail();
            node.local.show(NodeState.UNDEFINED, NodeState.UNDEFINED.comment());
            node.application.onFinal();
        }
        leftDeadlineNs = node.now() + LEFT_NS;
        answer(leftDeadlineNs - LEFT_NS);
        final Runnable next = afterLeft;
        afterLeft = null;
        if (retired != null) {
            retired.run();
        } else if (next != null && node.application != null) {
            next.run();
        }
    }

    /** Time passed, or the application committed more. */
    void tick(final long nowNs) {
        if (node.lifecycle.is(NodePhase.CLOSED)) {
            answer(nowNs);
        }
    }

    /**
     * The server may exit as soon as it has this answer, and this process with it: the position is written down
     * before, unless the server never comes to the end of what it was given.
     */
    private void answer(final long nowNs) {
        final Gtid position = node.progress.position;
        final boolean isCommitted = !position.isDefined() || node.progress.complete() >= position.seqno();
        if (isCommitted && position.isDefined() && node.saved != null) {
            node.saved.set(position.uuid(), feed.inTables(position), node.saved.safeToBootstrap());
        }
        if (leaveCall != SubmissionQueue.NOBODY && (isCommitted || nowNs - leftDeadlineNs >= 0)) {
            final long call = leaveCall;
            leaveCall = SubmissionQueue.NOBODY;
            node.answer(call, WsrepStatus.OK, "");
        }
    }
}
