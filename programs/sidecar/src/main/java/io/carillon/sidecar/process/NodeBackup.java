// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.group.transport.EngineLoop;
import io.carillon.replicator.archive.ArchiveDuty;
import io.carillon.replicator.node.Node;
import io.carillon.sidecar.backup.ArchiveOrder;
import io.carillon.sidecar.backup.ArchiverChild;
import io.carillon.sidecar.backup.BackupJson;
import io.carillon.sidecar.backup.BackupSettings;
import io.carillon.sidecar.backup.BackupState;
import io.carillon.sidecar.backup.BackupWork;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the engine's {@link ArchiveDuty} to {@link BackupWork}, which has a thread of its own once the node is given a place.
 *
 * <p><b>Threading:</b> the engine's thread, except where a method says otherwise.
 */
final class NodeBackup {
    private static final Logger LOG = LoggerFactory.getLogger(NodeBackup.class);
    private static final long ENGINE_PATIENCE_S = 5;
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final EngineLoop loop;
    private final NodeHost host;
    private final BackupWork work;
    private final ExecutorService thread =
        Executors.newSingleThreadExecutor(Thread.ofPlatform().name("carillon-backup").daemon().factory());
    /** Null until the node is first given a place. */
    private volatile BackupWork.@Nullable Standing standing;
    private boolean isWorking;

    NodeBackup(final EngineLoop loop, final NodeHost host, final Path directory) {
        this.loop = loop;
        this.host = host;
        work = new BackupWork(directory, () -> new ArchiverChild(directory));
    }

    /** Once the node exists, and before it connects. */
    void start() {
        final Node node = host.node();
        node.replicator().archive().begin(() -> BackupSettings.placeOf(node.settings().options()), System::currentTimeMillis);
        look();
    }

    void close() {
        if (standing != null) {
            thread.execute(() -> work.close(System.nanoTime()));
        }
        thread.shutdown();
    }

    /** Null if the node has no place; from any thread. */
    @Nullable BackupState state() {
        final BackupWork.Standing latest = standing;
        return latest == null || latest.order().settings().place().isEmpty() ? null : work.state(latest, System.currentTimeMillis());
    }

    /** Takes the state of another member; from any thread. */
    void hear(final BackupState other) {
        work.hear(other);
    }

    private void look() {
        final Node node = host.node();
        if (node == null || thread.isShutdown()) {
            return;
        }
        loop.schedule(this::look, LOOK_NS);
        final boolean isFirst = standing == null;
        if (isFirst && BackupSettings.placeOf(node.settings().options()).isEmpty()) {
            return;
        }
        final ArchiveDuty duty = node.replicator().archive();
        final BackupWork.Standing now = standingOf(node, duty);
        standing = now;
        if (isFirst) {
            offEngine(work::recall, duty::recall);
        } else if (!isWorking) {
            offEngine(() -> work.tick(now, System.nanoTime(), System.currentTimeMillis()), news -> duty.report(now.turn(),
                news.history().equals(now.history()) ? news.stored() : -1, !news.error().isEmpty(), news.isTakingBase()));
        }
    }

    private BackupWork.Standing standingOf(final Node node, final ArchiveDuty duty) {
        final ClusterView view = node.replicator().view();
        final ClusterMember self = view.self();
        final ArchiveOrder order = new ArchiveOrder(BackupSettings.of(node.settings().options()), duty.stored(),
            host.isServerSettled(), node.member().log().keys().encrypts(), self == null ? "" : self.product());
        return new BackupWork.Standing(order, view.isPrimary() ? view.history().toString() : "", duty.turn(), duty.markIndex(),
            TimeUnit.NANOSECONDS.toMillis(duty.lagNs()));
    }

    /** Only one task is under way, so none pile up behind a file that hangs. */
    private <T> void offEngine(final Supplier<T> task, final Consumer<T> onEngine) {
        isWorking = true;
        thread.execute(() -> {
            try {
                final T result = task.get();
                finish(() -> onEngine.accept(result));
            } catch (final RuntimeException e) {
                finish(() -> LOG.warn("Internal error in the backup, which goes on", e));
            }
        });
    }

    private void finish(final Runnable onEngine) {
        try {
            loop.execute(() -> {
                isWorking = false;
                if (!thread.isShutdown()) {
                    onEngine.run();
                }
            });
        } catch (final RejectedExecutionException e) {
            LOG.debug("the sidecar exits, so the group hears no more of its archiver", e);
        }
    }

    /** What the admin socket answers, on its threads: this class {@link BackupSettings#REQUEST}, and {@code others} the rest. */
    Function<String, String> answering(final Function<String, String> others) {
        return request -> request.equals(BackupSettings.REQUEST) ? settings() : others.apply(request);
    }

    private String settings() {
        try {
            return BackupJson.write(CompletableFuture.supplyAsync(() -> BackupSettings.of(host.node().settings().options()), loop::execute)
                .orTimeout(ENGINE_PATIENCE_S, TimeUnit.SECONDS).join());
        } catch (final CompletionException e) {
            return BackupJson.write(Map.of("error", "its engine does not answer: " + e.getCause()));
        }
    }
}
