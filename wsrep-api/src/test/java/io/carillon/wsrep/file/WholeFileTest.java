// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WholeFileTest {
    @TempDir
    private Path directory;

    /** The flight recorder sees each fsync of the JVM. */
    @Test
    @Tag("full")
    void contentAndNameAreForcedOnlyIfTheCallerSaysSo(@TempDir final Path recorded) throws IOException {
        final WholeFile forced = WholeFile.plain(directory.resolve("forced"));
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            WholeFile.plain(directory.resolve("cached")).replace(new byte[1], false);
            forced.replace(new byte[1], true);
            recording.dump(recorded.resolve("events"));
        }
        assertEquals(List.of(forced.draft(), directory), RecordingFile.readAllEvents(recorded.resolve("events")).stream()
            .map(event -> Path.of(event.getString("path"))).filter(path -> path.startsWith(directory)).toList());
    }

    @Test
    void aSecretIsPrivateAndFollowsNoLink() throws IOException {
        final Path other = Files.writeString(directory.resolve("other"), "other");
        final WholeFile secret = WholeFile.secret(Files.createSymbolicLink(directory.resolve("key"), other), null);
        Files.createSymbolicLink(secret.draft(), other);
        secret.write("secret");
        assertEquals(List.of("secret", "other"), List.of(Files.readString(secret.path()), Files.readString(other)));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(secret.path())));
        WholeFile.readableByAll(other).write("public");
        assertEquals("rw-r--r--", PosixFilePermissions.toString(Files.getPosixFilePermissions(other)));
    }

    @Test
    void aFailureLeavesTheOldContent() throws IOException {
        final Path path = Files.writeString(directory.resolve("file"), "old");
        final WholeFile file = new WholeFile(path, directory.resolve("draft"), WholeFile.PRIVATE, _ -> {
            throw new IOException("no such owner");
        });
        assertThrows(IOException.class, () -> file.replace(new byte[1], true));
        assertEquals("old", Files.readString(path));
    }
}
