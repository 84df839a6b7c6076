// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.grastate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.SavedPosition;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code grastate.dat} is the one file of a node that its operator edits, in a hurry. */
final class GrastateTextTest {
    private static final UUID GROUP = UUID.fromString("0a1b2c3d-0000-11ef-8000-123456789abc");
    private static final String TEXT = "# GALERA saved state\nversion: 2.1\nuuid:    " + GROUP + "\nseqno:   7\nsafe_to_bootstrap: 1\n";

    @TempDir
    Path directory;

    private SavedPosition read(final String text, final Charset charset) throws IOException {
        return GrastateText.read(Files.write(directory.resolve("grastate.dat"), text.getBytes(charset)));
    }

    private SavedPosition read(final String text) throws IOException {
        return read(text, StandardCharsets.UTF_8);
    }

    @Test
    void theStateIsTheSameHoweverTheFileWasSaved() throws IOException {
        assertEquals(new SavedPosition(GROUP, 7, true, false, false), read(TEXT));
        for (final String typed : List.of(TEXT.replace("\n", "\r\n"), "\uFEFF" + TEXT, TEXT.strip(), TEXT.replace("7\n", "7 \u00A0\n"),
            TEXT.replace("seqno:   ", "  seqno = "), TEXT + "\n# für Köln\n")) {
            assertEquals(new SavedPosition(GROUP, 7, true, false, false), read(typed), typed);
        }
        assertEquals(new SavedPosition(GROUP, 7, true, false, false), read(TEXT + "# für Köln\n", StandardCharsets.ISO_8859_1));
    }

    /** The provider would leave a history in it that is in doubt. */
    @Test
    void aFileThatTheProviderCannotReadIsNotPlain() throws IOException {
        assertEquals(new SavedPosition(GROUP, 7, true, false, false), read("\uFEFF" + TEXT, StandardCharsets.UTF_16LE));
        for (final String typed : List.of(TEXT.replace("uuid:", " uuid:"), TEXT.replace("uuid:", "uuid ="), TEXT.replace("\n", "\r"),
            TEXT.substring(TEXT.indexOf("uuid")), "#".repeat(500) + "\n" + TEXT)) {
            assertEquals(new SavedPosition(GROUP, 7, true, false, false), read(typed), typed);
        }
    }

    @Test
    void whatIsNotThereIsNotSo() throws IOException {
        assertEquals(new SavedPosition(Gtid.UNDEFINED_UUID, -1, false, false, false), read(""));
        assertFalse(read(TEXT.replace("bootstrap: 1", "bootstrap: 0")).safeToBootstrap());
    }

    @Test
    void aMistypedValueIsNamed() {
        for (final String line : List.of("safe_to_bootstrap: yes", "seqno: seven", "uuid: none")) {
            final String said = assertThrows(IllegalArgumentException.class, () -> read(TEXT + line + "\n")).getMessage();
            assertTrue(said.startsWith("'" + line + "' in " + directory.resolve("grastate.dat") + " cannot be read"), said);
        }
    }

    /** To pass over these lines would cost the node its position. */
    @Test
    void aValueThatIsNoTextIsNamedWithItsLine() throws IOException {
        assertEquals(directory.resolve("grastate.dat") + ", line 3: it has bytes that are no text; save the file as UTF-8",
            assertThrows(IllegalArgumentException.class, () -> read(TEXT, StandardCharsets.UTF_16LE)).getMessage());
        assertEquals(read(""), read("\0".repeat(TEXT.length())), "as a crash may leave it");
    }

    /** What this program writes is known as its own when it is edited, but for that line. */
    @Test
    void whatItWroteIsKnownAgain() throws IOException {
        for (final boolean stayed : new boolean[] {true, false}) {
            final SavedPosition own = new SavedPosition(GROUP, 7, !stayed, true, stayed);
            assertEquals(own, read(GrastateText.of(own)));
            final SavedPosition edited = new SavedPosition(GROUP, 7, true, true, stayed);
            assertEquals(edited, read(GrastateText.of(own).replace("bootstrap: 0", "bootstrap: 1")));
        }
    }
}
