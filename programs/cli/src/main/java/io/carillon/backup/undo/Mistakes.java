// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.undo;

import io.carillon.backup.changes.ChangeCursor;
import io.carillon.backup.changes.LoggedStatement;
import io.carillon.backup.changes.NamedTables;
import io.carillon.backup.changes.SeqnoWindow;
import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.backup.undo.UndoRefusal.Reason;
import io.carillon.binlog.ChangeEvent;
import io.carillon.binlog.RowChange;
import io.carillon.binlog.RowEvents.UnreadableException;
import io.carillon.binlog.RowsEvent;
import io.carillon.binlog.WriteSetEvents;
import io.carillon.check.rows.TableName;
import io.carillon.wsrep.WriteSetFlags;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The transactions that are to be undone, with their rows in memory. A streaming transaction counts at the seqno of its commit. */
final class Mistakes {
    /** The objects for an image, here and in the {@link UndoLedger}, without the bytes of its values. */
    private static final int BYTES_PER_IMAGE = 170;

    private final FeedSupply supply;
    private final MemoryBudget memory;
    private final NavigableMap<Long, List<RowChange>> byCommit = new TreeMap<>();
    private final Set<Long> writeSets = new HashSet<>();
    private final Set<TableName> tables = new LinkedHashSet<>();
    private final Set<TableName> named = new LinkedHashSet<>();
    private boolean hasFirstFragment;

    Mistakes(final FeedSupply supply, final MemoryBudget memory) {
        this.supply = supply;
        this.memory = memory;
    }

    void load(final long seqno, final long lastSeqno) throws IOException, UndoRefusal {
        if (seqno > lastSeqno) {
            throw new UndoRefusal(Reason.NO_TRANSACTION, "there is no seqno " + seqno + ": the last one is " + lastSeqno);
        }
        try (ChangeCursor cursor = new ChangeCursor(supply, seqno)) {
            if (!(cursor.next(seqno) instanceof final FeedRecord.WriteSet commit) || !commit.commits()
                || has(commit, WriteSetFlags.ROLLBACK)) {
                throw withoutRows(seqno);
            }
            if (!has(commit, WriteSetFlags.TRX_END | WriteSetFlags.ISOLATION)) {
                throw new UndoRefusal(Reason.NO_TRANSACTION, "seqno " + seqno + " is a fragment of a streaming transaction"
                    + endOf(commit, cursor, lastSeqno));
            }
            hasFirstFragment = false;
            final List<RowChange> changes = read(commit, cursor);
            addEarlierFragments(commit, changes);
            if (changes.isEmpty()) {
                throw withoutRows(seqno);
            }
            byCommit.put(seqno, changes);
        }
    }

    /** The changes of each transaction, in their order. */
    NavigableMap<Long, List<RowChange>> byCommit() {
        return byCommit;
    }

    boolean hasWriteSet(final long seqno) {
        return writeSets.contains(seqno);
    }

    /** The tables that have rows in the transactions. */
    Set<TableName> tables() {
        return tables;
    }

    /** The tables of their certification keys. Those include the children of a cascade, even if its foreign key has gone since. */
    Set<TableName> named() {
        return named;
    }

    private void addEarlierFragments(final FeedRecord.WriteSet commit, final List<RowChange> changes) throws IOException, UndoRefusal {
        SeqnoWindow window = SeqnoWindow.after(commit.seqno() - 1);
        while (!hasFirstFragment) {
            final SeqnoWindow earlier = window.earlier(supply);
            if (earlier == null) {
                throw new FeedGapException("the first fragments of the streaming transaction are older than the log");
            }
            window = earlier;
            final List<RowChange> found = new ArrayList<>();
            try (ChangeCursor cursor = new ChangeCursor(supply, window.first())) {
                for (FeedRecord record = cursor.next(window.last()); record != null; record = cursor.next(window.last())) {
                    if (record instanceof final FeedRecord.WriteSet fragment && isOf(commit, fragment)) {
                        if (!fragment.commits() || has(fragment, WriteSetFlags.TRX_END | WriteSetFlags.ROLLBACK)) {
                            throw new UndoRefusal(Reason.EVENTS, "the streaming transaction has ended before, at seqno "
                                + fragment.seqno());
                        }
                        found.addAll(read(fragment, cursor));
                    }
                }
            }
            changes.addAll(0, found);
        }
    }

    private static String endOf(final FeedRecord.WriteSet fragment, final ChangeCursor cursor, final long lastSeqno) throws IOException {
        for (FeedRecord record = cursor.next(lastSeqno); record != null; record = cursor.next(lastSeqno)) {
            if (record instanceof final FeedRecord.WriteSet later && isOf(fragment, later) && later.commits()
                && has(later, WriteSetFlags.TRX_END) && !has(later, WriteSetFlags.ROLLBACK)) {
                return ". Undo its commit, which is seqno " + later.seqno();
            }
        }
        return " that has not committed";
    }

    private List<RowChange> read(final FeedRecord.WriteSet writeSet, final ChangeCursor cursor) throws IOException, UndoRefusal {
        final String subject = "seqno " + writeSet.seqno();
        final Set<TableName> names = NamedTables.of(writeSet);
        names.stream().filter(table -> !table.name().isEmpty() && !table.database().isEmpty()).forEach(named::add);
        writeSets.add(writeSet.seqno());
        hasFirstFragment |= has(writeSet, WriteSetFlags.TRX_START | WriteSetFlags.ISOLATION);
        memory.take(writeSet.dataLength());
        final List<RowChange> changes = new ArrayList<>();
        try {
            final WriteSetEvents events = cursor.events(writeSet);
            for (ChangeEvent event = events.next(); event != null; event = events.next()) {
                if (event instanceof final RowsEvent rows) {
                    changes.addAll(changesOf(rows, subject));
                } else if (event instanceof ChangeEvent.Statement(String text) && !LoggedStatement.isFraming(text)) {
                    throw LoggedStatement.isPartialRollback(text)
                        ? new UndoRefusal(Reason.EVENTS, subject + " has rows that it has rolled back to a savepoint")
                        : new UndoRefusal(Reason.DDL, subject + " is a statement, of which the log has no former rows: "
                            + LoggedStatement.shown(text, true));
                } else if (event instanceof ChangeEvent.Unknown(int type)) {
                    throw new UndoRefusal(Reason.EVENTS, subject + " has an event of the unknown type " + type);
                }
            }
        } catch (final UnreadableException unreadable) {
            throw new UndoRefusal(Reason.EVENTS, subject + " has " + unreadable.getMessage());
        }
        if (names.isEmpty() && !changes.isEmpty()) {
            throw new UndoRefusal(Reason.TOO_LARGE, subject + " has used more tables than the log names");
        }
        return changes;
    }

    private List<RowChange> changesOf(final RowsEvent rows, final String subject) throws UndoRefusal, UnreadableException {
        tables.add(NamedTables.of(rows.table()));
        if (!rows.hasWholeImages()) {
            throw new UndoRefusal(Reason.EVENTS, subject + " has only some columns of its rows, since binlog_row_image was not FULL");
        }
        final List<RowChange> changes = rows.changes();
        for (final RowChange change : changes) {
            memory.take((long) BYTES_PER_IMAGE * change.images().size() + (rows.isCompressed() ? change.length() : 0));
        }
        return changes;
    }

    private static UndoRefusal withoutRows(final long seqno) {
        return new UndoRefusal(Reason.NO_TRANSACTION, "seqno " + seqno + " has changed no row. Find the transaction with carillon log");
    }

    private static boolean isOf(final FeedRecord.WriteSet one, final FeedRecord.WriteSet other) {
        return TransactionId.of(one).equals(TransactionId.of(other));
    }

    private static boolean has(final FeedRecord.WriteSet writeSet, final int anyFlag) {
        return (writeSet.flags() & anyFlag) != 0;
    }
}
