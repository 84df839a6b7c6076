// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.certification.log.NodeDirectory;
import io.carillon.certification.log.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where a node's state is after each kind of start, and which state it is. */
final class StatePlacementTest {
    @TempDir
    Path root;
    private Path data;
    private Path beside;

    /** What a node does with its files while it runs. */
    @FunctionalInterface
    private interface Run {
        void with(Storage storage, Path directory) throws IOException;
    }

    @BeforeEach
    void makeDataDirectory() throws IOException {
        data = Files.createDirectory(root.toRealPath().resolve("data"));
        beside = data.resolveSibling("data.carillon");
    }

    /** Starts the node with the state directory {@code directory}; returns the state that it finds. */
    private List<String> start(final String name, final Path directory, final String option, final Run run) throws IOException {
        try (StatePlacement placement = new StatePlacement(data, name, option, true);
            NodeDirectory opened = NodeDirectory.open(directory, placement)) {
            final Storage storage = opened.storage();
            storage.createDirectories(directory.resolve("log"));
            final List<String> found = new ArrayList<>();
            for (final Path file : storage.list(directory.resolve("log"), ".seg")) {
                found.add(Files.readString(file));
            }
            if (storage.exists(directory.resolve("node.state"))) {
                found.add(Files.readString(directory.resolve("node.state")));
            }
            run.with(storage, directory);
            return found;
        }
    }

    private List<String> start(final String option) throws IOException {
        return start("n1", beside, option, (storage, directory) -> { });
    }

    private static void write(final Storage storage, final Path file, final String text) throws IOException {
        try (FileChannel channel = storage.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(StandardCharsets.UTF_8.encode(text));
        }
    }

    /** Creates, renames and deletes files as the log does, and leaves the state {@code [segment, state]}. */
    private static void work(final Storage storage, final Path directory) throws IOException {
        write(storage, directory.resolve("node.state"), "old");
        write(storage, directory.resolve("node.state.tmp"), "state");
        storage.move(directory.resolve("node.state.tmp"), directory.resolve("node.state"));
        write(storage, directory.resolve("log/1.seg"), "purged");
        write(storage, directory.resolve("log/2.seg"), "segment");
        storage.delete(directory.resolve("log/1.seg"));
    }

    private List<String> inData() throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private String inside() {
        return data.resolve("carillon").toString();
    }

    private void copyDataDirectory() throws IOException {
        final Path original = Files.move(data, root.resolve("original"));
        Files.createDirectory(data);
        try (Stream<Path> files = Files.list(original)) {
            for (final Path file : files.toList()) {
                Files.copy(file, data.resolve(file.getFileName()));
            }
        }
    }

    @Test
    void defaultStateOutlivesEitherDirectory() throws IOException {
        start("n1", beside, "", StatePlacementTest::work);
        assertEquals(List.of("carillon-lock.galera.cache", "carillon-owner.galera.cache", "carillon.log+2.seg.galera.cache",
            "carillon.node.state.galera.cache"), inData());
        IoUtil.delete(beside.toFile(), false);
        assertEquals(List.of("segment", "state"), start(""));
        IoUtil.delete(data.toFile(), false);
        Files.createDirectory(data);
        assertEquals(List.of("segment", "state"), start(""));
        IoUtil.delete(beside.toFile(), false);
        assertEquals(List.of("segment", "state"), start(""));
    }

    @Test
    void stateInsideOutlivesTheStateDirectoryAndTheNodesName() throws IOException {
        start("first host", beside, inside(), StatePlacementTest::work);
        assertTrue(Files.isSymbolicLink(beside.resolve("log/2.seg")));
        IoUtil.delete(beside.toFile(), false);
        assertEquals(List.of("segment", "state"), start(inside()));
    }

    @Test
    void stateOfTheReleaseMovesInsideAndOutAgain() throws IOException {
        work(Storage.FILES, Files.createDirectories(beside.resolve("log")).getParent());
        assertEquals(List.of("segment", "state"), start(inside()));
        IoUtil.delete(beside.toFile(), false);
        final Path elsewhere = root.resolve("elsewhere");
        assertEquals(List.of("segment", "state"), start("n1", elsewhere, elsewhere.toString(), (storage, directory) -> { }));
        assertEquals(List.of(), inData());
    }

    @Test
    void stateDirectoryThatWasMovedInsideIsTaken() throws IOException {
        work(Storage.FILES, Files.createDirectories(data.resolve("carillon/log")).getParent());
        Files.createFile(data.resolve("carillon/lock"));
        assertEquals(List.of("segment", "state"), start(inside()));
        assertFalse(Files.exists(data.resolve("carillon")));
    }

    @Test
    void databaseIsNotTakenForAStateDirectory() throws IOException {
        final Path table = Files.writeString(Files.createDirectory(data.resolve("carillon")).resolve("t.ibd"), "rows");
        final String refusal = assertThrows(UncheckedIOException.class, () -> start(inside())).getMessage();
        assertTrue(refusal.contains("may be a database"), refusal);
        assertEquals("rows", Files.readString(table));
    }

    @Test
    void copyForAnotherNodeHasNoStateAndLosesNoFile() throws IOException {
        start("n1", beside, inside(), StatePlacementTest::work);
        copyDataDirectory();
        assertEquals(List.of(), start("n2", beside, inside(), (storage, directory) -> { }));
        assertEquals("segment", Files.readString(data.resolve("carillon-copied.log+2.seg.galera.cache")));
    }

    @Test
    void copyToANewDiskKeepsTheState() throws IOException {
        start("n1", beside, inside(), StatePlacementTest::work);
        copyDataDirectory();
        assertEquals(List.of("segment", "state"), start(inside()));
    }

    @Test
    void olderStateInARestoredDataDirectoryDoesNotReplaceTheNodes() throws IOException {
        start("n1", beside, "", StatePlacementTest::work);
        copyDataDirectory();
        Files.writeString(beside.resolve("log/3.seg"), "later");
        Files.delete(beside.resolve("log/2.seg"));
        assertEquals(List.of("later", "state"), start(""));
        IoUtil.delete(beside.toFile(), false);
        assertEquals(List.of("later", "state"), start(""));
    }

    @Test
    void volumeThatReturnsToAMachineBringsItsLaterState() throws IOException {
        final String id = "00000000-0000-0000-0000-000000000001 ";
        start("n1", beside, "", StatePlacementTest::work);
        Files.writeString(beside.resolve(DataStamp.NAME), id + "000000000000000001\n");
        copyDataDirectory();
        Files.writeString(data.resolve("carillon.data.stamp.galera.cache"), id + "000000000000000002\n");
        Files.writeString(data.resolve("carillon.log+3.seg.galera.cache"), "later");
        assertEquals(List.of("segment", "later", "state"), start(""));
    }

    @Test
    void secondSidecarOfAVolumeIsRefused() throws IOException {
        start("n1", beside, inside(), (storage, directory) -> {
            final String refusal = assertThrows(UncheckedIOException.class,
                () -> start("n1", root.resolve("of another container"), inside(), StatePlacementTest::work)).getMessage();
            assertTrue(refusal.contains("stop the other server"), refusal);
        });
    }

    @Test
    void sidecarOfItsOwnRefusesADirectoryInTheDataDirectory() {
        final String refusal = assertThrows(UncheckedIOException.class,
            () -> NodeDirectory.open(data.resolve("state"), new StatePlacement(data, "n1", "", false))).getMessage();
        assertTrue(refusal.contains("snapshots copy and delete it"), refusal);
    }
}
