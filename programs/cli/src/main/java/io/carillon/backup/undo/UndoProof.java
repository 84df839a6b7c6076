// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.undo;

import io.carillon.backup.changes.ChangeCursor;
import io.carillon.backup.changes.LoggedStatement;
import io.carillon.backup.changes.NamedTables;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.undo.UndoRefusal.Reason;
import io.carillon.binlog.ChangeEvent;
import io.carillon.binlog.RowChange;
import io.carillon.binlog.RowEvents.UnreadableException;
import io.carillon.binlog.RowsEvent;
import io.carillon.binlog.WriteSetEvents;
import io.carillon.check.rows.TableName;
import io.carillon.wsrep.WriteSetFlags;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads everything from the first mistake on, and refuses as soon as the reversal could do more or less than to undo the mistakes. */
final class UndoProof {
    private final Mistakes mistakes;
    private final UndoCatalog catalog;
    private final ChangeCursor cursor;
    private final LaterStatements statements;
    private final Map<TableName, UndoLedger> ledgers = new LinkedHashMap<>();
    /** Tables from which the reversal deletes rows, and into whose children that could cascade. */
    private final Set<TableName> cascadingParents = new HashSet<>();
    /** All children of those tables. */
    private final Set<TableName> dependentChildren = new HashSet<>();
    private final Set<TableName> cascaded = new LinkedHashSet<>();
    private long lastStatement;

    /** The cursor is at the commit of the first mistake. */
    UndoProof(final Mistakes mistakes, final UndoCatalog catalog, final ChangeCursor cursor, final MemoryBudget memory) {
        this.mistakes = mistakes;
        this.catalog = catalog;
        this.cursor = cursor;
        statements = new LaterStatements(Stream.concat(catalog.tables().keySet().stream(), mistakes.named().stream()).toList());
        mistakes.tables().forEach(table -> ledgers.put(table, new UndoLedger(catalog.table(table), memory)));
    }

    void checkUpTo(final long lastSeqno) throws IOException, UndoRefusal {
        for (FeedRecord record = cursor.next(lastSeqno); record != null; record = cursor.next(lastSeqno)) {
            if (cursor.view().isMixed()) {
                throw new UndoRefusal(Reason.EVENTS, "at seqno " + record.seqno() + " the cluster had both MariaDB and MySQL, whose rows "
                    + "cannot be compared");
            }
            if (mistakes.hasWriteSet(record.seqno()) && record.isHead()) {
                addMistake(record.seqno(), mistakes.byCommit().getOrDefault(record.seqno(), List.of()));
            } else if (record instanceof final FeedRecord.WriteSet writeSet && writeSet.commits()) {
                addLater(writeSet);
            } else if (record instanceof final FeedRecord.Altered altered) {
                statements.requireHarmless(altered.seqno(), altered.statement(), NamedTables.of(altered));
            }
        }
    }

    Collection<UndoLedger> ledgers() {
        return ledgers.values();
    }

    /** The tables into which a mistake may have cascaded. */
    Set<TableName> cascaded() {
        return cascaded;
    }

    /** The seqno of the last DDL statement so far, on whichever table. */
    long lastStatement() {
        return lastStatement;
    }

    /** The changes that undo the mistakes, the newest first. */
    List<RowChange> reversal() {
        return mistakes.byCommit().reversed().values().stream().flatMap(changes -> changes.reversed().stream())
            .filter(change -> !Objects.requireNonNull(ledgers.get(NamedTables.of(change.table()))).skips(change)).map(RowChange::reversed)
            .toList();
    }

    /**
     * A delete that could cascade goes without the checks of foreign keys, and so without its cascade. Nobody has written to the children
     * since, so any child that it would reach is older than its parent, as in the load of a dump, and must stay.
     */
    boolean checksForeignKeys(final RowChange reversed) {
        return reversed.kind() != RowChange.Kind.DELETE || !cascadingParents.contains(NamedTables.of(reversed.table()));
    }

    private void addMistake(final long seqno, final List<RowChange> all) throws UndoRefusal {
        final Map<TableName, List<RowChange>> byTable = all.stream().collect(Collectors.groupingBy(each -> NamedTables.of(each.table())));
        for (final Map.Entry<TableName, UndoLedger> ledger : ledgers.entrySet()) {
            final TableName table = ledger.getKey();
            final List<RowChange> changes = byTable.getOrDefault(table, List.of());
            catalog.table(table).requireUndoable();
            for (final RowChange change : changes) {
                ledger.getValue().addMistake(change);
            }
            cascaded.addAll(catalog.cascadesOf(table, changes));
            if (catalog.referencesTo(table).stream().anyMatch(UndoCatalog.Reference::actsOnDelete)
                && changes.stream().anyMatch(change -> change.kind() == RowChange.Kind.INSERT)) {
                cascadingParents.add(table);
                catalog.referencesTo(table).forEach(reference -> dependentChildren.add(reference.child()));
            }
        }
        refuseCascade(cascaded, table -> "seqno " + seqno + " may have cascaded into " + table + ", and the log need not have those rows");
    }

    private void addLater(final FeedRecord.WriteSet writeSet) throws IOException, UndoRefusal {
        boolean areImagesFinal = (writeSet.flags() & WriteSetFlags.TRX_START) != 0;
        try {
            final WriteSetEvents events = cursor.events(writeSet);
            for (ChangeEvent event = events.next(); event != null; event = events.next()) {
                if (event instanceof final RowsEvent rows) {
                    addLaterRows(writeSet.seqno(), TransactionId.of(writeSet), rows);
                } else if (event instanceof ChangeEvent.Statement(String text) && LoggedStatement.isPartialRollback(text)) {
                    areImagesFinal = false;
                } else if (event instanceof ChangeEvent.Statement(String text) && !LoggedStatement.isFraming(text)) {
                    lastStatement = writeSet.seqno();
                    statements.requireHarmless(writeSet.seqno(), text, NamedTables.of(writeSet));
                } else if (event instanceof ChangeEvent.Unknown(int type)) {
                    requireUnrelated(writeSet, "an event of the unknown type " + type);
                }
            }
        } catch (final UnreadableException unreadable) {
            requireUnrelated(writeSet, String.valueOf(unreadable.getMessage()));
        }
        if ((writeSet.flags() & (WriteSetFlags.TRX_END | WriteSetFlags.ROLLBACK)) == WriteSetFlags.TRX_END) {
            for (final UndoLedger ledger : ledgers.values()) {
                ledger.commitLater(TransactionId.of(writeSet), writeSet.seqno(), areImagesFinal);
            }
        }
    }

    private void addLaterRows(final long seqno, final TransactionId transaction, final RowsEvent rows)
        throws UndoRefusal, UnreadableException {
        final TableName table = NamedTables.of(rows.table());
        if (!catalog.tables().containsKey(table)) {
            return;
        }
        if (!rows.hasWholeImages()) {
            throw new UndoRefusal(Reason.EVENTS, "the later seqno " + seqno + " has only some columns of its rows in " + table
                + ", since binlog_row_image was not FULL");
        }
        final List<RowChange> changes = rows.changes();
        final Set<TableName> reached = catalog.cascadesOf(table, changes);
        refuseCascade(reached.stream().filter(ledgers::containsKey).toList(),
            own -> "the later seqno " + seqno + " may have cascaded from " + table + " into the rows of " + own);
        refuseCascade(Stream.concat(Stream.of(table), reached.stream()).filter(dependentChildren::contains).toList(),
            child -> "the reversal deletes parents of " + child + ", to which the later seqno " + seqno + " may have given children");
        final UndoLedger ledger = ledgers.get(table);
        if (ledger != null) {
            for (final RowChange change : changes) {
                ledger.addLater(change, transaction);
            }
        }
    }

    private void requireUnrelated(final FeedRecord.WriteSet writeSet, final String unread) throws UndoRefusal {
        if (statements.mayConcern(NamedTables.of(writeSet))) {
            throw new UndoRefusal(Reason.EVENTS, "the later seqno " + writeSet.seqno() + " may have changed the rows, and has " + unread);
        }
    }

    private static void refuseCascade(final Collection<TableName> endangered, final Function<TableName, String> why) throws UndoRefusal {
        if (!endangered.isEmpty()) {
            throw new UndoRefusal(Reason.CASCADE, why.apply(endangered.iterator().next()));
        }
    }
}
