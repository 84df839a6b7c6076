// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.feed.FeedPosition;
import io.carillon.backup.feed.FeedRecord;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the records of one piece, and checks that they are what its name says. */
final class PieceContent {
    private final Piece piece;
    private final ByteBuffer content;
    private final List<FeedRecord.Fork> forks;
    private FeedRecord.ViewChange view;
    private FeedPosition position;
    private @Nullable FeedRecord upcoming;

    PieceContent(final Piece piece, final byte[] bytes) throws IOException {
        this.piece = piece;
        content = ByteBuffer.wrap(bytes);
        position = piece.after();
        try {
            forks = RecordCodec.readForks(content);
            view = (FeedRecord.ViewChange) RecordCodec.read(content);
        } catch (final BufferUnderflowException | IllegalArgumentException | ClassCastException e) {
            throw Envelope.damaged(piece.name(), "it does not begin with a view");
        }
    }

    /** The lineage of the piece's branch. */
    List<FeedRecord.Fork> forks() {
        return forks;
    }

    /** The view in force at the last record that was read. */
    FeedRecord.ViewChange view() {
        return view;
    }

    /** The next record, or null if there is none up to {@code limit}. */
    @Nullable FeedRecord next(final FeedPosition limit) throws IOException {
        if (upcoming == null && position.isBefore(piece.last())) {
            upcoming = decode();
        }
        final FeedRecord record = upcoming;
        if (record == null || limit.isBefore(position.advance(record))) {
            return null;
        }
        upcoming = null;
        position = position.advance(record);
        if (record instanceof FeedRecord.ViewChange change) {
            view = change;
        }
        return record;
    }

    void skipThrough(final FeedPosition limit) throws IOException {
        FeedRecord skipped = next(limit);
        while (skipped != null) {
            skipped = next(limit);
        }
    }

    private FeedRecord decode() throws IOException {
        try {
            final FeedRecord record = RecordCodec.read(content);
            if (record.seqno() != position.seqno() + (record.isHead() && position.step() >= 0 ? 1 : 0)) {
                throw Envelope.damaged(piece.name(), "seqno " + record.seqno() + " follows seqno " + position.seqno());
            }
            return record;
        } catch (final BufferUnderflowException | IllegalArgumentException e) {
            throw Envelope.damaged(piece.name(), "a record after seqno " + position.seqno() + " cannot be read");
        }
    }
}
