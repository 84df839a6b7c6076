// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.backup.feed.RecordReader;
import io.carillon.binlog.FramingEvents;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.View;
import io.carillon.wsrep.WriteSetFlags;
import java.io.IOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LogAndArchiveTest {
    private static final ChangeFilter ALL = new ChangeFilter(List.of(), List.of(), Long.MIN_VALUE, Long.MAX_VALUE, 0);

    /** Has a statement without an author at each seqno, in two parts. */
    private record Statements(long firstSeqno, long lastSeqno, boolean endsWithGap) implements FeedSupply {
        Statements(final long firstSeqno, final long lastSeqno) {
            this(firstSeqno, lastSeqno, false);
        }

        @Override
        public RecordReader read(final long first) {
            final UUID id = new UUID(1, 1);
            final byte[] event = FramingEvents.query("DROP TABLE t");
            final Iterator<FeedRecord> records = LongStream.rangeClosed(first, lastSeqno).boxed().<FeedRecord>flatMap(seqno -> Stream.of(
                new FeedRecord.WriteSet(seqno, 0, WriteSetFlags.ISOLATION, true, id, 0, 0, new byte[0], new byte[0], event.length,
                    Arrays.copyOf(event, 7)), new FeedRecord.Part(seqno, Arrays.copyOfRange(event, 7, event.length), true))).iterator();
            return new RecordReader() {
                @Override
                public FeedRecord.ViewChange view() {
                    return new FeedRecord.ViewChange(new View(new Gtid(id, 0), 1, View.Status.PRIMARY, -1, 1, List.of()), List.of());
                }

                @Override
                public @Nullable FeedRecord next() throws IOException {
                    if (endsWithGap && !records.hasNext()) {
                        throw new FeedGapException("a piece is missing");
                    }
                    return records.hasNext() ? records.next() : null;
                }

                @Override
                public void close() {
                    // Nothing is open.
                }
            };
        }
    }

    @Test
    void readsEachSeqnoOnceWhetherOrNotTheArchiveOverlapsTheLog() throws IOException {
        for (final long archived : List.of(4L, 7L)) {
            try (ChangeCursor cursor = new ChangeCursor(new LogAndArchive(new Statements(5, 9), _ -> new Statements(1, archived)), 2)) {
                for (long seqno = 2; seqno <= 9; seqno++) {
                    assertEquals(seqno, Objects.requireNonNull(cursor.next(seqno)).seqno());
                    assertNull(cursor.next(seqno));
                }
            }
        }
    }

    @Test
    void readsNothingAcrossAGap() {
        assertThrows(FeedGapException.class, () -> new LogAndArchive(new Statements(5, 9), _ -> new Statements(1, 3)).read(2));
    }

    @Test
    void searchGoesBackThroughLogAndArchive() throws IOException {
        final FeedSupply both = new LogAndArchive(new Statements(100, 1200), _ -> new Statements(1, 150));
        final List<LoggedChange> entries = new LogSearch(both, ALL).newest(1150, 1200).entries();
        assertEquals(LongStream.rangeClosed(51, 1200).boxed().toList(), entries.stream().map(LoggedChange::seqno).toList());
        assertEquals(List.of("DROP TABLE t"), entries.getFirst().statements());
    }

    @Test
    void outcomeOfDdlBeforeAGapIsUnknown() throws IOException {
        assertEquals("", new LogSearch(new Statements(1, 9), ALL).at(List.of(2L), 9).entries().getFirst().note());
        assertEquals("It is unknown whether the statement has succeeded: a piece is missing",
            new LogSearch(new Statements(1, 5, true), ALL).at(List.of(2L), 9).entries().getFirst().note());
    }

    @Test
    void storeThatIsAwayHidesNothingOfTheLog() throws IOException {
        final LogSearch search = new LogSearch(new LogAndArchive(new Statements(5, 9), _ -> {
            throw new IOException("away");
        }), ALL);
        assertEquals("", search.newest(5, 9).problem());
        assertEquals("away", search.newest(6, 9).problem());
        assertEquals(5, search.newest(6, 9).entries().size());
    }
}
