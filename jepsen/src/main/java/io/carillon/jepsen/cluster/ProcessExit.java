// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.environment.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Waits for a killed process. The sidecar of a paused server stays a zombie until that server continues, and Java calls it alive. */
final class ProcessExit {
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(2);

    private ProcessExit() {
    }

    static void await(final ProcessHandle process) {
        if (process.parent().equals(Optional.of(ProcessHandle.current()))) {
            process.onExit().join();
        } else {
            Waiting.until(() -> hasExited(process), PATIENCE_NS, () -> "process " + process.pid() + " was killed, but does not exit");
        }
    }

    private static boolean hasExited(final ProcessHandle process) {
        try {
            final String status = Files.readString(Path.of("/proc", Long.toString(process.pid()), "status"));
            return !process.isAlive() || status.contains("State:\tZ") && status.contains("Threads:\t1\n");
        } catch (final IOException unreadable) {
            if (process.isAlive()) {
                throw new UncheckedIOException(unreadable);
            }
            return true;
        }
    }
}
