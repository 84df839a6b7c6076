// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

/** The sql_mode of the commands' sessions. */
public final class SqlModes {
    private SqlModes() {
    }

    /**
     * An assignment of these modes. MySQL reads two further modes into a table's expressions when it opens the table, so a node refuses
     * such tables to a session that does not have the global value. A session keeps these two, and its statements have no backslash.
     */
    public static String assignment(final String modes) {
        return "sql_mode = CONCAT_WS(',', '" + modes + "' /*!80000 , " + ifGlobal("NO_UNSIGNED_SUBTRACTION") + ", "
            + ifGlobal("NO_BACKSLASH_ESCAPES") + " */)";
    }

    private static String ifGlobal(final String mode) {
        return "IF(FIND_IN_SET('" + mode + "', @@global.sql_mode), '" + mode + "', NULL)";
    }
}
