// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.backup;

import io.carillon.replicator.archive.ArchiveDuty;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A sidecar's work for backups that may have to wait: the archiver's process, and files.
 *
 * <p><b>Threading:</b> one thread that is not the engine's, except where a method says otherwise.
 */
public final class BackupWork {
    private static final Logger LOG = LoggerFactory.getLogger(BackupWork.class);
    private static final long FILES_NS = TimeUnit.SECONDS.toNanos(2);

    /**
     * What the engine knows; see {@link ArchiveDuty}.
     *
     * @param history the UUID of the group; empty without a primary view.
     */
    public record Standing(ArchiveOrder order, String history, long turn, long markIndex, long lagMs) {
        public boolean isArchiver() {
            return turn != ArchiveDuty.NO_TURN && !order.settings().place().isEmpty();
        }
    }

    private final Path directory;
    private final ArchiverKeeper keeper;
    private final AtomicReference<@Nullable BackupState> ofArchiver = new AtomicReference<>();
    private volatile BackupMemory memory = BackupMemory.NONE;
    private volatile BackupFiles files = BackupFiles.NONE;
    private BackupMemory written = BackupMemory.NONE;
    private @Nullable BackupSettings settings;
    private long filesNs;
    private boolean wasArchiver;
    private ArchiveNews logged = ArchiveNews.NONE;

    public BackupWork(final Path stateDirectory, final ArchiverKeeper.Starter starter) {
        directory = stateDirectory;
        keeper = new ArchiverKeeper(starter);
    }

    /** Reads what the former process knew, and returns its {@link ArchiveDuty#markIndex}. */
    public long recall() {
        memory = BackupMemory.read(directory);
        return memory.markIndex();
    }

    /** Takes the state of another member; from any thread. */
    public void hear(final BackupState other) {
        if (other.isArchiver() && other.settings().place().equals(memory.place())) {
            ofArchiver.set(other);
        }
    }

    /** From any thread. The lag is the engine's, so it grows also while this class's thread hangs. */
    public BackupState state(final Standing standing, final long nowMs) {
        final BackupMemory known = memoryFor(standing, nowMs);
        final BackupFiles found = files;
        return new BackupState(standing.order.settings(), found.newestKeyId(), found.error(), standing.isArchiver(), standing.lagMs,
            known.sinceMs(), known.news());
    }

    /** What is known of another place or another history says nothing of this cluster's backup. */
    private BackupMemory memoryFor(final Standing standing, final long nowMs) {
        final BackupMemory known = memory;
        final String place = standing.order.settings().place();
        return known.place().equals(place) && (standing.history.isEmpty() || standing.history.equals(known.history())) ? known
            : new BackupMemory(place, standing.history, nowMs, 0, ArchiveNews.NONE);
    }

    /** Several times a second. Returns what this node's own archiver says. */
    public ArchiveNews tick(final Standing standing, final long nowNs, final long nowMs) {
        final BackupSettings current = standing.order.settings();
        final boolean areFilesDue = !current.equals(settings) || nowNs - filesNs >= FILES_NS;
        if (areFilesDue) {
            settings = current;
            filesNs = nowNs;
            files = BackupFiles.read(current);
        }
        final ArchiveNews own = keeper.tick(standing.isArchiver() ? new ArchiverKeeper.Task(standing.turn, current, files.keyIds()) : null,
            standing.order, nowNs);
        log(standing.isArchiver(), current.place(), own);
        final BackupState other = ofArchiver.getAndSet(null);
        final BackupMemory known = memoryFor(standing, nowMs);
        final ArchiveNews latest = standing.isArchiver() ? own
            : other != null && other.settings().place().equals(current.place()) ? other.news() : known.news();
        memory = known.with(standing.markIndex > 0 ? standing.markIndex : known.markIndex(), latest.after(known.news()));
        if (areFilesDue && !memory.equals(written)) {
            written = memory;
            written.write(directory);
        }
        return own;
    }

    private void log(final boolean isArchiver, final String place, final ArchiveNews news) {
        if (isArchiver != wasArchiver) {
            LOG.info("This node {}", isArchiver ? "archives to " + place : "archives no longer");
        }
        wasArchiver = isArchiver;
        // A store's errors may differ in each request's id, so only the first of a failure is logged.
        if (!news.error().isEmpty() && logged.error().isEmpty()) {
            LOG.warn("Archiving to {} fails: {}", place, news.error());
        } else if (news.error().isEmpty() && !logged.error().isEmpty() && news.stored() >= 0) {
            LOG.info("Archiving to {} works again", place);
        }
        if (!news.baseError().isEmpty() && !news.baseError().equals(logged.baseError())) {
            LOG.warn("A base for the backup has failed: {}", news.baseError());
        }
        if (!news.gap().isEmpty() && !news.gap().equals(logged.gap())) {
            LOG.warn("The archive is incomplete: {}", news.gap());
        }
        logged = news;
    }

    /** The sidecar exits. */
    public void close(final long nowNs) {
        keeper.end(nowNs);
    }
}
