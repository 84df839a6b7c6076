// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.carillon.group.Check;
import io.carillon.group.DurableRingLog;
import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/**
 * The ordered log in segment files: at once the memory of the group, the node's crash recovery and the source of
 * incremental state transfer.
 *
 * <p>Appending touches memory only; {@link #flush} writes. A full disk is an {@link UncheckedIOException} of flush (of
 * append only once far more is unwritten than the tail holds); nothing is lost by it and the next flush tries again.
 *
 * <p><b>Threading:</b> the owner's thread, which must not be interrupted. {@code fsync} runs on a worker and is
 * reported through the owner's executor, which must hand tasks to that thread.
 */
public final class WriteSetLog implements DurableRingLog, AutoCloseable {
    static final String DIRECTORY = "log";
    private static final int UNWRITTEN_FACTOR = 4;
    /** Commits wait while files are deleted, and a log that was kept for the archive may fill a disk. The next purge continues. */
    private static final long PURGE_LENGTH_MAX = 512L << 20;

    private final LogConfig config;
    private final SegmentFiles files;
    private final TailCache tail;
    private final EntryLookup lookup;
    private final LogFlusher flusher;
    private final VerdictJournal journal;
    private final CRC32C crc = new CRC32C();
    /** Made for the first entry that is encrypted. */
    private PayloadCipher cipher;
    private long retainNs;
    /** See {@link LogExtent#edition}. */
    private long edition = ThreadLocalRandom.current().nextLong();
    private long publishedIndex;

    private WriteSetLog(final LogConfig config, final SegmentFiles files, final Executor owner) throws IOException {
        this.config = config;
        this.files = files;
        tail = new TailCache(files.storage(), config.tailLength());
        lookup = new EntryLookup(files, tail);
        journal = new VerdictJournal(this, files, config);
        journal.recover();
        flusher = new LogFlusher(config, files, tail, owner);
    }

    /**
     * Opens the log in {@code directory}/log, recovering what is there. Throws {@link UncheckedIOException} when it is
     * damaged elsewhere than at its tail, or cannot be used.
     *
     * @param owner runs tasks on the owner's thread.
     */
    public static WriteSetLog open(final NodeDirectory directory, final LogConfig config, final Executor owner) {
        final Path path = directory.path().resolve(DIRECTORY);
        try {
            NodeStateFile.requireWritten(directory, path);
            final boolean lacksDisk = NodeStateFile.lacksDisk(directory, config.durability());
            return new WriteSetLog(config, SegmentFiles.open(directory.storage(), path, config, lacksDisk), owner);
        } catch (final FsyncException e) {
            throw e.under(path);
        } catch (final IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /**
     * To be called now and then: with a durability that does not wait for the disk, what was acknowledged follows there in the background.
     * Throws {@link UncheckedIOException} when an fsync failed, of whichever file in the node's directory.
     */
    public void follow() {
        flusher.follow();
    }

    /** {@code hook} runs once when an fsync failed and nothing more is acknowledged, before whoever called hears of it. */
    void onFailure(final Consumer<IOException> hook) {
        flusher.onFailure(hook);
    }

    /** What recovery found and cut, for the node's log; one line. */
    public String recovery() {
        return files.report();
    }

    /** Tells whether recovery cut entries off that had been acknowledged: what follows them says so. */
    public boolean lostAcknowledged() {
        return files.lostAcknowledged();
    }

    /** Identity of this log; a new one when the directory was empty. */
    public long id() {
        return files.active().logId;
    }

    @Override
    public long baseIndex() {
        return files.first().baseIndex;
    }

    @Override
    public long endIndex() {
        return files.active().lastIndex();
    }

    @Override
    public long endEpoch() {
        return files.active().lastEpoch;
    }

    @Override
    public long endSeqno() {
        return files.active().lastSeqno;
    }

    /** Seqno as of the base. */
    @Override
    public long baseSeqno() {
        return files.first().baseSeqno;
    }

    @Override
    public void append(final long index, final long seqno, final long epoch, final long originMsb, final long originLsb,
        final long originSeq,
        final EntryKind kind, final DirectBuffer payload, final int offset, final int length) {
        Segment segment = files.active();
        Check.that(index == segment.lastIndex() + 1, "appended out of order: index, end", index, segment.lastIndex());
        Check.that(seqno == segment.lastSeqno + (kind.counts() ? 1 : 0), "appended with a wrong seqno: seqno, end",
            seqno, segment.lastSeqno);
        Check.that(epoch >= segment.lastEpoch, "appended an older epoch: epoch, end", epoch, segment.lastEpoch);
        if (epoch != segment.lastEpoch) {
            cipher = null; // a machine that is resumed twice from an image of its memory would count on from the same nonce
        }
        final LogKey key = files.keys().current();
        final int stored = key == null ? length : length + PayloadCipher.OVERHEAD;
        Check.that(stored <= EntryLayout.PAYLOAD_MAX, "appended too much: length, limit", stored, EntryLayout.PAYLOAD_MAX);
        final int entryLength = EntryLayout.entryLength(stored);
        if (tail.needsChunk(segment, entryLength)) {
            // An encrypted entry is in memory twice.
            flusher.makeRoom((long) UNWRITTEN_FACTOR * config.tailLength() / (key == null ? 1 : 2));
        }
        segment = segmentFor(entryLength);
        final TailCache.Chunk chunk = tail.reserve(segment, entryLength);
        final int at = segment.end - chunk.fileStart;
        EntryLayout.encodeHeader(chunk.buffer, at, index, seqno, epoch, originMsb, originLsb, originSeq, kind, stored, segment.lastCrc,
            flusher.logged());
        if (key == null) {
            chunk.buffer.putBytes(at + EntryLayout.HEADER_LENGTH, payload, offset, length);
        } else {
            chunk.clear().putBytes(at + EntryLayout.CIPHERTEXT_OFFSET, payload, offset, length);
            cipher().encrypt(key, payload, offset, length, chunk.buffer, at + EntryLayout.HEADER_LENGTH);
        }
        chunk.buffer.setMemory(at + EntryLayout.HEADER_LENGTH + stored, entryLength - EntryLayout.HEADER_LENGTH - stored, (byte) 0);
        final int checksum = EntryLayout.checksum(crc, chunk.bytes, at, stored);
        chunk.buffer.putInt(at + EntryLayout.CRC_OFFSET, checksum, LITTLE_ENDIAN);
        segment.append(entryLength, checksum, seqno, epoch);
        files.epochs().add(index, epoch);
        if (kind.isConfiguration()) {
            flusher.configurationAppended();
        }
    }

    /** The segment that takes the next entry. All entries of a segment have one key, so a new key begins a new segment. */
    private Segment segmentFor(final int entryLength) {
        final Segment active = files.active();
        final boolean hasOtherKey = active.keyId != files.keys().currentId();
        if (active.count > 0) {
            return hasOtherKey || active.end + entryLength > config.segmentLength() ? files.roll() : active;
        }
        if (hasOtherKey) {
            try {
                active.changeKey(files.keys().currentId());
            } catch (final IOException e) {
                throw new UncheckedIOException("cannot write the header of " + active.path + ": " + e.getMessage(), e);
            }
        }
        return active;
    }

    private PayloadCipher cipher() {
        if (cipher == null) {
            cipher = new PayloadCipher();
        }
        return cipher;
    }

    public LogKeys keys() {
        return files.keys();
    }

    /** Continues with other keys. Throws {@link UncheckedIOException} if one is missing that an entry needs. */
    public void keys(final LogKeys keys) {
        try {
            files.keys(keys);
        } catch (final IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    @Override
    public void truncateAfter(final long index) {
        Check.that(index >= baseIndex() && index <= endIndex(), "truncated outside of the log: index, end", index, endIndex());
        if (index == endIndex()) {
            return;
        }
        flusher.quiesce();
        try {
            final int crcThere = checksumOf(index);
            long seqno = baseSeqno();
            long epoch = files.first().baseEpoch;
            if (index > baseIndex()) {
                seqno = lookup.buffer().getLong(lookup.offset() + EntryLayout.SEQNO_OFFSET, LITTLE_ENDIAN);
                epoch = lookup.buffer().getLong(lookup.offset() + EntryLayout.EPOCH_OFFSET, LITTLE_ENDIAN);
            }
            lookup.forget();
            files.truncateAfter(index, crcThere, seqno, epoch);
            tail.truncateAfter(index);
            flusher.truncated(index);
            if (index < publishedIndex) {
                beginEdition();
            }
            if (index < journal.lastIndex()) {
                journal.recover();
            }
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot cut the log after entry " + index + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void reset(final long index, final long seqno, final long epoch) {
        flusher.quiesce();
        try {
            lookup.forget();
            files.reset(index, seqno, epoch);
            tail.clear();
            flusher.reset(index);
            beginEdition();
            journal.clear();
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot start the log anew at entry " + index + ": " + e.getMessage(), e);
        }
    }

    @Override
    public boolean read(final long index, final LogEntry into) {
        if (index <= baseIndex() || index > endIndex()) {
            return false;
        }
        lookup.read(index, into);
        return true;
    }

    /** Checksum of an entry, or of the base: it stands for all before it, too. */
    int checksumOf(final long index) {
        if (index == baseIndex()) {
            return files.first().baseCrc;
        }
        lookup.locate(index);
        return lookup.buffer().getInt(lookup.offset() + EntryLayout.CRC_OFFSET, LITTLE_ENDIAN);
    }

    @Override
    public long epochAt(final long index) {
        if (index == baseIndex()) {
            return files.first().baseEpoch;
        }
        return index < baseIndex() || index > endIndex() ? -1 : files.epochs().epochAt(index);
    }

    @Override
    public long indexOfSeqno(final long seqno) {
        if (seqno <= baseSeqno() || seqno > endSeqno()) {
            return -1;
        }
        return lookup.indexOfSeqno(seqno);
    }

    @Override
    public long firstIndexOf(final long epoch) {
        final long first = files.epochs().firstOf(epoch);
        return first < 0 || baseIndex() == endIndex() ? -1 : Math.max(first, baseIndex() + 1);
    }

    @Override
    public void flush() {
        flusher.flush();
    }

    @Override
    public long loggedIndex() {
        return flusher.logged();
    }

    @Override
    public void onLogged(final LongConsumer listener) {
        flusher.onLogged(listener);
    }

    public VerdictJournal journal() {
        return journal;
    }

    /** Lets other processes read the journal, and the entries up to {@code index}, which is stable. */
    public LogExtent publish(final long index) {
        flusher.writeThrough(index);
        journal.write();
        publishedIndex = Math.max(publishedIndex, index);
        final Map<Integer, String> entryKeys = new HashMap<>();
        keys().all().forEach(key -> entryKeys.put(key.id(), HexFormat.of().formatHex(key.entryKey().getEncoded())));
        return new LogExtent(edition, files.active().generation, files.segmentOf(index).baseIndex, index, epochAt(index), entryKeys);
    }

    private void beginEdition() {
        edition++;
        publishedIndex = 0;
    }

    /** Bytes of all segments. */
    public long fileLength() {
        return files.length();
    }

    /** What was written in the last {@code ns} is kept beyond {@code retainLength}, too. */
    public void retain(final long ns) {
        retainNs = ns;
    }

    /** For at least this long the log has all entries. It is 0 if that cannot be told. */
    public long reachNs() {
        try {
            return files.storage().ageNs(files.first().path);
        } catch (final IOException unreadable) {
            return 0; // the next write reports a disk that has failed
        }
    }

    /** See {@link Storage#locationOf}. */
    public Path locationOf(final Path stateDirectory) {
        return files.storage().locationOf(stateDirectory);
    }

    /** Tells whether the log's file system has little room left. */
    public boolean isAlmostFull() {
        return files.storage().isAlmostFull(files.directory());
    }

    /**
     * Deletes whole segments that hold nothing above {@code index}, as far as the log is longer than {@code
     * retainLength} and they are old enough; and as many more as the disk needs.
     */
    public void purge(final long index) {
        purge(index, false);
    }

    /**
     * The last seqno of what {@link #purge} would delete, if that is worth an effort; else -1. It is on a disk that is almost full.
     * Otherwise the log must have stopped growing fast, and be half as long again as it is to be.
     */
    public long surplusUpTo(final long index) {
        try {
            return files.surplusUpTo(index, retainNs, isAlmostFull());
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot read the age of the log's files: " + e.getMessage(), e);
        }
    }

    /** Deletes whole segments that hold nothing above {@code index}, whatever the length. */
    public void purgeBelow(final long index) {
        purge(index, true);
    }

    private void purge(final long index, final boolean all) {
        try {
            if (!isToGo(index, all)) {
                return;
            }
            flusher.quiesce();
            lookup.forget();
            final long least = all ? 0 : files.length() - PURGE_LENGTH_MAX;
            while (files.length() > least && isToGo(index, all)) {
                tail.forget(files.first());
                flusher.purged(files.first());
                files.purgeFirst();
            }
            journal.purge();
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot purge the log up to entry " + index + ": " + e.getMessage(), e);
        }
    }

    private boolean isToGo(final long index, final boolean all) throws IOException {
        return files.isPurgeable(index, flusher.logged()) && (all || files.isSurplus(retainNs) || isAlmostFull());
    }

    /** Writes everything, waits for the disk, and closes. */
    @Override
    public void close() {
        try {
            journal.close();
            flusher.close();
        } finally {
            files.close();
        }
    }

    /** The segments. For tests. */
    SegmentFiles files() {
        return files;
    }

    /** Ends as if the process had been killed: nothing more is written. For tests. */
    void abandon() {
        journal.close();
        flusher.abandon();
        files.close();
    }
}
