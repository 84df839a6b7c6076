// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.leftovers;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlRowCount;
import io.carillon.endpoint.sql.SqlText;
import io.carillon.endpoint.sql.SqlTraits;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps track of {@code FOUND_ROWS()}, {@code ROW_COUNT()}, the warnings, {@code LAST_INSERT_ID()} and the last GTID of one session.
 *
 * <p>Each of them is <i>in place</i> while the session's server would answer truly, and <i>displaced</i> after a change of servers or a
 * statement of the endpoint's own. A displaced value is put back when the client asks for it. If the endpoint does not know the value, it
 * is <i>lost</i> until a statement gives it a new one. The sets of values here are sets of {@link SqlFacts}.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class Leftovers {
    /** The facts of statements that ask for one of the values. */
    public static final long ASKS = SqlFacts.ASKS_FOUND_ROWS | SqlFacts.ASKS_ROW_COUNT | SqlFacts.ASKS_WARNINGS
        | SqlFacts.ASKS_LAST_INSERT_ID | SqlFacts.ASKS_LAST_GTID;
    public static final String QUERY = "SELECT CAST(CONVERT(FOUND_ROWS() USING utf8mb4) AS BINARY),"
        + " CAST(CONVERT(LAST_INSERT_ID() USING utf8mb4) AS BINARY), CAST(CONVERT(@@warning_count USING utf8mb4) AS BINARY) LIMIT 1";

    private static final long FOUND_ROWS = SqlFacts.ASKS_FOUND_ROWS;
    private static final long ROW_COUNT = SqlFacts.ASKS_ROW_COUNT;
    private static final long WARNINGS = SqlFacts.ASKS_WARNINGS;
    private static final long KEY = SqlFacts.ASKS_LAST_INSERT_ID;
    private static final long GTID = SqlFacts.ASKS_LAST_GTID;
    /** {@code ROW_COUNT()} is -1 after an error or a result set. */
    private static final long UNKNOWN = -2;
    private static final int DUPLICATE_KEY = 1062;
    /** The server finds a wrong syntax, or a missing schema, column or table, before the statement runs. */
    private static final Set<Integer> ERRORS_BEFORE_RUNNING = Set.of(1046, 1049, 1054, 1064, 1109, 1146);
    /** Statements that may run any other statement. */
    private static final long OPAQUE = SqlTraits.CALLS | SqlTraits.MULTIPLE;
    /** No connection of the session has had another value than 0, so no server needs to be told. */
    private static final Supplier<OptionalLong> NO_KEY = new KnownKey(0);
    private static final Supplier<OptionalLong> ZERO_KEY = new KnownKey(0);
    private static final Supplier<OptionalLong> UNKNOWN_KEY = OptionalLong::empty;

    /** The values that a replay changes, as the client knows them. */
    private record Told(long rowCount, Supplier<OptionalLong> key) {
    }

    private record KnownKey(long value) implements Supplier<OptionalLong> {
        @Override
        public OptionalLong get() {
            return OptionalLong.of(value);
        }
    }

    /** MariaDB keeps the warnings until a statement opens a table or has its own. MySQL keeps them only over diagnostic statements. */
    private final boolean isMysql;
    private ServerConnection server;
    /** For MySQL: {@link ServerConnection#ownStatementsSent} as of the last time that the server's warnings were the client's. */
    private long warningsNumber;
    private boolean wasQuery;
    /** {@link Command#number} of the command after which the server's {@code ROW_COUNT()} is the client's. */
    private long rowCountNumber;
    private long displaced;
    private long foundRows;
    private long rowCount;
    private Warnings warnings = Warnings.NONE;
    /** Evaluated on demand: it takes a second look at an insert to tell whether its key was generated, and few sessions need that. */
    private Supplier<OptionalLong> key = NO_KEY;
    /** The server is to get {@link #key} before the next statement, or 0 if that is unknown. */
    private boolean isKeyDue;
    /** {@link #key} was lost, and a statement has run since that may have generated a new one. */
    private boolean mayHaveNewKey;
    /** {@link #key} is the server's own word, not a conclusion from an insert. */
    private boolean isKeyConfirmed = true;
    private boolean hasWritten;
    private boolean hasUncommittedRows;
    private @Nullable Told beforeReplay;
    /** Answers that the server owes to this object, and who waits for them. */
    private int pending;
    private @Nullable Runnable waiter;

    public Leftovers(final ServerConnection first) {
        isMysql = first.kind == ServerKind.MYSQL;
        server = first;
    }

    /** Notices a change of servers, and commands that the endpoint has sent since the client's last one. */
    private void lookAt(final ServerConnection present) {
        if (present != server) {
            server = present;
            displaced = hasWritten ? ASKS : ASKS & ~GTID;
            displaceKey();
            hasUncommittedRows = false;
            pending = 0;
            waiter = null;
        } else {
            displaced |= present.commandsSent() != rowCountNumber ? ROW_COUNT : 0;
            displaced |= isMysql && present.ownStatementsSent() != warningsNumber ? WARNINGS : 0;
        }
    }

    private void displaceKey() {
        isKeyDue = key != NO_KEY;
        displaced = isKeyDue ? displaced | KEY : displaced & ~KEY;
        mayHaveNewKey = false;
    }

    private boolean isInPlace(final long values) {
        return (displaced & values) == 0;
    }

    /** Tells whether {@code present} would answer one of the questions that stored programs ask wrongly. */
    public boolean isAnyDisplaced(final ServerConnection present) {
        lookAt(present);
        return !isInPlace(ASKS & ~GTID);
    }

    // ---- the client's commands

    /**
     * Puts back what a statement {@code asks} for. True: the statement has to wait until {@code then} runs, and call this method again.
     * False: it may be sent, unless it asks for something {@link #missing}.
     */
    public boolean restoresFirst(final Command command, final long asks, final ServerConnection present, final Runnable then) {
        lookAt(present);
        if (command.keyBefore != null && rowCount != command.rowCountBefore) { // it is replayed
            rowCount = command.rowCountBefore;
            displaced |= ROW_COUNT;
        }
        if (pending == 0 && command.isStatement() && (isKeyDue || !isInPlace(asks))) {
            restore(asks);
        }
        final boolean wouldLose = (asks & ~KEY) == 0 && wouldLoseFoundRows(command);
        if (wouldLose && pending == 0 && hasFewFoundRows()) {
            send(Restoration.fewFoundRows(foundRows), FOUND_ROWS, false);
        } else if (wouldLose && pending == 0 && (isMysql || warnings == Warnings.NONE || clearsWarnings(command))) {
            restore(FOUND_ROWS);
        }
        waiter = pending > 0 && (asks != 0 || isKeyDue || wouldLose) && command.isStatement() ? then : null;
        return waiter != null;
    }

    /**
     * Nobody could tell afterwards whether {@code command} has replaced the displaced value. The value cannot be put back while another
     * statement of the client's runs, because that statement may give it a new one.
     */
    private boolean wouldLoseFoundRows(final Command command) {
        return !isInPlace(FOUND_ROWS) && command.isStatement() && !command.has(SqlFacts.QUERY) && mayChangeFoundRows(command)
            && server.open().stream().allMatch(open -> open.keyBefore == null);
    }

    private void restore(final long asks) {
        if (isKeyDue) {
            final OptionalLong known = key.get();
            final ServerConnection at = server;
            isKeyDue = false;
            displaced = (known.isPresent() ? displaced & ~KEY : displaced) | ROW_COUNT;
            at.query("SET last_insert_id=" + Long.toUnsignedString(known.orElse(0)), done -> {
                if (done.errorCode != 0) {
                    at.end("it refuses the session's LAST_INSERT_ID() with error " + done.errorCode);
                }
            });
        }
        if (!isInPlace(asks & KEY) && mayHaveNewKey) {
            ask(false);
        } else if (isMysql) {
            restoreInMysql(asks);
        } else if (!isInPlace(asks & WARNINGS) && warnings == Warnings.NONE && (asks & FOUND_ROWS) == 0) {
            run(Restoration.CLEAR_WARNINGS, WARNINGS);
        } else if (!isInPlace(asks & ROW_COUNT) && rowCount > 0 && rowCount <= Restoration.ROW_COUNT_MAX) {
            final boolean hasBoth = (asks & FOUND_ROWS) != 0;
            if (hasBoth && isInPlace(FOUND_ROWS) && foundRows == UNKNOWN) {
                ask(false);
            } else if (!hasBoth || canRestoreFoundRows()) {
                run(Restoration.rowCount(rowCount, hasBoth ? foundRows : 0), hasBoth ? ROW_COUNT | FOUND_ROWS : ROW_COUNT);
            }
        } else if (!isInPlace(asks & FOUND_ROWS) && hasFewFoundRows() && isInPlace(asks & WARNINGS)) {
            send(Restoration.fewFoundRows(foundRows), FOUND_ROWS, false);
        } else if (!isInPlace(asks & FOUND_ROWS) && canRestoreFoundRows()) {
            run(Restoration.foundRows(foundRows), FOUND_ROWS);
        } else if (!isInPlace(asks & ROW_COUNT) && (rowCount == 0 || rowCount == -1)) {
            send(Restoration.trivialRowCount(rowCount, server.kind), ROW_COUNT, false);
        }
    }

    /** In this order no step displaces what an earlier one has put back. MySQL has no statement that counts rows without writing them. */
    private void restoreInMysql(final long asks) {
        if (!isInPlace(asks & FOUND_ROWS) && canRestoreFoundRows()) {
            send(Restoration.foundRows(foundRows), FOUND_ROWS, false);
        } else if (!isInPlace(asks & WARNINGS) && warnings == Warnings.NONE) {
            send(Restoration.NOTHING_IN_MYSQL, WARNINGS, true);
        } else if (!isInPlace(asks & ROW_COUNT) && (rowCount == 0 || rowCount == -1)) {
            final boolean keepsWarnings = rowCount == -1 && isInPlace(WARNINGS);
            send(Restoration.trivialRowCount(rowCount, server.kind), ROW_COUNT, rowCount == 0);
            warningsNumber = keepsWarnings ? server.ownStatementsSent() : warningsNumber;
        }
    }

    private boolean canRestoreFoundRows() {
        return foundRows >= 0 && foundRows <= Restoration.FOUND_ROWS_MAX;
    }

    private boolean hasFewFoundRows() {
        return foundRows >= 0 && foundRows <= Restoration.FEW_FOUND_ROWS_MAX;
    }

    /** Runs a statement that puts {@code values} back. It opens a table, so it displaces all else, and leaves no warnings. */
    private void run(final String statement, final long values) {
        keep(server, true);
        send(statement, values, true);
    }

    private void send(final String statement, final long values, final boolean clearsWarnings) {
        pending++;
        server.query(statement, done -> {
            if (done.errorCode != 0) {
                forget(values);
            } else {
                displaced &= ~(warnings == Warnings.NONE && clearsWarnings ? values | WARNINGS : values);
                rowCountNumber = (values & ROW_COUNT) != 0 ? done.number : rowCountNumber;
                warningsNumber = warnings == Warnings.NONE && clearsWarnings ? done.ownStatements : warningsNumber;
            }
            arrived();
        });
    }

    /** The session's settings do not let the server run the statement, whose error is in place of the warnings. */
    private void forget(final long values) {
        foundRows = (values & FOUND_ROWS) != 0 ? UNKNOWN : foundRows;
        rowCount = (values & ROW_COUNT) != 0 ? UNKNOWN : rowCount;
        warnings = Warnings.UNKNOWN;
        displaced |= WARNINGS;
    }

    private void arrived() {
        final Runnable then = waiter;
        if (--pending == 0 && then != null) {
            waiter = null;
            then.run();
        }
    }

    /** The name of a value that a statement {@code asks} for, and that the server would answer wrongly; null where there is none. */
    public @Nullable String missing(final long asks) {
        return isInPlace(asks) ? null
            : !isInPlace(asks & FOUND_ROWS) ? "FOUND_ROWS()"
            : !isInPlace(asks & ROW_COUNT) ? "ROW_COUNT()"
            : !isInPlace(asks & KEY) ? "LAST_INSERT_ID()"
            : !isInPlace(asks & GTID) ? "the last GTID" : "the warnings";
    }

    /** For MySQL: {@code text}, which is that of {@code command}, with the displaced count as a number. Null where that cannot be done. */
    public byte @Nullable [] withRowCount(final Command command, final Supplier<@Nullable SqlText> text) {
        final boolean isQuery = command.has(SqlFacts.QUERY);
        final boolean isPossible = isQuery ? command.touchesNoTable() : !command.has(SqlTraits.IMPLICIT_COMMIT | SqlTraits.SHOWS);
        final SqlText known = isMysql && rowCount > 0 && !isInPlace(ROW_COUNT) && command.isStatement() && command.has(ROW_COUNT)
            && isPossible && !command.has(OPAQUE | SqlFacts.ASKS_CONNECTION_ID) ? text.get() : null;
        return known == null ? null : SqlRowCount.withValue(known, rowCount, isQuery);
    }

    /** The body of the answer that the former server gave to {@code command}, which asks for displaced warnings; else null. */
    public byte @Nullable [] keptAnswer(final Command command) {
        return isInPlace(WARNINGS) ? null : warnings.answerTo(command);
    }

    /** The client has got that answer to {@code command}, which is a result set. */
    public void answeredFromKept(final Command command) {
        rowCount = -1;
        displaced |= ROW_COUNT;
        if (isMysql && command.has(SqlFacts.HAS_QUERY)) {
            loseFoundRows();
            warnings = isDiagnostic(command) ? warnings : Warnings.NONE;
        }
    }

    /** {@code command} is sent. It remembers the values before it, for its replay. */
    public void sending(final Command command) {
        command.rowCountBefore = rowCount;
        command.keyBefore = command.keyBefore == null ? key : command.keyBefore;
    }

    /** The server has answered a command of the client's, or its replay. {@code insertedKey} tells the key that an insert generated. */
    public void answered(final Command command, final boolean isInTransaction, final Supplier<OptionalLong> insertedKey) {
        if (command.type != CommandType.STMT_PREPARE || command.errorCode != 0) {
            rowCount = command.errorCode != 0 ? -1 : command.rowCount;
            rowCountNumber = command.number;
            displaced &= ~ROW_COUNT;
        }
        if (isMysql) {
            noteWarningsInMysql(command);
        } else {
            noteWarnings(command);
        }
        if (command.isStatement()) {
            wasQuery = command.has(SqlFacts.QUERY);
            noteFoundRows(command);
            noteKey(command, insertedKey);
            noteCommit(command, isInTransaction);
        }
    }

    private void noteWarnings(final Command command) {
        final boolean hasOwn = command.errorCode != 0 || command.warnings > 0 && !command.has(WARNINGS);
        if (hasOwn || clearsWarnings(command)) {
            warnings = hasOwn ? Warnings.UNKNOWN : Warnings.NONE;
            displaced &= ~WARNINGS;
        } else if (warnings != Warnings.NONE && (command.has(SqlFacts.MAY_OPEN_TABLE | OPAQUE) || command.isDefinition())) {
            warnings = Warnings.UNKNOWN; // it may have cleared them
        }
    }

    private static boolean clearsWarnings(final Command command) {
        return command.has(SqlFacts.OPENS_TABLE) && command.isStatement() && !command.has(OPAQUE);
    }

    private void noteWarningsInMysql(final Command command) {
        final boolean isPrepare = command.type == CommandType.STMT_PREPARE;
        if (command.errorCode != 0 || isPrepare || command.isStatement() && !isDiagnostic(command)) {
            final boolean mayHaveWarned = command.errorCode != 0 || isPrepare || command.warnings > 0 || command.has(OPAQUE);
            warnings = mayHaveWarned ? Warnings.UNKNOWN : Warnings.NONE;
            warningsNumber = command.ownStatements;
            displaced &= ~WARNINGS;
        }
    }

    /** {@code SHOW WARNINGS} and its like, and {@code GET DIAGNOSTICS}. */
    private static boolean isDiagnostic(final Command command) {
        return command.has(WARNINGS) && !command.has(OPAQUE) && !command.mentions("@@");
    }

    private boolean mayChangeFoundRows(final Command command) {
        return command.has(SqlFacts.HAS_QUERY | OPAQUE) || command.isDefinition() || isMysql && command.has(SqlFacts.OPENS_TABLE);
    }

    private void noteFoundRows(final Command command) {
        final boolean isRefusedQuery = command.errorCode != 0 && command.has(SqlFacts.QUERY) && !command.has(OPAQUE)
            && ERRORS_BEFORE_RUNNING.contains(command.errorCode);
        if (mayChangeFoundRows(command) && !isRefusedQuery) {
            foundRows = UNKNOWN;
        }
        if (command.has(SqlFacts.QUERY) && command.errorCode == 0) {
            displaced &= ~FOUND_ROWS;
        }
    }

    private void noteKey(final Command command, final Supplier<OptionalLong> insertedKey) {
        final boolean inserts = command.has(SqlTraits.INSERTS | SqlTraits.LOCAL_FILE | SqlTraits.SERVER_FILE);
        final boolean isSet = command.has(SqlFacts.SETS_LAST_INSERT_ID) || command.has(SqlTraits.SETS_SESSION)
            && (command.mentions("last_insert_id") || command.mentions("identity"));
        final boolean hasNoRow = command.errorCode == 0 ? command.key() == 0 && !command.has(SqlFacts.RETURNING)
            : command.errorCode == DUPLICATE_KEY && !command.makesSeveralRows();
        // Functions and triggers leave the caller's value as it was, but procedures do not.
        final boolean isOpaque = command.has(SqlTraits.MULTIPLE)
            || command.has(SqlTraits.CALLS) && !command.has(SqlFacts.QUERY | SqlFacts.OPENS_TABLE);
        if (isSet || isOpaque || inserts && !hasNoRow) {
            key = command.errorCode == 0 && command.key() != 0 && !isOpaque ? insertedKey : UNKNOWN_KEY;
            isKeyConfirmed = false;
            mayHaveNewKey = !isInPlace(KEY);
        }
    }

    private void noteCommit(final Command command, final boolean isInTransaction) {
        hasWritten |= command.has(OPAQUE) || command.isDefinition() || command.has(SqlFacts.OPENS_TABLE) && !command.has(SqlFacts.QUERY);
        hasUncommittedRows |= command.affectedRows > 0 && !command.has(SqlFacts.QUERY | OPAQUE);
        if (hasUncommittedRows && !isInTransaction) {
            hasUncommittedRows = false;
            displaced = command.errorCode == 0 && !command.has(SqlTraits.ROLLBACK) ? displaced & ~GTID : displaced;
        }
    }

    /** The endpoint has answered a command itself: with an OK, or with an error that no server has in its list of warnings. */
    public void answeredByEndpoint(final boolean isError) {
        rowCount = isError ? -1 : 0;
        warnings = isError ? Warnings.UNKNOWN : warnings;
        displaced |= isError ? ROW_COUNT | WARNINGS : ROW_COUNT;
    }

    /** The endpoint has answered {@code insert}, which a former server has committed. Its warnings are lost. */
    public void insertedElsewhere(final Command insert, final ServerConnection present, final Supplier<OptionalLong> insertedKey) {
        hasWritten = true;
        lookAt(present);
        noteFoundRows(insert);
        noteKey(insert, insertedKey);
        displaceKey();
        rowCount = insert.affectedRows;
        warnings = Warnings.UNKNOWN;
        displaced |= ROW_COUNT | WARNINGS | GTID;
    }

    /** The server has reset the session. */
    public void reset() {
        displaced = 0;
        foundRows = UNKNOWN;
        warnings = Warnings.NONE;
        key = NO_KEY;
        isKeyDue = false;
        isKeyConfirmed = true;
        hasWritten = false;
    }

    // ---- replays

    /**
     * A replay begins with {@code first}. {@code asksKey}: one of its statements reads {@code LAST_INSERT_ID()}, so the keys of the
     * attempt before must not show.
     */
    public void rewind(final Command first, final boolean asksKey, final ServerConnection present) {
        final Supplier<OptionalLong> before = first.keyBefore;
        beforeReplay = beforeReplay == null ? new Told(rowCount, key) : beforeReplay;
        if (before != null && present != server) {
            key = before;
        } else if (before != null && (asksKey || !isInPlace(KEY))) {
            overwriteKey(before);
        }
        lookAt(present);
    }

    /** The server has the key of an attempt that was rolled back. */
    private void overwriteKey(final Supplier<OptionalLong> right) {
        key = right == NO_KEY && key != NO_KEY ? ZERO_KEY : right;
        displaceKey();
    }

    /** The replay is over. {@code isSame} false: it was rolled back half way, and the server has its keys in place of the client's. */
    public void replayed(final boolean isSame) {
        final Told told = beforeReplay;
        beforeReplay = null;
        if (told == null) {
            return;
        }
        displaced |= rowCount == told.rowCount ? 0 : ROW_COUNT;
        rowCount = told.rowCount;
        if (!isSame) {
            overwriteKey(told.key);
            loseFoundRows();
        }
    }

    /** The server has counted other rows than the client got. */
    public void loseFoundRows() {
        foundRows = UNKNOWN;
        displaced |= FOUND_ROWS;
    }

    // ---- the endpoint's own queries

    /** Asks the server for what the endpoint's next query will displace. {@code opensTable}: that query clears the warnings. */
    public void keep(final ServerConnection present, final boolean opensTable) {
        keep(present, opensTable, false);
    }

    /** The session is about to leave {@code present}. Asks for all that only this server knows, and runs {@code then} with the answers. */
    public void leave(final ServerConnection present, final Runnable then) {
        keep(present, true, true);
        waiter = pending > 0 ? then : null;
        if (pending == 0) {
            then.run();
        }
    }

    private void keep(final ServerConnection present, final boolean opensTable, final boolean leaves) {
        lookAt(present);
        final boolean keepsWarnings = opensTable && isInPlace(WARNINGS) && warnings == Warnings.UNKNOWN;
        if (keepsWarnings || isInPlace(FOUND_ROWS) && foundRows == UNKNOWN || leaves && !isKeyConfirmed) {
            ask(keepsWarnings);
        }
        displaced |= opensTable ? FOUND_ROWS | ROW_COUNT | WARNINGS : FOUND_ROWS | ROW_COUNT;
    }

    private void ask(final boolean keepsWarnings) {
        if (keepsWarnings && isMysql) { // the query below would clear them
            final boolean needsFoundRows = wasQuery && isInPlace(FOUND_ROWS) && foundRows == UNKNOWN;
            readWarnings(needsFoundRows ? Warnings.OF_ROWS_IN_MYSQL : Warnings.ALL_IN_MYSQL);
            displaced |= needsFoundRows ? 0 : FOUND_ROWS;
        }
        final long inPlace = isMysql ? ~displaced & ~WARNINGS : ~displaced;
        final boolean mayBeNew = mayHaveNewKey;
        mayHaveNewKey = false;
        displaced |= FOUND_ROWS | ROW_COUNT;
        pending++;
        server.rowsUnannounced(QUERY, rows -> {
            if (rows != null) {
                learn(rows.getFirst(), inPlace, mayBeNew);
            }
            arrived();
        });
        if (keepsWarnings && !isMysql) {
            readWarnings(Warnings.QUESTIONS);
        }
    }

    private void readWarnings(final List<String> questions) {
        pending++;
        Warnings.read(server, questions, kept -> {
            warnings = warnings == Warnings.UNKNOWN ? kept : warnings;
            arrived();
        });
    }

    private void learn(final List<@Nullable String> row, final long inPlace, final boolean mayBeNew) {
        final long serversKey = Long.parseUnsignedLong(String.valueOf(row.get(1)));
        foundRows = (inPlace & FOUND_ROWS) != 0 ? Long.parseLong(String.valueOf(row.get(0))) : foundRows;
        warnings = (inPlace & WARNINGS) != 0 && "0".equals(row.get(2)) ? Warnings.NONE : warnings;
        if ((inPlace & KEY) != 0 || mayBeNew && serversKey != 0) {
            key = serversKey == 0 && key == NO_KEY ? NO_KEY : new KnownKey(serversKey);
            isKeyConfirmed = true;
            displaced &= ~KEY;
        }
    }
}
