// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import io.carillon.backup.feed.FeedRecord;
import io.carillon.binlog.MappedTable;
import io.carillon.check.rows.TableName;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The tables that records name. */
public final class NamedTables {
    /** The database of the grant tables, and of other tables that hold passwords. */
    public static final String SYSTEM_DATABASE = "mysql";
    private static final String NAME = "(?:`((?:[^`]|``)++)`|([^\\s.`]++))";
    private static final Pattern ALTERED = Pattern.compile("(?i)\\b(?:TABLE|ON)\\s+(?:" + NAME + "\\.)?" + NAME);

    private NamedTables() {
    }

    public static TableName of(final MappedTable table) {
        return new TableName(table.database(), table.name());
    }

    /** What the certification keys have named. A database has an empty name of a table. The set is empty if the names are not known. */
    public static Set<TableName> of(final FeedRecord.WriteSet writeSet) {
        final Set<TableName> tables = new LinkedHashSet<>();
        final ByteBuffer names = ByteBuffer.wrap(writeSet.names()).order(ByteOrder.LITTLE_ENDIAN);
        while (names.hasRemaining()) {
            final byte[] name = new byte[Short.toUnsignedInt(names.getShort())];
            names.get(name);
            final String[] parts = new String(name, StandardCharsets.UTF_8).split("\0", -1);
            tables.add(new TableName(parts[0], parts.length > 1 ? parts[1] : ""));
        }
        return tables;
    }

    /** The table that {@code carillon alter} has changed. The set is empty if that is not known. */
    public static Set<TableName> of(final FeedRecord.Altered altered) {
        final Matcher found = ALTERED.matcher(altered.statement());
        return found.find() ? Set.of(new TableName(name(found, 1, altered.database()), name(found, 3, ""))) : Set.of();
    }

    private static String name(final Matcher found, final int group, final String otherwise) {
        return found.group(group) != null ? found.group(group).replace("``", "`")
            : Objects.requireNonNullElse(found.group(group + 1), otherwise);
    }
}
