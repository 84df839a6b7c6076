// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.keys;

import io.carillon.endpoint.sql.SqlName;
import io.carillon.wsrep.TableChanges;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the value of a table's {@code AUTO_INCREMENT} column in a write set, whose rows give their columns only by their places. */
public final class KeyColumn {
    /** Such a name needs no escapes in a string, and has a {@link TableChanges#key} of its own but for its case. */
    private static final Pattern PLAIN_NAME = Pattern.compile("\\w+");

    private KeyColumn() {
    }

    /** Tells whether there is a {@link #query} for that table. */
    public static boolean canAsk(final SqlName table) {
        return PLAIN_NAME.matcher(table.schema()).matches() && PLAIN_NAME.matcher(table.name()).matches();
    }

    /** The query whose rows {@link #keyOf} takes. */
    public static String query(final SqlName table) {
        return """
            SELECT EXTRA LIKE '%%auto_increment%%', COLUMN_TYPE LIKE '%%unsigned%%' FROM information_schema.COLUMNS \
            WHERE TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s' ORDER BY ORDINAL_POSITION LIMIT 5000""".formatted(table.schema(), table.name());
    }

    /**
     * The key that a server reports for an insert of one row, which is write set {@code seqno}: 0 if the table has no such column. Nothing
     * where the {@code rows} do not fit the {@code columns}, or show no single positive key. They may have those of other write sets, too.
     */
    public static OptionalLong keyOf(final TableChanges.Table rows, final long seqno, final List<List<@Nullable String>> columns) {
        if (rows.unlisted.overlaps(seqno - 1, seqno) || rows.columns.size() != columns.size()) {
            return OptionalLong.empty();
        }
        final int place = IntStream.range(0, columns.size()).filter(at -> "1".equals(columns.get(at).getFirst())).findFirst().orElse(-1);
        if (place < 0) {
            return OptionalLong.of(0);
        }
        final TableChanges.Column column = rows.columns.get(place);
        // A value between whose first and last write set this one lies need not be in it.
        final List<Long> own = column.values.entrySet().stream()
            .filter(value -> value.getValue().first() == seqno || value.getValue().last() == seqno).map(Map.Entry::getKey).toList();
        if (column.unlisted.overlaps(seqno - 1, seqno) || own.size() != 1) {
            return OptionalLong.empty();
        }
        final long bits = own.getFirst();
        final boolean isNegative = !"1".equals(columns.get(place).get(1)) && bits >>> (Byte.SIZE * column.width - 1) != 0;
        return isNegative ? OptionalLong.empty() : OptionalLong.of(bits);
    }
}
