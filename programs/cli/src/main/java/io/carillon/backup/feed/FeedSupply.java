// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.feed;

import java.io.IOException;

/** Where records can be read: a node's log, or one line of branches in an archive. */
public interface FeedSupply {
    /** The first seqno from which everything up to {@link #lastSeqno} can be read. */
    long firstSeqno() throws IOException;

    /** The last seqno that can be read whole. */
    long lastSeqno() throws IOException;

    /** Opens a reader whose first record is the head of {@code seqno}. Throws {@link FeedGapException} if that is not here. */
    RecordReader read(long seqno) throws IOException;
}
