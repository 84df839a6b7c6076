// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.MemberId;
import io.carillon.replicator.members.OwnTerm;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.TermGate;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects {@link OwnTerm} with the group, the fences, and the gate that this node shares with its endpoint. */
final class Handover implements OwnTerm.Gate {
    private static final Logger LOG = LoggerFactory.getLogger(Handover.class);
    /** Between two looks whether the last connection has left a closing term. The endpoint does not wake this thread. */
    static final long POLL_NS = 1_000_000L;
    private static final long WARN_NS = 3_000_000_000L;

    private final ReplicatorContext node;
    private final TermGate gate;
    private final OwnTerm term = new OwnTerm(this);
    private boolean hasFenced;
    /** Another member has had the latest term. */
    private boolean hasPredecessor;
    private boolean isServerPaused;
    private long awaited = -1;
    private long awaitedSinceNs;
    private boolean hasWarned;

    Handover(final ReplicatorContext node, final TermGate gate) {
        this.node = node;
        this.gate = gate;
    }

    OwnTerm term() {
        return term;
    }

    void serverPauses(final boolean isPaused) {
        isServerPaused = isPaused;
    }

    /**
     * A paused server cannot answer a commit. If its term then ends, an endpoint can repeat a statement that was never sent, but must
     * disconnect the client of one that the cluster has committed.
     */
    boolean holdsWrites() {
        return isServerPaused && gate.isInUse();
    }

    /** A pass of the engine ends. */
    void step() {
        if (!node.lifecycle.primary || node.local.session == null || node.state.member(node.self()) == null) {
            return;
        }
        final boolean claimed = term.claims();
        final Control.Term next = term.next(node.state.terms(), node.self(), node.state.writer(), server(), node.progress.stableSeqno,
            node.application == null ? Long.MIN_VALUE : node.ddl.releasedForEndpoints(), node.now());
        rejectFenced();
        warnIfBehind();
        if (term.claims() != claimed) {
            node.group.info(node.local.info());
        }
        if (next != null) {
            node.send(next, SubmissionQueue.NOBODY);
        }
    }

    private void warnIfBehind() {
        if (term.awaited() != awaited) {
            awaited = term.awaited();
            awaitedSinceNs = node.now();
            hasWarned = false;
        } else if (awaited > node.ddl.releasedForEndpoints() && !hasWarned && node.now() - awaitedSinceNs >= WARN_NS) {
            hasWarned = true;
            LOG.warn("Clients of endpoints wait for this server, which is to be the writer and has {} write sets left to apply",
                awaited - node.ddl.releasedForEndpoints());
        }
    }

    private OwnTerm.Server server() {
        final ServerReach reach = node.local.reach;
        return node.application == null || node.failures.own() != null || reach.isLost() || reach.endpoint().isEmpty()
            ? OwnTerm.Server.UNUSABLE
            : node.local.isDraining && !reach.isReadOnly() ? OwnTerm.Server.DRAINED : OwnTerm.Server.ANSWERS;
    }

    /** The message of {@code from} is stable; {@code counts}: it has changed the group's record. */
    void ordered(final MemberId from, final Control.Term message, final boolean counts) {
        hasPredecessor = counts ? !from.equals(node.self()) : hasPredecessor;
        if (from.equals(node.self())) {
            term.ownOrdered(message, counts);
        } else {
            term.otherOrdered(message);
        }
        rejectFenced();
    }

    /** A view is stable. */
    void view() {
        term.view();
        rejectFenced();
    }

    /**
     * The node enters a group, and does not read what was ordered before. Another member may have written meanwhile, so the last term is
     * over, also one that an earlier sidecar of this server held.
     */
    void entered() {
        term.end();
        shut();
        rejectFenced();
    }

    @Override
    public void admit(final long number) {
        if (hasPredecessor && node.application != null) {
            node.application.onTakeover();
        }
        gate.admit(number, node.local.session.session());
    }

    @Override
    public boolean isInUse() {
        return gate.isInUse();
    }

    @Override
    public void shut() {
        final boolean isInUse = gate.isInUse();
        final List<Long> left = gate.shut();
        if (isInUse) {
            LOG.info("This server is no longer the writer: connections of endpoints that have not finished are fenced");
        }
        if (!left.isEmpty()) {
            node.fences.note(new Control.Fence(gate.session(), left));
            hasFenced = true;
        }
    }

    /** Not a part of {@link #shut}, which may run within a call of the ring. */
    private void rejectFenced() {
        if (hasFenced) {
            hasFenced = false;
            node.fences.rejectWaiting();
        }
    }
}
