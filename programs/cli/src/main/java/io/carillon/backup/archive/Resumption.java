// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.archive;

import io.carillon.backup.feed.FeedPosition;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.backup.feed.RecordReader;
import io.carillon.backup.place.UnreadableObjectException;
import io.carillon.backup.repository.Chain;
import io.carillon.backup.repository.Timeline;
import java.io.IOException;

/**
 * Where a node's log continues an archive.
 *
 * @param after the archive needs the records after this position. It is {@link FeedPosition#before} a seqno if the archive begins anew.
 */
record Resumption(FeedPosition after) {
    /** The server may lag behind its log, and a base is of no use unless the archive has the base's seqno. */
    private static final long SEQNOS_BEFORE_THE_END = 4096;

    boolean continues() {
        return after.step() >= 0;
    }

    /** {@code hasOwnPieces} is false while the timeline consists only of the ancestors of its branch. */
    static Resumption find(final Timeline timeline, final boolean hasOwnPieces, final FeedSupply log) throws IOException {
        final long logFirst = log.firstSeqno();
        if (!timeline.chains().isEmpty()) {
            final Chain chain = timeline.chains().getLast();
            final long lowest = Math.max(logFirst, chain.firstSeqno());
            final FeedPosition end = hasOwnPieces ? chain.last() : FeedPosition.head(lastCommon(timeline, log, lowest, chain.lastSeqno()));
            if (end.seqno() >= lowest) {
                return new Resumption(end);
            }
        }
        return new Resumption(FeedPosition.before(Math.max(logFirst, log.lastSeqno() - SEQNOS_BEFORE_THE_END)));
    }

    /**
     * A forced bootstrap keeps entries that the other side of the split may have replaced, so the two can differ even before the fork.
     * They agree at each seqno at which they have the same view. The result is below {@code lowest} if no such seqno is known.
     */
    private static long lastCommon(final Timeline timeline, final FeedSupply log, final long lowest, final long highest)
        throws IOException {
        long seqno = highest;
        while (seqno >= lowest) {
            try (RecordReader archived = timeline.read(seqno); RecordReader logged = log.read(seqno)) {
                if (archived.view().equals(logged.view())) {
                    return seqno;
                }
                seqno = Math.max(archived.view().seqno(), logged.view().seqno()) - 1;
            } catch (final UnreadableObjectException ancestorIsOfNoUse) {
                return -1;
            }
        }
        return seqno;
    }
}
