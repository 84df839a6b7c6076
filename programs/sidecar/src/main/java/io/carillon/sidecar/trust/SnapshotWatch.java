// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.trust;

import io.carillon.replicator.members.MemberInfo;
import io.carillon.service.process.ServerCommandLine;
import io.carillon.setup.recipe.Recipe;
import io.carillon.sidecar.admin.NodeStatus;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads from the server's option files whether its snapshots travel in clear. MariaDB's scripts read these files for each snapshot, so the
 * answer can change without a restart.
 *
 * <p><b>Threading:</b> one thread.
 */
final class SnapshotWatch {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWatch.class);
    private static final long FRESH_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long PATIENCE_MS = 500;

    private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);
    private long serverPid;
    private long readNs;
    private volatile boolean areInClear;

    /** Starting a program pauses the sidecar briefly, so the files are read again only for a new server, or while there is a warning. */
    boolean areInClear(final NodeStatus status) {
        final String product = status.members().stream().filter(NodeStatus.MemberStatus::self).map(NodeStatus.MemberStatus::server)
            .findFirst().orElse("");
        final boolean isDue = status.serverPid() != serverPid || areInClear && System.nanoTime() - readNs > FRESH_NS;
        if (isDue && status.serverPid() != 0 && !product.isEmpty() && reading.isDone()) {
            serverPid = status.serverPid();
            readNs = System.nanoTime();
            reading = CompletableFuture.runAsync(() -> read(status.serverPid(), MemberInfo.isStockMySql(product)),
                Thread.ofPlatform().name("carillon-option-files").daemon()::start);
            reading.copy().completeOnTimeout(null, PATIENCE_MS, TimeUnit.MILLISECONDS).join();
        }
        return areInClear;
    }

    private void read(final long pid, final boolean isMySql) {
        try {
            final ServerCommandLine server = ServerCommandLine.of(pid);
            areInClear = Exposure.hasClearSnapshots(isMySql, server.allOptions(), server.section(Recipe.SNAPSHOT_SECTION));
        } catch (final IOException e) {
            areInClear = false;
            LOG.info("Status cannot tell whether snapshots are encrypted, since the server's option files cannot be read: {}",
                e.getMessage());
        }
    }
}
