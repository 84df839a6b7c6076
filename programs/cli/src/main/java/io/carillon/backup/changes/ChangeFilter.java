// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import io.carillon.check.rows.TableName;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which entries {@code carillon log} shows.
 *
 * @param tables each as DATABASE.TABLE. Without tables and databases, all tables count.
 * @param leastRows that an entry has changed in the tables that count.
 */
public record ChangeFilter(List<String> tables, List<String> databases, long sinceMs, long untilMs, long leastRows) {
    boolean includes(final TableName table) {
        return includesAllTables() || tables.contains(table.toString()) || databases.contains(table.database());
    }

    boolean matches(final long timeMs, final Map<TableName, RowCounts> changed) {
        final List<RowCounts> counted =
            changed.entrySet().stream().filter(each -> includes(each.getKey())).map(Map.Entry::getValue).toList();
        return timeMs >= sinceMs && timeMs <= untilMs && counted.stream().mapToLong(RowCounts::total).sum() >= leastRows
            && (includesAllTables() || !counted.isEmpty() || isOnDatabaseOfTable(changed.keySet()));
    }

    /** DROP DATABASE names no table, but it is what somebody looks for who misses one. */
    private boolean isOnDatabaseOfTable(final Set<TableName> named) {
        final List<TableName> inDatabase =
            named.stream().filter(each -> tables.stream().anyMatch(table -> table.startsWith(each.database() + "."))).toList();
        return !inDatabase.isEmpty() && inDatabase.stream().allMatch(each -> each.name().isEmpty());
    }

    private boolean includesAllTables() {
        return tables.isEmpty() && databases.isEmpty();
    }
}
