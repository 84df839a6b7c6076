// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.transport.FreePorts;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A program that was written for a released version of the embedded store compiles as it is, and runs. The time limit only ends a test that
 * hangs.
 */
@Timeout(120)
@Tag("full")
final class ReleasedExampleTest {
    private static final Path SOURCE = Path.of("src/test/resources/released/StoreExample.txt");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir
    Path directory;

    @Test
    void itCompilesAndRuns() throws Exception {
        final Path program = Files.copy(SOURCE, directory.resolve("StoreExample.java"));
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp", CLASS_PATH,
            "-d", directory.toString(), program.toString()));
        final String address = FreePorts.nextAddress();
        final Path printed = directory.resolve("printed");
        final Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin/java").toString(),
            "--add-opens", "java.base/jdk.internal.misc=ALL-UNNAMED", "--enable-native-access=ALL-UNNAMED", "-XX:TieredStopAtLevel=1",
            "-cp", directory + ":" + CLASS_PATH, "io.carillon.sidecar.example.StoreExample",
            "n1", directory.resolve("n1").toString(), address, address, "new")
            .redirectInput(new File("/dev/null")).redirectErrorStream(true).redirectOutput(printed.toFile()).start();
        final int status = process.waitFor();
        final String text = Files.readString(printed);
        assertEquals(0, status, text);
        assertTrue(text.lines().anyMatch("n1 1"::equals), text);
    }
}
