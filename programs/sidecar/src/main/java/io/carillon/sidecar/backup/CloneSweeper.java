// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.backup;

import io.carillon.service.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the clone of a killed base removed, also after a restart. A process does that, because it needs SQL to stop the clone. */
public final class CloneSweeper {
    /** The hidden option of {@code carillon backup now}. */
    public static final String OPTION = "--clean-up";
    private static final Logger LOG = LoggerFactory.getLogger(CloneSweeper.class);
    private static final Duration LOOK_PERIOD = Duration.ofSeconds(2);
    private static final Duration RETRY_PERIOD = Duration.ofMinutes(1);

    private final Path stateDirectory;
    private final Path dataDirectory;

    private CloneSweeper(final Path stateDirectory, final Path dataDirectory) {
        this.stateDirectory = stateDirectory;
        this.dataDirectory = dataDirectory;
    }

    /** Starts a thread that lasts as long as the process. Only MySQL makes clones, so the data of another server needs none. */
    public static void start(final Path stateDirectory, final Path dataDirectory) {
        Thread.ofPlatform().name("carillon-clones").daemon().start(new CloneSweeper(stateDirectory, dataDirectory)::run);
    }

    private void run() {
        if (!Files.exists(dataDirectory.resolve("mysql.ibd"))) {
            return;
        }
        try {
            while (true) {
                Thread.sleep(sweep() ? LOOK_PERIOD : RETRY_PERIOD);
            }
        } catch (final InterruptedException exiting) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean sweep() {
        try {
            if (BaseLock.hasLeftover(dataDirectory)) {
                final ProcessBuilder builder = new ProcessBuilder(System.getProperty("carillon.launcher", "carillon"), "backup", "now",
                    OPTION, "--dir=" + stateDirectory.toAbsolutePath()).redirectErrorStream(true);
                builder.environment().remove("CARILLON_JAVA_OPTS"); // they are the sidecar's, and may name its heap or a port
                final Programs.Result result = Programs.run(builder, Programs.NO_DEADLINE);
                if (result.status() != 0) {
                    throw new IOException(result.output().strip());
                }
            }
            return true;
        } catch (final IOException e) {
            LOG.warn("The clone of an interrupted base cannot be removed yet: {}", e.getMessage());
            return false;
        }
    }
}
