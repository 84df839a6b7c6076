// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import io.carillon.group.Check;
import io.carillon.group.RingLog;
import io.carillon.wsrep.text.Remedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.CharBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The verdicts and the views of the seqnos in a log, so that other processes can read the log without certifying it again. The journal
 * has no holes: where verdicts are unknown, it begins anew after them. It is cut, reset and purged with its log.
 *
 * <p>Nothing waits until the journal is on the disk. A node that restarts certifies its last seqnos again, and so replaces a lost end.
 *
 * <p><b>Threading:</b> the thread of the log's owner. The public methods throw {@link UncheckedIOException}.
 */
public final class VerdictJournal {
    /** Stands for a write set that does not commit. */
    public static final int LOST = 0;
    static final String SUFFIX = ".jnl";

    private static final Logger LOGGER = LoggerFactory.getLogger(VerdictJournal.class);
    /** A segment is so many times as long as a file of the journal. */
    private static final int FILE_LENGTH_DIVISOR = 128;
    private static final long NONE = -1;

    private final RingLog log;
    private final SegmentFiles segments;
    private final Storage storage;
    private final int fileLengthMax;
    /** By their first seqnos. */
    private final NavigableMap<Long, Path> files = new TreeMap<>();
    private final char[] pending = new char[JournalBlock.SEQNOS_MAX];
    /** The files that the worker has not begun to force since they were written. */
    private final Set<Path> unforced = new ConcurrentSkipListSet<>();
    private final AtomicBoolean hasNewNames = new AtomicBoolean();
    private final AtomicBoolean isForceQueued = new AtomicBoolean();
    private @Nullable DiskWorker worker;
    private @Nullable LoggedView view;
    private boolean isViewWritten;
    private int pendingCount;
    private long fileLength;
    private long lastSeqno = NONE;
    private long lastIndex = NONE;
    private long lastEpoch;

    VerdictJournal(final RingLog log, final SegmentFiles segments, final LogConfig config) {
        this.log = log;
        this.segments = segments;
        storage = segments.storage();
        fileLengthMax = config.segmentLength() / FILE_LENGTH_DIVISOR;
    }

    public boolean isEmpty() {
        return lastIndex == NONE;
    }

    /** The first seqno of a journal that is not empty. */
    public long firstSeqno() {
        return files.isEmpty() ? firstPending() : files.firstKey();
    }

    public long lastSeqno() {
        return lastSeqno;
    }

    /** The index of the entry that took {@link #lastSeqno}. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Sets the view that is in force from the next seqno on. An empty journal needs one. */
    public void view(final LoggedView next) {
        write();
        view = next;
        isViewWritten = false;
    }

    /** Adds the next seqno, with the index and epoch of its entry. It is {@link #LOST}, or depends on {@code seqno - distance}. */
    public void add(final long seqno, final long index, final long epoch, final int distance) {
        Check.that(view != null && (isEmpty() || seqno == lastSeqno + 1), "journaled out of order: seqno, last", seqno, lastSeqno);
        if (pendingCount == pending.length) {
            write();
        }
        pending[pendingCount++] = (char) distance;
        lastSeqno = seqno;
        lastIndex = index;
        lastEpoch = epoch;
    }

    /** Deletes everything. */
    public void clear() {
        try {
            deleteAfter(NONE);
        } catch (final IOException e) {
            throw cannotWrite(e);
        }
        forgetEnd();
    }

    /** Writes what was added, and lets it follow to the disk in the background. */
    public void keep() {
        write();
        if (!unforced.isEmpty() && isForceQueued.compareAndSet(false, true)) {
            if (worker == null) {
                worker = storage.worker("carillon-journal-sync");
            }
            worker.submit(this::force);
        }
    }

    /** Makes what was added visible to other processes. After a failure nothing has changed, so the next call tries again. */
    void write() {
        if (pendingCount == 0) {
            return;
        }
        final boolean isNewFile = files.isEmpty() || fileLength >= fileLengthMax;
        final Path path = isNewFile ? names().pathOf(firstPending()) : files.lastEntry().getValue();
        final long position = isNewFile ? 0 : fileLength;
        final JournalBlock block = new JournalBlock(firstPending(), lastIndex, lastEpoch, isViewWritten && !isNewFile ? null : view,
            CharBuffer.wrap(pending, 0, pendingCount));
        try (FileChannel file = isNewFile ? storage.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)
            : storage.open(path, StandardOpenOption.WRITE)) {
            Segment.writeFully(file, block.encode(), position);
        } catch (final IOException e) {
            throw cannotWrite(e);
        }
        if (isNewFile) {
            files.put(block.firstSeqno(), path);
            hasNewNames.set(true);
        }
        unforced.add(path);
        fileLength = position + block.length();
        pendingCount = 0;
        isViewWritten = true;
    }

    /** Runs on the worker. After a failed fsync the log, which hears of it, ends the node. */
    private void force() {
        isForceQueued.set(false);
        try {
            for (final Path path : Set.copyOf(unforced)) {
                unforced.remove(path);
                try (FileChannel file = storage.open(path, StandardOpenOption.WRITE)) {
                    storage.force(file, true);
                } catch (final NoSuchFileException purged) {
                    LOGGER.debug("{} was deleted before it was forced to the disk", path);
                }
            }
            if (hasNewNames.getAndSet(false)) {
                segments.forceDirectory();
            }
        } catch (final IOException e) {
            LOGGER.error("{}", cannotWrite(e).getMessage());
        }
    }

    /**
     * Keeps the blocks that are whole and describe entries of the log. The log may have lost its end, or a version without a journal may
     * have cut, reset or purged it.
     */
    void recover() throws IOException {
        files.clear();
        files.putAll(names().list());
        final Set<Path> current = new HashSet<>(files.values());
        for (final Path path : storage.list(segments.directory(), SUFFIX)) {
            if (!current.contains(path)) {
                storage.delete(path);
            }
        }
        forgetEnd();
        while (isEmpty() && !files.isEmpty()) {
            recoverEnd();
        }
        if (lastIndex <= log.baseIndex()) {
            clear();
        }
    }

    /** Reads the last two files, since a loss of power can tear one file and leave its successor whole. */
    private void recoverEnd() throws IOException {
        final long from = Objects.requireNonNullElse(files.lowerKey(files.lastKey()), files.lastKey());
        for (long next = from; files.containsKey(next) && recoverFile(next);) {
            next = lastSeqno + 1;
        }
        deleteAfter(isEmpty() ? from - 1 : lastSeqno);
    }

    /** Cuts the file after its last good block, and tells whether it has one. */
    private boolean recoverFile(final long firstSeqno) throws IOException {
        final Path path = names().pathOf(firstSeqno);
        try (FileChannel file = storage.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long position = 0;
            JournalBlock block = JournalBlock.read(file, position, firstSeqno);
            while (block != null && (block.lastIndex() <= log.baseIndex() || log.epochAt(block.lastIndex()) == block.lastEpoch())) {
                view = block.view() == null ? view : block.view();
                lastSeqno = block.lastSeqno();
                lastIndex = block.lastIndex();
                lastEpoch = block.lastEpoch();
                position += block.length();
                fileLength = position;
                block = JournalBlock.read(file, position, lastSeqno + 1);
            }
            if (file.size() > position) {
                file.truncate(position);
            }
            unforced.add(path);
            return position > 0;
        }
    }

    /** Deletes the files whose seqnos the log has lost. */
    void purge() throws IOException {
        while (files.size() > 1 && Objects.requireNonNull(files.higherKey(files.firstKey())) <= log.baseSeqno() + 1) {
            storage.delete(files.pollFirstEntry().getValue());
        }
    }

    void close() {
        if (worker != null) {
            worker.close();
        }
    }

    private void deleteAfter(final long seqno) throws IOException {
        while (!files.isEmpty() && files.lastKey() > seqno) {
            storage.delete(files.pollLastEntry().getValue());
            hasNewNames.set(true);
        }
    }

    private void forgetEnd() {
        view = null;
        isViewWritten = false;
        pendingCount = 0;
        lastSeqno = NONE;
        lastIndex = NONE;
    }

    private long firstPending() {
        return lastSeqno - pendingCount + 1;
    }

    private GenerationFiles names() {
        return new GenerationFiles(storage, segments.directory(), segments.active().generation, SUFFIX);
    }

    private UncheckedIOException cannotWrite(final IOException e) {
        return new UncheckedIOException("cannot write the journal of verdicts in " + segments.directory() + ": " + Remedy.of(e), e);
    }
}
