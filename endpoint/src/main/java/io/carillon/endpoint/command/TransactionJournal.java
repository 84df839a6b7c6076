// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ServerStatus;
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
    /** What may have an effect that a rollback leaves behind, or that nobody can repeat. */
    private static final long UNREPEATABLE = SqlTraits.SETS_USER_VARIABLE | SqlTraits.TEMPORARY_TABLE | SqlTraits.NAMED_LOCK
        | SqlTraits.TABLE_LOCK | SqlTraits.HANDLER | SqlTraits.TEXT_PREPARE | SqlTraits.XA | SqlTraits.MULTIPLE | SqlTraits.LOCAL_FILE
        | SqlTraits.NO_REPLAY | SqlTraits.CALLS;

    private final ReplayBudget budget;
    private final List<Command> commands = new ArrayList<>(0);
    private int length;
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
        final byte[] packet = command.packet;
        if (its != null || packet == null) {
            forbid(its == null ? "a statement of more than 1 MiB" : its);
        } else if (length + packet.length > LENGTH_MAX) {
            forbid("more than 1 MiB of statements");
        } else if (!budget.take(packet.length)) {
            forbid("all open transactions together are too large");
        } else {
            commands.add(command);
            length += packet.length;
        }
    }

    /** A replay begins in the session as it is at the end: earlier statements would write other values, with the same answers. */
    private @Nullable String obstacleBehindOthers(final Command command) {
        if (isSetting(command) && !commands.stream().allMatch(before -> before.has(SqlTraits.BEGIN) || isSetting(before))) {
            return "a setting changed within it";
        }
        if (command.has(SqlTraits.LAST_INSERT_ID) && commands.stream().allMatch(before -> before.insertId == 0)) {
            return "LAST_INSERT_ID() of an earlier transaction";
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
        if (!command.has(UNREPEATABLE) || (command.traits & UNREPEATABLE) == SqlTraits.SETS_USER_VARIABLE
            && command.has(SqlTraits.SETS_LITERALS)) {
            return null;
        }
        return command.has(SqlTraits.LOCAL_FILE) ? "LOAD DATA LOCAL"
            : command.has(SqlTraits.NO_REPLAY) ? "its comment"
            : command.has(SqlTraits.SETS_USER_VARIABLE) ? "a user variable"
            : command.has(SqlTraits.TEMPORARY_TABLE) ? "a temporary table"
            : command.has(SqlTraits.NAMED_LOCK | SqlTraits.TABLE_LOCK) ? "a lock"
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

    public boolean isEmpty() {
        return commands.isEmpty() && obstacle == null;
    }

    public List<Command> commands() {
        return commands;
    }
}
