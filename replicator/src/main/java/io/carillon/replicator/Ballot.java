// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.MemberId;
import io.carillon.replicator.members.Votes;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's part in {@link Votes}: says its own results, and stops it when the group's differs. */
final class Ballot {
    private static final Logger LOG = LoggerFactory.getLogger(Ballot.class);
    private static final int KEPT_MAX = 1024;

    private record Own(long hash, String error) {
    }

    private final ReplicatorContext node;
    private final Votes votes = new Votes();
    private final Map<Long, Own> own = new LinkedHashMap<>();
    private final Set<Long> said = new LinkedHashSet<>();
    /** Late votes of this view that were, or are being, answered. */
    private final Set<Long> answered = new LinkedHashSet<>();
    /** Decided elsewhere before this node had a result. */
    private final Map<Long, Long> awaited = new LinkedHashMap<>();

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
        keep(seqno, new Own(hash, error));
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
        keep(seqno, new Own(Votes.SKIPS, error));
    }

    private void keep(final long seqno, final Own result) {
        own.put(seqno, result);
        bound(own);
        final Long decision = awaited.containsKey(seqno) ? awaited.remove(seqno) : votes.decision(seqno);
        if (decision != null) {
            compare(seqno, decision);
        } else {
            say(seqno, result.hash);
        }
    }

    /** An ordered vote. */
    void vote(final MemberId from, final Control.Vote vote) {
        if (votes.vote(from, vote.seqno(), vote.hash(), node.state.members(), node.config.votePolicy())) {
            decide(vote.seqno());
        } else if (!from.equals(node.self()) && votes.isDecidedEarlier(vote.seqno())) {
            answer(vote.seqno());
        }
        if (from.equals(node.progress.copiedFrom) && isCopied(vote.seqno()) && node.progress.released >= vote.seqno()) {
            decide(vote.seqno()); // the others may have been quicker than the donor
        }
        released();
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
        final Iterable<Long> rounds = node.state.protocol() >= SkippedWriteSets.SINCE ? votes.open() : List.of();
        votes.evaluate(rounds, node.state.members(), node.config.votePolicy());
        rounds.forEach(this::decide);
        compareAwaited();
    }

    /** Members changed: rounds may be decided, and what was under way may be lost. */
    void view() {
        said.clear();
        answered.clear();
        votes.view();
        fewerVote();
    }

    /** Who was waited for is gone, or too slow: rounds may be decided. */
    void fewerVote() {
        final Iterable<Long> open = votes.open();
        votes.evaluate(node.state.members(), node.config.votePolicy());
        open.forEach(this::decide);
        released();
    }

    /** More is released: whatever is voted on below that was a success here. */
    void released() {
        if (node.saved != null) {
            node.saved.released(node.progress.released);
        }
        for (final long seqno : votes.open()) {
            final Own mine = own.get(seqno);
            if (mine != null) {
                say(seqno, mine.hash);
            } else if (node.progress.hasEnded(seqno)) {
                say(seqno, isCopied(seqno) ? Votes.ABSTAINS : Votes.SUCCESS);
            }
        }
        compareAwaited();
    }

    private void compareAwaited() {
        if (!awaited.isEmpty()) {
            for (final Map.Entry<Long, Long> decided : new LinkedHashMap<>(awaited).entrySet()) {
                if (node.progress.hasEnded(decided.getKey()) && awaited.remove(decided.getKey()) != null) {
                    compare(decided.getKey(), decided.getValue());
                }
            }
        }
    }

    /** An own vote was not sent. */
    void rejected(final Control control) {
        if (control instanceof Control.Vote v) {
            said.remove(v.seqno());
        } else if (control instanceof Control.VoteResult r) {
            answered.remove(r.seqno());
        }
    }

    /** Tells whether the application has the result of {@code seqno} from another member's. */
    private boolean isCopied(final long seqno) {
        return seqno <= node.progress.copiedThrough && !own.containsKey(seqno);
    }

    void clear() {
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
        if (node.lifecycle.primary && said.add(seqno)) {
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
        final Own mine = own.remove(seqno);
        if (mine == null && !node.progress.hasEnded(seqno)) {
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
        final long hash = mine != null ? mine.hash : copied != null ? copied : Votes.SUCCESS;
        if (hash == decision) {
            node.saved.agreed(seqno);
            return;
        }
        leave("Inconsistent by consensus on " + node.groupUuid + ":" + seqno + ": the group's result is " + describe(decision)
            + ", this node's " + describe(hash)
            + (hash == Votes.SUCCESS ? "" : " (" + (mine != null ? mine.error : "the result of the donor of its data") + ")"));
    }

    /** The group skips {@code seqno}. False: this node has another result, and must leave. */
    private boolean settlesSkip(final long seqno, final Own mine) {
        if (mine != null && mine.hash == Votes.SKIPS) {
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
        if (node.application == null || node.saved.isCorrupt()) {
            return; // a server that is gone asks for a snapshot; one that leaves already said why
        }
        LOG.error("Inconsistency detected: {}", why);
        node.saved.corrupt();
        node.stop(why);
    }
}
