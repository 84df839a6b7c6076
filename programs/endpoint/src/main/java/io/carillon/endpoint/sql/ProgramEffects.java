// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import java.util.StringJoiner;

/**
 * What a stored program, a block or dynamic SQL may do to the session that runs it: a set of bits. Servers report most of this late or
 * never, so {@link SqlProgram} reads it from the text. A bit means "may"; a program without bits surely leaves the session as it was.
 */
public final class ProgramEffects {
    public static final int USER_VARIABLE = 1;
    public static final int SYSTEM_VARIABLE = 1 << 1;
    /** Leaves a temporary table, a statement of {@code PREPARE} or an open {@code HANDLER}. */
    public static final int OBJECT = 1 << 2;
    public static final int NAMED_LOCK = 1 << 3;
    /** Leaves what no server can be asked for, such as the variables of a package. */
    public static final int UNLISTED = 1 << 4;
    /** Runs SQL that is built at run time, or that the endpoint has never seen. */
    public static final int UNREADABLE = 1 << 5;
    /** The effects that outlast the statement. */
    public static final int LASTING = (1 << 6) - 1;

    private static final int ON_FAILURE_SHIFT = 6;
    /** The {@link #LASTING} effects that the program undoes itself, unless an error ends it early. */
    public static final int ON_FAILURE = LASTING << ON_FAILURE_SHIFT;

    /** Changes a setting that the server restores behind the program, such as {@code sql_mode}. */
    public static final int RESTORED_SETTING = 1 << 12;
    /** Releases a named lock that it did not take. */
    public static final int RELEASES_LOCK = 1 << 13;
    public static final int DRAWS_SEQUENCE = 1 << 14;
    /** Asks for {@code LASTVAL} of a sequence from which it has not drawn itself. */
    public static final int READS_LASTVAL = 1 << 15;
    /** Reads {@code LAST_INSERT_ID()} anywhere. An INSERT before that need not have generated a key. */
    public static final int READS_INSERT_ID = 1 << 16;
    /** Reads {@code LAST_INSERT_ID()} where no INSERT of its own has surely run. */
    public static final int READS_INSERT_ID_FIRST = 1 << 17;
    /** Reads {@code FOUND_ROWS()} where no SELECT of its own has surely run. */
    public static final int READS_FOUND_ROWS = 1 << 18;
    /** Reads {@code ROW_COUNT()} where no write of its own has surely run. */
    public static final int READS_ROW_COUNT = 1 << 19;
    /** Reads warnings or errors outside of a handler, where no write of its own has surely run. */
    public static final int READS_DIAGNOSTICS = 1 << 20;
    /** Is or reaches a view. */
    public static final int VIEW = 1 << 21;
    /** Is or reaches a procedure, a stored function or a package. */
    public static final int ROUTINE = 1 << 22;
    /** Is or fires a trigger. */
    public static final int TRIGGER = 1 << 23;

    /** Builds SQL at run time. That may also ask for any {@code LASTVAL}, or set the seed of {@code RAND()}. */
    public static final int BUILDS_SQL = 1 << 24;
    /** Is a sequence. */
    public static final int SEQUENCE = 1 << 25;
    /** Has a locking read, or chooses the isolation level at which every read locks. */
    public static final int LOCKING_READ = 1 << 26;
    /** Writes rows, defines something, locks tables, or asks for other sessions' named locks. */
    public static final int WRITES = 1 << 27;

    /** What stands for a program whose text is not known. */
    public static final int UNKNOWN = USER_VARIABLE | SYSTEM_VARIABLE | OBJECT | NAMED_LOCK | UNREADABLE | DRAWS_SEQUENCE | READS_INSERT_ID
        | READS_INSERT_ID_FIRST | READS_FOUND_ROWS | READS_ROW_COUNT | READS_DIAGNOSTICS | VIEW | ROUTINE | TRIGGER | LOCKING_READ | WRITES;

    private static final String[] LASTING_NAMES = {"a user variable", "a system variable", "a temporary table or prepared statement",
        "GET_LOCK", "state that no server lists"};

    private ProgramEffects() {
    }

    /** The bits for {@code lasting} effects that remain only after an error. */
    static int onFailure(final int lasting) {
        return lasting << ON_FAILURE_SHIFT;
    }

    /** The effects of a program that an error may have ended early. */
    public static int afterFailure(final int effects) {
        return effects | (effects & ON_FAILURE) >>> ON_FAILURE_SHIFT;
    }

    /** Names the lasting effects for an operator. */
    public static String describe(final int effects) {
        if ((effects & UNREADABLE) != 0) {
            return "a stored program or dynamic SQL whose text the endpoint does not know";
        }
        final StringJoiner names = new StringJoiner(", ", "", " of a stored program");
        for (int bit = 0; bit < LASTING_NAMES.length; bit++) {
            if ((effects & 1 << bit) != 0) {
                names.add(LASTING_NAMES[bit]);
            }
        }
        return names.toString();
    }
}
