// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Log lines go to their file again as soon as it takes them. */
@Timeout(60)
final class MessageFileTest {
    private static final Logger LOG = LoggerFactory.getLogger(MessageFileTest.class);

    /** A pipe that nobody reads from refuses a line, as a full disk does. */
    @Test
    void aFailedWriteIsNotTheLast(@TempDir final Path directory) throws IOException, InterruptedException {
        final Path pipe = directory.resolve("messages");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        final RandomAccessFile reader = new RandomAccessFile(pipe.toFile(), "rw");
        try (MessageFile _ = MessageFile.open(pipe)) {
            LOG.error("first");
            assertTrue(reader.readLine().endsWith(" first"));
            reader.close();
            LOG.error("refused");
            try (RandomAccessFile again = new RandomAccessFile(pipe.toFile(), "rw")) {
                LOG.error("second");
                assertEquals("", again.readLine(), "what there is of a torn line ends");
                assertTrue(again.readLine().endsWith(" second"));
            }
        }
    }
}
