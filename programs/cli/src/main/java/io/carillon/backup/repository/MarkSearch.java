// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.feed.FeedPosition;
import io.carillon.backup.feed.FeedRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the marks that stand for a time. There are several if the cluster's clock was set back over that time. */
final class MarkSearch {
    private final long timeMs;
    private final List<FeedPosition> starts = new ArrayList<>();
    private @Nullable Piece previous;

    private MarkSearch(final long timeMs) {
        this.timeMs = timeMs;
    }

    /** Each mark that is not later than {@code timeMs}, and is followed by a later one. */
    static List<FeedRecord.Mark> find(final Timeline timeline, final long timeMs) throws IOException {
        final List<FeedRecord.Mark> marks = new ArrayList<>();
        for (final Chain chain : timeline.chains()) {
            final MarkSearch search = new MarkSearch(timeMs);
            timeline.forEachPiece(chain.after(), piece -> search.visit(chain, piece));
            if (search.previous != null && search.previous.timeMs() == timeMs) {
                search.starts.add(search.previous.after());
            }
            for (final FeedPosition start : search.starts) {
                search.read(timeline, chain, start).ifPresent(marks::add);
            }
        }
        return marks;
    }

    private void visit(final Chain chain, final Piece piece) {
        if (piece.timeMs() > 0 && !chain.last().isBefore(piece.last())) {
            if (piece.timeMs() > timeMs && (previous == null || previous.timeMs() <= timeMs)) {
                starts.add(previous == null ? chain.after() : previous.after());
            }
            previous = piece;
        }
    }

    private Optional<FeedRecord.Mark> read(final Timeline timeline, final Chain chain, final FeedPosition start) throws IOException {
        FeedRecord.Mark found = null;
        try (ArchiveReader reader = new ArchiveReader(timeline, start)) {
            for (FeedPosition position = start; position.isBefore(chain.last());) {
                final FeedRecord record = reader.nextInTimeline();
                if (record == null) {
                    break;
                }
                position = position.advance(record);
                if (record instanceof FeedRecord.Mark mark && mark.clockMs() <= timeMs) {
                    found = mark;
                } else if (record instanceof FeedRecord.Mark && (found != null || start.equals(chain.after()))) {
                    break;
                }
            }
        }
        return Optional.ofNullable(found);
    }
}
