// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.replicator.archive.ArchiveDuty;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archiver's process as the sidecar keeps it, and what a node remembers. */
class BackupWorkTest {
    private static final ArchiveNews GOOD = new ArchiveNews("h", 7, 900, 500, 900, 500, 0, false, "", "", "", "");

    private static final class ToyChild implements ArchiverKeeper.Child {
        int orders;
        @Nullable ArchiveNews news = ArchiveNews.NONE;
        OptionalInt status = OptionalInt.empty();
        boolean isEnded;
        boolean isKilled;

        @Override
        public void order(final ArchiveOrder order) {
            orders++;
        }

        @Override
        public @Nullable ArchiveNews takeNews() {
            return news;
        }

        @Override
        public OptionalInt exitStatus() {
            return status;
        }

        @Override
        public void end() {
            isEnded = true;
        }

        @Override
        public void kill() {
            isKilled = true;
        }
    }

    private final Path directory;
    private final List<ToyChild> children = new ArrayList<>();
    private BackupWork work;
    private BackupSettings settings = new BackupSettings("/backup", "", "", 1000, -1, 1000);
    private String history = "h";
    private long turn = 1;
    private long nowNs;

    BackupWorkTest(@TempDir final Path directory) {
        this.directory = directory;
        work = new BackupWork(directory, this::start);
    }

    private ToyChild start() {
        children.add(new ToyChild());
        return children.getLast();
    }

    private BackupState run(final int seconds) {
        final BackupWork.Standing standing = new BackupWork.Standing(new ArchiveOrder(settings, -1, true, false, ""), history, turn, 42, 0);
        for (int tick = 0; tick < 4 * seconds; tick++) {
            nowNs += 250_000_000L;
            work.tick(standing, nowNs, 1000);
        }
        return work.state(standing, 1000);
    }

    private ToyChild working() {
        run(1);
        children.getLast().news = GOOD;
        assertEquals(GOOD, run(9).news());
        return children.getLast();
    }

    @Test
    void theErrorOfAnArchiverThatDiedStandsUntilTheNextOneWorks() {
        final ToyChild first = working();
        assertEquals(10, first.orders);
        first.status = OptionalInt.of(137);
        assertEquals(GOOD.failing("the archiver's process has exited with status 137"), run(10).news());
        assertNotEquals(first, working());
    }

    @Test
    void anArchiverThatHangsIsKilledAndNoneStartsBesideIt() {
        final ToyChild first = working();
        first.news = null;
        assertEquals(GOOD, run(19).news());
        assertTrue(run(2).news().error().contains("has not answered"));
        assertTrue(first.isKilled);
        assertTrue(run(100).news().error().contains("cannot be killed"));
        assertEquals(List.of(first), children);
        first.status = OptionalInt.of(137);
        assertNotEquals(first, working());
    }

    @Test
    void theArchiverDoesNotInheritARaisedPriority() {
        final String stat = "7 (a b) R 1 7 7 0 -1 4194304 85 0 0 0 0 0 0 0 5 -15 1 0 3";
        assertEquals(List.of("nice", "-n", "15"), ArchiverChild.atUsualPriority(stat));
        assertEquals(List.of(), ArchiverChild.atUsualPriority(stat.replace("-15", "0")));
    }

    @Test
    void aSlowStartIsNoFailure() {
        work = new BackupWork(directory, () -> {
            final ToyChild slow = start();
            slow.news = null;
            return slow;
        });
        assertEquals(ArchiveNews.NONE, run(100).news());
        assertEquals(List.of(working()), children);
    }

    @Test
    void newSettingsOrKeysEndTheArchiverInOrder() throws IOException {
        final Path key = directory.resolve("key");
        final ToyChild first = working();
        settings = new BackupSettings("/backup", key.toString(), "", 1000, -1, 1000);
        assertTrue(run(1).fileError().contains("does not exist"));
        assertTrue(first.isEnded && !first.isKilled);
        first.status = OptionalInt.of(0);
        final ToyChild second = working();
        Files.writeString(key, "ab".repeat(32));
        assertEquals(8, run(3).keyId().length());
        assertTrue(second.isEnded);
    }

    @Test
    void aNodeRemembersWhatItHeardButNotForAnotherHistory() {
        turn = ArchiveDuty.NO_TURN;
        run(1);
        work.hear(new BackupState(settings, "", "", true, 0, 0, GOOD));
        run(3);
        work = new BackupWork(directory, this::start);
        assertEquals(42, work.recall());
        assertEquals(GOOD, run(1).news());
        history = "restored";
        assertEquals(ArchiveNews.NONE, run(1).news());
        assertEquals(List.of(), children);
    }
}
