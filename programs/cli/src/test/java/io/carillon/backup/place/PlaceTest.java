// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.place;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlaceTest {
    @TempDir
    private Path directory;

    @Test
    void aDirectoryListsAfterANameAndLeavesNoEmptyFolder() throws IOException {
        try (ObjectStore place = new PlaceSettings("file://" + directory + "/", "", "").open()) {
            for (final String name : List.of("a/2/1", "a/1/2", "a/1/1", "b/1")) {
                place.put(name, new byte[2]);
            }
            assertEquals(List.of(new ObjectStore.Entry("a/1/2", 2), new ObjectStore.Entry("a/2/1", 2)), place.list("a", "a/1/1"));
            place.delete("b/1");
            place.delete("b/1");
            assertFalse(Files.exists(directory.resolve("b")));
            assertThrows(UnreadableObjectException.class, () -> place.get("b/1"));
        }
    }

    @Test
    void aMissingDirectoryIsNotCreated() throws IOException {
        try (ObjectStore place = new PlaceSettings(directory + "/mount", "", "").open()) {
            assertTrue(assertThrows(IOException.class, () -> place.put("a/1", new byte[1])).getMessage().contains("does not exist"));
        }
    }

    @Test
    void aFileThatHangsGivesAnError() throws Exception {
        final Path pipe = directory.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        try (ObjectStore place = new DeadlinePlace(new DirectoryPlace(directory), Duration.ofMillis(50))) {
            assertTrue(assertThrows(IOException.class, () -> place.get("pipe")).getMessage().contains("has not answered"));
        }
        FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE).close();
    }

    @Test
    void noMistakeShowsASecret() throws IOException {
        final Path file = directory.resolve("s3.conf");
        for (final String text : List.of("", "swordfish", "secret_key = swordfish", "secret_key = $swordfish", "secret_key = 'swordfish",
            "secret_key = swordfish\nsecret_key = swordfish2", "endpoint = http://me:swordfish@localhost", "credentials = swordfish")) {
            Files.writeString(file, text);
            final String said = assertThrows(IOException.class, new PlaceSettings("s3://b", "", file.toString())::open).getMessage();
            assertTrue(said.contains("s3.conf") && !said.contains("swordfish"), said);
        }
        assertFalse(assertThrows(IOException.class, new PlaceSettings("s3://me:swordfish@b", "", "")::open).getMessage().contains("sword"));
    }
}
