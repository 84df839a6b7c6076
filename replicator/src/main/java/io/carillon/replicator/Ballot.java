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

/** This node's part in {@link Votes}: says its own results, and stops it when the group's differs. */
final class Ballot {
    private static final Logger LOG = LoggerFactory.getLogger(Ballot.class);
    private static final int KEPT_MAX = 1024;

    private final ReplicatorContext node;
    private final Votes votes = new Votes();
    private final VoteRounds rounds = new VoteRounds();
    /** The application's results that wait for a decision. */
    private final NavigableMap<Long, ApplyResult> own = new TreeMap<>();
    private final Set<Long> said = new LinkedHashSet<>();
    /** Late votes of this view that were, or are being, answered. */
    private final Set<Long> answered = new LinkedHashSet<>();
    /** Decided elsewhere before this node had a result. */
    private final Map<Long, Long> awaited = new LinkedHashMap<>();
    /** A server that was running before this sidecar repeats its errors before it releases this seqno. */
    private long errorsKnownAt = -1;
    /** Whether the server leaves whatever the group decides. Its vote must not remove the members that could go on. */
    private boolean hasGivenUp;
    /** Why this node has lost a vote, or null. */
    private String lostBecause;

    Ballot(final ReplicatorContext node) {
        this.node = node;
    }

    /** The application's result for {@code seqno}. */
    void cast(final long seqno, final long hash, final String error) {
        if (hash == Votes.SKIPS) {
            castSkip(seqno, error);
            return;
        }
        if (hash != Votes.SUCCESS) {
            node.saved.doubt(seqno);
        }
        if (hash == Votes.ABSTAINS) {
            giveUp(seqno);
        } else {
            keep(seqno, ApplyResult.of(hash, error));
        }
    }

    /** The last node with data keeps its saved position, because nobody could give it a snapshot. */
    private void giveUp(final long seqno) {
        hasGivenUp = true;
        if (node.isActive() && node.state.members().stream().allMatch(member -> !member.hasData() || member.id().equals(node.self()))) {
            node.saved.agreed(seqno);
        }
    }

    /** The server has not passed {@code seqno}, so its saved position is in no doubt. It repeats its vote until it has an answer. */
    private void castSkip(final long seqno, final String error) {
        if (!node.isActive()) {
            return;
        }
        if (node.state.protocol() < SkippedWriteSets.SINCE) {
            leave("applying write set " + seqno + " failed, and the group cannot skip it while it has members of an earlier release");
            return;
        }
        node.skipped.await(seqno);
        if (!own.containsKey(seqno) && votes.decision(seqno) == null && node.skipped.isRecorded(seqno)) {
            votes.adopt(seqno, Votes.SKIPS);
        }
        keep(seqno, new ApplyResult(Votes.SKIPS, Votes.SKIPS, error));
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

    /** An ordered vote in the form before protocol 5. */
    void vote(final MemberId from, final Control.Vote vote) {
        if (isCountedInRounds()) {
            return; // The vote was on its way when the last older member left. Its sender repeats it in the new form.
        }
        if (votes.vote(from, vote.seqno(), vote.hash(), node.state.members(), node.config.votePolicy())) {
            decide(vote.seqno());
        } else if (!from.equals(node.self()) && votes.isDecidedEarlier(vote.seqno())) {
            answer(vote.seqno());
        }
        shareResultOfDonor(from, vote.seqno());
        released();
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

    private boolean isCountedInRounds() {
        return node.state.protocol() >= Control.RoundVote.SINCE;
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

    /** Who was away when the others decided, or has forgotten it, must not stay with another result. */
    private void answer(final long seqno) {
        // Who skips a write set sends that result anyway, and no other member may: it is the sender's record.
        if (node.lifecycle.primary && votes.decision(seqno) != Votes.SKIPS && answered.add(seqno)) {
            node.send(new Control.VoteResult(seqno, votes.decision(seqno)), SubmissionQueue.NOBODY);
        }
    }

    /** An ordered answer to a late vote. It counts for whoever has a result to compare, and knows no decision. */
    void result(final Control.VoteResult answer, final boolean isOwn) {
        answered.add(answer.seqno());
        if (answer.seqno() == rounds.seqno()) {
            endRound(answer.result(), true);
        }
        if (votes.adopt(answer.seqno(), answer.result()) && own.containsKey(answer.seqno())) {
            decide(answer.seqno());
        }
        if (isOwn && answer.result() == Votes.SKIPS) {
            node.skipped.recorded(answer.seqno());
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
     * it has reported its data. Earlier versions count again only with the next vote or view, and all members must decide alike.
     */
    void statesMayHaveChanged() {
        if (node.state.protocol() >= SkippedWriteSets.SINCE) {
            count();
        }
        compareAwaited();
        sendVotes();
    }

    /** Members changed: rounds may be decided, and what was under way may be lost. */
    void view() {
        said.clear();
        answered.clear();
        votes.view();
        rounds.restart(node.progress.stateCursor);
        fewerVote();
    }

    /** Who was waited for is gone, or too slow: rounds may be decided. */
    void fewerVote() {
        count();
        released();
    }

    private void count() {
        if (isCountedInRounds()) {
            countRound();
            return;
        }
        final Iterable<Long> open = votes.open();
        votes.evaluate(node.state.members(), node.config.votePolicy());
        open.forEach(this::decide);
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
        if (!node.lifecycle.primary || hasGivenUp || lostBecause != null) {
            return;
        }
        final long firstError = own.isEmpty() ? VoteRounds.NONE : own.firstKey();
        if (isCountedInRounds()) {
            sendRoundVote(Math.min(firstError, firstOpenSeqno()));
            return;
        }
        // Older members also count the votes of a loser. So this node keeps back all that follows its first undecided error.
        for (final long seqno : votes.open()) {
            if (seqno < firstError && hasResult(seqno)) {
                say(seqno, resultWithoutError(seqno));
            }
        }
        if (!own.isEmpty()) {
            say(firstError, own.get(firstError).reportedHash());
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

    /**
     * Tells whether this node would stay if it won a round: it has data, and has compared its results with all decisions. A server that
     * waits to skip a write set cannot reach the later seqnos first.
     */
    private boolean mayWin() {
        final MemberState self = node.state.member(node.self());
        return node.application != null && self != null && self.hasData() && areErrorsKnown()
            && (awaited.isEmpty() || node.skipped.isAwaited());
    }

    private boolean areErrorsKnown() {
        return node.progress.released >= errorsKnownAt || node.skipped.isAwaited();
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
        if (control instanceof Control.Vote v) {
            said.remove(v.seqno());
        } else if (control instanceof Control.RoundVote v) {
            said.remove(v.seqno());
        } else if (control instanceof Control.VoteResult r) {
            answered.remove(r.seqno());
        }
    }

    /** Tells whether the application has the result of {@code seqno} from another member's. */
    private boolean isCopied(final long seqno) {
        return seqno <= node.progress.copiedThrough && !own.containsKey(seqno);
    }

    /** The node enters the group with the view that has the seqno {@code viewSeqno}. */
    void entered(final long viewSeqno) {
        errorsKnownAt = node.local.session != null && node.local.session.isRunning() ? viewSeqno : -1;
        hasGivenUp = false;
        lostBecause = null;
        rounds.restart(node.progress.stateCursor);
        votes.clear();
        own.clear();
        said.clear();
        answered.clear();
        awaited.clear();
    }

    private static void bound(final Map<Long, ?> kept) {
        if (kept.size() > KEPT_MAX) {
            kept.remove(kept.keySet().iterator().next());
        }
    }

    private void say(final long seqno, final long hash) {
        if (said.add(seqno)) {
            node.send(new Control.Vote(seqno, hash), SubmissionQueue.NOBODY);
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
        if (decision == Votes.SKIPS && settlesSkip(seqno, mine)) {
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
        if (mine != null ? mine.matches(decision) : hash == decision) {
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
    private boolean settlesSkip(final long seqno, final ApplyResult mine) {
        if (mine != null && mine.hash() == Votes.SKIPS) {
            node.skipped.agree(seqno);
            return true;
        }
        if (mine != null) {
            return false;
        }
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
