// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.EntryKind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log whose payloads are encrypted, its keys, and the files beside it. */
final class EncryptedLogTest extends LogFixture {
    private static final byte[] ROW = "a very private row".getBytes(ISO_8859_1);
    private static final String FIRST_TEXT = "0f".repeat(32);
    private static final LogKey FIRST = new LogKey(HexFormat.of().parseHex(FIRST_TEXT));
    private static final LogKey SECOND = LogKey.random();

    private final LogModel model = new LogModel();

    private static LogKeys keys(final LogKey... all) {
        return new LogKeys(List.of(all), true);
    }

    private WriteSetLog open(final LogKeys keys) {
        return WriteSetLog.open(directory, new LogConfig(Durability.OS, SEGMENT_LENGTH, 0, 0, keys), owner);
    }

    private void writeRow(final LogKeys keys) {
        try (WriteSetLog log = open(keys)) {
            model.append(log, EntryKind.WRITE_SET, 1, ROW);
            model.assertSame(log);
        }
    }

    private String stored() throws IOException {
        final StringBuilder all = new StringBuilder();
        for (final Path file : Storage.FILES.list(path.resolve("log"), "")) {
            all.append(Files.readString(file, ISO_8859_1));
        }
        return all.toString();
    }

    @Test
    void rowsAreInNoFileAndCanBeReadBack() throws IOException {
        writeRow(keys(FIRST));
        assertFalse(stored().contains("private"));
        writeRow(keys(FIRST));
        writeRow(new LogKeys(List.of(FIRST), false));
        assertTrue(stored().contains("private"), "the search finds a row that is in clear");
    }

    @Test
    void eachEpochDrawsItsNoncesAnew() throws IOException {
        try (WriteSetLog log = open(keys(FIRST))) {
            for (final int epoch : List.of(1, 1, 2)) {
                model.append(log, EntryKind.WRITE_SET, epoch, ROW);
            }
        }
        final String segment = Files.readString(Storage.FILES.list(path.resolve("log"), ".seg").getFirst(), ISO_8859_1);
        final int entryLength = EntryLayout.entryLength(ROW.length + PayloadCipher.OVERHEAD);
        // The counter is in a nonce's first eight bytes.
        final List<String> drawn = IntStream.range(0, 3).map(nth -> Segment.HEADER_LENGTH + nth * entryLength)
            .mapToObj(at -> segment.substring(at + EntryLayout.HEADER_LENGTH + Long.BYTES, at + EntryLayout.CIPHERTEXT_OFFSET)).toList();
        assertEquals(drawn.get(0), drawn.get(1));
        assertNotEquals(drawn.get(1), drawn.get(2));
    }

    @Test
    void olderSegmentsStayReadableAndAreReported() {
        writeRow(LogKeys.NONE);
        writeRow(keys(FIRST));
        writeRow(keys(FIRST, SECOND));
        try (WriteSetLog log = open(keys(FIRST, SECOND))) {
            assertTrue(log.recovery().endsWith("encrypted with the key " + SECOND + "; older segments in clear: 1; older segments with the"
                + " key " + FIRST + ": 1"), log.recovery());
            log.purgeBelow(2);
            model.purgedTo(log.baseIndex());
        }
        writeRow(keys(SECOND));
    }

    @Test
    void missingKeyIsRefusedAndHarmsNothing() throws IOException {
        writeRow(keys(FIRST));
        final String before = stored();
        for (final LogKeys wrong : List.of(LogKeys.NONE, keys(SECOND))) {
            final String said = String.valueOf(assertThrows(UncheckedIOException.class, () -> open(wrong)).getMessage());
            assertTrue(said.contains("the key " + FIRST + ", which is missing") && said.contains("remove " + path.resolve("log")), said);
        }
        assertEquals(before, stored());
        try (WriteSetLog log = open(keys(FIRST))) {
            assertThrows(UncheckedIOException.class, () -> log.keys(keys(SECOND)));
            model.assertSame(log);
        }
    }

    @Test
    void entryInThePlaceOfACutOneHasAnotherKeyStream() throws IOException {
        final int at = Segment.HEADER_LENGTH + EntryLayout.CIPHERTEXT_OFFSET;
        writeRow(keys(FIRST));
        final String cut = stored().substring(at, at + ROW.length);
        try (WriteSetLog log = open(keys(FIRST))) {
            log.truncateAfter(0);
            model.truncateAfter(0);
        }
        writeRow(keys(FIRST));
        assertFalse(stored().contains(cut));
    }

    /** Logs must open in every later release, so neither the derivation of keys nor the stored form may change. OpenSSL made this one. */
    @Test
    void storedFormOfThisReleaseIsRead() {
        final byte[] stored = HexFormat.of().parseHex("000102030405060708090a0b9f03f77c5abff6199cf93022d79b5962ae35");
        final byte[] clear = new byte[ROW.length];
        new PayloadCipher().decrypt(FIRST, new UnsafeBuffer(stored), 0, stored.length, new UnsafeBuffer(clear), 0);
        assertArrayEquals(ROW, clear);
        assertEquals("7ee06dc1", FIRST.toString());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void logAnswersAsAListThroughCutsCrashesAndChangesOfTheKey(final int seed) {
        final SplittableRandom random = new SplittableRandom(seed);
        final List<LogKeys> choices = List.of(keys(FIRST, SECOND), keys(SECOND, FIRST), new LogKeys(List.of(FIRST, SECOND), false));
        WriteSetLog log = open(choices.getFirst());
        for (int step = 0; step < 150; step++) {
            final long someIndex = model.baseIndex + random.nextLong(model.entries.size() + 1L);
            switch (random.nextInt(10)) {
                case 0 -> {
                    log.truncateAfter(someIndex);
                    model.truncateAfter(someIndex);
                }
                case 1 -> {
                    log.purgeBelow(someIndex);
                    model.purgedTo(log.baseIndex());
                }
                case 2 -> {
                    log.abandon();
                    log = open(choices.get(random.nextInt(choices.size())));
                }
                case 3, 4 -> log.keys(choices.get(random.nextInt(choices.size())));
                default -> model.append(log, random, random.nextInt(8) == 0 ? 300_000 : 2000);
            }
            log.flush();
            owner.run();
            model.assertSame(log);
        }
        log.close();
    }

    @Test
    void keyFileMayHaveCommentsAndComeFromWindows() throws IOException {
        final Path file = Files.writeString(path.resolve("keys"), "\uFEFF# old\r\n " + FIRST_TEXT + " \r\n\r\n" + "AB".repeat(32),
            StandardCharsets.UTF_16LE);
        final List<LogKey> read = LogKeys.read(file);
        assertEquals(2, read.size());
        assertEquals(FIRST.id(), read.getFirst().id());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# none", "0f0f0f", "1;0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f"})
    void badKeyFileIsRefusedWithoutShowingIt(final String text) throws IOException {
        final Path file = Files.writeString(path.resolve("keys"), text);
        final String said = String.valueOf(assertThrows(IOException.class, () -> LogKeys.read(file)).getMessage());
        assertTrue(said.contains("openssl rand -hex 32") && !said.contains("0f0f0f"), said);
    }

    @Test
    void encryptedFileOpensOnlyWithItsKey() throws IOException {
        final ByteArrayOutputStream file = new ByteArrayOutputStream();
        EncryptedFile.encrypting(file, FIRST).write(ROW);
        assertFalse(file.toString(ISO_8859_1).contains("private"));
        final InputStream in = new ByteArrayInputStream(file.toByteArray());
        final byte[] header = EncryptedFile.readHeader(in);
        assertThrows(IOException.class, () -> EncryptedFile.fileKey(header, keys(SECOND)));
        assertArrayEquals(ROW, EncryptedFile.decrypting(in, EncryptedFile.fileKey(header, keys(FIRST, SECOND))).readAllBytes());
        assertThrows(IOException.class, () -> EncryptedFile.readHeader(new ByteArrayInputStream(Arrays.copyOf(ROW, 100))));
    }
}
