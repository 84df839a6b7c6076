// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.undo;

import io.carillon.binlog.RowChange;
import io.carillon.binlog.RowImage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the rows of the mistakes in one table through later write sets, since a server that applies rows does not compare their values.
 *
 * <p>Keys are compared by their bytes. That finds each change of a row that a mistake has left, because the image before the change has
 * the stored bytes. It misses a new row whose key only equals a deleted one by its collation or prefix; the server refuses that duplicate.
 */
final class UndoLedger {
    /** What is known of one primary key. */
    private static final class Row {
        final RowImage keyImage;
        final boolean wasAbsent;
        /** As the latest mistake has left it; null if that has deleted it. */
        @Nullable RowImage left;
        /** The seqno that has made the row differ from that, or 0. */
        long differsSince;
        /** The seqno that has changed it between two mistakes, or 0. No later write makes up for that. */
        long spoiledAt;
        /** A row whose key is updated has several keys, which are undone or skipped together. These lead to one of them. */
        Row leader = this;
        boolean isSkipped;

        Row(final RowImage keyImage, final boolean wasAbsent) {
            this.keyImage = keyImage;
            this.wasAbsent = wasAbsent;
        }

        Row root() {
            Row row = this;
            while (!row.leader.equals(row)) {
                row.leader = row.leader.leader;
                row = row.leader;
            }
            return row;
        }
    }

    private final UndoTable table;
    private final MemoryBudget memory;
    private final Map<String, Row> rows = new LinkedHashMap<>();
    /** For each transaction that has not committed, the rows that it has written, and whether it has made them as they were left. */
    private final Map<TransactionId, Map<Row, Boolean>> uncommitted = new HashMap<>();

    UndoLedger(final UndoTable table, final MemoryBudget memory) {
        this.table = table;
        this.memory = memory;
    }

    void addMistake(final RowChange change) throws UndoRefusal {
        requireFit(change);
        final RowImage before = change.before();
        final RowImage after = change.after();
        final Row former = before == null ? null : leave(before, null);
        final Row latter = after == null ? null : leave(after, after);
        if (former != null && latter != null) {
            former.root().leader = latter.root();
        }
    }

    void addLater(final RowChange change, final TransactionId transaction) throws UndoRefusal {
        requireFit(change);
        final RowImage before = change.before();
        final RowImage after = change.after();
        if (before != null) {
            compare(before, null, transaction);
        }
        if (after != null) {
            compare(after, after, transaction);
        }
    }

    /**
     * Fragments count only with their commit. Until then their locks keep the reversal away from their rows, on all nodes.
     *
     * @param areImagesFinal false if some rows may have been rolled back. All then count as changed.
     */
    void commitLater(final TransactionId transaction, final long seqno, final boolean areImagesFinal) {
        final Map<Row, Boolean> written = uncommitted.remove(transaction);
        if (written != null) {
            written.forEach((row, isAsLeft) -> row.differsSince = isAsLeft && areImagesFinal ? 0 : seqno);
        }
    }

    /** The rows that are not as the mistakes have left them, and not skipped yet. */
    Stream<UndoReport.ChangedRow> changedRows() {
        return rows.values().stream().filter(row -> changedAt(row) != 0 && !row.root().isSkipped)
            .map(row -> new UndoReport.ChangedRow(table.name().toString(), table.showKey(row.keyImage), changedAt(row)));
    }

    long countChanged() {
        return rows.values().stream().filter(row -> changedAt(row) != 0 && !row.root().isSkipped).count();
    }

    void skipChanged() throws UndoRefusal {
        rows.values().stream().filter(row -> changedAt(row) != 0).forEach(row -> row.root().isSkipped = true);
        // Where 'a' was deleted and 'A' inserted, the reversal must not bring 'a' back after somebody has deleted 'A'.
        if (!table.hasExactKeys() && rows.values().stream().anyMatch(row -> row.wasAbsent && row.root().isSkipped)
            && rows.values().stream().anyMatch(row -> !row.wasAbsent && row.left == null && !row.root().isSkipped)) {
            throw new UndoRefusal(UndoRefusal.Reason.CHANGED_ROWS, "a changed row of " + table.name() + " cannot be skipped, since it may "
                + "have replaced a deleted row whose key is equal by its collation");
        }
    }

    boolean skips(final RowChange mistake) {
        return Objects.requireNonNull(rows.get(table.keyOf(mistake.images().getFirst()))).root().isSkipped;
    }

    private static long changedAt(final Row row) {
        return Math.max(row.differsSince, row.spoiledAt);
    }

    private Row leave(final RowImage keyImage, final @Nullable RowImage left) throws UndoRefusal {
        final String key = table.keyOf(keyImage);
        memory.take(key.length());
        final Row row = rows.computeIfAbsent(key, _ -> new Row(keyImage, left != null));
        row.spoiledAt = changedAt(row);
        row.left = left;
        return row;
    }

    private void compare(final RowImage keyImage, final @Nullable RowImage now, final TransactionId transaction) {
        final Row row = rows.get(table.keyOf(keyImage));
        if (row != null) {
            final RowImage left = row.left;
            final boolean isAsLeft = left == null ? now == null : now != null && left.equalsIn(table.stored(), now);
            uncommitted.computeIfAbsent(transaction, _ -> new HashMap<>()).put(row, isAsLeft);
        }
    }

    private void requireFit(final RowChange change) throws UndoRefusal {
        if (!table.fits(change.images().getFirst())) {
            throw new UndoRefusal(UndoRefusal.Reason.LATER_DDL, table.name() + " has other columns now than its rows in the log");
        }
    }
}
