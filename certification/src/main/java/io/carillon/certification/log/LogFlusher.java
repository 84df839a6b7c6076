// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import io.carillon.wsrep.text.Remedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the tail of the log to where the durability wants it, and says so. One {@code fsync} is under way at a time;
 * what is flushed meanwhile shares the next one.
 */
final class LogFlusher {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogFlusher.class);

    private final LogConfig config;
    private final SegmentFiles files;
    private final TailCache tail;
    private final Executor owner;
    private final DiskWorker sync;
    private final List<Segment> dirty = new ArrayList<>();
    private final SegmentSealer sealer;
    /** Kept: the quick compiler calls into the JVM for each method reference that it makes. */
    private final TailCache.SegmentMaker segmentMaker = this::prepare;
    private LongConsumer listener = index -> {
    };
    private long logged;
    private long writtenIndex;
    private boolean directoryDirty;
    private boolean configurationWaits;
    private boolean spillFailed;
    private Sync inFlight;
    private Consumer<IOException> onFailure = failure -> {
    };
    private boolean failed;

    LogFlusher(final LogConfig config, final SegmentFiles files, final TailCache tail, final Executor owner) {
        this.config = config;
        this.files = files;
        this.tail = tail;
        this.owner = owner;
        sync = files.storage().worker("carillon-log-sync");
        sealer = new SegmentSealer(files, sync, this::isBeingForced, dirty::remove);
        logged = files.active().lastIndex();
        writtenIndex = logged;
        // What the process before this one wrote need not be on the disk.
        files.all().stream().filter(segment -> segment.isCreated() && !segment.sealed).forEach(dirty::add);
    }

    long logged() {
        return logged;
    }

    void onLogged(final LongConsumer consumer) {
        listener = consumer;
    }

    void onFailure(final Consumer<IOException> hook) {
        onFailure = hook;
    }

    /** Who votes must not be forgotten with what was acknowledged from memory: a node could go on alone, beside those it let in. */
    void configurationAppended() {
        configurationWaits = config.durability() != Durability.DISK;
    }

    void flush() {
        final long end = files.active().lastIndex();
        if (end == logged) {
            return;
        }
        requireDisk();
        if (config.durability() == Durability.MEMORY) {
            spill();
            followConfiguration();
            complete(end);
            return;
        }
        writeAll(end);
        if (config.durability() == Durability.OS) {
            followConfiguration();
            complete(end);
        } else {
            requestSync();
        }
        sealFullSegments();
    }

    private void followConfiguration() {
        if (configurationWaits) {
            configurationWaits = false;
            follow();
        }
    }

    /** Before a chunk more is taken: throws when {@code limit} bytes are unwritten and cannot be written either. */
    void makeRoom(final long limit) {
        if (tail.unwrittenLength() >= limit) {
            writeAll(files.active().lastIndex());
        }
    }

    /** Writes the entries up to {@code index} to the operating system, whatever the durability. */
    void writeThrough(final long index) {
        if (writtenIndex < index) {
            writeAll(files.active().lastIndex());
        }
    }

    /** Waits until the worker has nothing left that refers to a file. */
    void quiesce() {
        sync.drain();
        requireDisk();
        try {
            sealer.finish();
        } catch (final IOException e) {
            throw cannotWrite(e);
        }
    }

    void truncated(final long index) {
        logged = Math.min(logged, index);
        writtenIndex = Math.min(writtenIndex, index);
        if (inFlight != null) {
            inFlight.index = Math.min(inFlight.index, index);
        }
        dirty.removeIf(segment -> !files.all().contains(segment));
        if (files.active().isCreated() && !dirty.contains(files.active())) {
            dirty.add(files.active()); // or what was cut comes back with a loss of power
        }
        directoryDirty = true;
    }

    void reset(final long index) {
        logged = index;
        writtenIndex = index;
        dirty.clear();
        dirty.add(files.active());
        directoryDirty = true;
        cancelSync();
    }

    /** Forgets what belongs to a purged segment. */
    void purged(final Segment segment) {
        dirty.remove(segment);
        directoryDirty = true; // or it comes back with a loss of power, torn, and what follows counts for nothing
    }

    /** Writes everything and waits for the disk: who ended in order has its log in every mode, whatever happens to the machine. */
    void close() {
        try {
            quiesce();
            cancelSync();
            writeAll(files.active().lastIndex());
            force(channels(dirty), directoryDirty);
        } catch (final IOException e) {
            requireDisk();
            throw new UncheckedIOException("cannot sync the log to disk: " + e.getMessage(), e);
        } finally {
            sync.close();
        }
    }

    /** Ends without another write; what the worker was given is finished. */
    void abandon() {
        cancelSync();
        sync.close();
    }

    private void cancelSync() {
        if (inFlight != null) {
            inFlight.cancelled = true;
            inFlight = null;
        }
    }

    /** After a failed fsync, of whichever file of the node, nothing more is acknowledged: what the kernel dropped it dropped. */
    private void requireDisk() {
        final FsyncException failure = files.storage().failure();
        if (failure == null) {
            return;
        }
        if (!failed) {
            failed = true;
            onFailure.accept(failure);
        }
        throw failure.under(files.directory());
    }

    private void writeAll(final long end) {
        requireDisk();
        try {
            tail.write(0, segmentMaker);
            writtenIndex = end;
        } catch (final IOException e) {
            throw cannotWrite(e);
        }
    }

    /**
     * What was acknowledged without waiting for the disk goes there all the same, one fsync after the other. After a loss of power the log
     * then lacks no more than that took, which is mostly less than the server lacks. Throws after a failed fsync.
     */
    void follow() {
        requireDisk();
        if (config.durability() == Durability.MEMORY && tail.unwrittenLength() > 0) {
            spill(0);
        }
        if (config.durability() != Durability.DISK && inFlight == null && (!dirty.isEmpty() || directoryDirty)) {
            force();
        }
    }

    /** Memory durability: nothing waits for the file, but memory is bounded. */
    private void spill() {
        final boolean isLittle = tail.unwrittenLength() < TailCache.CHUNK_LENGTH && tail.unwrittenChunks() <= 2;
        if (!isLittle && tail.chunks() >= Math.max(2, tail.chunksMax() / 2)) {
            spill(1);
        }
    }

    private void spill(final int chunksLeft) {
        try {
            tail.write(chunksLeft, segmentMaker);
            spillFailed = false;
            sealFullSegments();
        } catch (final IOException e) {
            if (!spillFailed) {
                LOGGER.warn("{}. The node tries again, and stops when much more than {} bytes wait", cannotWrite(e).getMessage(),
                    tail.unwrittenLength());
            }
            spillFailed = true;
        }
    }

    private void prepare(final Segment segment) throws IOException {
        if (!segment.isCreated()) {
            segment.create(config.segmentLength());
            directoryDirty = true;
        }
        if (!dirty.contains(segment)) {
            dirty.add(segment);
        }
    }

    private UncheckedIOException cannotWrite(final IOException e) {
        return new UncheckedIOException("cannot write the log up to entry " + files.active().lastIndex() + " in " + files.directory() + ": "
            + Remedy.of(e), e);
    }

    private void complete(final long index) {
        if (index > logged) {
            logged = index;
            listener.accept(index);
        }
    }

    private void requestSync() {
        if (inFlight == null && writtenIndex != logged) {
            force();
        }
    }

    private void force() {
        final Sync request;
        try {
            request = new Sync(writtenIndex, channels(dirty), directoryDirty);
        } catch (final IOException e) {
            throw cannotWrite(e);
        }
        dirty.clear();
        directoryDirty = false;
        inFlight = request;
        sync.submit(request);
    }

    private void onSynced(final Sync request) {
        if (request.cancelled) {
            return;
        }
        inFlight = null;
        if (request.failure != null) {
            LOGGER.error("fsync of the log in {} failed: {}", files.directory(), request.failure.getMessage());
            return;
        }
        if (config.durability() == Durability.DISK) {
            complete(request.index);
            requestSync();
        }
    }

    private void sealFullSegments() {
        try {
            sealer.sealFull();
        } catch (final IOException e) {
            throw cannotWrite(e);
        }
    }

    private boolean isBeingForced(final FileChannel channel) {
        return inFlight != null && inFlight.channels.contains(channel);
    }

    private static List<FileChannel> channels(final List<Segment> segments) throws IOException {
        final List<FileChannel> channels = new ArrayList<>(segments.size());
        for (final Segment segment : segments) {
            channels.add(segment.channel());
        }
        return channels;
    }

    private void force(final List<FileChannel> channels, final boolean directory) throws IOException {
        for (final FileChannel channel : channels) {
            files.storage().force(channel, false);
        }
        if (directory) {
            files.forceDirectory();
        }
    }

    /** One fsync. {@code index} and {@code cancelled} belong to the owner. */
    private final class Sync implements Runnable {
        final List<FileChannel> channels;
        final boolean directory;
        long index;
        boolean cancelled;
        volatile IOException failure;

        Sync(final long index, final List<FileChannel> channels, final boolean directory) {
            this.index = index;
            this.channels = channels;
            this.directory = directory;
        }

        @Override
        public void run() {
            try {
                force(channels, directory);
            } catch (final IOException e) {
                failure = e;
            }
            owner.execute(() -> onSynced(this));
        }
    }
}
