// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.snapshot;

import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.sql.SqlName;
import io.carillon.wsrep.TableChanges;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The columns of a table, which row events give only by their places.
 *
 * @param count of all columns that the server lists.
 * @param integers the places of the stored integer columns, from 0, by their names in lower case.
 * @param hasCascade a foreign key may change the table's rows, which no row event then shows.
 */
record TableColumns(int count, Map<String, Integer> integers, boolean hasCascade) {
    static final TableColumns UNKNOWN = new TableColumns(0, Map.of(), true);

    /** Such a name is the same in every character set, and needs no escapes in a string. */
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9_$-]+");

    /** The query whose rows {@link #of} takes; null: this table is not asked for. */
    static @Nullable String query(final SqlName table, final ServerKind kind) {
        if (!PLAIN_NAME.matcher(table.schema()).matches() || !PLAIN_NAME.matcher(table.name()).matches()) {
            return null;
        }
        return """
            SELECT CAST(COLUMN_NAME AS BINARY), DATA_TYPE IN ('tinyint', 'smallint', 'mediumint', 'int', 'bigint') \
            AND %3$s, \
            (SELECT COUNT(*) FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE CONSTRAINT_SCHEMA = '%1$s' AND TABLE_NAME = '%2$s' \
            AND (UPDATE_RULE NOT IN ('RESTRICT', 'NO ACTION') OR DELETE_RULE NOT IN ('RESTRICT', 'NO ACTION'))) \
            FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = '%1$s' AND TABLE_NAME = '%2$s' \
            ORDER BY ORDINAL_POSITION LIMIT 5000""".formatted(table.schema(), table.name(),
                kind == ServerKind.MYSQL ? "GENERATION_EXPRESSION = ''" : "IS_GENERATED = 'NEVER'");
    }

    static TableColumns of(final @Nullable List<List<@Nullable String>> rows) {
        if (rows == null || rows.isEmpty()) {
            return UNKNOWN;
        }
        final Map<String, Integer> integers = new HashMap<>();
        for (int place = 0; place < rows.size(); place++) {
            final String name = String.valueOf(rows.get(place).getFirst());
            if ("1".equals(rows.get(place).get(1)) && PLAIN_NAME.matcher(name).matches()) {
                integers.put(name.toLowerCase(Locale.ROOT), place);
            }
        }
        return new TableColumns(rows.size(), integers, !"0".equals(rows.getFirst().get(2)));
    }

    /** The listed values of the column with that {@code name}; null where they do not tell which rows of the table have changed. */
    TableChanges.@Nullable Column changesOf(final String name, final TableChanges.Table changes) {
        final Integer place = integers.get(name);
        return place == null || hasCascade || changes.columns.size() != count ? null : changes.columns.get(place);
    }
}
