// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.EntryKind;
import io.carillon.group.MemberId;
import io.carillon.group.message.AwaitedView;
import io.carillon.group.message.Electorate;
import io.carillon.group.ring.RingState;
import io.carillon.wsrep.Gtid;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a member may say that it kept what it acknowledged: docs/internals/ring.md, section 8. */
final class NodeStateFileTest {
    private static final UUID BOOT = UUID.fromString("11111111-2222-3333-4444-555555555555");
    private static final UUID OTHER_BOOT = UUID.fromString("99999999-2222-3333-4444-555555555555");
    private static final UUID GROUP = UUID.fromString("aaaaaaaa-2222-3333-4444-555555555555");
    private static final AwaitedView AWAITED = new AwaitedView(GROUP, new Electorate(41, 9, List.of(
        new Electorate.Vote(new MemberId(5, 6), 2, "n\u00e4he"), new Electorate.Vote(new MemberId(7, 8), 1, ""))));
    private static final RingState STATE = new RingState(new MemberId(7, 8), 42, 3, AWAITED, 40, true);

    @TempDir
    private Path path;

    private final OwnerQueue owner = new OwnerQueue();
    private NodeDirectory directory;

    @BeforeEach
    void lock() {
        directory = NodeDirectory.open(path);
    }

    @AfterEach
    void unlock() {
        directory.close();
    }

    private WriteSetLog openLog(final Durability durability) {
        return WriteSetLog.open(directory, new LogConfig(durability, 1 << 20, 0, 0), owner);
    }

    /** One run of the node with 5 entries; ends in order, or by kill -9. */
    private void run(final Durability durability, final boolean inOrder) throws InterruptedException {
        final WriteSetLog log = openLog(durability);
        final LogModel model = new LogModel();
        for (int i = 0; i < 5; i++) {
            model.append(log, EntryKind.WRITE_SET, 1, new byte[50]);
        }
        log.flush();
        final NodeStateFile file = NodeStateFile.open(directory, durability, log, BOOT, owner);
        final List<String> done = new ArrayList<>();
        file.persist(RingState.fresh(STATE.self()), () -> done.add("first"));
        file.persist(STATE, () -> done.add("second"));
        file.group(GROUP);
        owner.runUntil(() -> done.size() == 2 && log.loggedIndex() == 5);
        assertEquals(List.of("first", "second"), done);
        if (inOrder) {
            log.close();
            file.close();
        } else {
            log.abandon();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "MEMORY, true, true, true", "MEMORY, true, false, true", "MEMORY, false, true, false", "MEMORY, false, false, false",
        "OS, true, true, true", "OS, true, false, true", "OS, false, true, true", "OS, false, false, false",
        "DISK, true, true, true", "DISK, true, false, true", "DISK, false, true, true", "DISK, false, false, true"})
    void keptWhatItAcknowledged(final Durability durability, final boolean inOrder, final boolean sameBoot,
        final boolean kept) throws Exception {
        run(durability, inOrder);
        try (WriteSetLog log = openLog(durability); NodeStateFile file = NodeStateFile.open(directory, durability, log,
            sameBoot ? BOOT : OTHER_BOOT, owner)) {
            assertEquals(kept ? STATE : null, file.load(), file.description());
            assertEquals(GROUP, file.group());
        }
    }

    @ParameterizedTest
    @EnumSource(Durability.class)
    void aNewNodeKnowsNothing(final Durability durability) {
        try (WriteSetLog log = openLog(durability); NodeStateFile file = NodeStateFile.open(directory, durability, log, BOOT, owner)) {
            assertNull(file.load());
            assertEquals(Gtid.UNDEFINED_UUID, file.group());
        }
    }

    @Test
    void theModeThatCountsIsTheOneInWhichItAcknowledged() throws Exception {
        run(Durability.OS, false);
        try (WriteSetLog log = openLog(Durability.DISK); NodeStateFile file = NodeStateFile.open(directory,
            Durability.DISK, log, OTHER_BOOT, owner)) {
            assertNull(file.load());
            assertTrue(file.description().contains("machine restarted"), file.description());
        }
    }

    /** With {@code disk} a failed fsync leaves no mark, and the next process may have another mode. */
    @ParameterizedTest
    @CsvSource({"DISK, false, OS, true", "DISK, false, MEMORY, true", "DISK, true, OS, false", "OS, false, OS, false",
        "OS, false, DISK, true"})
    void whatMayBeInMemoryOnly(final Durability durability, final boolean inOrder, final Durability next, final boolean lacksDisk)
        throws Exception {
        run(durability, inOrder);
        assertEquals(lacksDisk, NodeStateFile.lacksDisk(directory, next));
    }

    /** The kernel tells the next fsync of the file, and nobody after that. */
    @ParameterizedTest
    @ValueSource(strings = {".seg", "node.state"})
    void aKilledProcessLeavesWhatTheDiskDoesNotTake(final String suffix) throws Exception {
        run(Durability.OS, false);
        final NodeDirectory failing = NodeDirectory.in(notTaking(suffix), path);
        final UncheckedIOException failed = assertThrows(UncheckedIOException.class,
            () -> WriteSetLog.open(failing, new LogConfig(Durability.OS, 1 << 20, 0, 0), owner));
        assertTrue(failed.getMessage().contains("the disk failed under the log in " + path.resolve("log")), failed.getMessage());
        assertTrue(NodeStateFile.lacksDisk(directory, Durability.OS));
        for (int i = 0; i < 2; i++) {
            final WriteSetLog log = openLog(Durability.OS);
            final NodeStateFile file = NodeStateFile.open(directory, Durability.OS, log, BOOT, owner);
            assertNull(file.load());
            assertTrue(file.description().contains(i == 0 ? "the disk did not take all" : "had discarded its membership"),
                file.description());
            assertEquals(new RingState(MemberId.NONE, 0, 3, AWAITED, 0, false, STATE.self()), file.unproven());
            log.abandon();
        }
    }

    /** The machine's files, of which those that end with {@code suffix} cannot be forced. */
    private static Storage notTaking(final String suffix) {
        final Class<?>[] type = {Storage.class};
        return (Storage) Proxy.newProxyInstance(Storage.class.getClassLoader(), type, (self, method, arguments) -> {
            final Object answer;
            try {
                answer = method.invoke(Storage.FILES, arguments);
            } catch (final InvocationTargetException e) {
                throw e.getCause();
            }
            if (answer instanceof final FileChannel file && arguments[0].toString().endsWith(suffix)) {
                final FaultyFile faulty = new FaultyFile(file, Long.MAX_VALUE);
                faulty.forcible(false);
                return faulty;
            }
            return answer;
        });
    }

    @Test
    void whatWasForgottenStaysForgotten() throws Exception {
        run(Durability.OS, false);
        for (int i = 0; i < 2; i++) {
            final WriteSetLog log = openLog(Durability.OS);
            final NodeStateFile file = NodeStateFile.open(directory, Durability.OS, log, OTHER_BOOT, owner);
            assertNull(file.load());
            // What its log proves nothing of is true of it all the same.
            assertEquals(new RingState(MemberId.NONE, 0, 3, AWAITED, 0, false, STATE.self()), file.unproven());
            log.abandon();
        }
    }

    @Test
    void anotherLogIsNotItsLog() throws Exception {
        run(Durability.DISK, true);
        try (Stream<Path> files = Files.list(path.resolve("log"))) {
            for (final Path file : files.toList()) {
                Files.delete(file);
            }
        }
        try (WriteSetLog log = openLog(Durability.DISK); NodeStateFile file = NodeStateFile.open(directory,
            Durability.DISK, log, BOOT, owner)) {
            assertNull(file.load());
            assertTrue(file.description().contains("lost its log"), file.description());
        }
    }

    @Test
    void aShorterLogThanTheStateKnowsOfIsALoss() throws Exception {
        run(Durability.DISK, false);
        try (WriteSetLog log = openLog(Durability.DISK)) {
            log.truncateAfter(2);
        }
        try (WriteSetLog log = openLog(Durability.DISK); NodeStateFile file = NodeStateFile.open(directory,
            Durability.DISK, log, BOOT, owner)) {
            assertNull(file.load());
            assertTrue(file.description().contains("ends with entry 2, but had reached 3"), file.description());
        }
    }

    /** It would vote for a past in which what it acknowledged did not happen. */
    @ParameterizedTest
    @EnumSource(value = Durability.class, names = {"OS", "DISK"})
    void aDamagedLogIsALoss(final Durability durability) throws Exception {
        final LogModel model = new LogModel();
        final WriteSetLog written = openLog(durability);
        final NodeStateFile before = NodeStateFile.open(directory, durability, written, BOOT, owner);
        final List<String> done = new ArrayList<>();
        before.persist(new RingState(STATE.self(), STATE.promisedEpoch(), 1), () -> done.add("kept"));
        for (int i = 0; i < 9; i++) {
            model.append(written, EntryKind.WRITE_SET, 1, new byte[50]);
            written.flush();
            owner.runUntil(() -> written.loggedIndex() == model.entries.size());
        }
        owner.runUntil(() -> !done.isEmpty());
        written.abandon();
        try (RandomAccessFile file = new RandomAccessFile(written.files().active().path.toFile(), "rw")) {
            file.seek(Segment.HEADER_LENGTH + 5L * EntryLayout.entryLength(50) + EntryLayout.HEADER_LENGTH);
            file.write(1);
        }
        try (WriteSetLog log = openLog(durability); NodeStateFile file = NodeStateFile.open(directory, durability, log, BOOT, owner)) {
            assertEquals(5, log.endIndex());
            assertNull(file.load());
            assertTrue(file.description().contains("its log is damaged"), file.description());
        }
        try (WriteSetLog log = openLog(durability); NodeStateFile file = NodeStateFile.open(directory, durability, log, BOOT, owner)) {
            assertNull(file.load(), "it has forgotten once, for good");
        }
    }

    /** What it says beside that is the same, byte for byte: a node may be put back to a version that does not know the mark. */
    @Test
    void anOlderVersionReadsPastTheMarkOfAFailedFsync() {
        final byte[] plain = new NodeRecord(STATE, true, GROUP, Durability.OS, BOOT, 9, 5, null).encode();
        final byte[] marked = new NodeRecord(STATE, true, GROUP, Durability.OS, BOOT, 9, 5, 77).encode();
        assertEquals(77, NodeRecord.decode(marked).failedAt());
        assertNull(NodeRecord.decode(plain).failedAt());
        marked[88] -= 4; // among the flags
        assertArrayEquals(plain, Arrays.copyOf(marked, plain.length));
    }

    @Test
    void aTornWriteLeavesTheRecordBefore() throws Exception {
        run(Durability.DISK, false);
        final Path file = path.resolve("node.state");
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            final long newest = slotCount(bytes, 0) > slotCount(bytes, 4096) ? 0 : 4096;
            bytes.seek(newest + 40);
            bytes.write(0x55);
        }
        try (WriteSetLog log = openLog(Durability.DISK); NodeStateFile state = NodeStateFile.open(directory,
            Durability.DISK, log, BOOT, owner)) {
            // The torn record was the one with the group's UUID.
            assertEquals(STATE, state.load());
            assertEquals(Gtid.UNDEFINED_UUID, state.group());
        }
    }

    private static long slotCount(final RandomAccessFile bytes, final long at) throws IOException {
        bytes.seek(at);
        return Long.reverseBytes(bytes.readLong());
    }

    @Test
    void aSecondProcessIsToldSo() {
        final UncheckedIOException taken = assertThrows(UncheckedIOException.class, () -> NodeDirectory.open(path));
        assertTrue(taken.getMessage().contains("in use by another process"), taken.getMessage());
        assertTrue(taken.getMessage().contains(path.toString()), taken.getMessage());
    }

    @Test
    void aDirectoryThatCannotBeIsNamed() throws IOException {
        final Path file = Files.createFile(path.resolve("file"));
        final UncheckedIOException refusal = assertThrows(UncheckedIOException.class, () -> NodeDirectory.open(file.resolve("below")));
        assertTrue(refusal.getMessage().contains("cannot use the state directory " + file.resolve("below")), refusal.getMessage());
    }

    @Test
    void bootIdOfThisMachine() {
        try (WriteSetLog log = openLog(Durability.OS); NodeStateFile file = NodeStateFile.open(directory, Durability.OS, log, owner)) {
            file.persist(STATE, () -> {
            });
            file.group(GROUP);
        }
        try (WriteSetLog log = openLog(Durability.OS); NodeStateFile file = NodeStateFile.open(directory, Durability.OS, log, owner)) {
            assertNull(file.load(), "the log is shorter than the state says");
            assertEquals(GROUP, file.group());
        }
    }
}
