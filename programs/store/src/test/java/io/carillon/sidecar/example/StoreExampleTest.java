// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.transport.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program in docs/store.md is this one, and does what it is to do. */
class StoreExampleTest {
    @Test
    void thePageHasTheProgram() throws IOException {
        final String source = Files.readString(Path.of("src/test/java/io/carillon/sidecar/example/StoreExample.java"));
        final String shown = source.substring(source.indexOf("import static")).replace("/** The program of docs/store.md. */\n", "");
        assertTrue(Files.readString(Path.of("../../docs/store.md")).contains(shown), "docs/store.md shows another program");
    }

    @Test
    void itCounts(@TempDir final Path directory) throws IOException {
        final String address = FreePorts.nextAddress();
        final String node = directory.resolve("n1").toString();
        assertEquals("n1 1\n", run("n1", node, address, address, "new"));
        assertEquals("n1 2\n", run("n1", node, address, address));
    }

    private static String run(final String... arguments) throws IOException {
        final PrintStream before = System.out;
        final ByteArrayOutputStream written = new ByteArrayOutputStream();
        System.setOut(new PrintStream(written, true, StandardCharsets.UTF_8));
        final InputStream typed = System.in;
        System.setIn(InputStream.nullInputStream());
        try {
            StoreExample.main(arguments);
        } finally {
            System.setOut(before);
            System.setIn(typed);
        }
        return written.toString(StandardCharsets.UTF_8).lines().filter(line -> line.startsWith("n1 ")).map(line -> line + "\n")
            .reduce("", String::concat);
    }
}
