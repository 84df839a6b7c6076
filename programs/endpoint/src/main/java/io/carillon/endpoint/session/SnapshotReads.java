// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.PreparedStatement;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.command.TransactionJournal;
import io.carillon.endpoint.programs.ProgramCatalog;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ServerStatus;
import io.carillon.endpoint.sql.ProgramEffects;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlText;
import io.carillon.endpoint.sql.SqlTraits;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a transaction that only reads one snapshot, such as a dump. It has no row lock, commits nothing, and would not see the next
 * writer's commits on a single server either. So it may leave a closing term and finish at the former writer.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class SnapshotReads {
    /** Traits of statements that change nothing but their session, unless they have {@link SqlFacts#WRITES_OR_LOCKS}. */
    private static final long HARMLESS = SqlTraits.ONLY_ALONE | SqlTraits.BEGIN_READ_ONLY | SqlTraits.SELECTS | SqlTraits.SHOWS
        | SqlTraits.TIMES | SqlTraits.NO_REPLAY | SqlTraits.LOOKS_BACK | SqlTraits.LAST_INSERT_ID | SqlTraits.USE | SqlTraits.SETS_SESSION
        | SqlTraits.SETS_USER_VARIABLE | SqlTraits.SETS_LITERALS | SqlTraits.SETS_ROLE;
    private static final Set<Integer> HARMLESS_COMMANDS = Set.of(CommandType.INIT_DB, CommandType.FIELD_LIST, CommandType.STATISTICS,
        CommandType.PING, CommandType.SET_OPTION, CommandType.STMT_PREPARE, CommandType.STMT_SEND_LONG_DATA, CommandType.STMT_RESET,
        CommandType.STMT_FETCH);
    /** Words of a SET that changes more than its session. */
    private static final List<String> BEYOND_SESSION = List.of("global", "persist", "password");
    private static final long NONE = -1;

    private final ClientSession session;
    /** The {@link TransactionJournal#transaction} that the next three fields describe. */
    private long described = NONE;
    private boolean hasOnlyRead;
    private boolean hasSnapshot;
    /** The server refuses its writes, also those of a view's functions. */
    private boolean isDeclaredReadOnly;
    /** The transaction that finishes outside of a term, and its connection. */
    private long finishing = NONE;
    private @Nullable ServerConnection finishingAt;

    SnapshotReads(final ClientSession session) {
        this.session = session;
    }

    /** The client has the answer to {@code command}, and its transaction is open. */
    void answered(final Command command) {
        if (described != session.journal().transaction()) {
            described = session.journal().transaction();
            // After a setting, the session's isolation level may be that of the next transaction.
            hasOnlyRead = session.state().isRepeatableRead() && !command.has(SqlTraits.SETS_SESSION);
            hasSnapshot = command.has(SqlTraits.BEGIN) && command.type == CommandType.QUERY && command.mentions("consistent snapshot");
            isDeclaredReadOnly = command.has(SqlTraits.BEGIN_READ_ONLY)
                || session.state().isReadOnly() && session.route().isDeclaredRead(command);
        }
        hasOnlyRead = hasOnlyRead && onlyReads(command, command.statement, isDeclaredReadOnly);
        hasSnapshot |= command.errorCode == 0 && takesSnapshot(command);
    }

    private static boolean takesSnapshot(final Command command) {
        return command.isStatement() && command.has(SqlTraits.SELECTS) && command.has(SqlFacts.OPENS_TABLE);
    }

    /** Tells whether the open transaction, with the statement that runs at {@code present}, is such a transaction. */
    boolean canFinishAt(final ServerConnection present) {
        final List<Command> running = present.open().stream().filter(command -> command.internal == null).toList();
        final boolean isOpen = session.isInTransaction();
        final boolean isIsolated = isOpen ? described == session.journal().transaction() && hasOnlyRead
            : (session.statusBits() & ServerStatus.AUTOCOMMIT) != 0 || session.state().isRepeatableRead();
        return isIsolated && (isOpen && hasSnapshot || running.stream().anyMatch(SnapshotReads::takesSnapshot))
            && running.stream().allMatch(command -> onlyReads(command, command.statement, isOpen && isDeclaredReadOnly));
    }

    /** The connection has left its term. */
    void finishAt(final ServerConnection present) {
        finishing = session.journal().transaction();
        finishingAt = present;
    }

    boolean isFinishingAt(final ServerConnection present) {
        return finishingAt == present && finishing == session.journal().transaction();
    }

    /**
     * Tells whether {@code command}, which executes {@code statement} if that is not null, belongs to a transaction that finishes at
     * {@code present}. If it is the first that may write, the transaction needs the writer from now on.
     */
    boolean continuesWith(final Command command, final @Nullable PreparedStatement statement, final ServerConnection present) {
        if (finishingAt != null && !(isFinishingAt(present) && onlyReads(command, statement, isDeclaredReadOnly))) {
            finishingAt = null;
        }
        return finishingAt != null;
    }

    private boolean onlyReads(final Command command, final @Nullable PreparedStatement statement, final boolean mayUseViews) {
        if (!command.isStatement()) {
            return HARMLESS_COMMANDS.contains(command.type);
        }
        final boolean setsSession = command.has(SqlTraits.SETS_SESSION);
        final boolean onlyEnds = command.has(SqlTraits.TABLE_UNLOCK) || setsSession && command.mentions("autocommit");
        final long harmless = onlyEnds ? HARMLESS | SqlTraits.TABLE_UNLOCK | SqlTraits.IMPLICIT_COMMIT : HARMLESS;
        if ((command.traits & ~harmless) != 0 || command.has(SqlFacts.WRITES_OR_LOCKS)
            || setsSession && BEYOND_SESSION.stream().anyMatch(command::mentions)) {
            return false;
        }
        final ProgramCatalog catalog = session.sender().catalog();
        if (!command.has(SqlFacts.MAY_OPEN_TABLE) || command.has(SqlTraits.SHOWS) || (catalog.anyEffects() & ProgramEffects.VIEW) == 0) {
            return true;
        }
        // A view may lock the rows that it reads, or call a function that writes or takes a named lock.
        final SqlText text = session.programs().text(command, statement);
        return text != null && (ProgramEffects.afterFailure(catalog.effects(text, session.state().isOracleMode()))
            & (mayUseViews ? ProgramEffects.NAMED_LOCK | ProgramEffects.LOCKING_READ : ProgramEffects.VIEW)) == 0;
    }
}
