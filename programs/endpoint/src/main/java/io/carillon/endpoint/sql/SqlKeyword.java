// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import java.util.Arrays;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The words of SQL that {@link SqlScanner} and {@link SqlKill} look for. */
enum SqlKeyword {
    /** Any other word. */
    OTHER,

    // Statements begin with these.
    ALTER, ANALYZE, BACKUP, BEGIN, CACHE, CALL, CHANGE, CHECK, CHECKSUM, CLONE, COMMIT, CREATE, DEALLOCATE, DELETE, DESC,
    DESCRIBE, DO, DROP, EXECUTE, EXPLAIN, FLUSH, GET, GRANT, HANDLER, HELP, IMPORT, INSERT, INSTALL, KILL, LOAD, LOCK, OPTIMIZE,
    PREPARE, PURGE, RELEASE, RENAME, REPAIR, REPLACE, RESET, RESIGNAL, RESTART, REVOKE, ROLLBACK, SAVEPOINT, SELECT, SET, SHOW,
    SHUTDOWN, SIGNAL, START, STOP, TABLE, TRUNCATE, UNINSTALL, UNLOCK, UPDATE, USE, VALUES, WITH, XA,

    // What is created.
    DATABASE, EVENT, FULLTEXT, FUNCTION, INDEX, PACKAGE, PROCEDURE, ROLE, SCHEMA, SEQUENCE, SERVER, SPATIAL, TEMPORARY, TRIGGER,
    UNIQUE, USER, VIEW,

    // Further words that decide.
    AS, AUTHORIZATION, AUTOCOMMIT, CHAIN, CHARACTER, CHARACTER_SET_CLIENT, CHARSET, CONCURRENT, CONNECTION, COUNT, CURRVAL,
    DATA, DEFAULT, END, ERRORS, EXPORT, FALSE, FOR, FORMAT, HARD, ID, IMMEDIATE, INTO, LASTVAL, LOCAL,
    LOW_PRIORITY, NAMES, NEXT, NEXTVAL, NO, NO_WRITE_TO_BINLOG, NULL, OF, OFF, ONLY, PASSWORD, PREVIOUS, PROFILE,
    PROFILES, QUERY, READ, RECURSIVE, RESOURCE, ROW, SESSION, SHARE, SOFT, SQL_MODE, STAGE, STATEMENT, STATUS, TABLES, TO,
    TRANSACTION, TRUE, VALUE, WARNINGS, WORK, XML,

    // Words that decide only about SqlFacts, or name a file.
    DUAL, DUMPFILE, FROM, JOIN, OUTFILE, RETURNING, STRAIGHT_JOIN,

    // The clock, without parentheses.
    CURRENT_DATE, CURRENT_TIME, CURRENT_TIMESTAMP, LOCALTIME, LOCALTIMESTAMP, SYSDATE, UTC_DATE, UTC_TIME, UTC_TIMESTAMP,

    // Tables of information_schema that tell of earlier statements.
    OPTIMIZER_TRACE, PROFILING, SESSION_STATUS,

    // System variables.
    ERROR_COUNT, IDENTITY, LAST_GTID, LAST_INSERT_ID, TIMESTAMP, WARNING_COUNT;

    private static final SqlWords<SqlKeyword> WORDS = new SqlWords<>(Arrays.stream(values()).filter(word -> word != OTHER)
        .collect(Collectors.toMap(word -> word.name().toLowerCase(Locale.ROOT), Function.identity())));

    static SqlKeyword find(final byte[] text, final int from, final int to) {
        final SqlKeyword found = WORDS.find(text, from, to);
        return found == null ? OTHER : found;
    }
}
