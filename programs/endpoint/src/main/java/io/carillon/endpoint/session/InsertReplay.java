// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.Conflicts;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.keys.InsertedKey;
import io.carillon.endpoint.programs.ProgramCatalog;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.sql.ProgramEffects;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlInsert;
import io.carillon.endpoint.sql.SqlText;
import io.carillon.endpoint.sql.SqlTraits;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Replays an insert so that its rows get the keys that the client was told. The endpoint gives the server the first key. The
 * others follow from it, since the session keeps its step.
 *
 * <p>Another client's row may have such a key by then. A plain insert fails on it. An upsert or {@code REPLACE} would change that row, and
 * could answer just as before. So keys are forced only on a form of the statement that does nothing but insert. If that form meets a row,
 * the statement runs as the client wrote it, with keys of the server's choice, and its answer shows whether it did the same as before.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class InsertReplay {
    private static final int DUPLICATE_KEY = 1062;
    /** What {@link SqlInsert#textThatOnlyInserts} makes of a duplicate in an upsert. */
    private static final int SUBQUERY_HAS_SEVERAL_ROWS = 1242;
    /** The second number in "Records: 3  Duplicates: 1  Warnings: 0", in any language. */
    private static final Pattern HAS_DUPLICATES = Pattern.compile("\\D*\\d+\\D+[1-9].*");

    private static final String UNUSED_KEY = "SELECT 1 FROM DUAL WHERE @@insert_id <> 0 LIMIT 1";

    private final ClientSession session;
    private final Command told;
    private final SqlText statement;
    private final SqlInsert insert;
    private final byte[] text;
    private final Consumer<Command> answered;

    /** {@code statement} is that of {@code told}, which {@link #isNeeded needs this}. {@code answered} gets the replay's answer. */
    InsertReplay(final ClientSession session, final Command told, final SqlText statement, final Consumer<Command> answered) {
        this.session = session;
        this.told = told;
        this.answered = answered;
        this.statement = statement;
        insert = new SqlInsert(statement.bytes(), statement.serverStatus(), statement.charset());
        text = Arrays.copyOfRange(statement.bytes(), statement.from(), statement.bytes().length);
    }

    /** Tells whether {@code command} is an insert whose answer has a key. */
    static boolean isNeeded(final Command command) {
        return command.has(SqlTraits.INSERTS) && command.errorCode == 0 && command.key() != 0;
    }

    void begin() {
        final byte[] onlyInserts = insert.toleratesDuplicates() ? insert.textThatOnlyInserts() : text;
        if (onlyInserts == null || insert.toleratesDuplicates() && hasMetRows() || mayTriggerTakeKey() || mayLeaveKeyUnused()) {
            asWritten();
            return;
        }
        final ServerConnection server = session.server();
        final Command replay = told.replay(server.kind == ServerKind.MYSQL ? done -> whenKeyIsUsed(server, done) : this::forced);
        server.query("SET insert_id=" + Long.toUnsignedString(told.key()), done -> { });
        session.sender().whenRestored(replay, () -> {
            session.sender().sendAgain(replay, Arrays.equals(onlyInserts, text) ? null : onlyInserts);
            if (!session.isEnded() && server.kind == ServerKind.MARIADB) {
                server.query("SET insert_id=0", done -> { }); // a row that names its key leaves the number to the next one that does not
            }
        });
    }

    /**
     * MySQL keeps an unused key for the next insert, and no statement takes it back: after {@code SET insert_id=0} the next row gets the
     * key 0. So the session leaves such a connection, and is replayed on a new one.
     */
    private void whenKeyIsUsed(final ServerConnection server, final Command done) {
        if (done.errorCode == 0 && done.key() == told.key() && !InsertedKey.mayBeChosen(told, insert)) {
            forced(done);
            return;
        }
        server.rows(UNUSED_KEY, rows -> {
            if (rows != null && rows.isEmpty()) {
                forced(done);
            } else {
                told.hasLeftKeyUnused = !Conflicts.isConflict(done.errorCode);
                server.end("it has kept a key that a replayed insert has not used");
            }
        });
    }

    /** A transaction that names one key is likely to name the others, too, and each would cost a connection. */
    private boolean mayLeaveKeyUnused() {
        return told.hasLeftKeyUnused || session.server().kind == ServerKind.MYSQL && InsertedKey.mayBeChosen(told, insert)
            && session.journal().commands().stream().anyMatch(each -> each.hasLeftKeyUnused);
    }

    /** The forced key goes to the first row that needs one, which is a trigger's if that comes before, or if the client chose its key. */
    private boolean mayTriggerTakeKey() {
        final ProgramCatalog catalog = session.sender().catalog();
        return catalog.writesBeforeInsert(statement)
            || (catalog.effects(statement, false) & ProgramEffects.TRIGGER) != 0 && InsertedKey.mayBeChosen(told, insert);
    }

    private boolean hasMetRows() {
        return told.makesSeveralRows() ? HAS_DUPLICATES.matcher(told.info).matches()
            : !told.has(SqlFacts.RETURNING) && told.affectedRows != 1;
    }

    private void forced(final Command done) {
        if (insert.toleratesDuplicates() && (done.errorCode == DUPLICATE_KEY || done.errorCode == SUBQUERY_HAS_SEVERAL_ROWS)) {
            session.sender().answered(done);
            session.leftovers().rewind(told, true, session.server());
            asWritten();
        } else {
            answered.accept(done);
        }
    }

    private void asWritten() {
        final Command replay = told.replay(answered);
        session.sender().whenRestored(replay, () -> session.sender().sendAgain(replay));
    }
}
