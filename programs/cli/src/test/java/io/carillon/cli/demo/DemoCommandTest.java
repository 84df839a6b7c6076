// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What the processes of {@code carillon demo} are told, by nodes that only write that down. */
class DemoCommandTest {
    private static final String LAUNCHER = "carillon.launcher";
    private static final String NODE = """
        #!/bin/sh
        told=$(dirname "$0")/$2
        echo starts >> "$told"
        echo ready
        while read -r line; do
            echo "$line" >> "$told"
            case $line in
                fill) echo done ;;
                move*) echo moving; echo moved ;;
                look) echo 'done %s' ;;
            esac
        done
        """;

    @Test
    void theOneThatIsKilledIsAtWork(@TempDir final Path directory) throws IOException {
        final Path node = directory.resolve("node");
        Files.writeString(node, NODE.formatted(DemoNodeCommand.EXPECTED));
        Files.setPosixFilePermissions(node, PosixFilePermissions.fromString("rwx------"));
        final String before = System.getProperty(LAUNCHER);
        System.setProperty(LAUNCHER, node.toString());
        try {
            assertEquals(0, new CommandLine(new DemoCommand()).execute("--embedded", "--seconds", "1"));
        } finally {
            if (before == null) {
                System.clearProperty(LAUNCHER);
            } else {
                System.setProperty(LAUNCHER, before);
            }
        }
        assertEquals(List.of("starts", "fill", "move 1", "move 1", "move 1", "look"), Files.readAllLines(directory.resolve("n1")));
        assertEquals(List.of("starts", "move 1", "move 1", "starts", "move 1", "look"), Files.readAllLines(directory.resolve("n3")));
    }
}
