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
    public static final int BEGIN = 1;
    /** Beside {@link #BEGIN}: the transaction is declared to be read-only. */
    public static final int BEGIN_READ_ONLY = 1 << 1;
    public static final int COMMIT = 1 << 2;
    /** Of the whole transaction, not to a savepoint. */
    public static final int ROLLBACK = 1 << 3;
    /** Beside {@link #COMMIT} and {@link #ROLLBACK}: the next transaction begins at once. */
    public static final int CHAIN = 1 << 4;
    /** Beside {@link #COMMIT} and {@link #ROLLBACK}: the server then closes the connection. */
    public static final int RELEASE = 1 << 5;
    /** Ends an open transaction without being a {@link #COMMIT}, as DDL does and {@code SET autocommit=1}. */
    public static final int IMPLICIT_COMMIT = 1 << 6;

    /** Assigns a user variable, be it within another statement. */
    public static final int SETS_USER_VARIABLE = 1 << 7;
    /** Beside {@link #SETS_USER_VARIABLE}: assigns literals only. Repeated under the same SQL mode and character set it does the same. */
    public static final int SETS_LITERALS = 1 << 8;
    public static final int SETS_ROLE = 1 << 9;
    /** Any other SET. The server tells what changed. */
    public static final int SETS_SESSION = 1 << 10;
    public static final int USE = 1 << 11;

    /** Creates or drops temporary tables. */
    public static final int TEMPORARY_TABLE = 1 << 12;
    public static final int NAMED_LOCK = 1 << 13;
    /** Releases one named lock, or all; the answer tells whether it did. */
    public static final int NAMED_UNLOCK = 1 << 14;
    /** Locks tables or the server until an unlock: {@code LOCK TABLES}, {@code FLUSH TABLES WITH READ LOCK}, {@code BACKUP STAGE}. */
    public static final int TABLE_LOCK = 1 << 15;
    public static final int TABLE_UNLOCK = 1 << 16;
    public static final int HANDLER = 1 << 17;
    /** Statements prepared by SQL text: {@code PREPARE}, {@code EXECUTE}, {@code DEALLOCATE PREPARE}. */
    public static final int TEXT_PREPARE = 1 << 18;
    public static final int XA = 1 << 19;
    /** {@link SqlKill} has the rest; where that has none, it is not understood. */
    public static final int KILL = 1 << 20;

    /** More follows a semicolon. The other bits are those of all statements together. */
    public static final int MULTIPLE = 1 << 21;
    /** The client will be asked for a file. */
    public static final int LOCAL_FILE = 1 << 22;
    /** Has the comment <code>/&#42; carillon: noreplay &#42;/</code>. */
    public static final int NO_REPLAY = 1 << 23;
    /** Anything may happen within: a procedure, a stored function, a block, a text that was not understood or is too long. */
    public static final int CALLS = 1 << 24;

    /** Asks for what the statement before left on its server, as {@code SHOW WARNINGS} and {@code ROW_COUNT()} do. */
    public static final int LOOKS_BACK = 1 << 25;
    /** Asks for the last generated key, by {@code LAST_INSERT_ID()} or {@code @@identity}. */
    public static final int LAST_INSERT_ID = 1 << 26;
    /** Depends on clock or chance: a second run may answer otherwise. */
    public static final int TIMES = 1 << 27;
    /** Reads rows and nothing else, so any server that has them can answer. Only {@link #TIMES} and {@link #NO_REPLAY} are beside it. */
    public static final int SELECTS = 1 << 28;
    /** As {@link #SELECTS}, for {@code SHOW}, {@code DESCRIBE}, {@code EXPLAIN} and {@code HELP}: servers may answer differently. */
    public static final int SHOWS = 1 << 29;
    /** {@code INSERT}, {@code REPLACE}. */
    public static final int INSERTS = 1 << 30;
    /** Draws from a sequence, or with {@link #LOOKS_BACK} asks for what was drawn. */
    public static final int SEQUENCE = 1 << 31;

    /** Never beside {@link #MULTIPLE} or {@link #CALLS}: {@link #IMPLICIT_COMMIT} is there instead. */
    public static final int ONLY_ALONE = BEGIN | COMMIT | ROLLBACK | CHAIN | RELEASE;
    /** Never beside {@link #MULTIPLE} or {@link #CALLS}. */
    public static final int ONLY_IF_CERTAIN = BEGIN_READ_ONLY | SETS_LITERALS | NAMED_UNLOCK | TABLE_UNLOCK | SELECTS | SHOWS;

    private static final String[] NAMES = {"BEGIN", "BEGIN_READ_ONLY", "COMMIT", "ROLLBACK", "CHAIN", "RELEASE", "IMPLICIT_COMMIT",
        "SETS_USER_VARIABLE", "SETS_LITERALS", "SETS_ROLE", "SETS_SESSION", "USE", "TEMPORARY_TABLE", "NAMED_LOCK", "NAMED_UNLOCK",
        "TABLE_LOCK", "TABLE_UNLOCK", "HANDLER", "TEXT_PREPARE", "XA", "KILL", "MULTIPLE", "LOCAL_FILE", "NO_REPLAY", "CALLS",
        "LOOKS_BACK", "LAST_INSERT_ID", "TIMES", "SELECTS", "SHOWS", "INSERTS", "SEQUENCE"};

    private SqlTraits() {
    }

    /** The names of the bits in {@code traits}, for people. */
    public static String toString(final int traits) {
        final StringJoiner names = new StringJoiner(" ");
        for (int bit = 0; bit < NAMES.length; bit++) {
            if ((traits & 1 << bit) != 0) {
                names.add(NAMES[bit]);
            }
        }
        return names.toString();
    }
}
