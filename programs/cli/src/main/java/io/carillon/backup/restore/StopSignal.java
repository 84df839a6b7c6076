// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.base.StepProgress;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Lets a restore stop its server in order when the process is told to end, or when {@code --finish} asks for a standby's data. */
final class StopSignal implements AutoCloseable {
    /** Unwinds the restore's thread. */
    static final class StopAsked extends IOException {
        private StopAsked() {
            super("the restore was stopped before its end. The same command continues it");
        }
    }

    private final RestoreDirectory directory;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private volatile boolean isAsked;
    private long lookedNs = System.nanoTime();

    private StopSignal(final RestoreDirectory directory) {
        this.directory = directory;
    }

    /** Until it is closed, the process does not exit at SIGTERM or SIGINT. */
    static StopSignal install(final RestoreDirectory directory, final StepProgress progress) {
        final StopSignal signal = new StopSignal(directory);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (!signal.closed.isDone()) {
                progress.say("Stopping when the server has applied what it was given. The same command continues from there");
                signal.isAsked = true;
                signal.closed.join();
            }
        }));
        return signal;
    }

    void throwIfAsked() throws StopAsked {
        final boolean looks = System.nanoTime() - lookedNs > Pulse.PERIOD.toNanos();
        if (isAsked || (looks && directory.isAskedToFinish())) {
            throw new StopAsked();
        }
        lookedNs = looks ? System.nanoTime() : lookedNs;
    }

    @Override
    public void close() {
        closed.complete(true);
    }
}
