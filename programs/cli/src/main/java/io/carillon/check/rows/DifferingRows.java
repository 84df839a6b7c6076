// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import io.carillon.check.report.Difference;

/** The rows that a {@link Difference} names, as a repair needs them. */
public final class DifferingRows {
    final TableLayout layout;
    final ChunkKey.Range range;
    /** The most that a node had in the range. */
    final long rows;

    DifferingRows(final TableLayout layout, final ChunkKey.Range range, final long rows) {
        this.layout = layout;
        this.range = range;
        this.rows = rows;
    }

    public TableName table() {
        return layout.table();
    }

    /** Selects exactly these rows, in a session whose time zone is UTC. */
    public String condition() {
        return layout.key().condition(range);
    }

    /** Whether the range is too large for one transaction of a repair, and cannot be cut into smaller ones. */
    public boolean isTooLarge() {
        return layout.key().parts().isEmpty() && rows > RowCopy.MOST_ROWS;
    }
}
