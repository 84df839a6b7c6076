// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.backup.feed.RecordReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A node's log, with the archive before it. The archive is opened only for what the log lacks, since its store may be slow or away. */
public final class LogAndArchive implements FeedSupply {
    /** Opens the archive. */
    public interface Archives {
        /** What is archived of the cluster that has this view; null if it has no archive. */
        @Nullable FeedSupply of(FeedRecord.ViewChange view) throws IOException;
    }

    private final FeedSupply log;
    private final Archives archives;
    private final long firstOfLog;
    private boolean hasLookedForArchive;
    private @Nullable FeedSupply archive;

    public LogAndArchive(final FeedSupply log, final Archives archives) throws IOException {
        this.log = log;
        this.archives = archives;
        firstOfLog = log.firstSeqno();
    }

    /** The earliest seqno from {@code wanted} on to which a search back from {@code reached} should go in one step. */
    static long stepBack(final FeedSupply supply, final long reached, final long wanted) throws IOException {
        return Math.max(wanted,
            supply instanceof final LogAndArchive both && reached > both.firstOfLog ? both.firstOfLog : supply.firstSeqno());
    }

    @Override
    public long firstSeqno() throws IOException {
        final FeedSupply older = archive();
        return older == null ? firstOfLog : older.firstSeqno();
    }

    @Override
    public long lastSeqno() throws IOException {
        return log.lastSeqno();
    }

    @Override
    public RecordReader read(final long seqno) throws IOException {
        if (seqno >= firstOfLog) {
            return log.read(seqno);
        }
        final FeedSupply older = archive();
        if (older == null || seqno < older.firstSeqno()) {
            throw new FeedGapException("seqno " + seqno + " is too old: the node's log "
                + (older == null ? "begins" : "and the archive begin")
                + " with seqno " + firstSeqno());
        }
        return new JoinedReader(older.read(seqno), seqno - 1);
    }

    /** Null unless the archive has older records than the log, and no gap lies between the two. */
    private @Nullable FeedSupply archive() throws IOException {
        if (!hasLookedForArchive && firstOfLog > 1 && firstOfLog <= log.lastSeqno()) {
            try (RecordReader reader = log.read(firstOfLog)) {
                final FeedSupply found = archives.of(reader.view());
                archive = found != null && found.firstSeqno() < firstOfLog && found.lastSeqno() >= firstOfLog - 1 ? found : null;
            }
            hasLookedForArchive = true;
        }
        return archive;
    }

    private final class JoinedReader implements RecordReader {
        private RecordReader reader;
        private long reached;

        JoinedReader(final RecordReader ofArchive, final long reached) {
            reader = ofArchive;
            this.reached = reached;
        }

        @Override
        public FeedRecord.ViewChange view() {
            return reader.view();
        }

        @Override
        public @Nullable FeedRecord next() throws IOException {
            final FeedRecord record = reader.next();
            if (reached == firstOfLog - 1 && (record == null || record.isHead())) {
                reader.close();
                reader = log.read(firstOfLog);
                reached = firstOfLog;
                return reader.next();
            }
            reached = record == null ? reached : record.seqno();
            return record;
        }

        @Override
        public void close() throws IOException {
            reader.close();
        }
    }
}
