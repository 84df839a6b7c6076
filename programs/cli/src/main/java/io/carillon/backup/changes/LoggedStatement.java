// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import io.carillon.service.cli.Terminal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of a statement in a write set. */
public final class LoggedStatement {
    private static final int LONGEST_SHOWN = 400;
    private static final String HIDDEN = " [the rest may have a password]";
    /** Comments that the server does not run, and the settings that the guard puts before DDL. */
    private static final Pattern PREAMBLE = Pattern.compile("(?s)(?:\\s++|/\\*(?!M?!).*?\\*/|(?:#|--\\s)[^\\n]*+"
        + "|SET STATEMENT /\\* as on the origin.*? FOR )*+");
    private static final Pattern SIGN_OF_SECRET = Pattern.compile("(?i)IDENTIFIED|PASSW|PWD|SECRET|authentication_string|global_priv|://"
        + "|CRYPT\\s*\\(|(?:SHA\\d?|MD5)\\s*\\(|\\b(?:CONNECTION|OPTION_LIST|OPTIONS|BINLOG|mysql)\\b");
    private static final Pattern ON_ACCOUNTS = Pattern.compile("(?i)(?:(?:CREATE(?:\\s+OR\\s+REPLACE)?|ALTER)\\s+USER|GRANT|REVOKE)\\b");
    private static final Pattern AFTER_ACCOUNTS = Pattern.compile("(?i)(?<=IDENTIFIED|PASSWORD)|/\\*|#|--");
    /** The beginning of a string, a number, a comment, or the value of an option. */
    private static final Pattern FIRST_VALUE = Pattern.compile("['\"#=$]|/\\*|--|\\b\\d");

    private LoggedStatement() {
    }

    /** The text from its first keyword on. */
    public static String body(final String text) {
        final Matcher preamble = PREAMBLE.matcher(text);
        return preamble.lookingAt() ? text.substring(preamble.end()) : text;
    }

    /** Whether the statement only frames the rows of a transaction. */
    public static boolean isFraming(final String text) {
        return text.startsWith("SAVEPOINT ") || text.equals("BEGIN") || text.equals("COMMIT");
    }

    /** Whether rows that the write set has before this statement may have been rolled back. */
    public static boolean isPartialRollback(final String text) {
        return text.startsWith("ROLLBACK TO ");
    }

    /**
     * One short line for people. Where a string ends depends on sql_mode and character set, so a text that may have a password is not
     * parsed. It is cut off before the first place at which that password could begin.
     */
    public static String shown(final String text, final boolean mayWriteSystemTable) {
        final String body = body(text);
        final boolean isOnAccounts = ON_ACCOUNTS.matcher(body).lookingAt();
        final Matcher cut = (isOnAccounts ? AFTER_ACCOUNTS : FIRST_VALUE).matcher(body);
        final boolean isCut = (isOnAccounts || mayWriteSystemTable || SIGN_OF_SECRET.matcher(body).find()) && cut.find();
        final int end = isCut ? cut.start() : body.length();
        final String line = Terminal.printable(body.substring(0, Math.min(end, LONGEST_SHOWN)).replaceAll("\\s+", " ").strip());
        return line + (end > LONGEST_SHOWN ? " ..." : isCut ? HIDDEN : "");
    }
}
