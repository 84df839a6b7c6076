// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.leftovers;

import io.carillon.endpoint.protocol.ServerKind;

/**
 * Statements that give {@code FOUND_ROWS()} and {@code ROW_COUNT()} a value. No variable sets them, so the server has to count rows that
 * cost nothing. The statements need no privilege and no default schema, and write nothing.
 */
final class Restoration {
    /** A server counts to each of these in about a quarter of a second. Larger values are lost. */
    static final long FOUND_ROWS_MAX = 10_000_000;
    static final long ROW_COUNT_MAX = 100_000;
    static final long FEW_FOUND_ROWS_MAX = 200;
    /** Any statement that opens a table clears the warnings, and a derived table counts as one. */
    static final String CLEAR_WARNINGS = "DO (SELECT 1 FROM (SELECT 1) t)";

    /** In MySQL any statement clears the warnings and leaves a {@code ROW_COUNT()} of 0, but {@code DO} also changes FOUND_ROWS(). */
    static final String NOTHING_IN_MYSQL = "SET session_track_schema=1";

    private Restoration() {
    }

    static String foundRows(final long count) {
        return "SELECT SQL_CALC_FOUND_ROWS 1" + rowsThatAreOnlyCounted(count);
    }

    /** This query opens no table, so it leaves the transaction alone, and in MariaDB also the warnings. */
    static String fewFoundRows(final long count) {
        return count == 0 ? "SELECT 1 FROM DUAL WHERE 0" : "SELECT 1" + " UNION ALL SELECT 1".repeat((int) count - 1) + " LIMIT " + count;
    }

    /** For 0 and -1, which statements leave that change neither {@code FOUND_ROWS()} nor the warnings. */
    static String trivialRowCount(final long count, final ServerKind kind) {
        return count != 0 ? "SHOW WARNINGS LIMIT 0" : kind == ServerKind.MYSQL ? NOTHING_IN_MYSQL : "DO 0";
    }

    /** A block reports the sum of its statements' rows. Its last statement also gives {@code FOUND_ROWS()} the value {@code found}. */
    static String rowCount(final long count, final long found) {
        return "BEGIN NOT ATOMIC DECLARE x INT; DECLARE CONTINUE HANDLER FOR NOT FOUND BEGIN END; FOR i IN 1.." + count
            + " DO SELECT 1 INTO x LIMIT 1; END FOR; SELECT SQL_CALC_FOUND_ROWS 1 INTO x" + rowsThatAreOnlyCounted(found) + "; END";
    }

    private static String rowsThatAreOnlyCounted(final long count) {
        final long side = (long) Math.sqrt((double) count) + 1;
        final String numbers = "JSON_TABLE(CONCAT(_utf8'[0', REPEAT(_utf8',0', " + (side - 1) + "), _utf8']'), _utf8'$[*]'"
            + " COLUMNS (n FOR ORDINALITY))";
        return " FROM " + numbers + " a, " + numbers + " b WHERE a.n * " + side + " + b.n <= " + (count + side) + " LIMIT 0";
    }
}
