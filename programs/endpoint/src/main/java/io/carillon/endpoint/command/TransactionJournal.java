// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ServerStatus;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlTraits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commands of the open transaction with what each answered, so that it can be repeated where all answers are the same again.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class TransactionJournal {
    private static final int LENGTH_MAX = 1 << 20;
    /**
     * The traits of statements that are known to be safe to replay: a rollback undoes all that they did, and their answer shows whether
     * the replay did the same. A statement with any other trait is not replayed.
     */
    private static final long REPLAYABLE = SqlTraits.ONLY_ALONE | SqlTraits.BEGIN_READ_ONLY | SqlTraits.IMPLICIT_COMMIT | SqlTraits.SELECTS
        | SqlTraits.SHOWS | SqlTraits.INSERTS | SqlTraits.TIMES | SqlTraits.LAST_INSERT_ID | SqlTraits.LOOKS_BACK | SqlTraits.SEQUENCE
        | SqlTraits.SETS_SESSION | SqlTraits.SETS_ROLE | SqlTraits.USE;
    private static final long LITERALS = SqlTraits.SETS_USER_VARIABLE | SqlTraits.SETS_LITERALS;
    /** What a replay gives the value that it had, before a statement asks for it. */
    private static final long RESTORED = SqlFacts.ASKS_ROW_COUNT;
    private static final long NOT_RESTORED = SqlFacts.ASKS_FOUND_ROWS | SqlFacts.ASKS_WARNINGS | SqlFacts.ASKS_LAST_GTID
        | SqlTraits.SEQUENCE;
    /** Settings that hold only from the next transaction on, and those of the whole server. */
    private static final List<String> NOT_OF_THIS_TRANSACTION = List.of("transaction", "tx_", "global", "persist");

    private final ReplayBudget budget;
    private final List<Command> commands = new ArrayList<>(0);
    private int length;
    private long transaction;
    private @Nullable String obstacle;

    public TransactionJournal(final ReplayBudget budget) {
        this.budget = budget;
    }

    /** The transaction goes on behind this command. */
    public void add(final Command command) {
        if (obstacle != null) {
            return;
        }
        final String its = obstacleBehindOthers(command);
        if (its != null) {
            forbid(its);
        } else if (isSetting(command)) {
            return; // the session has it when a replay begins, and SET x = @@x + 1 must not run twice
        } else if (length + command.length() > LENGTH_MAX) {
            forbid("more than 1 MiB of statements");
        } else if (!budget.take(command.length())) {
            forbid("all open transactions together are too large");
        } else {
            commands.add(command);
            length += command.length();
        }
    }

    /** A replay begins in the session as it is at the end: earlier statements would write other values, with the same answers. */
    private @Nullable String obstacleBehindOthers(final Command command) {
        if (isSetting(command) && (!commands.stream().allMatch(before -> before.has(SqlTraits.BEGIN)) || command.has(SqlFacts.HAS_QUERY)
            || command.has(SqlTraits.SETS_SESSION) && NOT_OF_THIS_TRANSACTION.stream().anyMatch(command::mentions))) {
            return "a setting changed within it";
        }
        return command.status != Command.NOT_SAID && (command.status & ServerStatus.CURSOR_EXISTS) != 0 ? "a cursor" : obstacle(command);
    }

    private static boolean isSetting(final Command command) {
        return command.type == CommandType.INIT_DB
            || command.has(SqlTraits.SETS_SESSION | SqlTraits.SETS_USER_VARIABLE | SqlTraits.SETS_ROLE | SqlTraits.USE);
    }

    /** Why a command cannot be repeated; null: it can. */
    public static @Nullable String obstacle(final Command command) {
        if (command.packet == null) {
            return "a statement of more than 1 MiB";
        }
        if (command.lacksValues) {
            return "values that were sent ahead";
        }
        // The value that a query shows is compared. The value that another statement writes is not, so the replay must have restored it.
        if (command.has(SqlTraits.LOOKS_BACK) && command.has(SqlFacts.OPENS_TABLE) && !command.has(SqlFacts.QUERY)
            && (!command.has(RESTORED) || command.has(NOT_RESTORED))) {
            return "a write of what an earlier statement left in the session";
        }
        if ((command.traits & ~REPLAYABLE) == 0 || command.traits == LITERALS) {
            return null;
        }
        return command.has(SqlTraits.LOCAL_FILE) ? "LOAD DATA LOCAL"
            : command.has(SqlTraits.SERVER_FILE) ? "a file of the server's"
            : command.has(SqlTraits.NO_REPLAY) ? "its comment"
            : command.has(SqlTraits.SETS_USER_VARIABLE) ? "a user variable"
            : command.has(SqlTraits.TEMPORARY_TABLE) ? "a temporary table"
            : command.has(SqlTraits.NAMED_LOCK | SqlTraits.NAMED_UNLOCK | SqlTraits.TABLE_LOCK) ? "a lock"
            : command.has(SqlTraits.CALLS) ? "a procedure"
            : command.has(SqlTraits.MULTIPLE) ? "several statements in one"
            : "a statement that depends on its session";
    }

    /** The transaction cannot be repeated. */
    public void forbid(final String why) {
        obstacle = why;
        drop();
    }

    /** The transaction is over. */
    public void clear() {
        transaction++;
        obstacle = null;
        drop();
    }

    private void drop() {
        if (length > 0) {
            budget.giveBack(length);
            length = 0;
            commands.clear();
        }
    }

    /** Why the transaction cannot be repeated; null: it can. */
    public @Nullable String obstacle() {
        return obstacle;
    }

    /** A number that stays the same for as long as a transaction is open. */
    public long transaction() {
        return transaction;
    }

    public boolean isEmpty() {
        return commands.isEmpty() && obstacle == null;
    }

    public List<Command> commands() {
        return commands;
    }
}
