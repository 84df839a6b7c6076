// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How many bytes of a data directory a snapshot has to carry, or has brought. The server's scripts copy the files, so only the files can
 * tell. A thread of its own walks them, for at most a twentieth of the time.
 *
 * <p><b>Threading:</b> the monitor's thread.
 */
final class DataSize {
    private static final Logger LOG = LoggerFactory.getLogger(DataSize.class);
    /** Logs and temporary files, which a snapshot leaves out or makes anew. */
    private static final Pattern NO_DATA = Pattern.compile("carillon.*\\.cache|galera\\.cache|ib_logfile.*|#ib_redo.*|ibtmp.*|.*\\.\\d{6}");
    private static final int PAUSE_FACTOR = 20;

    private final Path directory;
    private final long changedSinceMs;
    private volatile long bytes = -1;
    private volatile boolean isWalking;
    private volatile long nextNs = System.nanoTime();

    /** Only files count that were written since {@code changedSinceMs}. */
    DataSize(final Path directory, final long changedSinceMs) {
        this.directory = directory;
        this.changedSinceMs = changedSinceMs;
    }

    /** As of the last walk; -1 before the first has ended. */
    long bytes() {
        return bytes;
    }

    /** Begins another walk, if one is due. */
    void refresh() {
        if (!isWalking && System.nanoTime() - nextNs >= 0) {
            isWalking = true;
            Thread.ofPlatform().name("carillon-data-size").daemon().start(this::walk);
        }
    }

    private void walk() {
        final long beganNs = System.nanoTime();
        final Sum sum = new Sum();
        try {
            Files.walkFileTree(directory.toRealPath(), sum);
            bytes = sum.total;
        } catch (final IOException e) {
            LOG.debug("the size of {} stays unknown", directory, e);
        } finally {
            nextNs = beganNs + PAUSE_FACTOR * (System.nanoTime() - beganNs);
            isWalking = false;
        }
    }

    private final class Sum extends SimpleFileVisitor<Path> {
        long total;

        @Override
        public FileVisitResult visitFile(final Path file, final BasicFileAttributes attributes) {
            if (attributes.lastModifiedTime().toMillis() >= changedSinceMs && !NO_DATA.matcher(file.getFileName().toString()).matches()) {
                total += attributes.size();
            }
            return FileVisitResult.CONTINUE;
        }

        /** The scripts move and delete files meanwhile. */
        @Override
        public FileVisitResult visitFileFailed(final Path file, final IOException gone) {
            return FileVisitResult.CONTINUE;
        }
    }
}
