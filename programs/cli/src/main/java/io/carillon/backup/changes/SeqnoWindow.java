// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import io.carillon.backup.feed.FeedSupply;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Records can be read only forwards. A search for the newest ones reads windows that go back, each twice as long as the one before. */
public record SeqnoWindow(long first, long last) {
    private static final long SHORTEST = 1024;

    /** The empty window after {@code seqno}, from which a search goes back. */
    public static SeqnoWindow after(final long seqno) {
        return new SeqnoWindow(seqno + 1, seqno);
    }

    /** Null if the supply has nothing earlier. */
    public @Nullable SeqnoWindow earlier(final FeedSupply supply) throws IOException {
        final long from = LogAndArchive.stepBack(supply, first, first - Math.max(SHORTEST, 2 * (last - first + 1)));
        return from < first ? new SeqnoWindow(from, first - 1) : null;
    }
}
