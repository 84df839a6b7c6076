// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.place.UnreadableObjectException;
import io.carillon.backup.repository.RestorePoint;
import io.carillon.binlog.CreatingEvents;
import io.carillon.check.alter.Refused;
import io.carillon.service.cli.Terminal;
import io.carillon.sql.StepFailure;
import io.carillon.wsrep.WriteSetFlags;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;

/** Gives a server the archive's records, from its position on. */
final class Replay implements Closeable {
    private static final int WHOLE = WriteSetFlags.TRX_START | WriteSetFlags.TRX_END;

    private final FedServer server;
    private final RestoreState state;
    private final ArchiveCursor.Source archive;
    private final boolean isMySql;
    private final DdlOutcomes outcomes;
    private final ArchiveCursor cursor;
    private final long start;

    /** The server has started, and waits for its first view. */
    Replay(final FedServer server, final RestoreState state, final ArchiveCursor.Source archive, final boolean isMySql) {
        this.server = server;
        this.state = state;
        this.archive = archive;
        this.isMySql = isMySql;
        outcomes = new DdlOutcomes(state, archive);
        start = server.fed();
        cursor = archive.at(start);
    }

    void begin() throws IOException {
        final FeedRecord.ViewChange view = cursor.firstView();
        if (!view.branch().equals(state.branch())) {
            throw DataInDoubt.offCourse(state, "the data is at seqno " + start + " of the branch " + state.branch()
                + ", and the fork of the branch " + view.branch() + " is before that");
        }
        server.admit(view.view());
        try {
            outcomes.confirm();
        } catch (final RestoreHalt stillDiffers) {
            // The operator may have removed the cause, and only another try shows that.
            throw state.isStandby && !archive.follows() ? stillDiffers : new DataInDoubt("the DDL at seqno " + start + " had failed");
        }
    }

    /** Brings the server to exactly that point. */
    void reach(final RestorePoint point, final boolean isEndOfArchive) throws IOException {
        final long target = point.seqno();
        if (start < target) {
            // A restore that continues knows only about how many of the bytes are left.
            final double share = (target - start) / (double) (target - Math.min(start, point.base().facts().seqno()));
            archive.progress().begin("Applying seqnos " + (start + 1) + " to " + target, (long) (point.pieceBytes() * share));
        }
        try {
            giveThrough(target);
            server.drain();
            outcomes.lookBeyond(target, cursor);
        } catch (final FeedGapException | UnreadableObjectException unreadable) {
            if (server.fed() < target || state.unconfirmed != null || isEndOfArchive) {
                throw unreadable;
            }
            server.drain();
            archive.progress().say("WARNING: the archive cannot be read beyond the target, where it would record a failure of the last "
                + "DDL: " + unreadable.getMessage());
        }
        if (server.fed() != target) {
            throw new FeedGapException("the archive ends at seqno " + server.fed() + ", before the target " + target);
        }
    }

    /** Gives the server what the archive has now, up to the last record of {@code seqno}. */
    void giveThrough(final long seqno) throws IOException {
        for (FeedRecord record = cursor.peek(); record != null && record.seqno() <= seqno; record = cursor.peek()) {
            if (record.isHead()) {
                archive.pulse().beat();
            }
            if (!archive.follows() && record.seqno() > start) {
                archive.progress().reach(cursor.bytesRead());
            }
            cursor.next();
            take(record);
        }
        server.send();
    }

    private void take(final FeedRecord record) throws IOException {
        switch (record) {
            case FeedRecord.Mark mark -> outcomes.pass(mark);
            case FeedRecord.FailedDdl failed -> outcomes.requireFailed(failed);
            case FeedRecord.Skipped skip -> LateSkips.requireLeftOut(skip, state, archive);
            case FeedRecord.Altered note -> alter(note);
            case FeedRecord.ViewChange view when view.seqno() > start -> give(view);
            case FeedRecord.WriteSet head when head.seqno() > start -> give(head);
            case FeedRecord.Part part when part.seqno() > server.fed() -> server.give(part);
            default -> { } // the server has it already, or its write set is skipped
        }
    }

    private void give(final FeedRecord.ViewChange view) throws IOException {
        if (view.branch().equals(state.branch())) {
            server.give(view);
            return;
        }
        server.beginChange(); // a seqno names a state only together with its branch
        server.give(view);
        server.endChange();
        state.branch = view.branch();
    }

    private void give(final FeedRecord.WriteSet head) throws IOException {
        final boolean isIsolated = (head.flags() & WriteSetFlags.ISOLATION) != 0;
        if (state.skipped.contains(head.seqno())) {
            skip(head);
        } else if (isMySql || !head.commits() || !(isIsolated || CreatingEvents.areIn(head.data()))) {
            server.give(head);
        } else {
            server.beginChange();
            server.tolerateFailureOf(isIsolated ? head.seqno() : -1);
            final long beganNs = System.nanoTime();
            giveWhole(head);
            final FeedNews.ApplyFailure failure = server.endChange();
            outcomes.ran(Duration.ofNanos(System.nanoTime() - beganNs), failure);
            outcomes.confirm();
        }
    }

    private void giveWhole(final FeedRecord.WriteSet head) throws IOException {
        server.give(head);
        while (server.fed() < head.seqno()) {
            final FeedRecord part = cursor.next();
            if (part != null) {
                server.give(part);
            } else if (archive.follows()) {
                archive.idle();
            } else {
                throw new FeedGapException("the archive ends within the write set at seqno " + head.seqno());
            }
        }
    }

    private void skip(final FeedRecord.WriteSet head) throws IOException {
        if ((head.flags() & WHOLE) != WHOLE) {
            throw new RestoreHalt("seqno " + head.seqno() + " is a fragment of a streaming transaction, which --skip cannot leave out");
        }
        server.give(new FeedRecord.WriteSet(head.seqno(), head.seqno() - 1, head.flags(), false, head.origin(), head.transaction(),
            head.connection(), new byte[0], new byte[0], 0, new byte[0]));
    }

    /** Only what the table lacks is changed, so neither a base that has the change nor a repeated note does harm. */
    private void alter(final FeedRecord.Altered note) throws IOException {
        server.beginChange();
        final Pulse watch = server::watch;
        final String error = watch.during(() -> {
            try {
                server.sql().alter(note);
                return "";
            } catch (final Refused | StepFailure failure) {
                return String.valueOf(failure.getMessage());
            }
        });
        server.endChange();
        if (!error.isEmpty() && !state.accepted.contains(note.seqno())) {
            throw new RestoreHalt(Terminal.printable("the change of carillon alter after seqno " + note.seqno() + " has failed in the "
                + "restore: " + error + ". Remove the cause and repeat the command, or add --accept " + note.seqno()
                + " to continue without: " + note.statement()));
        }
    }

    @Override
    public void close() throws IOException {
        cursor.close();
    }
}
