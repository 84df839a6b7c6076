// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.setup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileTrustTest {
    @Test
    void aFileThatOthersCanReplaceIsNotTaken(@TempDir final Path directory) throws IOException {
        final Path file = Files.createTempFile(directory.toRealPath(), "my", ".cnf");
        assertTrue(FileTrust.isSafeFromOtherUsers(file));
        assertFalse(FileTrust.isSafeFromOtherUsers(Files.createSymbolicLink(directory.resolve("link.cnf"), file)));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwx---"));
        assertFalse(FileTrust.isSafeFromOtherUsers(file));
    }
}
