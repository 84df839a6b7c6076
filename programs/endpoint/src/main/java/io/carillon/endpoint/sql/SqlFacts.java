// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

/**
 * What {@link SqlScanner} says about a statement's relation to the statements before and after it: what it asks of them, and what it leaves
 * for them. These bits lie above those of {@link SqlTraits}, and never decide by themselves whether a statement may be replayed or moved.
 */
public final class SqlFacts {
    /** Asks for {@code FOUND_ROWS()} of an earlier command. */
    public static final long ASKS_FOUND_ROWS = 1L << 40;
    /** Asks for {@code ROW_COUNT()} of the command before. */
    public static final long ASKS_ROW_COUNT = 1L << 41;
    /** Asks for the warnings and errors of an earlier command, or for their number. */
    public static final long ASKS_WARNINGS = 1L << 42;
    /** Asks for {@code LAST_INSERT_ID()} of an earlier command. */
    public static final long ASKS_LAST_INSERT_ID = 1L << 43;
    /** Asks for the GTID of the session's last transaction. */
    public static final long ASKS_LAST_GTID = 1L << 44;
    public static final long ASKS_CONNECTION_ID = 1L << 45;

    /** Has {@code LAST_INSERT_ID(expression)}. */
    public static final long SETS_LAST_INSERT_ID = 1L << 47;
    /** Is a {@code SELECT}, which gives {@code FOUND_ROWS()} a new value if it succeeds. */
    public static final long QUERY = 1L << 48;
    /** Has a query or a join anywhere, which may give {@code FOUND_ROWS()} a new value. */
    public static final long HAS_QUERY = 1L << 49;
    /** Certainly opens a table, which clears the warnings of earlier statements. */
    public static final long OPENS_TABLE = 1L << 50;
    /** May open a table. */
    public static final long MAY_OPEN_TABLE = 1L << 51;
    /** An insert that may make more than one row. */
    public static final long SEVERAL_ROWS = 1L << 52;
    /** Has a {@code RETURNING} clause. */
    public static final long RETURNING = 1L << 53;
    /** Sets a savepoint. */
    public static final long SAVEPOINT = 1L << 54;
    /** Runs SQL that is built at run time, on a server that has sequences. The scanner cannot know that, so the session adds it. */
    public static final long MAY_ASK_ANY_LASTVAL = 1L << 55;
    /** Its own text may write or lock rows, or asks for other sessions' named locks. Views and programs may do so without this bit. */
    public static final long WRITES_OR_LOCKS = 1L << 56;

    public static final long ALL = -1L << 40;

    private SqlFacts() {
    }
}
