// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.certification.WriteSetBuilder;
import io.carillon.replicator.delivery.Delivery;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.WriteSetFlags;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves an import out of the certification's windows with write sets that have no effect, so that the log can drop it
 * (docs/internals/log.md, "Padding"). For every member and release that is like any other load, so no rule of certification changes.
 */
final class Padding {
    private static final Logger LOG = LoggerFactory.getLogger(Padding.class);
    /** A client's commit waits behind so many at most. */
    private static final int BURST = 64;
    /** What was sent and has not come by then was refused. */
    private static final long PATIENCE_NS = 1_000_000_000L;
    /** A server's binary log and the node's log grow by less than this. */
    private static final long ROOM_BYTES = 8 << 20;

    private final ReplicatorContext node;
    private final Delivery delivery;
    private final WriteSetSender sender;
    /** It has seen what comes after it, which no certifier lets pass. */
    private final WriteSetBuilder nothing = new WriteSetBuilder().begin(WriteSetFlags.TRX_START | WriteSetFlags.TRX_END)
        .lastSeen(Long.MAX_VALUE);
    private long goal = -1;
    private long sentUpTo;
    private long sentNs;

    Padding(final ReplicatorContext node, final Delivery delivery, final WriteSetSender sender) {
        this.node = node;
        this.delivery = delivery;
        this.sender = sender;
    }

    /** The log would drop all up to {@code seqno}, if certification did not need it; -1: nothing. */
    void aimBehind(final long seqno) {
        // The verdicts in the file may be a quarter of a window old, and fragments follow the seqno.
        final long wanted = seqno < 0 || !node.room.spares(ROOM_BYTES) ? -1 : seqno + node.config.logReach() + quarterWindow() + 1;
        if (wanted > node.progress.stableSeqno && goal <= node.progress.stableSeqno) {
            LOG.info("The log gives back the room of the write sets up to seqno {}. Empty write sets take the seqnos up to {} for that",
                seqno, wanted);
        }
        goal = wanted;
    }

    /** Sends the next few, if the server has passed the last ones. */
    void send() {
        final long stable = node.progress.stableSeqno;
        if (stable >= goal || !node.isActive() || !sender.isFree()) {
            return;
        }
        final boolean isBehind = node.progress.released < sentUpTo
            && (node.progress.released < stable || node.now() - sentNs < PATIENCE_NS);
        // A slow member's transactions, and one that is still being sent, would fail if the window left them behind.
        final long oldest = Math.min(node.state.releasedByAll(stable), delivery.fragmentsOpenSince());
        if (isBehind || stable - oldest > quarterWindow()) {
            return;
        }
        final int count = (int) Math.min(Math.min(BURST, quarterWindow()), goal - stable);
        sentUpTo = stable + count;
        sentNs = node.now();
        final int length = nothing.build();
        for (int sent = 0; sent < count; sent++) {
            sender.submit(SubmissionQueue.NOBODY, nothing.buffer(), 0, length);
        }
    }

    private int quarterWindow() {
        return node.config.certifier().window() / 4;
    }
}
