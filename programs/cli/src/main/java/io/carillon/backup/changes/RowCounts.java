// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import io.carillon.binlog.RowChange;
import io.carillon.check.rows.TableName;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How many rows of a table change. */
public record RowCounts(String table, long inserted, long updated, long deleted) {
    /** Adds {@code rows} changes like this one to the counts of its table. */
    public static void add(final Map<TableName, RowCounts> counts, final RowChange change, final long rows) {
        counts.compute(NamedTables.of(change.table()), (name, known) -> (known == null ? none(name) : known).plus(change.kind(), rows));
    }

    static RowCounts none(final TableName table) {
        return new RowCounts(table.toString(), 0, 0, 0);
    }

    public long total() {
        return inserted + updated + deleted;
    }

    private RowCounts plus(final RowChange.Kind kind, final long rows) {
        return switch (kind) {
            case INSERT -> new RowCounts(table, inserted + rows, updated, deleted);
            case UPDATE -> new RowCounts(table, inserted, updated + rows, deleted);
            case DELETE -> new RowCounts(table, inserted, updated, deleted + rows);
        };
    }

    /** Such as "shop.orders: 2 inserted, 1 deleted". */
    @Override
    public String toString() {
        return total() == 0 ? table : Stream.of(inserted + " inserted", updated + " updated", deleted + " deleted")
            .filter(count -> !count.startsWith("0")).collect(Collectors.joining(", ", table + ": ", ""));
    }
}
