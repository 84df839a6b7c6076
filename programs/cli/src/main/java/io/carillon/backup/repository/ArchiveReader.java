// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.feed.Branch;
import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedPosition;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.RecordReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads a timeline. At its end each call of {@link #next} asks the place for more, and follows the cluster into the branch of a restart.
 * After a failure of the store, a later call continues at the same record.
 */
public final class ArchiveReader implements RecordReader {
    private final Repository repository;
    private final ReadAhead ahead;
    private final Deque<Piece> planned = new ArrayDeque<>();
    private final Set<Branch> branchesAtStart;
    private Set<Branch> branchesSeen = Set.of();
    private long branchesSeenNs;
    private Timeline timeline;
    private FeedPosition position;
    private FeedPosition plannedEnd;
    private FeedPosition limit = Timeline.NO_LIMIT;
    private @Nullable PieceContent content;
    private @Nullable FeedRecord first;
    private long bytesRead;

    ArchiveReader(final Timeline timeline, final FeedPosition after) throws IOException {
        this.timeline = timeline;
        repository = timeline.repository();
        ahead = new ReadAhead(repository);
        position = after;
        plannedEnd = after;
        branchesAtStart = Set.copyOf(repository.folders());
        first = nextInTimeline();
        if (first == null) {
            throw new FeedGapException("the archive in " + repository + " ends before seqno " + after.seqno());
        }
    }

    @Override
    public FeedRecord.ViewChange view() {
        return Objects.requireNonNull(content).view();
    }

    /** The stored bytes of the pieces that it has begun to read. */
    public long bytesRead() {
        return bytesRead;
    }

    @Override
    public @Nullable FeedRecord next() throws IOException {
        final FeedRecord record = nextInTimeline();
        return record == null && followRestart() ? nextInTimeline() : record;
    }

    /** As {@link #next}, but it ends with its own branch. */
    public @Nullable FeedRecord nextInTimeline() throws IOException {
        if (first != null) {
            final FeedRecord record = first;
            first = null;
            return record;
        }
        do {
            final FeedRecord record = content == null ? null : content.next(limit);
            if (record != null) {
                position = position.advance(record);
                return record;
            }
        } while (openPiece());
        return null;
    }

    private boolean openPiece() throws IOException {
        if (planned.isEmpty() && !plan()) {
            return false;
        }
        final Iterator<Piece> coming = planned.iterator();
        boolean hasRoom = content != null; // many readers want only their first piece
        while (hasRoom && coming.hasNext()) {
            final Piece piece = coming.next();
            hasRoom = ahead.request(piece.name(), piece.length());
        }
        final Piece piece = planned.getFirst();
        final PieceContent opened = new PieceContent(piece, ahead.take(piece.name()));
        opened.skipThrough(position);
        // Two sides of a split have the same records for as long as they have the same view.
        if (content != null && opened.view().seqno() <= position.seqno() && !opened.view().equals(content.view())) {
            throw new FeedGapException("the piece " + piece.name() + " is of the other side of a fork, and does not continue seqno "
                + position.seqno());
        }
        planned.removeFirst();
        content = opened;
        limit = timeline.stageOf(piece.branch()).orElseThrow().limit();
        bytesRead += piece.length();
        return true;
    }

    /** Chooses the next pieces of one stage. */
    private boolean plan() throws IOException {
        final Timeline.Stage stage = timeline.stageAfter(plannedEnd);
        List<Piece> page = Piece.listBeyond(repository.place(), stage.branch(), plannedEnd);
        if (!page.isEmpty() && plannedEnd.isBefore(page.getFirst().after())) {
            // The listing of a directory can miss a file that is added meanwhile, and still show a later one.
            page = Piece.listBeyond(repository.place(), stage.branch(), plannedEnd);
        }
        for (final Piece piece : page) {
            if (!plannedEnd.isBefore(piece.after()) && plannedEnd.isBefore(stage.cut(piece).last())) {
                planned.add(piece);
                plannedEnd = stage.cut(piece).last();
            }
        }
        if (planned.isEmpty() && (!page.isEmpty() || (!stage.branch().equals(timeline.branch())
            && timeline.chains().stream().anyMatch(chain -> plannedEnd.isBefore(chain.last()))))) {
            throw new FeedGapException("the archive in " + repository + " has a gap: the piece that continues at seqno "
                + position.seqno() + " is missing");
        }
        return !planned.isEmpty();
    }

    private boolean followRestart() throws IOException {
        final Set<Branch> relatives = repository.folders().stream().filter(other -> other.history().equals(timeline.branch().history())
            && timeline.stageOf(other).isEmpty()).collect(Collectors.toSet());
        if (relatives.isEmpty() || (relatives.equals(branchesSeen)
            && System.nanoTime() - branchesSeenNs < TimeUnit.MILLISECONDS.toNanos(Timeline.SILENCE_MS))) {
            return false;
        }
        final List<Branch> withPieces = repository.branches();
        timeline.refresh();
        final List<Timeline> successors = new ArrayList<>();
        for (final Timeline other : repository.timelines()) {
            if (!relatives.contains(other.branch())) {
                continue;
            }
            if (other.continues(timeline)) {
                successors.add(other);
            } else if (!branchesAtStart.contains(other.branch()) || other.lastTimeMs() > timeline.lastTimeMs() + Timeline.SILENCE_MS) {
                throw new FeedGapException(!other.problem().isEmpty() ? other.problem() : "the cluster continues in the branch "
                    + other.branch() + ", whose fork is before seqno " + position.seqno() + " of the branch " + timeline.branch());
            }
        }
        if (successors.size() > 1) {
            throw new FeedGapException("the archive has a fork after seqno " + position.seqno() + ", with the branches "
                + successors.stream().map(Timeline::branch).toList());
        }
        branchesSeen = relatives.stream().filter(withPieces::contains).collect(Collectors.toSet());
        branchesSeenNs = System.nanoTime();
        if (!successors.isEmpty()) {
            timeline = successors.getFirst();
        }
        return !successors.isEmpty();
    }

    @Override
    public void close() {
        ahead.clear();
    }
}
