// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.group.ring.RingResult;
import io.carillon.replicator.locks.NamedLocks;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.replicator.members.ServerFacts;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.Seqno;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WsrepStatus;
import java.util.stream.Collectors;

/** Connects the {@link NamedLocks} with the node's group and its application. */
final class LockSide implements NamedLocks.Side {
    private static final long NO_GRANTS = Long.MAX_VALUE;

    private final ReplicatorContext node;
    private final NamedLocks locks = new NamedLocks(this);
    private boolean hasView;
    private boolean areKnown;
    /** Locks that were granted before this seqno are lost. */
    private long grantsSince = NO_GRANTS;

    LockSide(final ReplicatorContext node) {
        this.node = node;
    }

    void attached() {
        if (hasView && node.application != null) {
            node.application.onLocksKnown(areKnown);
        }
    }

    /**
     * A server that has lost its connection ends the clients that have locks. Their release would overtake the write sets that wait. The
     * server sends those again, if their clients may still commit.
     */
    void detached() {
        if (locks.isAnyHeld()) {
            node.offers.rejectWaitingWriteSets(RingResult.NOT_PRIMARY);
        }
        locks.unlockAll();
    }

    void view(final RingView view) {
        hasView = true;
        areKnown = view.protocol() >= Control.Lock.SINCE;
        attached();
        if (areKnown && view.contains(node.self())) {
            grantsSince = Math.min(grantsSince, view.seqno());
            locks.view(view.index(), node.self(), view.members().stream()
                .filter(member -> !MemberInfo.of(member).server().equals(ServerFacts.NO_SERVER)).map(RingMember::id)
                .collect(Collectors.toSet()));
        } else {
            interrupted();
        }
    }

    /**
     * Tells whether a write set is of a holder whose server has yet to hear that the lock is lost. Certification refuses it only if a view
     * has lacked this node. A write set that begins its transaction has no other previous seqno than that of a grant.
     */
    boolean refuses(final int flags, final long previousSeqno) {
        return (flags & WriteSetFlags.TRX_START) != 0 && previousSeqno >= 0 && previousSeqno < grantsSince;
    }

    void interrupted() {
        grantsSince = NO_GRANTS;
        if (locks.interrupted() && node.application != null) {
            node.application.onLocksLost();
        }
    }

    void ordered(final long index, final MemberId from, final Control.Lock message) {
        locks.ordered(index, from, message);
    }

    void lock(final long call, final long name, final long holder, final boolean waits) {
        if (!node.isActive()) {
            failed(call);
        } else if (areKnown) {
            locks.lock(call, name, holder, waits);
        } else {
            answer(call, WsrepStatus.OK, Seqno.UNDEFINED);
        }
    }

    void unlock(final long name, final long holder) {
        locks.unlock(name, holder);
    }

    @Override
    public void send(final Control.Lock message) {
        node.send(message, SubmissionQueue.NOBODY);
    }

    @Override
    public void granted(final long call) {
        answer(call, WsrepStatus.OK, node.progress.stableSeqno);
    }

    @Override
    public void busy(final long call) {
        answer(call, WsrepStatus.TRX_FAIL, Seqno.UNDEFINED);
    }

    @Override
    public void failed(final long call) {
        answer(call, WsrepStatus.CONN_FAIL, Seqno.UNDEFINED);
    }

    private void answer(final long call, final WsrepStatus status, final long seqno) {
        if (node.application != null) {
            node.application.onResult(call, status, seqno, "");
        }
    }
}
