// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.certification.Origin;
import io.carillon.group.EntryKind;
import io.carillon.group.ring.RingResult;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.QueueFigures;
import io.carillon.replicator.submission.ReplicationLatency;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.RejectReason;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import io.carillon.wsrep.WsrepStatus;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** The application's write sets on their way into the order, until their verdict, or until it is known that there will be none. */
final class WriteSetSender {
    private final ReplicatorContext node;
    private final FlowControl flow;
    private final QueueFigures sendQueue = new QueueFigures();
    private final ReplicationLatency latency = new ReplicationLatency();
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer(4096);
    private long fateDeadlineNs = Long.MAX_VALUE;

    WriteSetSender(final ReplicatorContext node, final FlowControl flow) {
        this.node = node;
        this.flow = flow;
    }

    void submit(final long call, final DirectBuffer writeSet, final int offset, final int length) {
        if (call != SubmissionQueue.NOBODY) {
            open(call, writeSet, offset, length);
            node.commitLatency.arrived(call, node.now());
        }
        final long counted = countedLength(writeSet, offset, length);
        if (counted > node.config.writeSetMax() || sectionsLength(writeSet, offset, length) > WriteSetLayout.WRITE_SET_LENGTH_MAX) {
            refuse(call, counted);
            return;
        }
        final boolean whole = length >= WriteSetLayout.HEADER_LENGTH;
        final long connection = whole ? writeSet.getLong(offset + WriteSetLayout.CONNECTION_ID_OFFSET, ByteOrder.LITTLE_ENDIAN) : -1;
        final int flags = whole ? writeSet.getInt(offset + WriteSetLayout.FLAGS_OFFSET, ByteOrder.LITTLE_ENDIAN) : 0;
        if (node.fences.refuse(connection, flags)) {
            fenced(call);
            return;
        }
        if (whole && node.locks.refuses(flags, writeSet.getLong(offset + WriteSetLayout.PREVIOUS_SEQNO_OFFSET, ByteOrder.LITTLE_ENDIAN))) {
            reject(call, RejectReason.FENCED, "its client has lost a named lock");
            return;
        }
        if (node.minVoters.refuses(flags)) {
            tooFewVoters(call);
            return;
        }
        scratch.putBytes(0, writeSet, offset, length);
        Origin.put(scratch, length, node.local.session.session().getMostSignificantBits(),
            node.local.session.session().getLeastSignificantBits(), call);
        offer(new SubmissionQueue.Tag.WriteSet(call, connection, flags), EntryKind.WRITE_SET, length + Origin.LENGTH);
    }

    /** Rejects what waits of the connections that endpoints have given up. */
    void rejectFenced() {
        node.offers.drop(waiting -> node.fences.refuse(waiting.connection(), waiting.flags())).forEach(this::fenced);
    }

    private void fenced(final long call) {
        reject(call, RejectReason.FENCED, "an endpoint has given up its connection");
    }

    private void tooFewVoters(final long call) {
        reject(call, RejectReason.TOO_FEW_VOTERS, "fewer members vote than carillon.min_voters");
    }

    private void reject(final long call, final RejectReason reason, final String text) {
        withdraw(call);
        if (node.openCalls.take(call) && node.application != null) {
            node.application.onRejected(call, reason, text);
        }
    }

    private void open(final long call, final DirectBuffer writeSet, final int offset, final int length) {
        final boolean whole = length >= WriteSetLayout.HEADER_LENGTH;
        final int flags = whole ? writeSet.getInt(offset + WriteSetLayout.FLAGS_OFFSET, ByteOrder.LITTLE_ENDIAN) : WriteSetFlags.TRX_END;
        if ((flags & WriteSetFlags.ISOLATION) != 0) {
            node.openCalls.addPatient(call);
        } else if ((flags & (WriteSetFlags.TRX_END | WriteSetFlags.TRX_PREPARE)) == 0
            && writeSet.getLong(offset + WriteSetLayout.PREVIOUS_SEQNO_OFFSET, ByteOrder.LITTLE_ENDIAN) >= 0) {
            node.openCalls.addFragment(call);
        } else {
            node.openCalls.add(call);
        }
    }

    /** Length of what the header speaks of, here or in fragments. */
    private static long sectionsLength(final DirectBuffer writeSet, final int offset, final int length) {
        return length < WriteSetLayout.HEADER_LENGTH ? length
            : (long) WriteSetLayout.KEY_LENGTH * writeSet.getInt(offset + WriteSetLayout.KEY_COUNT_OFFSET, ByteOrder.LITTLE_ENDIAN)
            + writeSet.getInt(offset + WriteSetLayout.NAMES_LENGTH_OFFSET, ByteOrder.LITTLE_ENDIAN)
            + writeSet.getLong(offset + WriteSetLayout.DATA_LENGTH_OFFSET, ByteOrder.LITTLE_ENDIAN)
            + writeSet.getInt(offset + WriteSetLayout.ANNOTATION_LENGTH_OFFSET, ByteOrder.LITTLE_ENDIAN);
    }

    /** What {@code repl.max_ws_size} is held against (docs/internals/formats.md). */
    private static long countedLength(final DirectBuffer writeSet, final int offset, final int length) {
        return length < WriteSetLayout.HEADER_LENGTH ? length
            : WriteSetLayout.COUNTED_OVERHEAD
            + WriteSetLayout.COUNTED_KEY_LENGTH
                * (long) writeSet.getInt(offset + WriteSetLayout.KEY_COUNT_OFFSET, ByteOrder.LITTLE_ENDIAN)
            + writeSet.getLong(offset + WriteSetLayout.DATA_LENGTH_OFFSET, ByteOrder.LITTLE_ENDIAN);
    }

    private void refuse(final long call, final long length) {
        withdraw(call);
        if (node.openCalls.take(call)) {
            node.application.onRejected(call, RejectReason.TOO_LARGE, "a write set of " + length + " bytes exceeds repl.max_ws_size = "
                + node.config.writeSetMax());
        }
    }

    void fragment(final long call, final int number, final DirectBuffer bytes, final int offset, final int length) {
        scratch.putLong(WriteSetLayout.FRAGMENT_CALL_OFFSET, call, ByteOrder.LITTLE_ENDIAN);
        scratch.putInt(WriteSetLayout.FRAGMENT_NUMBER_OFFSET, number, ByteOrder.LITTLE_ENDIAN);
        scratch.putInt(WriteSetLayout.FRAGMENT_NUMBER_OFFSET + Integer.BYTES, 0, ByteOrder.LITTLE_ENDIAN);
        scratch.putBytes(WriteSetLayout.FRAGMENT_HEADER_LENGTH, bytes, offset, length);
        offer(new SubmissionQueue.Tag.Fragment(call, number), EntryKind.FRAGMENT, WriteSetLayout.FRAGMENT_HEADER_LENGTH + length);
    }

    private void offer(final SubmissionQueue.Tag tag, final EntryKind kind, final int length) {
        if (node.takeover.holds()) {
            node.offers.offer(tag, kind, scratch, 0, length, true);
        } else if (!node.lifecycle.is(NodePhase.FEEDING)) {
            rejected(tag, RingResult.CLOSED);
        } else if (!node.lifecycle.primary) {
            rejected(tag, RingResult.NOT_PRIMARY);
        } else {
            sendQueue.sample(node.offers.waitingCount());
            final long now = node.now();
            final long originSeq = node.offers.offer(tag, kind, scratch, 0, length, isHolding(now));
            if (originSeq >= 0 && kind == EntryKind.WRITE_SET) {
                latency.offered(originSeq, now);
            }
        }
    }

    /** Tells whether a write set would be sent at once. */
    boolean isFree() {
        return !node.takeover.holds() && node.offers.waitingCount() == 0 && !isHolding(node.now());
    }

    private boolean isHolding(final long nowNs) {
        return flow.isHolding(nowNs) || !node.fences.areKnown() || node.addresses.holdsWrites(nowNs)
            || node.handover != null && node.handover.holdsWrites();
    }

    /** Forgets the fragments of {@code call}, here and in the group. */
    void withdraw(final long call) {
        node.offers.withdraw(call);
        if (node.isActive()) {
            node.send(new Control.Withdraw(call), SubmissionQueue.NOBODY);
        }
    }

    /** Takes the write set of {@code call} back if it was not sent. */
    void revoke(final long call) {
        final int length = node.offers.revoke(call);
        if (length >= 0 && node.openCalls.take(call)) {
            if (length == WriteSetLayout.HEADER_LENGTH + Origin.LENGTH) {
                withdraw(call); // its sections are fragments
            }
            node.application.onRejected(call, RejectReason.REVOKED, "taken back while it waited for flow control");
        }
    }

    /** Sends the write sets that wait, as far as the ring takes it. */
    void retry() {
        if (node.minVoters.isMissed()) {
            node.offers.drop(waiting -> node.minVoters.refuses(waiting.flags())).forEach(this::tooFewVoters);
        }
        if (!isHolding(node.now())) {
            node.offers.retryWriteSets();
        }
    }

    /** The own write set {@code originSeq} is stable. */
    void writeSetStable(final long originSeq) {
        node.offers.ordered(originSeq);
        if (latency.awaits(originSeq)) {
            latency.stable(node.now());
        }
    }

    /** The own fragment {@code originSeq} is stable. */
    void fragmentStable(final long originSeq) {
        if (node.offers.ordered(originSeq) instanceof SubmissionQueue.Tag.Fragment f && node.application != null) {
            node.application.onFragmentOrdered(f.call(), f.number());
        }
    }

    /** A write set or a fragment of one will not be ordered. */
    void rejected(final SubmissionQueue.Tag tag, final long reason) {
        if (tag instanceof SubmissionQueue.Tag.WriteSet w) {
            rejectCall(w.call(), reason);
        } else if (tag instanceof SubmissionQueue.Tag.Fragment f) {
            if (reason == RingResult.BACK_PRESSURED) {
                withdraw(f.call()); // what there is of it would be sent for nothing
            }
            node.openCalls.add(f.call());
            rejectCall(f.call(), reason);
        }
    }

    private void rejectCall(final long call, final long reason) {
        if (!node.openCalls.take(call) || node.application == null) {
            return;
        }
        if (reason == RingResult.TOO_LARGE) {
            node.application.onRejected(call, RejectReason.TOO_LARGE, "larger than an entry of the ring can be");
        } else if (reason == RingResult.CLOSED) {
            node.application.onRejected(call, RejectReason.CLOSED, "the node is not in a group");
        } else if (reason == RingResult.BACK_PRESSURED) {
            node.application.onRejected(call, RejectReason.NOT_KEPT,
                "the group accepts no write sets now, and there is no room to store this one");
        } else {
            node.application.onRejected(call, RejectReason.NOT_PRIMARY, "the node is not in a primary view");
        }
    }

    /** The fate of what was sent will be known by the order. */
    void primaryView() {
        fateDeadlineNs = Long.MAX_VALUE;
    }

    /**
     * The primary view is lost: what was not sent is rejected, what was sent waits, for a bounded time if so configured. Not a fragment of
     * a streaming transaction that goes on behind it: the others roll that back when they go on without this node, and its server tells
     * them to where they do not.
     */
    void primaryLost() {
        node.offers.rejectWaiting(RingResult.NOT_PRIMARY);
        if (node.application != null) {
            node.openCalls.rejectFragments(RejectReason.FATE_UNKNOWN, "the primary view was lost, and the streaming transaction with it",
                node.application);
        }
        latency.forget();
        final long fateNs = node.config.fateNs();
        fateDeadlineNs = fateNs == 0 ? Long.MAX_VALUE : node.now() + fateNs;
    }

    /** The group goes on without what was sent: nothing of it will be delivered, and nobody can say what was. */
    void historyDiffers() {
        node.offers.rejectWaiting(RingResult.NOT_PRIMARY);
        node.offers.forgetUnderWay(call -> node.answer(call, WsrepStatus.TRX_FAIL, "the group continues with another history"));
        latency.forget();
        if (node.application != null) {
            node.syncPoints.fail();
            node.openCalls.rejectAll(RejectReason.FATE_UNKNOWN, "the group continues with another history", node.application);
        }
    }

    /** The node left: whatever was not delivered by now stays open. */
    void left() {
        fateDeadlineNs = Long.MAX_VALUE;
        if (node.application != null) {
            node.openCalls.rejectAll(RejectReason.FATE_UNKNOWN, "the node left the group after the write set was sent", node.application);
        }
    }

    void tick(final long nowNs) {
        if (fateDeadlineNs == Long.MAX_VALUE || nowNs - fateDeadlineNs < 0) {
            return;
        }
        fateDeadlineNs = Long.MAX_VALUE;
        if (node.application != null) {
            node.openCalls.rejectImpatient(RejectReason.FATE_UNKNOWN, "the primary view was lost after the write set was sent",
                node.application);
        }
    }

    QueueFigures sendQueue() {
        return sendQueue;
    }

    ReplicationLatency latency() {
        return latency;
    }
}
