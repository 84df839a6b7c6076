// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.time.TimeText;
import java.io.IOException;
import java.time.Duration;

/** A replay without an end. */
final class Standby {
    private static final long REPORT_PERIOD_NS = Duration.ofMinutes(1).toNanos();
    /** A running cluster stores a mark each minute. */
    private static final Duration LAG_MAX = Duration.ofMinutes(5);

    private final Replay replay;
    private final RestoreState state;
    private final ArchiveCursor.Source archive;
    private final Duration delay;
    private long reportedNs = System.nanoTime();

    Standby(final Replay replay, final RestoreState state, final ArchiveCursor.Source archive, final Duration delay) {
        this.replay = replay;
        this.state = state;
        this.archive = archive;
        this.delay = delay;
    }

    /** Ends only by an exception. */
    void follow() throws IOException {
        try (ArchiveCursor marks = archive.at(state.position)) {
            while (true) {
                if (delay.isZero()) {
                    replay.giveThrough(Long.MAX_VALUE);
                } else {
                    giveWhatIsDue(marks);
                }
                report();
                archive.idle();
            }
        }
    }

    /** Only a later mark tells how old a write set is. A second cursor finds the marks, since what lies between has no bound. */
    private void giveWhatIsDue(final ArchiveCursor marks) throws IOException {
        for (FeedRecord record = marks.peek(); record != null; record = marks.peek()) {
            if (record instanceof final FeedRecord.Mark mark) {
                if (mark.clockMs() > dueMs()) {
                    return;
                }
                replay.giveThrough(mark.stable());
                report();
            }
            marks.next();
        }
    }

    private long dueMs() {
        return System.currentTimeMillis() - delay.toMillis();
    }

    private void report() {
        if (System.nanoTime() - reportedNs > REPORT_PERIOD_NS && state.clockMs > 0) {
            reportedNs = System.nanoTime();
            final String where = "at seqno " + state.position + ", as of " + TimeText.show(state.clockMs);
            archive.progress().say(dueMs() - state.clockMs < LAG_MAX.toMillis() ? "The standby is " + where
                : "WARNING: the standby is still " + where + ". Unless it is catching up, the cluster has stopped archiving");
        }
    }
}
