// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.carillon.cli.roster.Transcript;
import io.carillon.wsrep.text.SavedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThisMachineTest {
    private static final String TEXT = "name = a\n# Z\u00fcrich\n";

    private final ThisMachine machine = new ThisMachine(null, new Transcript(true, false), null);

    @Test
    void aChangedFileKeepsItsComments(@TempDir final Path directory) throws IOException {
        final Path file = Files.writeString(directory.resolve("arbitrator.conf"), TEXT);
        machine.configure(file, Map.of("name", "b"));
        assertEquals("#" + TEXT + "\nname = 'b'\n", Files.readString(file));
    }

    @Test
    void aFileStaysAsItIsIfACommentWouldLoseLetters(@TempDir final Path directory) throws IOException {
        final Path file = Files.writeString(directory.resolve("arbitrator.conf"), TEXT, StandardCharsets.ISO_8859_1);
        machine.configure(file, Map.of("name", "a"));
        assertEquals(file + ", line 2: " + SavedText.NO_TEXT + ", and repeat the command",
            assertThrows(IOException.class, () -> machine.configure(file, Map.of("name", "b"))).getMessage());
        assertEquals(TEXT, Files.readString(file, StandardCharsets.ISO_8859_1));
    }
}
