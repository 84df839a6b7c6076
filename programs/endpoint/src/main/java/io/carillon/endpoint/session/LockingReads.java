// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.sql.ProgramEffects;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlLocking;
import io.carillon.endpoint.sql.SqlText;
import java.util.stream.Stream;

/**
 * A client that has the answer of a locking read relies on its locks, perhaps for work outside of the database. Before a replay they are
 * free, and equal answers do not show whether another client has had them meanwhile. So such a transaction is not replayed.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class LockingReads {
    static final String LOST = "it has lost the locks of a read";

    private LockingReads() {
    }

    /** Tells whether the client has the answer of one, or some of its rows. The catalog must have the views that the transaction read. */
    static boolean wereAnswered(final ClientSession session) {
        return !session.journal().isEmpty() && Stream.concat(
            session.journal().commands().stream().filter(command -> command.errorCode == 0 || command.bodyLength > 0),
            session.repeating().stream().filter(command -> command.given > 0)).anyMatch(command -> locks(session, command));
    }

    private static boolean locks(final ClientSession session, final Command command) {
        if (!command.isStatement()) {
            return false;
        }
        final SqlText text = session.sender().sqlText(command);
        final boolean readsTables = command.has(SqlFacts.QUERY) && command.has(SqlFacts.MAY_OPEN_TABLE);
        return text == null || SqlLocking.asksForLocks(text) || readsTables && (session.state().isSerializable()
            || (session.sender().catalog().effects(text, session.state().isOracleMode()) & ProgramEffects.LOCKING_READ) != 0);
    }
}
