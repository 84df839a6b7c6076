// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

/** How a text reads tables, as far as {@link SqlNames} does not tell. */
public enum SqlLocking {
    /** Its queries may read the tables that they name without locks. */
    MAY_READ_WITHOUT_LOCKS,
    /**
     * It is one query block with {@code FOR UPDATE}, {@code FOR SHARE} or {@code LOCK IN SHARE MODE}. Such a clause does not reach into
     * other blocks, and with MySQL's {@code OF} not even to all tables of its own.
     */
    LOCKS_ITS_TABLES,
    /** It has {@code CHECKSUM TABLE}, which reads a list of tables without locks. */
    UNNAMED_TABLES;

    public static SqlLocking of(final SqlText text) {
        final SqlTokens tokens = new SqlTokens();
        text.giveTo(tokens);
        int blocks = 0;
        boolean locks = false;
        boolean locksSome = false;
        boolean isOneStatement = true;
        SqlKeyword before = SqlKeyword.OTHER;
        int beforeToken = 0;
        for (int token = tokens.next(); token != SqlTokens.END; token = tokens.next()) {
            final SqlKeyword word = token == SqlTokens.WORD ? tokens.keyword() : SqlKeyword.OTHER;
            if (before == SqlKeyword.CHECKSUM && (word == SqlKeyword.TABLE || word == SqlKeyword.TABLES)) {
                return UNNAMED_TABLES;
            }
            blocks += word == SqlKeyword.SELECT || word == SqlKeyword.VALUES || word == SqlKeyword.TABLE ? 1 : 0;
            locks |= isLockingClause(word, before, beforeToken);
            locksSome |= word == SqlKeyword.OF && (before == SqlKeyword.UPDATE || before == SqlKeyword.SHARE);
            isOneStatement &= token != ';';
            before = word;
            beforeToken = token;
        }
        return blocks == 1 && locks && !locksSome && isOneStatement && !tokens.hasOptional() ? LOCKS_ITS_TABLES : MAY_READ_WITHOUT_LOCKS;
    }

    /** Tells whether any query block of the text has one of the clauses of {@link #LOCKS_ITS_TABLES}. */
    public static boolean asksForLocks(final SqlText text) {
        final SqlTokens tokens = new SqlTokens();
        text.giveTo(tokens);
        SqlKeyword before = SqlKeyword.OTHER;
        int beforeToken = 0;
        for (int token = tokens.next(); token != SqlTokens.END; token = tokens.next()) {
            final SqlKeyword word = token == SqlTokens.WORD ? tokens.keyword() : SqlKeyword.OTHER;
            if (isLockingClause(word, before, beforeToken)) {
                return true;
            }
            before = word;
            beforeToken = token;
        }
        return false;
    }

    private static boolean isLockingClause(final SqlKeyword word, final SqlKeyword before, final int beforeToken) {
        return (word == SqlKeyword.UPDATE || word == SqlKeyword.SHARE) && before == SqlKeyword.FOR
            || word == SqlKeyword.LOCK && beforeToken != '.';
    }
}
