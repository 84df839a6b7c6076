// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.sidecar.monitor.Units;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Waits for what no event announces. */
final class BoundedWait {
    private static final Duration PERIOD = Duration.ofMillis(500);

    /** Says what is still in the way, as a clause; empty if nothing is. */
    interface Obstacle {
        Optional<String> find() throws IOException;
    }

    private BoundedWait() {
    }

    /** {@code listener} hears each new reason. After {@code patience} the exception has the last one. */
    static void until(final Duration patience, final Obstacle obstacle, final Consumer<String> listener) throws IOException {
        final long beganNs = System.nanoTime();
        String told = "";
        for (Optional<String> reason = obstacle.find(); reason.isPresent(); reason = obstacle.find()) {
            if (System.nanoTime() - beganNs > patience.toNanos()) {
                throw new IOException("after " + Units.seconds((double) patience.toSeconds()) + ", " + reason.get()
                    + ". See carillon status");
            }
            if (!told.equals(reason.get())) {
                told = reason.get();
                listener.accept(told);
            }
            try {
                Thread.sleep(PERIOD);
            } catch (final InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new IOException("the wait was interrupted while " + told, interrupted);
            }
        }
    }
}
