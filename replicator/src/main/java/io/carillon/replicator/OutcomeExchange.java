// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.replicator.delivery.Delivery;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.DdlOutcome;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.WsrepStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the server the group's outcome of each DDL statement, and orders the server's own outcome where that is to become the group's
 * (docs/internals/replication.md, "5. Outcomes").
 *
 * <p>The origin orders its outcome at once. Another node does so only if it has waited for that in vain. No timeout matters for safety: the
 * first outcome in the log counts on every node, and a client gets an answer only after its node has compared with it.
 */
final class OutcomeExchange {
    private static final Logger LOG = LoggerFactory.getLogger(OutcomeExchange.class);
    /** An applier begins a statement after this time, even if the origin has said nothing of it. */
    private static final long BEGIN_WAITS_NS = 2_000_000_000L;
    /** A node on which the statement has succeeded waits at least this long for an origin that is present. */
    private static final long SUCCESS_WAITS_NS = 3_000_000_000L;
    /** A failure may belong to its node, so without the origin it gives the nodes that succeed time to speak first. */
    private static final long FAILURE_WAITS_NS = 5_000_000_000L;

    /** Somebody waits for the outcome of {@code seqno}. */
    private final class Question {
        final long call;
        final long seqno;
        /** Null: the server has not run the statement yet. */
        final @Nullable DdlOutcome own;
        final Consumer<DdlOutcome> answer;
        final OutcomeSearch search;
        final long askedNs = node.now();
        long originSeenNs = askedNs;
        boolean isOrdering;

        Question(final long call, final long seqno, final @Nullable DdlOutcome own, final Consumer<DdlOutcome> answer) {
            this.call = call;
            this.seqno = seqno;
            this.own = own;
            this.answer = answer;
            search = new OutcomeSearch(node, seqno);
        }
    }

    private final ReplicatorContext node;
    private final List<Question> questions = new ArrayList<>();
    private boolean isSearching;
    private boolean serverReports = true;

    OutcomeExchange(final ReplicatorContext node) {
        this.node = node;
    }

    /** False for a provider of release 1.0.0. */
    boolean serverReports() {
        return serverReports;
    }

    void serverReports(final boolean on) {
        serverReports = on;
    }

    /** The server repeats its call on a new connection. Without a call it only offers its own outcome, and waits for no answer. */
    void ask(final long call, final long seqno, final @Nullable DdlOutcome own) {
        add(new Question(call, seqno, own, outcome -> {
            if (call != SubmissionQueue.NOBODY) {
                node.application.onOutcome(call, outcome.bytes());
            }
        }));
    }

    /** The statement has failed on a server that cannot compare. {@code answer} gets the group's outcome. */
    void askForServer(final long seqno, final Consumer<DdlOutcome> answer) {
        add(new Question(SubmissionQueue.NOBODY, seqno, DdlOutcome.unknown(seqno), answer));
    }

    private void add(final Question question) {
        questions.removeIf(earlier -> earlier.call == question.call && earlier.seqno == question.seqno);
        questions.add(question);
    }

    /** {@code seqno} is DDL of this node's server. The other nodes must not wait for an outcome that an older provider never reports. */
    void ownDdl(final long seqno) {
        if (!serverReports && node.isActive() && node.state.protocol() >= Control.Outcome.SINCE) {
            node.send(new Control.Outcome(DdlOutcome.unknown(seqno)), SubmissionQueue.NOBODY);
        }
    }

    /** What this node was ordering may be lost, with a ring or because the ring has not taken it. */
    void orderAgain() {
        questions.forEach(question -> question.isOrdering = false);
    }

    /** Tells whether the next pass should come at once. */
    boolean canGoOn() {
        return isSearching;
    }

    /** A pass of the engine ends. */
    void step(final Delivery delivery) {
        isSearching = false;
        if (node.application == null) {
            questions.clear();
        }
        if (!questions.isEmpty()) {
            List.copyOf(questions).forEach(question -> step(question, delivery));
        }
    }

    private void step(final Question question, final Delivery delivery) {
        if (!node.lifecycle.is(NodePhase.CONNECTING) && delivery.isStarted() && question.seqno <= node.progress.stableSeqno) {
            final DdlOutcome outcome = question.search.isAtEnd() ? null : question.search.next();
            if (outcome != null) {
                answer(question, outcome);
                return;
            }
            if (!question.search.isAtEnd() && !delivery.lacksOutcomesSince(question.seqno)) {
                isSearching = true;
                return;
            }
            if (node.isActive()) {
                goOnWithoutOutcome(question, delivery);
                return;
            }
        }
        if (!node.isActive() && !node.takeover.holds()) {
            questions.remove(question);
            if (question.call != SubmissionQueue.NOBODY) {
                node.application.onResult(question.call, WsrepStatus.CONN_FAIL, 0, "not in a primary view");
            }
        }
    }

    private void answer(final Question question, final DdlOutcome outcome) {
        questions.remove(question);
        question.answer.accept(outcome);
    }

    private void goOnWithoutOutcome(final Question question, final Delivery delivery) {
        final DdlOutcome own = question.own;
        if (node.state.protocol() < Control.Outcome.SINCE || delivery.lacksOutcomesSince(question.seqno)
            || own == null && mayBegin(question)) {
            answer(question, DdlOutcome.unknown(question.seqno));
        } else if (own != null && !question.isOrdering && (isOrigin(question) || hasWaitedEnough(question, own))) {
            if (!isOrigin(question)) {
                LOG.info("The origin of DDL {} has not reported its outcome, so this node offers its own", question.seqno);
            }
            question.isOrdering = true;
            node.send(new Control.Outcome(own), SubmissionQueue.NOBODY);
        }
    }

    private boolean isOrigin(final Question question) {
        return question.search.origin().equals(node.self());
    }

    /** Null unless the statement's origin is a member whose server works, and may still report its outcome. */
    private @Nullable MemberState presentOrigin(final Question question) {
        final MemberState origin = node.state.member(question.search.origin());
        return origin != null && origin.hasData() && !origin.isLost() && !hasForgotten(origin, question) ? origin : null;
    }

    /**
     * A server that was restarted with the statement in its data does not run it again, and may have died before it had an outcome. The
     * position alone does not tell, because MySQL makes its outcome after the commit.
     */
    private boolean hasForgotten(final MemberState origin, final Question question) {
        return !origin.session().equals(question.search.session()) && origin.released() >= question.seqno
            && !node.ddl.isOpen(origin.id(), question.seqno);
    }

    /** A short statement runs on its origin first, so that the other nodes can leave out one that has failed there. */
    private boolean mayBegin(final Question question) {
        final MemberState origin = presentOrigin(question);
        return origin == null || isOrigin(question) || node.ddl.isReported(origin.id(), question.seqno)
            || node.now() - question.askedNs >= BEGIN_WAITS_NS;
    }

    private boolean hasWaitedEnough(final Question question, final DdlOutcome own) {
        final boolean hasOrigin = presentOrigin(question) != null;
        if (own.hasFailed() || !own.isKnown()) {
            question.originSeenNs = hasOrigin ? node.now() : question.originSeenNs;
            return node.now() - question.originSeenNs >= FAILURE_WAITS_NS;
        }
        final long waitedNs = node.now() - question.askedNs;
        final long workedNs = node.ddl.runningNs(question.seqno) - waitedNs;
        return !hasOrigin || waitedNs >= Math.max(SUCCESS_WAITS_NS, workedNs);
    }
}
