// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.feed;

/**
 * Names a record of a branch.
 *
 * @param step 0 for the head of the seqno, and one more for each record that follows the head.
 */
public record FeedPosition(long seqno, int step) implements Comparable<FeedPosition> {
    /** Before the head of {@code seqno}, and after all records of earlier seqnos. */
    public static FeedPosition before(final long seqno) {
        return new FeedPosition(seqno, -1);
    }

    public static FeedPosition head(final long seqno) {
        return new FeedPosition(seqno, 0);
    }

    /** The position of {@code record}, which is the next one after this position. */
    public FeedPosition advance(final FeedRecord record) {
        return record.isHead() ? head(record.seqno()) : new FeedPosition(seqno, step + 1);
    }

    public boolean isBefore(final FeedPosition other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(final FeedPosition other) {
        return seqno != other.seqno ? Long.compare(seqno, other.seqno) : Integer.compare(step, other.step);
    }
}
