// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.LogEntry;
import io.carillon.replicator.members.Votes;
import io.carillon.wsrep.ReplicationEngine;

/** Decides what follows from a result that the server reports for a write set: a failure, nothing, or a vote beside release 1.0.0. */
final class ServerResults {
    private final ReplicatorContext node;
    private final Membership membership;
    private final LogEntry entry = new LogEntry();

    ServerResults(final ReplicatorContext node, final Membership membership) {
        this.node = node;
        this.membership = membership;
    }

    /** See {@link ReplicationEngine#vote}. */
    void reported(final long seqno, final long result, final String text) {
        if (result == ReplicationEngine.RESULT_DIFFERS) {
            fail(seqno, text, false, true);
        } else if (result == Votes.ABSTAINS) {
            gaveUp(seqno, text);
        } else if (result == Votes.SKIPS) {
            cannotApply(seqno, "the server's log says why");
        } else if (node.ballot.isInUse()) {
            node.ballot.cast(seqno, result, text);
        } else if (result == Votes.SUCCESS) {
            confirm(seqno);
        } else if (isDdl(seqno)) {
            ddlFailed(seqno, text);
        } else {
            cannotApply(seqno, text);
        }
    }

    /** The server has not passed {@code seqno}. The last node with data keeps its position, because nobody could give it a snapshot. */
    private void gaveUp(final long seqno, final String reason) {
        final boolean isLast = node.isActive()
            && node.state.members().stream().allMatch(member -> !member.hasData() || member.id().equals(node.self()));
        if (isLast) {
            node.saved.doubt(seqno);
            node.saved.agreed(seqno);
        }
        fail(seqno, reason, isLast, true);
    }

    private void cannotApply(final long seqno, final String error) {
        fail(seqno, "write set " + seqno + " cannot be applied: " + error.replace("\0", "").strip(), false, false);
    }

    private void fail(final long seqno, final String reason, final boolean keepsPosition, final boolean hasStopped) {
        node.failures.fail(seqno, reason, keepsPosition, hasStopped);
        membership.serverFailed();
    }

    /** Nobody can outvote the origin any more. */
    private void confirm(final long seqno) {
        if (node.isActive()) {
            node.ddlOutcomes.ownDdl(seqno);
            node.application.onSuccessAgreed(seqno);
        }
    }

    /** A server reports such an error only if an operator has lowered {@code wsrep_ignore_apply_errors}. */
    private void ddlFailed(final long seqno, final String error) {
        node.saved.doubt(seqno);
        if (node.ddlOutcomes.serverReports()) {
            node.saved.agreed(seqno); // It compares its whole outcome itself.
            return;
        }
        node.ddlOutcomes.askForServer(seqno, outcome -> {
            if (outcome.isKnown() && !outcome.hasFailed()) {
                cannotApply(seqno, error);
            } else {
                node.saved.agreed(seqno);
            }
        });
    }

    private boolean isDdl(final long seqno) {
        final long index = node.log().indexOfSeqno(seqno);
        return index >= 0 && node.log().read(index, entry) && ReplicatorContext.isIsolated(entry);
    }
}
