// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.feed;

import io.carillon.wsrep.View;
import java.util.List;
import java.util.UUID;

/**
 * One step of a cluster's history. Each seqno begins with a {@link ViewChange} or a {@link WriteSet}, which is its head. The other records
 * follow the head of their seqno. Every member's log yields the same records in the same order, so a {@link FeedPosition} names a record.
 */
public sealed interface FeedRecord {
    /** The data of a write set is cut into records of exactly this length, and a shorter last one. */
    int PART_LENGTH = 256 << 10;

    long seqno();

    default boolean isHead() {
        return this instanceof ViewChange || this instanceof WriteSet;
    }

    /**
     * A primary view.
     *
     * @param view as a server gets it, with the own index -1.
     * @param forks the restarts of the view's lineage, the oldest first.
     */
    record ViewChange(View view, List<Fork> forks) implements FeedRecord {
        public ViewChange {
            forks = List.copyOf(forks);
        }

        @Override
        public long seqno() {
            return view.stateId().seqno();
        }

        public Branch branch() {
            return new Branch(view.stateId().uuid(), forks.isEmpty() ? Branch.NO_STAMP : forks.getLast().stamp());
        }
    }

    /** The branch with this stamp begins with the view {@code firstSeqno}. */
    record Fork(long stamp, long firstSeqno) {
    }

    /**
     * A write set. One that lost its certification, or that the servers skipped, does not commit, and has no names, annotation or data.
     *
     * @param origin the session of the server that sent it.
     * @param data the first {@link #PART_LENGTH} bytes of the data. {@link Part} records with the rest follow at once.
     */
    record WriteSet(long seqno, long dependsOn, int flags, boolean commits, UUID origin, long transaction, long connection, byte[] names,
        byte[] annotation, long dataLength, byte[] data) implements FeedRecord {
    }

    /** More data of the write set {@code seqno}. */
    record Part(long seqno, byte[] data, boolean isLast) implements FeedRecord {
    }

    /** At the time {@code clockMs}, in milliseconds since 1970, everything up to the seqno {@code stable} had been ordered. */
    record Mark(long seqno, long stable, long clockMs) implements FeedRecord {
    }

    /** The DDL statement {@code failedSeqno} failed in the cluster with the server's error number {@code error}. */
    record FailedDdl(long seqno, long failedSeqno, int error) implements FeedRecord {
    }

    /** A MySQL server has skipped the write set {@code skippedSeqno}, as the members had voted. */
    record Skipped(long seqno, long skippedSeqno) implements FeedRecord {
    }

    /** {@code carillon alter} has run this statement on all nodes without replicating it. */
    record Altered(long seqno, String database, String statement) implements FeedRecord {
    }
}
