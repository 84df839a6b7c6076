// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** The segments of a log, ascending; the last one is appended to. Owner's thread only. */
final class SegmentFiles {
    /** Sealed segments whose offsets stay in memory. */
    private static final int LOADED_MAX = 4;

    private final Storage storage;
    private final Path directory;
    private final LogConfig config;
    private final String report;
    private final boolean lostAcknowledged;
    private final List<Segment> segments;
    private final EpochIndex epochs;
    private final ArrayDeque<Segment> loaded = new ArrayDeque<>();
    private boolean mayBeUnsealed = true;
    private LogKeys keys = LogKeys.NONE;

    private SegmentFiles(final Storage storage, final Path directory, final LogConfig config, final LogRecovery recovery) {
        this.storage = storage;
        this.directory = directory;
        this.config = config;
        report = recovery.report();
        lostAcknowledged = recovery.lostAcknowledged;
        segments = new ArrayList<>(recovery.segments);
        epochs = recovery.epochs;
    }

    /**
     * Recovers the log in {@code directory}, or begins one, and makes its end ready to be appended to.
     *
     * @param lacksDisk what is read there may be in memory only, whatever an fsync says: it is written again.
     */
    static SegmentFiles open(final Storage storage, final Path directory, final LogConfig config, final boolean lacksDisk)
        throws IOException {
        storage.createDirectories(directory);
        final SegmentFiles files = new SegmentFiles(storage, directory, config, new LogRecovery(storage, directory, lacksDisk).run());
        files.keys(config.keys());
        if (files.segments.isEmpty()) {
            final Segment first = new Segment(storage, directory, ThreadLocalRandom.current().nextLong(), 1, 0, 0, 0, 0);
            first.keyId = config.keys().currentId();
            first.create(config.segmentLength());
            files.segments.add(first);
        }
        for (final Segment segment : files.segments) {
            if (!segment.sealed) {
                segment.cutFile(config.segmentLength());
            }
        }
        if (config.durability() == Durability.DISK || lacksDisk) {
            files.forceUnsealed();
        }
        files.forceDirectory();
        storage.forceDirectory(directory.getParent());
        CutNote.remove(storage, directory);
        if (files.active().sealed) {
            // The file of the next one did not outlive a loss of power. A sealed one is never appended to.
            files.roll();
        }
        return files;
    }

    /**
     * Brings to the disk what an earlier process left to the kernel in {@code directory}. Throws {@link FsyncException} when the disk does
     * not take it, or did not take some of it before: Linux tells that to the next fsync of the file, and then forgets it.
     */
    static void forceUnsealed(final Storage storage, final Path directory) throws IOException {
        storage.createDirectories(directory);
        for (final Path path : storage.list(directory, Segment.SUFFIX)) {
            if (!storage.exists(SegmentIndex.pathOf(path))) {
                try (FileChannel file = storage.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                    storage.force(file, true);
                }
            }
        }
    }

    /** What an earlier process wrote under a weaker durability counts from now on. */
    private void forceUnsealed() throws IOException {
        for (final Segment segment : segments) {
            if (!segment.sealed) {
                storage.force(segment.channel(), true);
            }
        }
    }

    Storage storage() {
        return storage;
    }

    LogKeys keys() {
        return keys;
    }

    /** Takes other keys, unless one is missing that an entry needs. The log is not given up by itself: the key may only be mislaid. */
    void keys(final LogKeys newKeys) throws IOException {
        try {
            for (final Segment segment : segments) {
                if (segment.isEncrypted() && segment.count > 0) {
                    newKeys.require(segment.keyId, segment.path);
                }
            }
        } catch (final IOException missing) {
            throw new IOException(missing.getMessage() + ". If the key is lost, remove " + directory
                + ": the node then joins as a new member with an empty log, and the group sends it what is missing", missing);
        }
        keys = newKeys;
    }

    /** What recovery found, and which keys the segments need now. */
    String report() {
        final Map<Integer, Integer> counts = new LinkedHashMap<>();
        segments.stream().filter(segment -> segment.count > 0).forEach(segment -> counts.merge(segment.keyId, 1, Integer::sum));
        counts.remove(keys.currentId());
        final StringBuilder said = new StringBuilder(report).append(keys.encrypts() ? "; encrypted with the key " + keys.current() : "");
        counts.forEach((id, count) -> said.append("; older segments ")
            .append(id == LogKey.NO_ID ? "in clear" : "with the key " + LogKey.nameOf(id)).append(": ").append(count));
        return said.toString();
    }

    boolean lostAcknowledged() {
        return lostAcknowledged;
    }

    EpochIndex epochs() {
        return epochs;
    }

    List<Segment> all() {
        return segments;
    }

    Segment first() {
        return segments.getFirst();
    }

    Segment active() {
        return segments.getLast();
    }

    /** Begins the next segment, in memory. */
    Segment roll() {
        final Segment last = active();
        final Segment next = new Segment(storage, directory, last.logId, last.generation, last.lastIndex(), last.lastSeqno,
            last.lastEpoch, last.lastCrc);
        next.keyId = keys.currentId();
        segments.add(next);
        mayBeUnsealed = true;
        return next;
    }

    /** Full segments that have no index file yet. */
    List<Segment> unsealed() {
        if (!mayBeUnsealed) {
            return List.of();
        }
        final List<Segment> found = new ArrayList<>();
        for (int i = 0; i < segments.size() - 1; i++) {
            if (!segments.get(i).sealed) {
                found.add(segments.get(i));
            }
        }
        mayBeUnsealed = !found.isEmpty();
        return found;
    }

    /** The segment that holds {@code index}. */
    Segment segmentOf(final long index) {
        int low = 0;
        int high = segments.size() - 1;
        while (low < high) {
            final int middle = low + high + 1 >>> 1;
            if (segments.get(middle).baseIndex < index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return segments.get(low);
    }

    /** The segment that holds the entry that took {@code seqno}. */
    Segment segmentOfSeqno(final long seqno) {
        int i = segments.size() - 1;
        while (segments.get(i).baseSeqno >= seqno) {
            i--;
        }
        return segments.get(i);
    }

    /** Makes sure that the offsets of {@code segment} are in memory. */
    void load(final Segment segment) throws IOException {
        if (!segment.isLoaded()) {
            segment.load(SegmentIndex.readOffsets(segment));
            noteLoaded(segment);
        }
    }

    /** A sealed segment has its offsets in memory: those loaded longest ago lose theirs. */
    void noteLoaded(final Segment segment) throws IOException {
        loaded.add(segment);
        while (loaded.size() > LOADED_MAX) {
            loaded.poll().unload();
        }
    }

    /** Cuts every entry above {@code index}; the other values are those of that entry. */
    void truncateAfter(final long index, final int crc, final long seqno, final long epoch) throws IOException {
        if (config.durability() == Durability.DISK) {
            CutNote.write(storage, directory, index);
        }
        while (segments.size() > 1 && active().baseIndex >= index) {
            delete(segments.removeLast());
        }
        final Segment last = active();
        load(last);
        if (storage.exists(SegmentIndex.pathOf(last))) {
            // Gone for good before the segment changes: an index that came back would vouch for what is not there.
            SegmentIndex.delete(last);
            forceDirectory();
        }
        loaded.remove(last);
        if (last.sealed) {
            last.close();
            last.sealed = false;
        }
        last.cut(index, crc, seqno, epoch);
        epochs.truncateAfter(index);
        if (last.isCreated()) {
            last.cutFile(config.segmentLength());
            if (config.durability() == Durability.DISK) {
                storage.force(last.channel(), true);
                forceDirectory();
            }
        }
        CutNote.remove(storage, directory);
    }

    /** Begins anew after the entry {@code index}. */
    void reset(final long index, final long seqno, final long epoch) throws IOException {
        final Segment first = new Segment(storage, directory, active().logId, active().generation + 1, index, seqno, epoch, 0);
        first.keyId = keys.currentId();
        first.create(config.segmentLength());
        if (config.durability() == Durability.DISK) {
            storage.force(first.channel(), true);
            forceDirectory();
        }
        final List<Segment> old = List.copyOf(segments);
        segments.clear();
        loaded.clear();
        epochs.clear();
        segments.add(first);
        for (final Segment segment : old) {
            delete(segment);
        }
    }

    /**
     * Tells whether the oldest segment holds nothing above {@code index}. The next one must be where an acknowledged entry, of
     * which {@code logged} is the last, is: whoever ends before it is written would have no log at all.
     */
    boolean isPurgeable(final long index, final long logged) {
        return segments.size() > 1 && first().lastIndex() <= Math.min(index, logged - 1) && segments.get(1).isCreated();
    }

    /** Tells whether the log is as long as it is to be without its oldest segment, and that one is older than {@code retainNs}. */
    boolean isSurplus(final long retainNs) throws IOException {
        return length() - first().end >= config.retainLength() && (retainNs == 0 || storage.ageNs(first().path) >= retainNs);
    }

    /** See {@link WriteSetLog#surplusUpTo}. */
    long surplusUpTo(final long index, final long retainNs, final boolean isAlmostFull) throws IOException {
        final int sealed = segments.size() - 1;
        if (sealed < 1 || !isAlmostFull && retainNs > 0 && storage.ageNs(segments.get(sealed - 1).path) < retainNs) {
            return -1;
        }
        final long kept = isAlmostFull ? 0 : config.retainLength();
        final long length = length();
        long surplus = 0;
        long seqno = -1;
        for (int i = 0; i < sealed && segments.get(i).lastIndex() <= index && length - surplus - segments.get(i).end >= kept; i++) {
            surplus += segments.get(i).end;
            seqno = segments.get(i + 1).baseSeqno;
        }
        return surplus >= kept / 2 ? seqno : -1;
    }

    /** Deletes the oldest segment. */
    void purgeFirst() throws IOException {
        final Segment gone = segments.removeFirst();
        loaded.remove(gone);
        epochs.purgeUpTo(first().baseIndex);
        delete(gone);
    }

    long length() {
        long sum = 0;
        for (int i = 0; i < segments.size(); i++) {
            sum += segments.get(i).end;
        }
        return sum;
    }

    void forceDirectory() throws IOException {
        storage.forceDirectory(directory);
    }

    Path directory() {
        return directory;
    }

    void close() {
        try {
            for (final Segment segment : segments) {
                segment.close();
            }
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot close the log in " + directory + ": " + e.getMessage(), e);
        }
    }

    private static void delete(final Segment segment) throws IOException {
        segment.close();
        segment.storage.delete(segment.path);
        SegmentIndex.delete(segment);
    }
}
