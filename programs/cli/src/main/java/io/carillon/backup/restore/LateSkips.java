// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedRecord;
import java.io.IOException;

/** MySQL nodes that were away can make the cluster skip a write set after it was archived as committed. A restore must not keep it. */
final class LateSkips {
    private LateSkips() {
    }

    /** Throws if the restored data has the write set that the cluster has skipped. */
    static void requireLeftOut(final FeedRecord.Skipped skip, final RestoreState state, final ArchiveCursor.Source archive)
        throws IOException {
        final long seqno = skip.skippedSeqno();
        if (state.skipped.contains(seqno) || state.accepted.contains(seqno)) {
            return;
        }
        try (ArchiveCursor earlier = archive.at(seqno)) {
            if (earlier.next() instanceof final FeedRecord.WriteSet archived && archived.commits()) {
                throw new RestoreHalt("the cluster has skipped the write set at seqno " + seqno + " after it was archived. Add --skip "
                    + seqno + " to leave it out as the cluster did, or --accept " + seqno + " to keep it");
            }
        } catch (final FeedGapException unknown) {
            throw new RestoreHalt("the cluster has skipped the write set at seqno " + seqno + ", and the base may have it. Add --accept "
                + seqno + " to continue with that base");
        }
    }
}
