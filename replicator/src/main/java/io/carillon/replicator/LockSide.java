// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.replicator.locks.NamedLocks;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.replicator.members.ServerFacts;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.Seqno;
import io.carillon.wsrep.WsrepStatus;
import java.util.stream.Collectors;

/** Connects the {@link NamedLocks} with the node's group and its application. */
final class LockSide implements NamedLocks.Side {
    private final ReplicatorContext node;
    private final NamedLocks locks = new NamedLocks(this);
    private boolean hasView;
    private boolean areKnown;

    LockSide(final ReplicatorContext node) {
        this.node = node;
    }

    void attached() {
        if (hasView && node.application != null) {
            node.application.onLocksKnown(areKnown);
        }
    }

    /** A server that has lost its connection ends the clients that have locks. */
    void detached() {
        locks.unlockAll();
    }

    void view(final RingView view) {
        hasView = true;
        areKnown = view.protocol() >= Control.Lock.SINCE;
        attached();
        if (areKnown && view.contains(node.self())) {
            locks.view(view.index(), node.self(), view.members().stream()
                .filter(member -> !MemberInfo.of(member).server().equals(ServerFacts.NO_SERVER)).map(RingMember::id)
                .collect(Collectors.toSet()));
        } else {
            interrupted();
        }
    }

    void interrupted() {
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
