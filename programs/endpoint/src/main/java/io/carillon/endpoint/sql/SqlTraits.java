// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import java.util.StringJoiner;

/**
 * What {@link SqlScanner} says about the text of a statement: a set of bits.
 *
 * <p>The bits are cautious. Those that let a statement be moved, repeated or left out of account ({@link #ONLY_IF_CERTAIN}) are set only
 * where the text leaves no doubt; all others also where it does. No bit at all: a statement that only reads or changes rows, or an empty
 * text, which is legal.
 */
public final class SqlTraits {
    /** {@code BEGIN}, {@code START TRANSACTION}. */
    public static final long BEGIN = 1L;
    /** Beside {@link #BEGIN}: the transaction is declared to be read-only. */
    public static final long BEGIN_READ_ONLY = 1L << 1;
    public static final long COMMIT = 1L << 2;
    /** Of the whole transaction, not to a savepoint. */
    public static final long ROLLBACK = 1L << 3;
    /** Beside {@link #COMMIT} and {@link #ROLLBACK}: the next transaction begins at once. */
    public static final long CHAIN = 1L << 4;
    /** Beside {@link #COMMIT} and {@link #ROLLBACK}: the server then closes the connection. */
    public static final long RELEASE = 1L << 5;
    /** Ends an open transaction without being a {@link #COMMIT}, as DDL does and {@code SET autocommit=1}. */
    public static final long IMPLICIT_COMMIT = 1L << 6;

    /** Assigns a user variable, be it within another statement. */
    public static final long SETS_USER_VARIABLE = 1L << 7;
    /** Beside {@link #SETS_USER_VARIABLE}: assigns literals only. Repeated under the same SQL mode and character set it does the same. */
    public static final long SETS_LITERALS = 1L << 8;
    public static final long SETS_ROLE = 1L << 9;
    /** Any other SET. The server tells what changed. */
    public static final long SETS_SESSION = 1L << 10;
    public static final long USE = 1L << 11;

    /** Creates or drops temporary tables. */
    public static final long TEMPORARY_TABLE = 1L << 12;
    public static final long NAMED_LOCK = 1L << 13;
    /** Releases one named lock, or all; the answer tells whether it did. */
    public static final long NAMED_UNLOCK = 1L << 14;
    /** Locks tables or the server until an unlock: {@code LOCK TABLES}, {@code FLUSH TABLES WITH READ LOCK}, {@code BACKUP STAGE}. */
    public static final long TABLE_LOCK = 1L << 15;
    public static final long TABLE_UNLOCK = 1L << 16;
    public static final long HANDLER = 1L << 17;
    /** Statements prepared by SQL text: {@code PREPARE}, {@code EXECUTE}, {@code DEALLOCATE PREPARE}. */
    public static final long TEXT_PREPARE = 1L << 18;
    public static final long XA = 1L << 19;
    /** {@link SqlKill} has the rest; where that has none, it is not understood. */
    public static final long KILL = 1L << 20;

    /** More follows a semicolon. The other bits are those of all statements together. */
    public static final long MULTIPLE = 1L << 21;
    /** The client will be asked for a file. */
    public static final long LOCAL_FILE = 1L << 22;
    /** Has the comment <code>/&#42; carillon: noreplay &#42;/</code>. */
    public static final long NO_REPLAY = 1L << 23;
    /** Anything may happen within: a procedure, a stored function, a block, a text that was not understood or is too long. */
    public static final long CALLS = 1L << 24;

    /** Asks for what the statement before left on its server, as {@code SHOW WARNINGS} and {@code ROW_COUNT()} do. */
    public static final long LOOKS_BACK = 1L << 25;
    /** Asks for the last generated key, by {@code LAST_INSERT_ID()} or {@code @@identity}. */
    public static final long LAST_INSERT_ID = 1L << 26;
    /** Depends on clock or chance: a second run may answer otherwise. */
    public static final long TIMES = 1L << 27;
    /** Reads rows and nothing else, so any server that has them can answer. Only {@link #TIMES} and {@link #NO_REPLAY} are beside it. */
    public static final long SELECTS = 1L << 28;
    /** As {@link #SELECTS}, for {@code SHOW}, {@code DESCRIBE}, {@code EXPLAIN} and {@code HELP}: servers may answer differently. */
    public static final long SHOWS = 1L << 29;
    /** {@code INSERT}, {@code REPLACE}. */
    public static final long INSERTS = 1L << 30;
    /** Draws from a sequence, or with {@link #LOOKS_BACK} asks for what was drawn. */
    public static final long SEQUENCE = 1L << 31;
    /** Reads or writes a file on the server's machine: {@code LOAD DATA} without {@code LOCAL}, {@code SELECT ... INTO OUTFILE}. */
    public static final long SERVER_FILE = 1L << 32;

    /** Never beside {@link #MULTIPLE} or {@link #CALLS}: {@link #IMPLICIT_COMMIT} is there instead. */
    public static final long ONLY_ALONE = BEGIN | COMMIT | ROLLBACK | CHAIN | RELEASE;
    /** Never beside {@link #MULTIPLE} or {@link #CALLS}. */
    public static final long ONLY_IF_CERTAIN = BEGIN_READ_ONLY | SETS_LITERALS | NAMED_UNLOCK | TABLE_UNLOCK | SELECTS | SHOWS;

    private static final String[] NAMES = {"BEGIN", "BEGIN_READ_ONLY", "COMMIT", "ROLLBACK", "CHAIN", "RELEASE", "IMPLICIT_COMMIT",
        "SETS_USER_VARIABLE", "SETS_LITERALS", "SETS_ROLE", "SETS_SESSION", "USE", "TEMPORARY_TABLE", "NAMED_LOCK", "NAMED_UNLOCK",
        "TABLE_LOCK", "TABLE_UNLOCK", "HANDLER", "TEXT_PREPARE", "XA", "KILL", "MULTIPLE", "LOCAL_FILE", "NO_REPLAY", "CALLS",
        "LOOKS_BACK", "LAST_INSERT_ID", "TIMES", "SELECTS", "SHOWS", "INSERTS", "SEQUENCE", "SERVER_FILE"};

    private SqlTraits() {
    }

    /** The names of the bits in {@code traits}, for people. */
    public static String toString(final long traits) {
        final StringJoiner names = new StringJoiner(" ");
        for (int bit = 0; bit < NAMES.length; bit++) {
            if ((traits & 1L << bit) != 0) {
                names.add(NAMES[bit]);
            }
        }
        return names.toString();
    }
}
