// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.backup.feed.Branch;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.RecordReader;
import io.carillon.backup.log.NodeLog;
import io.carillon.backup.place.PlaceSettings;
import io.carillon.backup.repository.BaseFacts;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.backup.repository.BaseUpload;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.Timeline;
import io.carillon.sidecar.backup.BackupSettings;
import io.carillon.sidecar.backup.BaseLock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Takes a base of this machine's node. It must run as the server's user, who owns the node's files and those in a directory place. */
public final class BaseTaker {
    /** For another base, DDL or a snapshot, whose time grows with the data. */
    private static final Duration WORK_PATIENCE = Duration.ofHours(6);
    /** Enough for several members to try archiving. */
    private static final Duration ARCHIVE_PATIENCE = Duration.ofMinutes(3);
    private static final int ATTEMPTS = 3;

    private final OwnServer node;
    private final BaseLock lock;
    private final Repository repository;
    private final NodeLog log;
    private final StepProgress progress;

    private BaseTaker(final OwnServer node, final BaseLock lock, final Repository repository, final StepProgress progress)
        throws IOException {
        this.node = node;
        this.lock = lock;
        this.repository = repository;
        this.progress = progress;
        log = NodeLog.open(node.stateDirectory());
    }

    /** Returns when the new base can be restored. */
    public static BaseManifest take(final Path stateDirectory, final StepProgress progress) throws IOException, InterruptedException {
        final BackupSettings settings = BackupSettings.ofNode(stateDirectory);
        if (settings.place().isEmpty()) {
            throw new IOException("this node has no place for backups. Set carillon.backup to a shared directory or to s3://BUCKET/FOLDER");
        }
        try (OwnServer node = OwnServer.connect(stateDirectory); BaseLock lock = new BaseLock(node.dataDirectory());
            Repository repository = Repository.open(new PlaceSettings(settings.place(), settings.keyFile(), settings.s3File()))) {
            if (node.conditions().isLogEncrypted() && repository.keyId().isEmpty()) {
                throw new IOException("the log of this node is encrypted, so it stores no base in clear. Set carillon.backup.key_file");
            }
            return new BaseTaker(node, lock, repository, progress).take();
        }
    }

    private BaseManifest take() throws IOException, InterruptedException {
        await(WORK_PATIENCE, () -> lock.tryLock() ? Optional.empty() : Optional.of("another base of this node is being taken"));
        CloneDirectory.removeLeftover(node, lock);
        final OtherWork otherWork = new OtherWork(node);
        final DataCopy copy =
            node.isMariaDb() ? new MariaDbCopy(node, otherWork, progress) : new MySqlCopy(node, log, lock, otherWork, progress);
        final FeedRecord.ViewChange view = view();
        if (!repository.branches().contains(view.branch())) {
            repository.requireWritable(); // otherwise the wait for the archiver would hide the cause
        }
        await(ARCHIVE_PATIENCE, () -> repository.branches().contains(view.branch()) ? Optional.empty()
            : Optional.of(repository + " has no archive of this cluster"));
        final Timeline timeline = repository.timeline(view);
        // A copy from before the archive's beginning could not be continued.
        final long earliest = Math.max(timeline.firstSeqno(), view.seqno());
        await(WORK_PATIENCE, () -> copy.position() < earliest ? Optional.of("the server has not reached seqno " + earliest)
            : otherWork.obstacle());
        final BaseManifest manifest = storeEqual(copy, view.branch());
        awaitArchive(timeline, manifest);
        return manifest;
    }

    /** Removes what a killed base has left on the node. A base that is running has done that itself. */
    public static void cleanUp(final Path stateDirectory) throws IOException {
        try (OwnServer node = OwnServer.connect(stateDirectory); BaseLock lock = new BaseLock(node.dataDirectory())) {
            if (lock.tryLock()) {
                CloneDirectory.removeLeftover(node, lock);
            }
        }
    }

    /** The first attempt lets DDL run, since most of it does no harm and its clients should not wait for a whole copy. */
    private BaseManifest storeEqual(final DataCopy copy, final Branch branch) throws IOException, InterruptedException {
        for (int attempt = 1; true; attempt++) {
            try (BaseNotice notice = BaseNotice.give(node, attempt > 1)) {
                if (!notice.isHeard()) {
                    progress.say("WARNING: the base is not compared with the node's catalog, because the server runs an earlier release of "
                        + "Carillon or has no guard. Run carillon backup verify");
                }
                BoundedWait.until(WORK_PATIENCE, () -> {
                    notice.renew();
                    return copy.position() >= notice.since() ? Optional.empty()
                        : Optional.of("the server has not reached seqno " + notice.since());
                }, _ -> { });
                return store(copy, branch, notice);
            } catch (final CopyDiffersException differs) {
                if (attempt == ATTEMPTS) {
                    throw new IOException(ATTEMPTS + " copies have not equalled the node's catalog, so no base was stored. The last one: "
                        + differs.getMessage() + ". Check the node's error log and its disk, or take the base on another node", differs);
                }
                progress.say("The copy does not count: " + differs.getMessage() + ". It is taken again, while DDL waits on this node");
            }
        }
    }

    private BaseManifest store(final DataCopy copy, final Branch branch, final BaseNotice notice) throws IOException, InterruptedException {
        final long startedMs = System.currentTimeMillis();
        final Map<String, String> settings = DataSettings.of(node);
        try (BaseUpload upload = new BaseUpload(repository, branch)) {
            final CountedStream counted = new CountedStream(upload, progress);
            final DataCopy.Position position = copy.copyTo(counted, notice);
            node.requireReady();
            if (!view().branch().equals(branch)) {
                throw new IOException("the cluster was bootstrapped while the data was copied. Take the base again");
            }
            progress.begin("Reading the base back", 0);
            return upload.finish(new BaseFacts(position.seqno(), position.consistentSeqno(), startedMs, node.session().name(),
                node.product(), node.session().version(), copy.format().label(), counted.bytes, settings, notice.isHeard()));
        }
    }

    /** Waits for as long as the archive advances, since it may have a backlog. */
    private void awaitArchive(final Timeline timeline, final BaseManifest base) throws IOException {
        final long needed = base.facts().consistentSeqno();
        final String lack = "the base " + base.id() + " is stored, but the archive has not reached its seqno " + needed;
        progress.begin("Waiting for the archive to reach seqno " + needed, 0);
        for (long reached = timeline.lastSeqno(); reached < needed; reached = timeline.lastSeqno()) {
            final long former = reached;
            BoundedWait.until(ARCHIVE_PATIENCE, () -> timeline.lastSeqno() > former ? Optional.empty() : Optional.of(lack), _ -> { });
        }
        if (timeline.chains().stream().noneMatch(chain -> chain.serves(base))) {
            throw new IOException("the base " + base.id() + " cannot be restored, because the archive has a gap at its seqno "
                + base.facts().seqno() + ". Take the base again");
        }
    }

    private FeedRecord.ViewChange view() throws IOException {
        final long certified = log.certifiedSeqno();
        BoundedWait.until(ARCHIVE_PATIENCE, () -> log.lastSeqno() >= Math.max(certified, log.firstSeqno()) ? Optional.empty()
            : Optional.of("the node's log cannot be read up to seqno " + certified), _ -> { });
        try (RecordReader reader = log.read(log.lastSeqno())) {
            return reader.view();
        }
    }

    private void await(final Duration patience, final BoundedWait.Obstacle obstacle) throws IOException {
        BoundedWait.until(patience, obstacle, reason -> progress.begin("Waiting, because " + reason, 0));
    }

    private static final class CountedStream extends OutputStream {
        private final OutputStream upload;
        private final StepProgress progress;
        private long bytes;

        CountedStream(final OutputStream upload, final StepProgress progress) {
            this.upload = upload;
            this.progress = progress;
        }

        @Override
        public void write(final int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(final byte[] source, final int offset, final int length) throws IOException {
            upload.write(source, offset, length);
            bytes += length;
            progress.reach(bytes);
        }
    }
}
