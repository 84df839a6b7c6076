// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file with a part of the command, such as a password that nobody is to see. */
final class ArgumentFilesTest {
    @TempDir
    Path directory;

    @Test
    void aFileIsReadHoweverItWasSaved() throws IOException {
        final Path file = directory.resolve("login");
        final String text = "# for the shop\r\n--login 'user=me&password=a b'\r\n";
        for (final Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Files.write(file, ("\uFEFF" + text).getBytes(charset));
            assertArrayEquals(new String[] {"run", "--login", "user=me&password=a b", "@missing"},
                ArgumentFiles.expanded("run", "@" + file, "@missing"), charset.name());
        }
    }

    @Test
    void anArgumentThatIsNoTextIsNamedWithItsLine() throws IOException {
        for (final Charset charset : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16LE)) {
            final Path file = Files.writeString(directory.resolve("login"), "# für Köln\n--login password=für\n", charset);
            assertEquals(file + ", line 2: it has bytes that are no text; save the file as UTF-8",
                assertThrows(IOException.class, () -> ArgumentFiles.expanded("@" + file)).getMessage());
        }
    }
}
