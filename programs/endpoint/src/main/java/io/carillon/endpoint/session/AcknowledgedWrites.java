// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * How far this endpoint's clients have written. Applications take any connection of a pool, and another pool for the port for reads: so
 * each transaction sees what all of them were told is committed.
 *
 * <p><b>Threading:</b> any thread.
 */
final class AcknowledgedWrites {
    /** {@code server} acknowledged the last write; {@code ofOthers} covers all writes but its own. */
    private record Marks(UUID history, @Nullable UUID server, long ofAll, long ofOthers) {
        long neededAt(final UUID reader) {
            return reader.equals(server) ? ofOthers : ofAll;
        }
    }

    private volatile Marks marks = new Marks(new UUID(0, 0), null, -1, -1);

    /** {@code server} has acknowledged a write whose seqno is {@code seqno} at most. */
    synchronized void add(final UUID history, final UUID server, final long seqno) {
        final Marks before = marks;
        marks = history.equals(before.history) ? new Marks(history, server, Math.max(before.ofAll, seqno), before.neededAt(server))
            : new Marks(history, server, seqno, -1);
    }

    /** Seqno that covers them all; -1: there are none in that {@code history}. */
    long latest(final UUID history) {
        final Marks latest = marks;
        return history.equals(latest.history) ? latest.ofAll : -1;
    }

    /** Seqno that {@code server} must have committed to have them all; -1: none. Those of another history mean nothing. */
    long neededAt(final UUID history, final UUID server) {
        final Marks latest = marks;
        return history.equals(latest.history) ? latest.neededAt(server) : -1;
    }
}
