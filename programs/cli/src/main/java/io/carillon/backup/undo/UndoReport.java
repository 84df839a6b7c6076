// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.undo;

import io.carillon.backup.changes.RowCounts;
import io.carillon.check.rows.TableName;
import java.util.List;

/**
 * How an undo has ended.
 *
 * @param tables what the reversal does.
 * @param changedRows the rows that have changed since; at most {@link #LISTED_ROWS_MAX} of {@code changedRowCount}.
 * @param undoSeqno that of the reversal, or 0.
 * @param reason a word for the kind of refusal, or empty.
 * @param tablesToRestore those that a restore would bring back, if the undo is refused.
 */
public record UndoReport(Outcome outcome, List<RowCounts> tables, long changedRowCount, List<ChangedRow> changedRows, long undoSeqno,
    String reason, String message, List<TableName> tablesToRestore) {
    public static final int LISTED_ROWS_MAX = 100_000;

    /** Only with UNDONE and UNKNOWN can anything have changed. */
    public enum Outcome {
        PLANNED, UNDONE, REFUSED, FAILED, UNKNOWN
    }

    /** {@code seqno} is the last one that has changed the row. */
    public record ChangedRow(String table, String key, long seqno) {
    }

    public static UndoReport failed(final String message) {
        return new UndoReport(Outcome.FAILED, List.of(), 0, List.of(), 0, "", message, List.of());
    }

    /** False where the seqno has changed nothing that could be restored. */
    public boolean callsForRestore() {
        return outcome == Outcome.REFUSED && !reason.equalsIgnoreCase(UndoRefusal.Reason.NO_TRANSACTION.name());
    }
}
