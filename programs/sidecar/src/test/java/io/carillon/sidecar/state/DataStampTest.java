// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.certification.log.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which data directories count as the node's own. */
final class DataStampTest {
    @TempDir
    Path root;
    private NodeDirectory state;
    private DataStamp stamp;
    private Path inData;

    @BeforeEach
    void open() throws IOException {
        state = NodeDirectory.open(root.resolve("state"));
        stamp = new DataStamp(state, Files.createDirectory(root.resolve("data")));
        inData = root.resolve("data/carillon-stamp.galera.cache");
    }

    @AfterEach
    void close() {
        stamp.close();
        state.close();
    }

    @Test
    void stateOfTheReleaseTakesAnyDataDirectoryForItsOwn() {
        assertFalse(stamp.isReplaced());
    }

    @Test
    void crashBetweenTheTwoWritesIsNoRestore() throws IOException {
        stamp.adopt();
        final Path inState = state.path().resolve(DataStamp.NAME);
        final String before = Files.readString(inState);
        stamp.advance();
        assertFalse(stamp.isReplaced());
        Files.writeString(inState, before);
        assertFalse(stamp.isReplaced());
    }

    @Test
    void copyFromBeforeTheLastCommitsIsReplacedUntilItIsAdopted() throws IOException {
        stamp.adopt();
        final String copy = Files.readString(inData);
        stamp.advance();
        assertFalse(stamp.isReplaced());
        Files.writeString(inData, copy);
        stamp.advance(); // by a sidecar that has outlived its server
        assertTrue(stamp.isReplaced());
        assertEquals(copy, Files.readString(inData));
        stamp.adopt();
        assertFalse(stamp.isReplaced());
    }

    @Test
    void backupAndAnotherNodesDirectoryAreReplaced() throws IOException {
        stamp.adopt();
        Files.delete(inData);
        assertTrue(stamp.isReplaced());
        Files.writeString(inData, "00000000-0000-0000-0000-000000000001 000000000000009999\n");
        assertTrue(stamp.isReplaced());
    }

    @Test
    void stampThatCannotBeWrittenNeverMakesACrashLookLikeARestore() throws IOException {
        stamp.adopt();
        Files.delete(inData);
        Files.createDirectory(inData);
        stamp.adopt();
        Files.delete(inData);
        assertFalse(stamp.isReplaced());
    }
}
