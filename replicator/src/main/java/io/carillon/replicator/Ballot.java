// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.MemberId;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.members.VoteRounds;
import io.carillon.replicator.members.Votes;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.Gtid;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's part in the {@link Votes} of a group with release 1.0.0: says its own results, and stops it when the group's differs. */
final class Ballot {
    private static final Logger LOG = LoggerFactory.getLogger(Ballot.class);
    private static final int KEPT_MAX = 1024;

    private final ReplicatorContext node;
    private final Votes votes = new Votes();
    private final VoteRounds rounds = new VoteRounds();
    /** The application's results that wait for a decision. */
    private final NavigableMap<Long, ApplyResult> own = new TreeMap<>();
    private final Set<Long> said = new LinkedHashSet<>();
    /** Decided elsewhere before this node had a result. */
    private final Map<Long, Long> awaited = new LinkedHashMap<>();
    /** A server that was running before this sidecar repeats its errors before it releases this seqno. */
    private long errorsKnownAt = -1;
    /** Why this node has lost a vote, or null. */
    private String lostBecause;

    Ballot(final ReplicatorContext node) {
        this.node = node;
    }

    /** Tells whether the view has a member of release 1.0.0. */
    boolean isInUse() {
        return node.state.protocol() < Control.Outcome.SINCE;
    }

    /** The application's result for {@code seqno}: success, or the hash of an error. */
    void cast(final long seqno, final long hash, final String error) {
        if (hash != Votes.SUCCESS) {
            node.saved.doubt(seqno);
        }
        keep(seqno, ApplyResult.of(hash, error));
    }

    private void keep(final long seqno, final ApplyResult result) {
        own.put(seqno, result);
        bound(own);
        final Long decision = awaited.containsKey(seqno) ? awaited.remove(seqno) : votes.decision(seqno);
        if (decision != null) {
            compare(seqno, decision);
        }
        sendVotes();
    }

    /** An ordered vote. */
    void vote(final MemberId from, final Control.RoundVote vote) {
        final boolean counts = rounds.add(from, vote);
        if (vote.isDecision()) {
            if (counts) {
                endRound(vote.result(), true);
            }
        } else if (counts || from.equals(node.progress.copiedFrom) || votes.decision(vote.seqno()) != null) {
            votes.remember(from, vote.seqno(), vote.result());
            shareResultOfDonor(from, vote.seqno());
        }
    }

    private void shareResultOfDonor(final MemberId voter, final long seqno) {
        if (voter.equals(node.progress.copiedFrom) && isCopied(seqno) && node.progress.released >= seqno) {
            decide(seqno); // the others may have been quicker than the donor
        }
    }

    /** The lowest seqno on which the members vote now, or {@link VoteRounds#NONE}. */
    long firstOpenSeqno() {
        long lowest = rounds.seqno();
        for (final long seqno : votes.open()) {
            lowest = Math.min(lowest, seqno);
        }
        return lowest;
    }

    private void countRound() {
        final Long winner = rounds.winner(node.state.members(), node.config.votePolicy());
        if (winner != null) {
            endRound(winner, false);
        }
    }

    /**
     * Ends the present round. If the result {@code isRepeated} for a late voter, a node without an error is not judged by it: that node may
     * have agreed with the result before its last restart.
     */
    private void endRound(final long result, final boolean isRepeated) {
        final long seqno = rounds.seqno();
        rounds.restart(node.progress.stateCursor);
        said.clear();
        votes.close(seqno);
        final Long earlier = votes.decision(seqno);
        // Nothing overrules a skip, since its record in the log judges every node.
        if (result == Votes.ABSTAINS || earlier != null && (earlier == result || earlier == Votes.SKIPS)) {
            return;
        }
        votes.decide(seqno, result);
        if (earlier != null && !awaited.containsKey(seqno)) {
            lose(seqno, result, earlier, "the result of an earlier vote, which the other members do not know");
        } else if (!isRepeated || own.containsKey(seqno) || awaited.containsKey(seqno)) {
            compare(seqno, result);
        }
    }

    /** The ordered record of a skip. It counts for whoever has a result to compare, and knows no decision. */
    void result(final Control.VoteResult record) {
        if (record.seqno() == rounds.seqno()) {
            endRound(record.result(), true);
        }
        if (votes.adopt(record.seqno(), record.result()) && own.containsKey(record.seqno())) {
            decide(record.seqno());
        }
    }

    /**
     * The server has come to the entry {@code index}, which may be from a time when this node was down. If the group has skipped a write
     * set, a server that has it differs, though it never failed.
     */
    void resultDelivered(final long index, final Control.VoteResult result) {
        if (result.result() == Votes.SKIPS && node.skipped.isFirstRecord(index, result.seqno())) {
            votes.adopt(result.seqno(), Votes.SKIPS);
            compare(result.seqno(), Votes.SKIPS);
        }
    }

    /**
     * A member for which a vote waits may have lost its server, or have asked for a snapshot. Or one that has voted counts only now, since
     * it has reported its data.
     */
    void statesMayHaveChanged() {
        countRound();
        compareAwaited();
        sendVotes();
    }

    /** Members changed: rounds may be decided, and what was under way may be lost. */
    void view() {
        said.clear();
        if (!isInUse()) {
            own.clear(); // The server repeats these results in this view.
        }
        rounds.restart(node.progress.stateCursor);
        fewerVote();
    }

    /** Who was waited for is gone, or too slow: rounds may be decided. */
    void fewerVote() {
        countRound();
        released();
    }

    /** More is released: whatever is voted on below that was a success here. */
    void released() {
        if (node.saved != null) {
            node.saved.released(node.progress.released);
        }
        if (lostBecause != null && node.isActive()) {
            leave(lostBecause); // The server's connection was broken at the time of the decision.
        }
        compareAwaited();
        sendVotes();
    }

    private void sendVotes() {
        if (node.lifecycle.primary && isInUse() && lostBecause == null && node.failures.own() == null) {
            sendRoundVote(Math.min(own.isEmpty() ? VoteRounds.NONE : own.firstKey(), firstOpenSeqno()));
        }
    }

    private void sendRoundVote(final long seqno) {
        if (seqno == VoteRounds.NONE || said.contains(seqno) || !mayWin()) {
            return;
        }
        final Long decision = votes.decision(seqno);
        final ApplyResult mine = own.get(seqno);
        if (decision != null || mine != null || hasResult(seqno)) {
            final long result = decision != null ? decision : mine != null ? mine.hash() : resultWithoutError(seqno);
            said.add(seqno);
            node.send(new Control.RoundVote(rounds.asOf(), seqno, result, decision != null), SubmissionQueue.NOBODY);
        }
    }

    /** Tells whether this node would stay if it won a round: it has data, and has compared its results with all decisions. */
    private boolean mayWin() {
        final MemberState self = node.state.member(node.self());
        return node.application != null && self != null && self.hasData() && areErrorsKnown() && awaited.isEmpty();
    }

    private boolean areErrorsKnown() {
        return node.progress.released >= errorsKnownAt;
    }

    /** Tells whether the application has ended {@code seqno}, and would have reported an error by now. */
    private boolean hasResult(final long seqno) {
        return node.progress.hasEnded(seqno) && areErrorsKnown();
    }

    private long resultWithoutError(final long seqno) {
        return isCopied(seqno) ? Votes.ABSTAINS : Votes.SUCCESS;
    }

    private void compareAwaited() {
        if (!awaited.isEmpty()) {
            for (final Map.Entry<Long, Long> decided : new LinkedHashMap<>(awaited).entrySet()) {
                if (hasResult(decided.getKey()) && awaited.remove(decided.getKey()) != null) {
                    compare(decided.getKey(), decided.getValue());
                }
            }
        }
    }

    /** An own vote was not sent. */
    void rejected(final Control control) {
        if (control instanceof Control.RoundVote v) {
            said.remove(v.seqno());
        }
    }

    /** Tells whether the application has the result of {@code seqno} from another member's. */
    private boolean isCopied(final long seqno) {
        return seqno <= node.progress.copiedThrough && !own.containsKey(seqno);
    }

    /** The node enters the group with the view that has the seqno {@code viewSeqno}. */
    void entered(final long viewSeqno) {
        errorsKnownAt = node.local.session != null && node.local.session.isRunning() ? viewSeqno : -1;
        lostBecause = null;
        rounds.restart(node.progress.stateCursor);
        votes.clear();
        own.clear();
        said.clear();
        awaited.clear();
    }

    private static void bound(final Map<Long, ?> kept) {
        if (kept.size() > KEPT_MAX) {
            kept.remove(kept.keySet().iterator().next());
        }
    }

    private void decide(final long seqno) {
        final Long decision = votes.decision(seqno);
        if (decision != null) {
            compare(seqno, decision);
            said.remove(seqno);
        }
    }

    private void compare(final long seqno, final long decision) {
        final ApplyResult mine = own.remove(seqno);
        if (mine == null && !hasResult(seqno)) {
            awaited.put(seqno, decision);
            bound(awaited);
            return;
        }
        if (decision == Votes.SKIPS && mine == null && settlesSkip(seqno)) {
            return;
        }
        final Long copied = mine == null && isCopied(seqno) ? votes.of(node.progress.copiedFrom, seqno) : null;
        if (mine == null && isCopied(seqno) && (copied == null || copied == Votes.ABSTAINS)) {
            return; // unknown
        }
        final long hash = mine != null ? mine.hash() : copied != null ? copied : Votes.SUCCESS;
        if (decision != Votes.SUCCESS && decision != Votes.SKIPS) {
            node.skipped.outvoted(seqno, hash == Votes.SUCCESS);
        }
        if (hash == decision) {
            node.saved.agreed(seqno);
            if (mine != null && decision == Votes.SUCCESS && node.application != null) {
                node.application.onSuccessAgreed(seqno);
            }
        } else {
            lose(seqno, decision, hash, mine != null ? mine.error() : "the result of the donor of its data");
        }
    }

    private void lose(final long seqno, final long decision, final long result, final String error) {
        leave("Inconsistent by consensus on " + node.groupUuid + ":" + seqno + ": the group's result is " + describe(decision)
            + ", this node's " + describe(result) + (result == Votes.SUCCESS ? "" : " (" + error + ")"));
    }

    /** The group skips {@code seqno}. False: this node has another result, and must leave. */
    private boolean settlesSkip(final long seqno) {
        if (node.lastResort.isUndecided()) {
            awaited.put(seqno, Votes.SKIPS);
            return true;
        }
        return node.skipped.isRecordedHere(seqno) || node.lastResort.keeps(seqno);
    }

    private static String describe(final long result) {
        return result == Votes.SUCCESS ? "success" : result == Votes.SKIPS ? "to skip the write set" : Long.toHexString(result);
    }

    private void leave(final String why) {
        lostBecause = why;
        if (node.application == null || node.saved.isCorrupt()) {
            return; // a server that is gone asks for a snapshot; one that leaves already said why
        }
        LOG.error("Inconsistency detected: {}", why);
        node.saved.corrupt();
        node.progress.position = Gtid.UNDEFINED; // A server that has just restarted may be about to enter with this position.
        node.stop(why);
    }
}
