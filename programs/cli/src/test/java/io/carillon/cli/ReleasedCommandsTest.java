// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Scripts that call {@code carillon} go on working: each line of the list is what a released version took after that word. */
final class ReleasedCommandsTest {
    private static final Path RELEASED = Path.of("src/test/resources/released/carillon-commands.txt");

    @Test
    void everyReleasedCommandAndOptionIsTaken() throws IOException {
        final List<String> lines = Files.readAllLines(RELEASED);
        assertTrue(lines.size() > 100, "only " + lines.size());
        for (final String line : lines) {
            assertDoesNotThrow(() -> CommandTree.whole().parseArgs(line.split(" ")), line);
        }
    }
}
