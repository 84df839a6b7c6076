// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.feed.FeedRecord;
import io.carillon.service.cli.Terminal;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Compares how MariaDB's DDL ends in the restore with how it ended in the cluster. The archive records only failures, and only when the
 * statement has ended on its origin. So that record comes later than the statement, and perhaps after the target.
 */
final class DdlOutcomes {
    private static final Duration WATCH_MIN = Duration.ofMinutes(10);
    /** How much longer a statement may have taken on a busy node. */
    private static final int SLOWNESS = 10;
    private static final int FAILURES_KEPT = 1000;

    private final RestoreState state;
    private final ArchiveCursor.Source archive;

    DdlOutcomes(final RestoreState state, final ArchiveCursor.Source archive) {
        this.state = state;
        this.archive = archive;
    }

    /** A statement has run in the restore. {@link #confirm} must follow. */
    void ran(final Duration took, final FeedNews.@Nullable ApplyFailure failure) {
        state.watchMs = Math.max(state.watchMs, WATCH_MIN.plus(took.multipliedBy(SLOWNESS)).toMillis());
        state.unconfirmed = failure;
    }

    /** Throws if the last statement has failed here, unless it failed alike in the cluster. */
    void confirm() throws IOException {
        final FeedNews.ApplyFailure failure = state.unconfirmed;
        if (failure == null) {
            return;
        }
        if (!state.accepted.contains(failure.seqno())) {
            final OptionalInt error = errorInCluster(failure.seqno());
            if (error.isEmpty() || !failure.error().contains("Error_code: " + error.getAsInt() + ";")) {
                throw differs(failure.seqno(), "has failed in the restore, but " + (error.isEmpty()
                    ? "the archive records no failure in the cluster" : "in the cluster it failed with error " + error.getAsInt())
                    + ". The server says: " + Terminal.printable(failure.error()) + " see " + RestoreDirectory.SERVER_LOG
                    + " in the data directory.");
            }
        }
        state.unconfirmed = null;
        state.failedDdl.add(failure.seqno());
        if (state.failedDdl.size() > FAILURES_KEPT) {
            state.failedDdl.removeFirst();
        }
    }

    private OptionalInt errorInCluster(final long seqno) throws IOException {
        try (ArchiveCursor ahead = archive.at(seqno)) {
            long clockMs = 0;
            boolean hasWaited = false;
            for (long leftMs = state.watchMs; leftMs > 0;) {
                final FeedRecord record = ahead.next();
                if (record instanceof final FeedRecord.FailedDdl failed && failed.failedSeqno() == seqno) {
                    return OptionalInt.of(failed.error());
                } else if (record instanceof final FeedRecord.Mark mark) {
                    leftMs -= passed(clockMs, mark);
                    clockMs = mark.clockMs();
                } else if (record == null && !archive.follows()) {
                    break;
                } else if (record == null) {
                    if (!hasWaited) {
                        archive.progress().say("The DDL at seqno " + seqno + " has failed. Waiting for its result in the cluster");
                    }
                    hasWaited = true;
                    archive.idle();
                }
            }
        }
        return OptionalInt.empty();
    }

    /** A running cluster stores a mark each minute. A longer step is an outage, or a clock that was set. */
    private static long passed(final long clockMs, final FeedRecord.Mark mark) {
        return clockMs == 0 ? 0 : Math.clamp(mark.clockMs() - clockMs, 0, Duration.ofMinutes(2).toMillis());
    }

    void pass(final FeedRecord.Mark mark) {
        state.watchMs = Math.max(0, state.watchMs - passed(state.clockMs, mark));
        state.clockMs = mark.clockMs();
    }

    /** Throws if the statement has succeeded here. What the base has is the cluster's own result. */
    void requireFailed(final FeedRecord.FailedDdl failed) throws RestoreHalt {
        final long seqno = failed.failedSeqno();
        if (seqno > state.base().facts().seqno() && !state.failedDdl.contains(seqno) && !state.accepted.contains(seqno)
            && !state.skipped.contains(seqno)) {
            throw differs(seqno, "has succeeded in the restore, but failed in the cluster with error " + failed.error() + ".");
        }
    }

    /** Looks in the records after {@code target} for failures of the statements before it. */
    void lookBeyond(final long target, final ArchiveCursor rest) throws IOException {
        long clockMs = state.clockMs;
        for (long leftMs = state.watchMs; leftMs > 0 && rest.peek() != null;) {
            final FeedRecord record = rest.next();
            if (record instanceof final FeedRecord.FailedDdl failed && failed.failedSeqno() <= target) {
                requireFailed(failed);
            } else if (record instanceof final FeedRecord.Mark mark) {
                leftMs -= passed(clockMs, mark);
                clockMs = mark.clockMs();
            }
        }
    }

    static RestoreHalt differs(final long seqno, final String how) {
        return new RestoreHalt("the DDL at seqno " + seqno + " " + how + "\ncarillon log " + seqno + " shows the statement. Remove the "
            + "cause and repeat the command, or add --accept " + seqno + " to keep the restore's result, or --skip " + seqno
            + " to leave the statement out. A later base or --before " + seqno + " avoids the statement");
    }
}
