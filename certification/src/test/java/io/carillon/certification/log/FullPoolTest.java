// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.group.MemberId;
import io.carillon.group.ring.RingState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What Linux itself does when fsync fails, on a {@link ThinDisk}: a node that remembers who it is has what it acknowledged. */
@Tag("full")
final class FullPoolTest {
    private static final int PAYLOAD = 10_000;

    private final OwnerQueue owner = new OwnerQueue();
    private final LogModel model = new LogModel();
    private final SplittableRandom random = new SplittableRandom(1);

    /** A process of the node. */
    private final class Life implements AutoCloseable {
        final NodeDirectory directory;
        final WriteSetLog log;
        final NodeStateFile state;

        Life(final Path path, final Durability durability) {
            directory = NodeDirectory.open(path);
            try {
                log = WriteSetLog.open(directory, new LogConfig(durability, 1 << 20, 0, 1L << 30), owner);
                state = NodeStateFile.open(directory, durability, log, owner);
            } catch (final UncheckedIOException e) {
                directory.close();
                throw e;
            }
        }

        void append() {
            final byte[] payload = new byte[PAYLOAD];
            random.nextBytes(payload); // what a disk has lost reads as zeros
            model.append(log, EntryKind.WRITE_SET, 1, payload);
            log.flush();
            owner.run();
        }

        @Override
        public void close() {
            directory.close();
        }
    }

    /** The disk keeps what an fsync said: otherwise the other tests would blame the log for it. */
    @Test
    void fsyncFailsWhereThePoolHasRoomForTheBeginningOnly(@TempDir final Path home) throws Exception {
        try (ThinDisk disk = new ThinDisk(home); FileChannel file = FileChannel.open(disk.directory.resolve("file"),
            StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(PAYLOAD));
            file.force(true);
            disk.fill();
            file.write(ByteBuffer.allocate(PAYLOAD));
            assertThrows(IOException.class, () -> file.force(true));
        }
    }

    @ParameterizedTest
    @CsvSource({"DISK, true", "DISK, false", "OS, true", "OS, false"})
    void whatWasAcknowledgedIsThere(final Durability durability, final boolean pagesAreLost, @TempDir final Path home) throws Exception {
        try (ThinDisk disk = new ThinDisk(home)) {
            final Path path = disk.directory.resolve("node");
            final long acknowledged;
            try (Life life = new Life(path, durability)) {
                life.state.persist(RingState.fresh(new MemberId(1, 2)), () -> { });
                for (int i = 0; i < 20; i++) {
                    life.append();
                }
                owner.runUntil(() -> life.log.loggedIndex() == 20);
                disk.fill();
                final UncheckedIOException full = assertThrows(UncheckedIOException.class, () -> {
                    while (true) {
                        life.append();
                        life.log.follow();
                    }
                });
                assertTrue(full.getMessage().contains("which only fsync reports"), full.getMessage());
                assertThrows(UncheckedIOException.class, life.log::close);
                acknowledged = life.log.loggedIndex();
            }
            final UncheckedIOException still = assertThrows(UncheckedIOException.class, () -> new Life(path, durability));
            assertTrue(still.getMessage().contains("which only fsync reports"), still.getMessage());
            if (pagesAreLost) {
                disk.losePages(path);
            }
            disk.makeRoom();
            try (Life life = new Life(path, durability)) {
                if (durability == Durability.DISK || !pagesAreLost) {
                    assertNotNull(life.state.load(), life.state::description);
                }
                disk.losePages(path);
                if (life.state.load() != null) {
                    assertTrue(life.log.endIndex() >= acknowledged, () -> "acknowledged " + acknowledged + ", " + life.log.recovery());
                }
                final LogEntry read = new LogEntry();
                for (long index = 1; index <= life.log.endIndex(); index++) {
                    model.assertEntry(life.log, model.entries.get((int) index - 1), read);
                }
                life.log.close();
                life.state.close();
            }
        }
    }

    /** The kernel still has to write what was acknowledged with durability {@code os} when the process is killed. */
    @ParameterizedTest
    @EnumSource(value = Durability.class, names = {"OS", "DISK"})
    void aFailureThatTheKilledProcessDidNotSeeIsNotForgotten(final Durability next, @TempDir final Path home) throws Exception {
        try (ThinDisk disk = new ThinDisk(home)) {
            final Path path = disk.directory.resolve("node");
            try (Life life = new Life(path, Durability.OS)) {
                life.state.persist(RingState.fresh(new MemberId(1, 2)), () -> { });
                life.append();
                disk.fill();
                life.append();
                assertEquals(2, life.log.loggedIndex());
                life.log.abandon();
                life.state.abandon();
            }
            disk.writeBack();
            disk.losePages(path);
            disk.makeRoom();
            final UncheckedIOException full = assertThrows(UncheckedIOException.class, () -> new Life(path, next));
            assertTrue(full.getMessage().contains("which only fsync reports"), full.getMessage());
            try (Life life = new Life(path, next)) {
                assertEquals(1, life.log.endIndex());
                assertNull(life.state.load());
                assertTrue(life.state.description().contains("did not take"), life.state.description());
                life.log.close();
                life.state.close();
            }
        }
    }

    /** With the default options of ext4, newer kernels refuse to read lost bytes until the next mount. */
    @Test
    void anUnreadableSegmentIsNamed(@TempDir final Path home) throws Exception {
        try (ThinDisk disk = new ThinDisk(home, "defaults")) {
            final Path path = disk.directory.resolve("node");
            try (Life life = new Life(path, Durability.OS)) {
                life.state.persist(RingState.fresh(new MemberId(1, 2)), () -> { });
                life.append();
                disk.fill();
                life.append();
                life.log.abandon();
                life.state.abandon();
            }
            disk.writeBack();
            disk.losePages(path);
            disk.makeRoom();
            assertThrows(UncheckedIOException.class, () -> new Life(path, Durability.OS)); // the failed write
            try (Life life = new Life(path, Durability.OS)) {
                life.log.close();
                life.state.close();
                abort("this kernel reads lost bytes as zeros");
            } catch (final UncheckedIOException e) {
                assertTrue(e.getMessage().startsWith(path.toString()) && e.getMessage().contains("mount the file system"), e.getMessage());
            }
        }
    }
}
