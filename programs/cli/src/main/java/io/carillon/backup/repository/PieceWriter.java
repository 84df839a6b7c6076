// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.feed.Branch;
import io.carillon.backup.feed.FeedPosition;
import io.carillon.backup.feed.FeedRecord;
import java.io.IOException;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.util.List;

/** Collects consecutive records, and stores them as the pieces of one branch. For one thread. */
public final class PieceWriter {
    private final Repository repository;
    private final Branch branch;
    private final List<FeedRecord.Fork> forks;
    private final ByteBuffer content = ByteBuffer.allocate(Envelope.CONTENT_LENGTH_MAX);
    private FeedRecord.ViewChange view;
    private FeedPosition stored;
    private FeedPosition position;
    private boolean isWhole;
    private long timeMs;

    /** The first record will be the one that follows {@code after}, where {@code view} is in force. */
    public PieceWriter(final Timeline timeline, final FeedPosition after, final FeedRecord.ViewChange view) {
        repository = timeline.repository();
        branch = timeline.branch();
        forks = timeline.forks();
        this.view = view;
        stored = after;
        position = after;
    }

    public boolean isEmpty() {
        return position.equals(stored);
    }

    /** Returns false if the piece is full, and must be stored first. */
    public boolean add(final FeedRecord record) throws IOException {
        if (isEmpty()) {
            RecordCodec.writeForks(forks, content.clear());
            RecordCodec.write(view, content);
            timeMs = 0;
        }
        final int start = content.position();
        try {
            RecordCodec.write(record, content);
        } catch (final BufferOverflowException full) {
            content.position(start);
            if (isEmpty()) {
                throw new IOException("a record of seqno " + record.seqno() + " is larger than a piece", full);
            }
            return false;
        }
        position = position.advance(record);
        isWhole = switch (record) {
            case FeedRecord.WriteSet set -> set.data().length >= set.dataLength();
            case FeedRecord.Part part -> part.isLast();
            default -> true;
        };
        if (record instanceof FeedRecord.ViewChange change) {
            view = change;
        } else if (record instanceof FeedRecord.Mark mark) {
            timeMs = mark.clockMs();
        }
        return true;
    }

    /** Stores the records that were added, of which there must be one. After a failure it may be called again. */
    public Piece store() throws IOException {
        final String name = new Piece(branch, stored, position, isWhole, timeMs, 0).name();
        final Piece piece = new Piece(branch, stored, position, isWhole, timeMs, repository.put(name, content.array(), content.position()));
        stored = position;
        return piece;
    }
}
