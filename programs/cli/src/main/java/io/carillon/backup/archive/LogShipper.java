// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.archive;

import io.carillon.backup.feed.FeedPosition;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.backup.feed.RecordReader;
import io.carillon.backup.repository.Piece;
import io.carillon.backup.repository.PieceWriter;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.Timeline;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Copies a node's log into the pieces of the branch in which that node is. After any failure a new one takes over. For one thread. */
final class LogShipper implements Closeable {
    private static final long PIECE_NS = TimeUnit.SECONDS.toNanos(5);
    /** A lone commit waits this long for its mark, so that both are in one piece. */
    private static final long GATHER_NS = TimeUnit.MILLISECONDS.toNanos(1500);
    private static final long RECHECK_NS = TimeUnit.SECONDS.toNanos(30);

    /** What a call of {@link #ship} has found. */
    enum Outcome {
        /** The log has nothing more for now. */
        IDLE,
        /** A piece was full, and more records wait. */
        BUSY,
        /** The cluster has begun another branch. */
        OUTDATED
    }

    private final FeedRecord.ViewChange current;
    private final Timeline timeline;
    private final Resumption resumption;
    private final RecordReader reader;
    private final PieceWriter writer;
    private FeedPosition position;
    private @Nullable Piece lastPiece;
    private long stored;
    private long archivedMs;
    private long storeAtNs;
    private long recheckAtNs;

    private LogShipper(final FeedRecord.ViewChange current, final Timeline timeline, final Resumption resumption, final RecordReader reader,
        final long nowNs) {
        this.current = current;
        this.timeline = timeline;
        this.resumption = resumption;
        this.reader = reader;
        writer = new PieceWriter(timeline, resumption.after(), reader.view());
        position = FeedPosition.before(resumption.after().seqno());
        stored = resumption.continues() ? Math.min(endAtStart(), resumption.after().seqno()) : -1;
        archivedMs = timeline.lastTimeMs();
        storeAtNs = nowNs;
        recheckAtNs = nowNs + RECHECK_NS;
    }

    /** Returns null while the log has not reached the archive's end. */
    static @Nullable LogShipper open(final Repository repository, final FeedSupply log, final long nowNs) throws IOException {
        final long last = log.lastSeqno();
        if (last < log.firstSeqno()) {
            return null;
        }
        final FeedRecord.ViewChange current;
        try (RecordReader end = log.read(last)) {
            current = end.view();
        }
        final boolean hasOwnPieces = repository.branches().contains(current.branch());
        final Timeline timeline = repository.timeline(current);
        final Resumption resumption = Resumption.find(timeline, hasOwnPieces, log);
        return resumption.after().seqno() > log.lastSeqno() ? null
            : new LogShipper(current, timeline, resumption, log.read(resumption.after().seqno()), nowNs);
    }

    /** Reads what the log has, and stores a piece if that is full or due. */
    Outcome ship(final long nowNs) throws IOException {
        if (nowNs - recheckAtNs >= 0) {
            requireLastPiece(nowNs);
        }
        for (FeedRecord record = reader.next(); record != null; record = reader.next()) {
            if (record instanceof FeedRecord.ViewChange view && view.seqno() > current.seqno() && !view.branch().equals(current.branch())) {
                return Outcome.OUTDATED;
            }
            position = position.advance(record);
            if (resumption.after().isBefore(position) && add(record, nowNs)) {
                return Outcome.BUSY;
            }
        }
        if (nowNs - storeAtNs >= 0) {
            flush(nowNs);
        }
        return Outcome.IDLE;
    }

    /** Returns whether it had to store a full piece first. */
    private boolean add(final FeedRecord record, final long nowNs) throws IOException {
        if (writer.isEmpty() && lastPiece != null && storeAtNs - nowNs < GATHER_NS) {
            storeAtNs = nowNs + GATHER_NS;
        }
        boolean wasFull = false;
        while (!writer.add(record)) {
            flush(nowNs);
            wasFull = true;
        }
        return wasFull;
    }

    /** Stores what has been read. */
    void flush(final long nowNs) throws IOException {
        if (!writer.isEmpty()) {
            requireLastPiece(nowNs);
            lastPiece = writer.store();
            stored = lastPiece.lastSeqno();
            archivedMs = lastPiece.timeMs() == 0 ? archivedMs : lastPiece.timeMs();
            storeAtNs = nowNs + PIECE_NS;
        }
    }

    /** A new piece in an emptied place would hide the loss from the next shipper, which reports it and stores the log again. */
    private void requireLastPiece(final long nowNs) throws IOException {
        recheckAtNs = nowNs + RECHECK_NS;
        if (lastPiece != null && !timeline.has(lastPiece)) {
            throw new IOException("the piece " + lastPiece.name() + " has vanished from the place");
        }
    }

    /** A view of the branch that it writes. */
    FeedRecord.ViewChange current() {
        return current;
    }

    /** The last seqno that the place had when this shipper began, or -1. */
    long endAtStart() {
        return timeline.chains().isEmpty() ? -1 : timeline.chains().getLast().lastSeqno();
    }

    /** The last seqno that is whole in the place, or -1. */
    long stored() {
        return stored;
    }

    long archivedMs() {
        return archivedMs;
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
