// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class StartRehearsalTest {
    @TempDir
    Path directory;

    @Test
    void leavesNoFileAndNoEngine() throws Exception {
        final Set<Thread> before = Thread.getAllStackTraces().keySet();
        StartRehearsal.hold(directory);
        assertArrayEquals(new String[0], directory.toFile().list());
        for (final Thread thread : Thread.getAllStackTraces().keySet()) {
            if (!before.contains(thread) && thread.getName().startsWith("carillon-")) {
                thread.join(); // it was told to end; the timeout finds one that stays
            }
        }
    }

    @Test
    void saysWhyItCannotTakePlaceAndLeavesNothing() throws IOException {
        final Path deep = Files.createDirectory(directory.resolve("d".repeat(120)));
        final IOException refusal = assertThrows(IOException.class, () -> StartRehearsal.hold(deep));
        assertTrue(refusal.getMessage().contains("socket"), refusal.getMessage());
        assertEquals(List.of(), List.of(deep.toFile().list()));
    }
}
