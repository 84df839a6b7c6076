// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.backup.feed.Branch;
import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.RecordReader;
import io.carillon.certification.log.LogKey;
import io.carillon.certification.log.LogKeys;
import io.carillon.certification.log.VerdictJournal;
import io.carillon.replicator.members.Votes;
import io.carillon.replicator.message.Control;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeLogTest {
    private static final int PROTOCOL = Control.Archived.SINCE;

    private final WrittenLog node;

    NodeLogTest(@TempDir final Path directory) {
        node = new WrittenLog(directory);
        node.view(PROTOCOL);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static List<FeedRecord> drain(final RecordReader reader) throws IOException {
        final List<FeedRecord> records = new ArrayList<>();
        for (FeedRecord next = reader.next(); next != null; next = reader.next()) {
            records.add(next);
        }
        return records;
    }

    private List<FeedRecord> recordsFrom(final long seqno) throws IOException {
        try (RecordReader reader = node.reading().read(seqno)) {
            return drain(reader);
        }
    }

    private static List<String> brief(final List<FeedRecord> records) {
        return records.stream().map(each -> each.seqno() + " " + (each instanceof FeedRecord.WriteSet one
            ? (one.commits() ? "after " + one.dependsOn() + " " : "lost") + new String(one.data(), UTF_8)
            : each.getClass().getSimpleName())).toList();
    }

    /** Fills several segments, and several files of the journal. */
    private void fill() {
        for (int nth = 0; nth < 20; nth++) {
            node.writeSet("x".repeat(3000), 1);
            node.log().publish(node.log().endIndex());
        }
    }

    private static void flipByte(final Path file, final int position) throws IOException {
        final byte[] bytes = Files.readAllBytes(file);
        bytes[position] = (byte) ~bytes[position];
        Files.write(file, bytes);
    }

    @Test
    void everySeqnoHasAHeadAndLosersHaveNoData() throws IOException {
        node.writeSet("a", 1);
        node.writeSet("b", VerdictJournal.LOST);
        node.malformed();
        node.writeSet("c", 3);
        assertEquals(List.of("1 ViewChange", "2 after 1 a", "3 lost", "4 lost", "5 after 2 c"), brief(recordsFrom(1)));
    }

    @Test
    void notesFollowTheirHeadAndCountOnlyInViewsThatKnowThem() throws IOException {
        node.control(new Control.Position(1));
        node.control(new Control.DdlFailed(1, 1060));
        node.control(new Control.Altered("d", "ALTER TABLE t FORCE"));
        node.control(new Control.Archived(9, -1, 1, 1234));
        node.view(PROTOCOL - 1);
        node.control(new Control.DdlFailed(1, 1060));
        final List<FeedRecord> records = recordsFrom(1);
        assertEquals(List.of(new FeedRecord.FailedDdl(1, 1, 1060), new FeedRecord.Altered(1, "d", "ALTER TABLE t FORCE"),
            new FeedRecord.Mark(1, 1, 1234)), records.subList(1, records.size() - 1));
    }

    @Test
    void aReaderFollowsTheLogThroughNewFilesAndKeys() throws IOException {
        final List<LogKey> keys = new ArrayList<>();
        try (RecordReader reader = node.reading().read(1)) {
            assertEquals(1, drain(reader).size());
            for (int nth = 0; nth < 12; nth++) {
                if (nth % 4 == 3) {
                    keys.add(LogKey.random());
                    node.log().keys(new LogKeys(keys, true));
                }
                final long seqno = node.writeSet("row " + nth, 1);
                assertEquals(List.of(seqno + " after " + (seqno - 1) + " row " + nth), brief(drain(reader)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeWriteSetIsJoinedFromFragmentsBeforeTheReadersStart(final boolean isEncrypted) throws IOException {
        node.log().keys(new LogKeys(List.of(LogKey.random()), isEncrypted));
        final byte[] data = new byte[2 * FeedRecord.PART_LENGTH + 1];
        new Random(1).nextBytes(data);
        final long seqno = node.inFragments(1, data, 100_003, () -> node.inFragments(2, new byte[100], 70, () -> { }));
        final List<FeedRecord> records = recordsFrom(seqno);
        final FeedRecord.WriteSet head = (FeedRecord.WriteSet) records.getFirst();
        final FeedRecord.Part middle = (FeedRecord.Part) records.get(1);
        final FeedRecord.Part last = (FeedRecord.Part) records.getLast();
        assertEquals(List.of(WrittenLog.SESSION, 5L, 6L, WrittenLog.ANNOTATION, "\1\0d"),
            List.of(head.origin(), head.transaction(), head.connection(), new String(head.annotation(), UTF_8),
                new String(head.names(), UTF_8)));
        assertArrayEquals(data, ByteBuffer.allocate(data.length).put(head.data()).put(middle.data()).put(last.data()).array());
        assertTrue(last.isLast() && !middle.isLast() && last.data().length == 1);
    }

    @Test
    void theViewInForceOutlivesItsEntry() throws IOException {
        fill();
        final int journalFiles = node.files(".jnl").size();
        node.log().purgeBelow(node.log().endIndex());
        node.restart();
        assertTrue(node.files(".jnl").size() < journalFiles);
        final NodeLog log = node.reading();
        assertThrows(FeedGapException.class, () -> log.read(log.firstSeqno() - 1));
        try (RecordReader reader = log.read(node.writeSet("a", 1))) {
            assertEquals(1, reader.view().seqno());
            assertEquals(new Branch(WrittenLog.HISTORY, WrittenLog.STAMP), reader.view().branch());
        }
    }

    @Test
    void aPurgeUnderTheReaderIsAGap() throws IOException {
        try (RecordReader early = node.reading().read(1)) {
            fill();
            try (RecordReader late = node.reading().read(1)) {
                node.log().purgeBelow(node.log().endIndex());
                assertThrows(FeedGapException.class, () -> drain(early));
                assertThrows(FeedGapException.class, () -> drain(late));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReaderDoesNotContinueInAnotherHistory(final boolean isReset) throws IOException {
        node.writeSet("given up", 1);
        try (RecordReader reader = node.reading().read(1)) {
            drain(reader);
            if (isReset) {
                node.log().reset(1, 1, 1);
            } else {
                node.log().truncateAfter(1);
            }
            node.view(PROTOCOL);
            node.writeSet("a", 1);
            assertTrue(String.valueOf(assertThrows(IOException.class, reader::next)).contains("another history"));
        }
        assertEquals(List.of("2 ViewChange", "3 after 2 a"), brief(recordsFrom(2)));
    }

    @ParameterizedTest
    @ValueSource(strings = {".seg", ".jnl"})
    void damageIsAnErrorThatNamesTheFile(final String suffix) throws IOException {
        fill();
        final Path file = node.files(suffix).get(1);
        for (final int position : suffix.equals(".seg") ? List.of(20, 64, 72, 500) : List.of(0, 9, 36, 70)) {
            flipByte(file, position);
            assertTrue(String.valueOf(assertThrows(IOException.class, () -> recordsFrom(1))).contains("damaged in " + file));
            flipByte(file, position);
        }
    }

    @Test
    void aTornJournalEndsBeforeTheTear() throws IOException {
        fill();
        final Path torn = node.files(".jnl").reversed().get(1);
        flipByte(torn, 0);
        node.restart();
        assertTrue(node.files(".jnl").getLast().compareTo(torn) < 0);
        assertEquals(node.log().journal().lastSeqno(), recordsFrom(1).size());
    }

    @Test
    void afterADowngradeTheJournalKeepsOnlyWhatTheLogStillHas() throws IOException {
        fill();
        node.downgraded(this::fill);
        assertEquals(21, node.reading().lastSeqno());
        node.downgraded(() -> {
            node.log().truncateAfter(5);
            node.view(PROTOCOL);
            fill();
        });
        assertEquals(5, node.reading().lastSeqno());
        node.downgraded(() -> node.log().purgeBelow(node.log().endIndex()));
        assertEquals(List.of(), node.files(".jnl"));
        final long seqno = node.view(PROTOCOL);
        node.downgraded(() -> {
            node.log().reset(seqno - 1, seqno - 1, 1);
            node.writeSet("at the same index and epoch", 1);
        });
        assertEquals(List.of(), node.files(".jnl"));
    }

    @Test
    void onMySqlASeqnoWaitsUntilItIsSettledAndASkippedOneIsLost() throws IOException {
        node.settle(1);
        node.writeSet("skipped", 1);
        node.writeSet("kept", 1);
        try (RecordReader reader = node.reading().read(2)) {
            assertNull(reader.next());
            node.control(new Control.VoteResult(2, Votes.SKIPS));
            node.control(new Control.VoteResult(3, Votes.SUCCESS));
            node.settle(3);
            assertEquals(List.of("2 lost", "3 after 2 kept", "3 Skipped"), brief(drain(reader)));
            node.control(new Control.VoteResult(3, Votes.SKIPS));
            assertThrows(FeedGapException.class, reader::next, "the reader has returned that write set as committed");
        }
    }

    @Test
    void readersThatGoBackwardsFindEarlierSkips() throws IOException {
        node.control(new Control.VoteResult(node.writeSet("skipped", 1), Votes.SKIPS));
        node.settle(node.writeSet("kept", 1));
        final NodeLog log = node.reading();
        try (RecordReader later = log.read(3); RecordReader earlier = log.read(2)) {
            assertEquals(List.of("3 after 2 kept"), brief(drain(later)));
            assertEquals(List.of("2 lost", "2 Skipped", "3 after 2 kept"), brief(drain(earlier)));
        }
    }
}
