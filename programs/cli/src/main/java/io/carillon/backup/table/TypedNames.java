// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.table;

import io.carillon.check.rows.TableName;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names of tables and databases on a command line. Any name may have backticks, and one with a dot or a backtick needs them. */
public final class TypedNames {
    private static final String QUOTED = "(?:`[^`]*+`)++";
    private static final String PART = "(" + QUOTED + "|[^.`]+)";
    private static final Pattern QUALIFIED = Pattern.compile(PART + "\\." + PART);

    private TypedNames() {
    }

    /** Empty unless the text is DATABASE.TABLE. */
    public static Optional<TableName> table(final String text) {
        final Matcher parts = QUALIFIED.matcher(text);
        return parts.matches() ? Optional.of(new TableName(unquoted(parts.group(1)), unquoted(parts.group(2)))) : Optional.empty();
    }

    public static String unquoted(final String name) {
        return name.matches(QUOTED) ? name.substring(1, name.length() - 1).replace("``", "`") : name;
    }

    /** The plainest text that {@link #table} reads as that table. */
    public static String textOf(final TableName table) {
        return table(table.toString()).equals(Optional.of(table)) ? table.toString() : table.quoted();
    }
}
