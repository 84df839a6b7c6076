// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.undo;

import io.carillon.backup.changes.LoggedStatement;
import io.carillon.backup.changes.NamedTables;
import io.carillon.check.rows.TableName;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Decides which later statements stand in the way of an undo. The log has no rows of what they have done. */
final class LaterStatements {
    /** These change no row, and no table that exists. The foreign keys of a new table are in the {@link UndoCatalog}. */
    private static final Pattern HARMLESS =
        Pattern.compile("(?i)(?:ANALYZE\\s+TABLE|OPTIMIZE|FLUSH|GRANT|REVOKE|SET\\s+(?:PASSWORD|DEFAULT\\s+ROLE)|CREATE\\s+TABLE)\\b");
    /** These change only the tables that their keys name. A write that travels as text may also fire triggers. Dumps use comments. */
    private static final Pattern DEFINITION =
        Pattern.compile("(?i)(?:/\\*M?!\\d*\\s*)?(?:CREATE|ALTER|DROP|RENAME|TRUNCATE|REPAIR|INSTALL|UNINSTALL)\\b");

    /** Its keys name no table. */
    private static final Pattern DROPS_DATABASE = Pattern.compile("(?is)(?:DROP|REPLACE)\\b.*\\b(?:DATABASE|SCHEMA)\\b");

    private final Set<String> watched;
    private final Set<String> watchedDatabases;

    LaterStatements(final Collection<TableName> watched) {
        this.watched = watched.stream().map(LaterStatements::folded).collect(Collectors.toSet());
        watchedDatabases = watched.stream().map(table -> folded(new TableName(table.database(), ""))).collect(Collectors.toSet());
    }

    boolean mayConcern(final Set<TableName> named) {
        return named.isEmpty() || named.stream().map(LaterStatements::folded).anyMatch(watched::contains);
    }

    void requireHarmless(final long seqno, final String text, final Set<TableName> named) throws UndoRefusal {
        final String body = LoggedStatement.body(text);
        final boolean staysWithinNames =
            DEFINITION.matcher(body).lookingAt() || named.stream().allMatch(table -> table.database().equals(NamedTables.SYSTEM_DATABASE));
        final boolean dropsWatchedDatabase =
            DROPS_DATABASE.matcher(body).find() && named.stream().map(LaterStatements::folded).anyMatch(watchedDatabases::contains);
        if (!HARMLESS.matcher(body).lookingAt() && (mayConcern(named) || dropsWatchedDatabase || !staysWithinNames)) {
            throw new UndoRefusal(UndoRefusal.Reason.LATER_DDL, "a later statement, at seqno " + seqno + ", may have changed these tables "
                + "or related ones: " + LoggedStatement.shown(text, true));
        }
    }

    /** With lower_case_table_names a statement may spell a table otherwise than its rows do. */
    private static String folded(final TableName table) {
        return table.toString().toLowerCase(Locale.ROOT);
    }
}
