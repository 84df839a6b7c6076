// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.loss;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.certification.CertifierConfig;
import io.carillon.certification.Origin;
import io.carillon.certification.VerdictWindow;
import io.carillon.certification.WriteSetBuilder;
import io.carillon.certification.log.NodeDirectory;
import io.carillon.certification.log.Storage;
import io.carillon.certification.log.VerdictFile;
import io.carillon.group.EntryKind;
import io.carillon.group.MemoryLog;
import io.carillon.wsrep.KeyType;
import io.carillon.wsrep.WriteSetFlags;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which write sets are saved in which file, and how long a report stands. Real servers read the files in tests/faults. */
class LossesTest {
    private static final int WINDOW = 64;
    private static final int WHOLE = WriteSetFlags.TRX_START | WriteSetFlags.TRX_END;
    private static final int HEADER_LENGTH = 19;
    private static final byte ROWS_EVENT = 23;

    @TempDir
    private Path directory;
    private final MemoryLog log = new MemoryLog();

    private Losses open() {
        return new Losses(Storage.FILES, directory, log, new CertifierConfig(WINDOW, 1000, 1000, Integer.MAX_VALUE));
    }

    /** Appends a write set of the server {@code origin} that changes {@code row}; its data is one event with {@code text}. */
    private void append(final int origin, final int flags, final long trxId, final long lastSeen, final String row, final String text) {
        final byte[] event = ByteBuffer.allocate(HEADER_LENGTH + text.length()).order(LITTLE_ENDIAN).put(4, ROWS_EVENT)
            .putInt(9, HEADER_LENGTH + text.length()).put(HEADER_LENGTH, text.getBytes(ISO_8859_1)).array();
        append(origin, flags, trxId, lastSeen, row, event);
    }

    private void append(final int origin, final int flags, final long trxId, final long lastSeen, final String row, final byte[] data) {
        final WriteSetBuilder builder = new WriteSetBuilder().begin(flags).ids(trxId, 1).lastSeen(lastSeen)
            .key(KeyType.EXCLUSIVE, new byte[] {'d'}, new byte[] {'t'}, row.getBytes(ISO_8859_1))
            .data(new UnsafeBuffer(data), 0, data.length);
        final int length = builder.build();
        final ExpandableArrayBuffer payload = new ExpandableArrayBuffer();
        payload.putBytes(0, builder.buffer(), 0, length);
        Origin.put(payload, length, 0, origin, Origin.NOBODY);
        log.append(log.endIndex() + 1, log.endSeqno() + 1, 1, 0, origin, log.endIndex() + 1, EntryKind.WRITE_SET, payload, 0,
            length + Origin.LENGTH);
    }

    private void commit(final String row) {
        append(1, WHOLE, log.endSeqno(), log.endSeqno(), row, row);
    }

    /** The texts of the row events in the saved file that is certain or not; none if there is no such file. */
    private List<String> rows(final boolean certain) throws IOException {
        final List<String> rows = new ArrayList<>();
        for (final Path file : files()) {
            final ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(LITTLE_ENDIAN);
            for (int at = 4; at < bytes.limit() && file.toString().endsWith(".uncertain.binlog") != certain; at += bytes.getInt(at + 9)) {
                if (bytes.get(at + 4) == ROWS_EVENT) {
                    rows.add(new String(bytes.array(), at + HEADER_LENGTH, bytes.getInt(at + 9) - HEADER_LENGTH, ISO_8859_1));
                }
            }
        }
        return rows;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("saved"))) {
            return files.toList();
        }
    }

    @Test
    void onlyStableWriteSetsThatPassedCertificationCountAsCommitted() throws IOException {
        commit("kept by the group");
        commit("a");
        append(2, WHOLE, 7, 1, "a", "loser");
        commit("b");
        commit("not stable");
        final Losses losses = open();
        losses.abandoning(1, 4, "a test");
        assertEquals(List.of("a", "b"), rows(true));
        assertEquals(List.of("not stable"), rows(false));
        final String text = losses.reports().all().getFirst().text();
        assertTrue(text.matches(".*a test.*2 transactions that committed in .*, and 1 transaction that may have committed in .*"), text);
    }

    @Test
    void aSkippedWriteSetIsSavedAloneAndReported() throws IOException {
        commit("before");
        append(2, WHOLE, 7, 0, "a", "skipped");
        commit("after");
        final Losses losses = open();
        losses.skipping(2);
        losses.skipping(2);
        assertEquals(List.of("skipped"), rows(true));
        assertEquals(1, losses.reports().all().size());
        assertTrue(losses.reports().all().getFirst().text().contains(files().getFirst().toString()));
    }

    @Test
    void aStreamingTransactionIsSavedWholeWhereItCommits() throws IOException {
        append(1, WriteSetFlags.TRX_START, 5, 0, "a", "first fragment");
        append(2, WriteSetFlags.TRX_START, 5, 1, "b", "rolled back");
        append(3, WriteSetFlags.TRX_START, 5, 2, "c", "never ended");
        commit("between");
        append(2, WriteSetFlags.ROLLBACK, 5, 4, "b", "");
        append(1, WriteSetFlags.TRX_END, 5, 5, "d", "last fragment");
        open().abandoning(1, 6, "a test");
        assertEquals(List.of("between", "first fragment", "last fragment"), rows(true));
    }

    @Test
    void writeSetsBeforeTheKeptVerdictsOfAPurgedLogAreUncertain() throws IOException {
        final VerdictWindow verdicts = new VerdictWindow(WINDOW);
        verdicts.reset(0);
        for (long seqno = 1; seqno <= 300; seqno++) {
            commit("row " + seqno);
            if (seqno <= 280) {
                verdicts.add(seqno, seqno != 250);
            }
        }
        log.purge(100);
        final Losses losses = open();
        try (VerdictFile file = VerdictFile.open(NodeDirectory.in(Storage.FILES, directory))) {
            file.store(verdicts, 1);
            losses.verdictFile(file);
            losses.abandoning(50, 300, "a test");
        }
        assertEquals(LongStream.rangeClosed(101, 216).mapToObj(seqno -> "row " + seqno).toList(), rows(false));
        assertEquals(LongStream.rangeClosed(217, 300).filter(seqno -> seqno != 250).mapToObj(seqno -> "row " + seqno).toList(), rows(true));
        assertTrue(losses.reports().all().getFirst().text().contains("purged seqnos 51 to 100"));
    }

    @Test
    void dataThatIsNoEventsIsSavedAsHexadecimalText() throws IOException {
        append(1, WHOLE, 1, 0, "a", new byte[] {1, 2, (byte) 0xff});
        open().abandoning(0, 1, "a test");
        assertTrue(Files.readString(files().getFirst(), ISO_8859_1).contains("DO x'0102ff'"));
    }

    @Test
    void nothingIsReportedWhereNoTransactionCommitted() throws IOException {
        commit("a");
        append(2, WHOLE, 7, 0, "a", "loser");
        final Losses losses = open();
        losses.abandoning(1, 2, "a test");
        assertEquals(List.of(), losses.reports().all());
        assertEquals(List.of(), files());
    }

    @Test
    void aReportStandsOnceUntilItIsConfirmed() throws IOException {
        commit("a");
        open().abandoning(0, 1, "a test");
        open().abandoning(0, 1, "the next ring");
        open().diverged("n2\nforged line", 7);
        open().diverged("n2\nforged line", 7);
        assertEquals(2, open().reports().all().size());
        assertEquals(2, open().reports().confirm().size());
        assertEquals(List.of(), open().reports().all());
        assertEquals(List.of("a"), rows(true), "the saved file stays");
    }

    @Test
    void reportsAreBoundedAndKeepTheFirstAndTheLast() {
        final Losses losses = open();
        for (int seqno = 0; seqno <= LossReports.REPORTS_MAX; seqno++) {
            losses.mayHaveLost(seqno, "a test");
        }
        final List<LossReport> all = open().reports().all();
        assertEquals(LossReports.REPORTS_MAX, all.size());
        assertTrue(all.getFirst().text().contains("seqno 0 ") && all.getLast().text().contains("seqno " + LossReports.REPORTS_MAX));
    }

    @Test
    void aNodeThatCannotSaveStops() throws IOException {
        commit("a");
        Files.createFile(directory.resolve("saved"));
        final String said = assertThrows(UncheckedIOException.class, () -> open().abandoning(0, 1, "a test")).getMessage();
        assertTrue(said.contains("cannot save the write sets") && said.contains("keeps its log"), said);
    }
}
