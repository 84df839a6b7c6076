// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.backup.base.StepProgress;
import io.carillon.backup.feed.Branch;
import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.RecordReader;
import io.carillon.backup.repository.BaseFacts;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.backup.repository.BaseUpload;
import io.carillon.backup.repository.Expiry;
import io.carillon.backup.repository.Inventory;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.RestorePoint;
import io.carillon.backup.repository.RestoreTarget;
import io.carillon.backup.verify.BackupVerifier;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Logs go through shippers into a place, and what comes out of the place is compared with them. */
class ArchiveTest {
    private static final long LATER_NS = TimeUnit.MINUTES.toNanos(1);
    private static final RestoreTarget END = new RestoreTarget.End();

    private final MemoryPlace place = new MemoryPlace();
    private final Repository repository = new Repository(place, List.of(), false);
    private final ModelLog log = new ModelLog(new Random(1));

    private void ship(final ModelLog source) throws IOException {
        try (LogShipper shipper = LogShipper.open(repository, source, 0)) {
            for (long nowNs = 0; shipper.ship(nowNs) == LogShipper.Outcome.BUSY; nowNs += LATER_NS) {
                assertTrue(shipper.stored() <= source.lastSeqno());
            }
            shipper.flush(0);
        }
    }

    private BaseManifest base(final ModelLog source) throws IOException {
        ship(source);
        try (BaseUpload upload = new BaseUpload(repository, source.branch())) {
            upload.write(7);
            return upload.finish(
                new BaseFacts(source.lastSeqno(), source.lastSeqno(), 0, "n1", "MariaDB 10.11.1", "", "", 1, Map.of(), true));
        }
    }

    private void assertArchived(final ModelLog source, final long from) throws IOException {
        assertEquals(ModelLog.drain(source.read(from)), ModelLog.drain(repository.timeline(source.branch()).read(from)));
    }

    private void assertRefused(final RestoreTarget target, final String words) {
        final String said = assertThrows(IOException.class, () -> RestorePoint.resolve(repository, null, target)).getMessage();
        assertTrue(said.contains(words), said);
    }

    private static RestoreTarget at(final long timeMs) {
        return new RestoreTarget.Time(Instant.ofEpochMilli(timeMs));
    }

    @Test
    void twoArchiversWithAFailingStoreArchiveEveryRecordOnce() throws IOException {
        for (int seed = 0; seed < Integer.getInteger("carillon.archive.seeds", 3); seed++) {
            final Random random = new Random(seed);
            final ModelLog source = new ModelLog(random);
            final LogShipper[] shippers = new LogShipper[2];
            place.objects.clear();
            place.fails = () -> random.nextInt(12) == 0;
            for (long step = 1; step < 150; step++) {
                switch (random.nextInt(30)) {
                    case 0 -> source.restart();
                    case 10 -> source.records.add(new FeedRecord.Skipped(source.lastSeqno(), step));
                    case 1, 2 -> source.changeView();
                    case 3, 4, 5, 6, 7, 8, 9 -> source.mark(step);
                    default -> source.write(random.nextInt(3));
                }
                final int one = random.nextInt(2);
                try {
                    shippers[one] = shippers[one] == null ? LogShipper.open(repository, source, step * LATER_NS) : shippers[one];
                    shippers[one] = shippers[one].ship(step * LATER_NS) == LogShipper.Outcome.OUTDATED ? null : shippers[one];
                } catch (final IOException e) {
                    assertEquals("injected", e.getMessage());
                    shippers[one] = null;
                }
            }
            place.fails = () -> false;
            ship(source);
            assertEquals(1, repository.timelines().size());
            assertEquals(1, repository.timeline(source.branch()).chains().size());
            assertArchived(source, 1);
            assertArchived(source, 1 + random.nextLong(source.lastSeqno()));
        }
    }

    @Test
    void aSuccessorContinuesWithinALargeWriteSet() throws IOException {
        log.writeOfLength(9 << 20);
        assertEquals(LogShipper.Outcome.BUSY, LogShipper.open(repository, log, 0).ship(0));
        assertEquals(1, repository.timeline(log.branch()).lastSeqno());
        ship(log.write(1));
        assertArchived(log, 1);
    }

    @Test
    void sidesOfASplitThatDifferBeforeTheForkKeepTheirOwnRecords() throws IOException {
        base(log.write(5));
        final ModelLog minority = log.write(2).copyThrough(8).write(3).restart().write(2);
        base(log.changeView().write(1));
        ship(log.write(9));
        ship(minority);
        assertArchived(log, 1);
        assertArchived(minority, 1);
        assertEquals(6, RestorePoint.resolve(repository, minority.branch(), END).base().facts().seqno());
        assertEquals(8, RestorePoint.resolve(repository, null, new RestoreTarget.Seqno(8)).seqno());
        assertRefused(new RestoreTarget.Seqno(9), "--branch");
        assertRefused(END, "--branch");

        new Expiry(repository.timeline(log.branch())).forget();
        assertEquals(minority.lastSeqno(), RestorePoint.resolve(repository, null, END).seqno());
        assertArchived(minority, 1);
        assertThrows(IOException.class, () -> new Expiry(repository.timeline(log.branch())).forget());
        new Expiry(repository.timeline(minority.branch())).forget();
        assertEquals(List.of(), place.names(""));
    }

    @Test
    void aReaderFollowsRestartsAndStopsAtAForkBehindIt() throws IOException {
        ship(log.write(3));
        final RecordReader standby = repository.timeline(log.branch()).read(1);
        final List<String> fed = ModelLog.drain(standby);
        ship(log.write(2).mark(5).restart().restart().write(2));
        fed.addAll(ModelLog.drain(standby));
        assertEquals(ModelLog.drain(log.read(1)), fed);
        ship(log.copyThrough(log.lastSeqno() - 1).restart());
        assertThrows(FeedGapException.class, standby::next);
    }

    @Test
    void theLossOfAnyObjectButTheLastPieceIsRefused() throws IOException {
        base(log.write(2));
        ship(log.write(2));
        ship(log.mark(1));
        ship(log.write(1).restart());
        ship(log.write(2));
        final List<String> needed = place.names("");
        ship(log.write(2));
        for (final String name : needed) {
            final byte[] object = place.objects.remove(name);
            if (name.endsWith("-1.whole") && !name.startsWith(log.branch().toString())) { // the next branch repeats the mark
                assertArchived(log, 1);
            } else {
                assertRefused(END, "cannot be restored");
            }
            place.objects.put(name, object);
        }
    }

    @Test
    void aLaterBaseShowsThatTheLastPiecesAreMissing() throws IOException {
        base(log.write(2).mark(1000));
        final List<String> copied = place.names("/log/");
        base(log.write(2));
        place.names("/log/").stream().filter(name -> !copied.contains(name)).forEach(place.objects::remove);
        assertRefused(END, "--to 3");
        assertEquals(3, RestorePoint.resolve(repository, null, new RestoreTarget.Seqno(3)).seqno());
        final BackupVerifier verifier = new BackupVerifier(repository, repository.timeline(log.branch()),
            new StepProgress(new PrintWriter(Writer.nullWriter()), false));
        assertTrue(verifier.withoutRestore().verification().error().startsWith("the last pieces are missing"));
    }

    @Test
    void theEndOfABranchIsRefusedAfterARestartOfItsCluster() throws IOException {
        final Branch first = base(log.write(2)).branch();
        ship(log.restart().write(2));
        final String said = assertThrows(IOException.class, () -> RestorePoint.resolve(repository, first, END)).getMessage();
        assertTrue(said.contains(log.branch() + " follows it"), said);
    }

    @Test
    void aPurgedLogLeavesAGapUntilTheNextBase() throws IOException {
        base(log.write(2));
        log.write(10).first = 9;
        ship(log);
        assertRefused(END, "missing between seqno 3 and seqno 9");
        assertThrows(FeedGapException.class, () -> ModelLog.drain(repository.timeline(log.branch()).read(1)));
        assertEquals(base(log), RestorePoint.resolve(repository, null, END).base());
        assertEquals(3, RestorePoint.resolve(repository, null, new RestoreTarget.Seqno(3)).seqno());
    }

    @Test
    void anEmptiedPlaceIsNoticed() throws IOException {
        final LogShipper shipper = LogShipper.open(repository, log, 0);
        shipper.ship(0);
        place.objects.clear();
        assertThrows(IOException.class, () -> shipper.ship(LATER_NS));
        log.write(1);
        shipper.ship(LATER_NS);
        assertThrows(IOException.class, () -> shipper.flush(LATER_NS));
        assertEquals(List.of(), place.names(""));
    }

    @Test
    void aTimeMeansTheLastMarkThatIsNotLater() throws IOException {
        base(log);
        ship(log.mark(1000).write(1).mark(2000).write(1));
        ship(log.write(1));
        ship(log.mark(3000).write(1).mark(4000).write(1));
        for (final long[] pair : new long[][] {{1000, 1}, {1999, 1}, {2000, 2}, {2999, 2}, {3000, 4}, {4000, 5}}) {
            assertEquals(pair[1], RestorePoint.resolve(repository, null, at(pair[0])).seqno());
        }
        assertRefused(at(999), "not in the archive");
        assertRefused(at(4001), "not in the archive");
        ship(log.mark(2500).write(1));
        ship(log.mark(5000));
        assertRefused(at(3500), "--to 4, --to 6");
    }

    @Test
    void anInterruptedExpiryKeepsTwoBasesAndFilesOfOthers() throws IOException {
        final List<BaseManifest> bases = List.of(base(log.write(2)), base(log.write(2)), base(log.restart().write(2)), base(log.write(2)));
        place.objects.put(log.branch() + "/data/notes.txt", new byte[1]);
        final List<String> before = place.names("");
        new Expiry(repository.timeline(log.branch())).expire(0);
        assertEquals(before, place.names(""));
        final AtomicInteger deletions = new AtomicInteger();
        place.fails = () -> deletions.incrementAndGet() == 2;
        assertThrows(IOException.class, () -> new Expiry(repository.timeline(log.branch())).expire(Long.MAX_VALUE));
        assertEquals(List.of(), Inventory.of(repository.timeline(log.branch())).problems());
        new Expiry(repository.timeline(log.branch())).expire(Long.MAX_VALUE);
        assertEquals(bases.subList(2, 4), repository.timeline(log.branch()).completeBases(_ -> { }));
        assertEquals(List.of(log.branch()), repository.branches());
        assertEquals(1, place.names("notes.txt").size());
        assertArchived(log, bases.get(2).facts().seqno());
    }

    @Test
    void aCopyOfTheClusterExpiresNothingOfTheOriginal() throws IOException {
        base(log.write(2));
        final ModelLog trial = log.copyThrough(3).restart();
        ship(log.write(1));
        final List<String> original = place.names("");
        for (int i = 0; i < 3; i++) {
            base(trial.write(1));
        }
        new Expiry(repository.timeline(trial.branch())).expire(Long.MAX_VALUE);
        assertEquals(original, place.names(log.branch().toString()));
        assertEquals(2, place.names(trial.branch() + "/bases").size());
        assertEquals(List.of(), Inventory.of(repository.timeline(trial.branch())).problems());
        assertEquals(1, repository.timeline(trial.branch()).chains().size());
        assertRefused(new RestoreTarget.Seqno(4), "--branch");
        new Expiry(repository.timeline(trial.branch())).forget();
        assertEquals(original, place.names(""));
    }
}
