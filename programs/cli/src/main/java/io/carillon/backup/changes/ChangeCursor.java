// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.backup.feed.RecordReader;
import io.carillon.binlog.WriteSetEvents;
import io.carillon.wsrep.View;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads every record up to a seqno that is known to exist, and waits for those that the source does not yield yet. */
public final class ChangeCursor implements Closeable {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final RecordReader reader;
    private long reached;
    private @Nullable FeedRecord ahead;

    public ChangeCursor(final FeedSupply supply, final long first) throws IOException {
        reader = supply.read(first);
        reached = first - 1;
    }

    /** The next record that is no part of a write set's data; null after those of {@code last}. A later call may name a later seqno. */
    public @Nullable FeedRecord next(final long last) throws IOException {
        while (true) {
            final FeedRecord record = ahead != null ? ahead : reached < last ? await() : reader.next();
            if (record == null || record.seqno() > last) {
                ahead = record;
                if (reached < last) {
                    throw gap();
                }
                return null;
            }
            ahead = null;
            if (record.seqno() != (record.isHead() ? reached + 1 : reached)) {
                throw gap();
            }
            reached = record.seqno();
            if (!(record instanceof FeedRecord.Part)) {
                return record;
            }
        }
    }

    public View view() {
        return reader.view().view();
    }

    /** The events of the write set that {@link #next} has just returned. */
    public WriteSetEvents events(final FeedRecord.WriteSet writeSet) {
        return new WriteSetEvents(new Data(writeSet));
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }

    private FeedGapException gap() {
        return new FeedGapException("the records after seqno " + reached + " are missing");
    }

    private FeedRecord await() throws IOException {
        final long began = System.nanoTime();
        FeedRecord record = reader.next();
        while (record == null) {
            if (System.nanoTime() - began > PATIENCE.toNanos()) {
                throw new IOException("what follows seqno " + reached + " has not become readable within " + PATIENCE.toSeconds()
                    + " s. See in carillon status whether nodes lag");
            }
            try {
                Thread.sleep(PAUSE);
            } catch (final InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new IOException("the wait for the log was interrupted", interrupted);
            }
            record = reader.next();
        }
        return record;
    }

    private final class Data extends InputStream {
        private InputStream part;
        private long unfetched;

        Data(final FeedRecord.WriteSet writeSet) {
            part = new ByteArrayInputStream(writeSet.data());
            unfetched = writeSet.dataLength() - writeSet.data().length;
        }

        @Override
        public int read() throws IOException {
            return part().read();
        }

        @Override
        public int read(final byte[] bytes, final int offset, final int length) throws IOException {
            return part().read(bytes, offset, length);
        }

        private InputStream part() throws IOException {
            if (part.available() == 0 && unfetched > 0) {
                if (!(await() instanceof final FeedRecord.Part next)) {
                    throw gap();
                }
                part = new ByteArrayInputStream(next.data());
                unfetched -= next.data().length;
            }
            return part;
        }
    }
}
