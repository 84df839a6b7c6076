// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import io.carillon.group.MemberId;
import io.carillon.group.ring.RingState;
import io.carillon.group.ring.RingStateStore;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.text.Remedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The few facts of a node beside its log, in the file {@code node.state}; and the judgement whether they may be relied
 * on after a restart (docs/internals/ring.md, section 8).
 *
 * <p><b>Threading:</b> the owner's thread; with durability {@code disk} writing happens on a worker.
 */
public final class NodeStateFile implements RingStateStore, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(NodeStateFile.class);
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final String NAME = "node.state";
    private static final int SLOT_LENGTH = 4096;

    private final Path path;
    private final SlotFile slots;
    private final Durability durability;
    private final WriteSetLog log;
    private final Executor owner;
    private final DiskWorker sync;
    private final UUID boot;
    private final String description;
    private final RingState loaded;
    private final RingState unproven;
    private RingState state;
    private volatile IOException failure;
    private UUID group;

    private NodeStateFile(final Storage storage, final Path path, final SlotFile slots, final Durability durability,
        final WriteSetLog log, final UUID boot, final Executor owner) throws IOException {
        this.path = path;
        this.slots = slots;
        this.durability = durability;
        this.log = log;
        this.boot = boot;
        this.owner = owner;
        final NodeRecord record = NodeRecord.decode(slots.newest());
        final String doubt = doubt(record);
        description = doubt != null ? doubt : "kept everything it acknowledged (durability " + name(record.durability()) + ")";
        loaded = doubt == null ? record.state() : null;
        state = loaded;
        unproven = record == null || record.logId() != log.id() ? RingState.fresh(MemberId.NONE)
            : new RingState(MemberId.NONE, 0, Math.min(record.state().stableIndex(), log.endIndex()), record.state().awaited(), 0, false,
                record.state().former().equals(MemberId.NONE) ? record.state().self() : record.state().former());
        group = record == null ? Gtid.UNDEFINED_UUID : record.group();
        sync = storage.worker("carillon-state-sync");
        // In both places: the word of an orderly end must not come to light again when what replaced it is torn.
        slots.write(record(-1).encode(), true);
        slots.write(record(-1).encode(), true);
        log.onFailure(this::diskFailed);
    }

    /**
     * With durability {@code os} the kernel writes what a process acknowledged, even after the process was killed. This method asks for the
     * result before the log in the directory {@code log} is read. If the disk did not take everything, the method leaves a mark for the
     * next process and throws {@link FsyncException}.
     */
    static void requireWritten(final NodeDirectory directory, final Path log) throws IOException {
        final Path path = directory.path().resolve(NAME);
        if (!directory.storage().exists(path)) {
            return;
        }
        try (SlotFile slots = SlotFile.open(directory.storage(), path, SLOT_LENGTH)) {
            final NodeRecord last = NodeRecord.decode(slots.newest());
            if (last == null || !last.isRelied() || last.durability() != Durability.OS || last.cleanEnd() >= 0 || last.failedAt() != null) {
                return;
            }
            try {
                slots.force();
                SegmentFiles.forceUnsealed(directory.storage(), log);
            } catch (final FsyncException e) {
                slots.write(last.doubted().encode(), false);
                throw e;
            }
        }
    }

    /** Tells whether the log that an earlier process left may be in memory only, although an fsync of it would succeed. */
    static boolean lacksDisk(final NodeDirectory directory, final Durability durability) throws IOException {
        final Path path = directory.path().resolve(NAME);
        if (!directory.storage().exists(path)) {
            return false;
        }
        try (SlotFile slots = SlotFile.open(directory.storage(), path, SLOT_LENGTH)) {
            final NodeRecord last = NodeRecord.decode(slots.newest());
            final boolean isDisk = durability == Durability.DISK || last != null && last.durability() == Durability.DISK;
            return last == null || last.failedAt() != null || isDisk && last.cleanEnd() < 0;
        }
    }

    /**
     * Opens or makes the file. {@code log} is the node's log, recovered: what it holds decides with. Throws {@link
     * UncheckedIOException} when the file cannot be used.
     */
    public static NodeStateFile open(final NodeDirectory directory, final Durability durability, final WriteSetLog log,
        final Executor owner) {
        try {
            return open(directory, durability, log, UUID.fromString(Files.readString(BOOT_ID).trim()), owner);
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot read the id of this boot from " + BOOT_ID + ": " + e.getMessage(), e);
        }
    }

    /** The same with the id of this boot of the machine given. */
    public static NodeStateFile open(final NodeDirectory directory, final Durability durability, final WriteSetLog log,
        final UUID boot, final Executor owner) {
        final Path path = directory.path().resolve(NAME);
        try {
            return new NodeStateFile(directory.storage(), path, SlotFile.renew(directory.storage(), path, SLOT_LENGTH), durability, log,
                boot, owner);
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot use " + path + ": " + e.getMessage(), e);
        }
    }

    @Override
    public RingState load() {
        return loaded;
    }

    @Override
    public RingState unproven() {
        return unproven;
    }

    /** Why {@link #load} answers as it does, for the node's log: one line. */
    public String description() {
        return description;
    }

    /**
     * A failure with durability {@code disk} comes to light at the next call: {@code done} does not run. Throws {@link
     * UncheckedIOException}.
     */
    @Override
    public void persist(final RingState newState, final Runnable done) {
        if (failure != null) {
            throw cannotWrite(failure);
        }
        final boolean isRare = newState.givenUpEpoch() != (state == null ? unproven : state).givenUpEpoch();
        state = newState;
        final byte[] record = record(-1).encode();
        if (durability != Durability.DISK) {
            // What the log is worth must not be forgotten with a loss of power: what replaces its entries may be on the disk by then.
            write(record, isRare);
            owner.execute(done);
            return;
        }
        sync.submit(() -> {
            try {
                slots.write(record, true);
                owner.execute(done);
            } catch (final IOException e) {
                LOGGER.error("{}", cannotWrite(e).getMessage());
                failure = e;
            }
        });
    }

    /** UUID of the group that the node last was in, also when {@link #load} gives nothing; all zero for none. */
    public UUID group() {
        return group;
    }

    /** Keeps the group's UUID, durably before this returns. Throws {@link UncheckedIOException}. */
    public void group(final UUID uuid) {
        group = uuid;
        sync.drain();
        write(record(-1).encode(), durability == Durability.DISK);
    }

    /**
     * An fsync failed: nothing more is acknowledged, and the next process is told what it must find. With durability {@code disk} what was
     * acknowledged is on the disk. Not forced: it is of use only as long as the memory that it speaks of.
     */
    private void diskFailed(final IOException cause) {
        failure = cause;
        if (durability == Durability.DISK) {
            return;
        }
        try {
            slots.write(record(log.loggedIndex(), log.checksumOf(log.loggedIndex())).encode(), false);
        } catch (final IOException e) {
            LOGGER.error("{}", cannotWrite(e).getMessage());
        }
    }

    /** Marks an orderly end and closes. The log must be closed before: what it held then is what it must hold again. */
    @Override
    public void close() {
        sync.drain();
        try {
            write(record(log.endIndex()).encode(), true);
        } finally {
            abandon();
        }
    }

    /** Closes without that mark. */
    public void abandon() {
        sync.close();
        try {
            slots.close();
        } catch (final IOException e) {
            throw cannotWrite(e);
        }
    }

    private void write(final byte[] record, final boolean force) {
        if (failure != null) {
            throw cannotWrite(failure);
        }
        try {
            slots.write(record, force);
        } catch (final IOException e) {
            throw cannotWrite(e);
        }
    }

    private NodeRecord record(final long cleanEnd) {
        return record(cleanEnd, null);
    }

    private NodeRecord record(final long cleanEnd, final Integer failedAt) {
        return new NodeRecord(state == null ? unproven : state, state != null, group, durability, boot, log.id(), cleanEnd, failedAt);
    }

    /** Why the record may not be relied on, or null. */
    private String doubt(final NodeRecord record) {
        if (record == null) {
            return "has no state of an earlier run";
        }
        if (record.isDoubted()) {
            return "may lack entries that it had acknowledged: the disk did not take all that a killed process had written";
        }
        if (!record.isRelied()) {
            return "had not joined a ring, or had discarded its membership";
        }
        if (record.logId() != log.id()) {
            return "lost its log: the present log is another one";
        }
        if (log.endIndex() < Math.max(record.state().stableIndex(), record.cleanEnd())) {
            return "lost the end of its log: it ends with entry " + log.endIndex() + ", but had reached "
                + Math.max(record.state().stableIndex(), record.cleanEnd());
        }
        if (record.failedAt() != null && record.failedAt() != log.checksumOf(record.cleanEnd())) {
            return "lost the end of its log when an fsync failed: entry " + record.cleanEnd() + " is an older one";
        }
        final boolean clean = record.cleanEnd() >= 0;
        final boolean sameBoot = record.boot().equals(boot);
        final String kept = doubtOf(record.durability(), clean, sameBoot);
        return kept == null && log.lostAcknowledged()
            ? "lost entries that it had acknowledged: its log is damaged (the disk?) and ends with entry " + log.endIndex() : kept;
    }

    private static String doubtOf(final Durability durability, final boolean clean, final boolean sameBoot) {
        return switch (durability) {
            case MEMORY -> clean ? null : "acknowledged from memory (durability memory) and was not shut down cleanly";
            case OS -> clean || sameBoot ? null
                : "acknowledged without waiting for the disk (durability os), and the machine restarted";
            case DISK -> null;
        };
    }

    private UncheckedIOException cannotWrite(final IOException e) {
        return new UncheckedIOException("cannot write the node's state to " + path + ": " + Remedy.of(e), e);
    }

    private static String name(final Durability durability) {
        return durability.name().toLowerCase(java.util.Locale.ROOT);
    }
}
