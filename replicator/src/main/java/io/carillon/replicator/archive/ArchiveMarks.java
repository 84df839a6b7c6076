// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.archive;

import io.carillon.replicator.message.Control;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What a node has learnt from the ordered marks, and when its own next mark is due. */
final class ArchiveMarks {
    private static final long BUSY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long IDLE_NS = TimeUnit.MINUTES.toNanos(1);
    /** A mark that is further ahead came from a wrong clock, which must not date all later marks. */
    private static final long CLAMP_MS = TimeUnit.MINUTES.toMillis(1);
    private static final Control.Archived NONE = new Control.Archived(0, -1, -1, 0);

    private Control.Archived last = NONE;
    private long stored = -1;
    private long index;
    private long sentNs;

    ArchiveMarks(final long nowNs) {
        sentNs = nowNs - IDLE_NS;
    }

    /** The last seqno that is whole in this node's place; -1: unknown. */
    long stored() {
        return stored;
    }

    /** Where the log has the mark that tells {@link #stored}. */
    long index() {
        return index;
    }

    /** Forgets all but the entry {@code at}, which the log has as {@code logged}. */
    void recall(final long at, final @Nullable Control logged, final long place) {
        stored = -1;
        index = at;
        if (logged instanceof Control.Archived mark) {
            ordered(at, mark, place);
        }
    }

    void ordered(final long at, final Control.Archived mark, final long place) {
        last = mark;
        if (mark.place() == place && mark.stored() >= stored) {
            stored = mark.stored();
            index = at;
        }
    }

    /** The mark that the archiver's node must order now, if any. {@code reported} is what its archiver has stored. */
    Control.@Nullable Archived due(final long place, final long reported, final long stable, final long clockMs, final long nowNs) {
        if (nowNs - sentNs < (stable != last.stable() || reported > stored ? BUSY_NS : IDLE_NS)) {
            return null;
        }
        sentNs = nowNs;
        return new Control.Archived(place, Math.max(reported, stored), stable,
            last.clockMs() - clockMs < CLAMP_MS ? Math.max(clockMs, last.clockMs()) : clockMs);
    }
}
