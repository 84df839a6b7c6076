// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.base.StepProgress;
import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.RecordReader;
import io.carillon.backup.place.UnreadableObjectException;
import io.carillon.backup.repository.ArchiveReader;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the archive without blocking the restore's thread in a store that hangs. A standby's cursor also outlasts an absent store. */
final class ArchiveCursor implements Closeable {
    private static final int BATCH_BYTES = 1 << 20;
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(1);
    private static final int FAILURES_PER_REPORT = 60;

    /**
     * Makes cursors.
     *
     * @param follows whether they wait for the store, and go on into the branch of a restarted cluster.
     */
    record Source(Opener opener, boolean follows, Pulse pulse, StepProgress progress) {
        ArchiveCursor at(final long seqno) {
            return new ArchiveCursor(this, seqno);
        }

        /** Waits until the store is to be asked again. */
        void idle() throws IOException {
            for (long left = RETRY_PERIOD.dividedBy(Pulse.PERIOD); left > 0; left--) {
                pulse.beat();
                Pulse.pause();
            }
        }
    }

    /** Opens a reader whose first record is the head of a seqno. */
    interface Opener {
        RecordReader read(long seqno) throws IOException;
    }

    /** The records before a failure are good, and may be all that the restore needs. */
    private record Batch(List<FeedRecord> records, @Nullable IOException failure) {
    }

    private final Source source;
    private final long firstSeqno;
    private final Deque<FeedRecord> records = new ArrayDeque<>();
    private @Nullable RecordReader reader;
    private FeedRecord.@Nullable ViewChange firstView;
    private @Nullable IOException failure;
    private boolean isReading;
    private long failures;
    private long bytesRead;

    private ArchiveCursor(final Source source, final long firstSeqno) {
        this.source = source;
        this.firstSeqno = firstSeqno;
    }

    /** The view in force at the first seqno. */
    FeedRecord.ViewChange firstView() throws IOException {
        peek();
        return Objects.requireNonNull(firstView);
    }

    /** The stored bytes of the pieces that it has begun to read. */
    long bytesRead() {
        return bytesRead;
    }

    /** The next record, or null if the archive has none yet. */
    @Nullable FeedRecord peek() throws IOException {
        while (records.isEmpty()) {
            if (failure != null) {
                outlast(failure);
            }
            isReading = true;
            final Batch batch = source.pulse().during(this::read);
            isReading = false;
            bytesRead = reader instanceof final ArchiveReader archive ? archive.bytesRead() : 0;
            records.addAll(batch.records());
            failure = batch.failure();
            if (failure == null) {
                if (failures > 0) {
                    source.progress().say("The archive can be read again");
                }
                failures = 0;
                break;
            }
        }
        return records.peek();
    }

    @Nullable FeedRecord next() throws IOException {
        return peek() == null ? null : records.remove();
    }

    private void outlast(final IOException trouble) throws IOException {
        if (!source.follows() || trouble instanceof FeedGapException || trouble instanceof UnreadableObjectException) {
            throw trouble;
        }
        if (failures++ % FAILURES_PER_REPORT == 0) {
            source.progress().say("WARNING: the archive cannot be read, so the standby falls behind. It keeps trying: "
                + trouble.getMessage());
        }
        source.idle();
    }

    private Batch read() {
        final List<FeedRecord> read = new ArrayList<>();
        try {
            if (reader == null) {
                reader = source.opener().read(firstSeqno);
                firstView = reader.view();
            }
            for (int bytes = 0; bytes < BATCH_BYTES; bytes += RestoreFeed.weight(read.getLast())) {
                final FeedRecord record = !source.follows() && reader instanceof final ArchiveReader archive ? archive.nextInTimeline()
                    : reader.next();
                if (record == null) {
                    break;
                }
                read.add(record);
            }
            return new Batch(read, null);
        } catch (final IOException trouble) {
            return new Batch(read, trouble);
        }
    }

    /** A read that was given up still owns the reader. */
    @Override
    public void close() throws IOException {
        if (!isReading && reader != null) {
            reader.close();
        }
    }
}
