// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.backup.base.ServerUser;
import io.carillon.backup.feed.Branch;
import io.carillon.backup.repository.BaseFacts;
import io.carillon.backup.repository.BaseManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreDirectoryTest {
    private static final ServerUser SELF = new ServerUser(System.getProperty("user.name"));

    static BaseManifest base(final long dataBytes) {
        return new BaseManifest(new Branch(new UUID(1, 2), 3), "20270314T092600Z-00000000",
            new BaseFacts(10, 10, 0, "n1", "MariaDB 10.11.19", "10.11.19", "mbstream", dataBytes, Map.of(), true), 0, 1, 1, 1, "", "");
    }

    private static List<String> names(final Path data) throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return files.map(file -> data.relativize(file).toString()).sorted().toList();
        }
    }

    @Test
    void claimsNoDirectoryWithOtherFiles(@TempDir final Path data) throws IOException {
        Files.createFile(data.resolve("ibdata1"));
        try (RestoreDirectory directory = new RestoreDirectory(data, SELF)) {
            assertThrows(RestoreHalt.class, directory::tryClaim);
            assertEquals(List.of("ibdata1"), names(data));
            Files.createFile(data.resolve(RestoreDirectory.MARKER));
            assertThrows(RestoreHalt.class, directory::tryClaim, "a marker without a state vouches for no file");
        }
    }

    @Test
    void keepsItsStateAndLeavesOnlyData(@TempDir final Path data) throws IOException {
        Files.createDirectory(data.resolve("lost+found"));
        final RestoreState state = RestoreState.of(base(1), Set.of(12L));
        state.unconfirmed = new FeedNews.ApplyFailure(11, "Error_code: 1062;");
        state.isStandby = true;
        try (RestoreDirectory directory = new RestoreDirectory(data, SELF)) {
            assertTrue(directory.tryClaim());
            directory.save(state);
            directory.nameHistory(state.branch().history());
            Files.createFile(data.resolve("ibdata1"));
            Files.createFile(data.resolve(RestoreDirectory.LOGS + "binlog.000001"));
            final RestoreState read = directory.inspect().orElseThrow();
            assertEquals(state.base(), read.base());
            assertEquals(state.unconfirmed, read.unconfirmed);
            assertTrue(read.isStandby && read.skipped.contains(12L));
            directory.release();
        }
        assertEquals(List.of("ibdata1", "lost+found"), names(data));
    }

    @Test
    void readsTheStateOfAStandbyOfTheFirstRelease(@TempDir final Path data) throws IOException {
        Files.createFile(data.resolve(RestoreDirectory.MARKER));
        Files.copy(Path.of("src/test/resources/released/carillon.restore.json"), data.resolve("carillon.restore.json"));
        try (RestoreDirectory directory = new RestoreDirectory(data, SELF)) {
            final RestoreState read = directory.inspect().orElseThrow();
            assertTrue(read.isStandby);
            assertEquals(RestoreState.Phase.APPLYING, read.phase);
            assertEquals(311, read.position);
            assertEquals(List.of(311L), read.failedDdl);
            assertEquals("20270108T010814Z-c46a5be2", read.base().id());
            assertEquals(7, read.base().facts().consistentSeqno());
            assertEquals(read.base().branch(), read.branch());
        }
    }

    @Test
    void refusesAnotherVersionAndTooLittleRoom(@TempDir final Path data) throws IOException {
        final RestoreState state = RestoreState.of(base(Long.MAX_VALUE / 2), Set.of());
        state.version++;
        try (RestoreDirectory directory = new RestoreDirectory(data.resolve("new/data"), SELF)) {
            assertThrows(IOException.class, () -> directory.requireRoom(state.base()));
            assertTrue(directory.tryClaim());
            directory.save(state);
            assertThrows(RestoreHalt.class, directory::inspect);
        }
    }

    @Test
    void killsOnlyItsOwnOrphan(@TempDir final Path temporary) throws IOException {
        final Path runtime = Files.createDirectory(temporary.resolve("carillon-restore-1"));
        final Process orphan = standIn(runtime);
        final Process other = standIn(temporary.resolve("carillon-restore-12"));
        try {
            LoneServer.removeOrphan(runtime.toString());
            assertEquals(128 + 9, orphan.onExit().orTimeout(1, TimeUnit.MINUTES).join().exitValue());
            assertTrue(other.isAlive());
            assertFalse(Files.exists(runtime));
        } finally {
            orphan.destroy();
            other.destroy();
        }
    }

    private static Process standIn(final Path runtime) throws IOException {
        final Process process = new ProcessBuilder("sh", "-c", "echo; read line", "--defaults-file=" + runtime + "/server.cnf", "-")
            .start();
        assertEquals('\n', process.getInputStream().read());
        return process;
    }
}
