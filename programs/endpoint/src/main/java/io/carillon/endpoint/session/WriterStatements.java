// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.PreparedStatement;
import io.carillon.endpoint.programs.ProgramCatalog;
import io.carillon.endpoint.sql.ProgramEffects;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlName;
import io.carillon.endpoint.sql.SqlProgram;
import io.carillon.endpoint.sql.SqlText;
import io.carillon.endpoint.sql.SqlTraits;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the statements that run at the writer even if they are declared read-only: those that may write or lock. Another server would
 * grant at once a lock that a client of the writer holds. A backup's locks are meant for one server, so they stay at the server for reads.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class WriterStatements {
    /** What only the writer can answer truly, whichever server has the session. */
    static final long OF_WRITER = SqlTraits.NAMED_LOCK | SqlTraits.NAMED_UNLOCK | SqlFacts.MAY_ASK_ANY_LASTVAL;

    /** A temporary table or a PREPARE would keep the session at a server at which its next statement may not run. */
    private static final long EVIDENT = OF_WRITER | SqlFacts.WRITES_OR_LOCKS | SqlTraits.SEQUENCE | SqlTraits.XA
        | SqlTraits.TEMPORARY_TABLE | SqlTraits.TEXT_PREPARE;
    /** The scanner does not tell all that such a text does. */
    private static final long TO_BE_READ = SqlTraits.CALLS | SqlTraits.MULTIPLE | SqlTraits.IMPLICIT_COMMIT | SqlTraits.LOCAL_FILE
        | SqlTraits.SERVER_FILE;
    private static final int EFFECTS = ProgramEffects.LOCKING_READ | ProgramEffects.WRITES | ProgramEffects.NAMED_LOCK
        | ProgramEffects.RELEASES_LOCK | ProgramEffects.DRAWS_SEQUENCE;

    private WriterStatements() {
    }

    /** Tells whether {@code command}, which executes {@code statement} if that is not null, is one of them. */
    static boolean includes(final ClientSession session, final Command command, final @Nullable PreparedStatement statement) {
        if (command.has(EVIDENT)
            || command.has(SqlTraits.BEGIN | SqlTraits.CALLS | SqlFacts.MAY_OPEN_TABLE) && session.state().isSerializable()) {
            return true;
        }
        final ProgramCatalog catalog = session.sender().catalog();
        final boolean mayLockByView = command.has(SqlFacts.MAY_OPEN_TABLE) && (catalog.anyEffects() & ProgramEffects.VIEW) != 0
            && needsWriter(catalog.anyEffects());
        if (!command.isStatement() || !command.has(TO_BE_READ) && !mayLockByView) {
            return false;
        }
        final SqlText text = session.programs().text(command, statement);
        final boolean isOracle = session.state().isOracleMode();
        return text == null || command.has(TO_BE_READ) && needsWriter(SqlProgram.sent(text, isOracle), catalog)
            || needsWriter(catalog.effects(text, isOracle));
    }

    /** A routine that the catalog lacks may be newer than the catalog. */
    private static boolean needsWriter(final SqlProgram code, final ProgramCatalog catalog) {
        return needsWriter(code.effects())
            || code.names().stream().anyMatch(name -> name.access() == SqlName.Access.CALLED && catalog.effects(name.key()) == 0);
    }

    private static boolean needsWriter(final int effects) {
        return (ProgramEffects.afterFailure(effects) & EFFECTS) != 0;
    }
}
