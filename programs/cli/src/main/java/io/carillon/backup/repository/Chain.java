// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.feed.FeedPosition;
import java.util.List;

/**
 * Pieces that follow each other without a gap.
 *
 * @param lastSeqno the last seqno that is complete.
 * @param timeMs of the last mark; 0 if there is none.
 */
public record Chain(FeedPosition after, FeedPosition last, long lastSeqno, long timeMs) {
    /** The first seqno whose head is in the chain. */
    public long firstSeqno() {
        return after.step() < 0 ? after.seqno() : after.seqno() + 1;
    }

    public boolean has(final long seqno) {
        return firstSeqno() <= seqno && seqno <= lastSeqno;
    }

    /** Tells whether the chain can bring the base to a consistent state. */
    public boolean serves(final BaseManifest base) {
        return has(base.facts().seqno()) && has(base.facts().consistentSeqno());
    }

    /** Adds a piece that ends no earlier than all {@code chains}. It may overlap several of them, and so close gaps. */
    static void extend(final List<Chain> chains, final Piece piece) {
        FeedPosition after = piece.after();
        long timeMs = piece.timeMs();
        while (!chains.isEmpty() && !chains.getLast().last.isBefore(after)) {
            final Chain joined = chains.removeLast();
            after = joined.after.isBefore(after) ? joined.after : after;
            timeMs = timeMs == 0 ? joined.timeMs : timeMs;
        }
        chains.add(new Chain(after, piece.last(), piece.lastSeqno(), timeMs));
    }
}
