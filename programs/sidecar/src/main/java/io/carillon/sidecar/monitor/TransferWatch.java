// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.replicator.ReplicationCounts;
import io.carillon.wsrep.NodeState;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows how this node gives a snapshot, receives one, or catches up.
 *
 * <p><b>Threading:</b> the monitor's thread.
 */
final class TransferWatch {
    /** A snapshot is noticed up to a second after it has begun. */
    private static final long NOTICED_WITHIN_MS = 2000;

    /**
     * The node's part in a transfer. A number that does not apply is -1.
     *
     * @param donatedBytes the size of the snapshot that it gives.
     * @param receivedBytes of the snapshot that it receives, within {@code receivingMs}.
     * @param caughtUp write sets that it has applied since it began to catch up.
     * @param secondsLeft until it has caught up.
     */
    record Figures(long donatedBytes, long receivedBytes, long receivingMs, long caughtUp, long secondsLeft) {
    }

    private @Nullable DataSize donated;
    private @Nullable DataSize received;
    /** When nothing had arrived yet: the wait for a donor says nothing of the pace. */
    private long emptyAtMs;
    private long catchUpFrom = -1;

    void tick(final ReplicationCounts counts, final Path dataDirectory, final long timeMs) {
        donated = !counts.isDonating() ? null : donated != null ? donated : new DataSize(dataDirectory, 0);
        received = counts.state() != NodeState.JOINER ? null
            : received != null ? received : new DataSize(dataDirectory, timeMs - NOTICED_WITHIN_MS);
        if (received != null && received.bytes() < 1 << 20) {
            emptyAtMs = timeMs;
        }
        catchUpFrom = counts.state() != NodeState.JOINED ? -1 : catchUpFrom >= 0 ? catchUpFrom : counts.released();
        Stream.of(donated, received).filter(Objects::nonNull).forEach(DataSize::refresh);
    }

    Figures figures(final ReplicationCounts counts, final Curves curves, final long nowNs, final long timeMs) {
        return new Figures(donated == null ? -1 : donated.bytes(), received == null ? -1 : received.bytes(),
            received == null ? -1 : timeMs - emptyAtMs, catchUpFrom < 0 ? 0 : Math.max(0, counts.released() - catchUpFrom),
            curves.secondsToCatchUp(Curves.lag(counts), nowNs));
    }
}
