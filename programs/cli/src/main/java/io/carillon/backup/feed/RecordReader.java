// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.feed;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads records in their order, beginning with the head of the seqno for which it was opened. For one thread. */
public interface RecordReader extends Closeable {
    /** The view that is in force at the last record that was read; before the first record, the view in force at that record. */
    FeedRecord.ViewChange view();

    /**
     * The next record, or null if there is none yet. A later call may find more. A record that was returned is final.
     *
     * @throws FeedGapException if the source has later records, but lacks the next one.
     */
    @Nullable FeedRecord next() throws IOException;
}
