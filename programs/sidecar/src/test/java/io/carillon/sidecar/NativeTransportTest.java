// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.group.transport.EngineLoop;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A process without Netty's library for Linux says so once, however many loops it has. */
@Timeout(60)
final class NativeTransportTest {
    /** What the other process does. */
    public static void main(final String[] arguments) {
        EngineLoop.start("first").close();
        EngineLoop.start("second").close();
    }

    @Test
    @Tag("full")
    void itIsMissedOnce() throws IOException {
        final Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Dio.netty.transport.noNative=true", "-cp", System.getProperty("java.class.path"), NativeTransportTest.class.getName())
            .redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(1, output.lines().filter(line -> line.contains("Netty's library for Linux cannot be loaded")).count(), output);
    }
}
