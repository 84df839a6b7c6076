// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerOptionsTest {
    @Test
    void aFileThatTheServerWouldIgnoreIsNotTakenForAnEmptyOne(@TempDir final Path directory) throws IOException {
        final Path file = Files.writeString(directory.resolve("my.cnf"), "[mysqld]\nwsrep_on = ON\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertTrue(assertThrows(IOException.class, () -> ServerOptions.read(file)).getMessage().contains("chmod o-w"));
        assertTrue(assertThrows(IOException.class, () -> ServerOptions.read(directory)).getMessage().endsWith("is a directory"));
    }
}
