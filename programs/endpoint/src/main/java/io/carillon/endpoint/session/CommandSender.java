// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.PreparedStatement;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.keys.InsertedKey;
import io.carillon.endpoint.leftovers.ConnectionId;
import io.carillon.endpoint.leftovers.Leftovers;
import io.carillon.endpoint.programs.ProgramCatalog;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.QueryAttributes;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.protocol.ServerStatus;
import io.carillon.endpoint.sql.ProgramEffects;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlText;
import io.carillon.endpoint.sql.SqlTraits;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The last step of a command on its way to a server, the first time and in a replay. It sees to it that the server's answer can be true:
 * it puts back what the command asks of earlier statements. Where that is not possible, the command does not run and the client gets an
 * error.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class CommandSender {
    static final String CONFLICT = "SIGNAL SQLSTATE '40001' SET MYSQL_ERRNO=1213,"
        + " MESSAGE_TEXT='Deadlock found when trying to get lock; try restarting transaction'";

    /** What a stored program reads of its caller's earlier statements, and the fact of a statement that asks for the same. */
    private static final Map<Integer, Long> ASKED_BY_PROGRAMS = Map.of(ProgramEffects.READS_FOUND_ROWS, SqlFacts.ASKS_FOUND_ROWS,
        ProgramEffects.READS_ROW_COUNT, SqlFacts.ASKS_ROW_COUNT, ProgramEffects.READS_DIAGNOSTICS, SqlFacts.ASKS_WARNINGS,
        ProgramEffects.READS_INSERT_ID_FIRST, SqlFacts.ASKS_LAST_INSERT_ID);
    private static final int READS = ASKED_BY_PROGRAMS.keySet().stream().reduce(0, (all, one) -> all | one);

    private final ClientSession session;
    private final Leftovers leftovers;
    private final ConnectionId connectionId = new ConnectionId();

    CommandSender(final ClientSession session, final Leftovers leftovers) {
        this.session = session;
        this.leftovers = leftovers;
    }

    /** What {@code command} itself asks of earlier statements, as {@link SqlFacts}. */
    private static long asks(final Command command) {
        return command.isStatement() ? command.scanned & Leftovers.ASKS : 0;
    }

    /** The same together with what the triggers and routines ask that it reaches. */
    long asksWithPrograms(final Command command) {
        final boolean mayAsk = command.has(SqlTraits.CALLS | SqlTraits.TEXT_PREPARE) || (catalog().anyEffects() & READS) != 0;
        final SqlText text = mayAsk && command.isStatement() ? sqlText(command) : null;
        final int effects = text == null ? 0 : catalog().effects(text, false);
        return effects == 0 ? asks(command) : ASKED_BY_PROGRAMS.entrySet().stream().filter(read -> (effects & read.getKey()) != 0)
            .mapToLong(Map.Entry::getValue).reduce(asks(command), (all, one) -> all | one);
    }

    /** Programs are looked at only while that can make a difference. */
    private long asksAt(final Command command, final ServerConnection present) {
        return leftovers.isAnyDisplaced(present) ? asksWithPrograms(command) : asks(command);
    }

    ProgramCatalog catalog() {
        return session.sessions().programs().latest().catalog();
    }

    /** The statement that {@code command} runs; null where that is not kept. */
    @Nullable SqlText sqlText(final Command command) {
        final byte[] packet = session.text(command);
        return packet == null ? null : SqlText.ofCommand(packet, session.syntax(), session.charset(),
            command.statement == null ? Preparation.schema(session) : command.statement.schema);
    }

    /** True: statements of the endpoint's own go first, and {@code then} runs when {@code command} is to be tried again. */
    boolean restoresFirst(final Command command, final ServerConnection present, final Runnable then) {
        return leftovers.restoresFirst(command, asksAt(command, present), present, then)
            || command.isStatement() && session.isInTransaction() && present.awaitsAuxiliaries(then);
    }

    /** Runs {@code then} as soon as {@code command} can be sent. */
    void whenRestored(final Command command, final Runnable then) {
        if (!restoresFirst(command, session.server(), () -> whenRestored(command, then))) {
            then.run();
        }
    }

    /** Sends a command that was sent before, or a {@link Command#replay} of one. */
    void sendAgain(final Command command) {
        sendAgain(command, null);
    }

    /** The same with another {@code text} of its statement, unless that is null. */
    void sendAgain(final Command command, final byte @Nullable [] text) {
        final ServerConnection present = session.server();
        final ByteBuf bytes = command.asSent(session.channel().alloc());
        if (bytes == null) {
            session.end("a command that was not kept cannot be replayed");
            return;
        }
        send(command, bytes, text, present);
        if (!present.isClosed()) {
            present.link().flush();
        }
    }

    /** Sends {@code bytes}, which are the whole command or its beginning as the client sent them, and takes them over. */
    void send(final Command command, final ByteBuf bytes, final ServerConnection present) {
        send(command, bytes, null, present);
    }

    private void send(final Command command, final ByteBuf bytes, final byte @Nullable [] otherText, final ServerConnection present) {
        final long asks = asksAt(command, present);
        final byte[] counted = otherText == null && asks != 0 ? withRowCount(command) : null;
        final String missing = leftovers.missing(counted == null ? asks : asks & ~SqlFacts.ASKS_ROW_COUNT);
        leftovers.sending(command);
        if (command.isStatement() && present.takeUntoldConflict() && session.isInTransaction() && !command.has(SqlTraits.ROLLBACK)) {
            bytes.release();
            answerWithConflict(command, present);
        } else if (missing != null) {
            bytes.release();
            answerWithout(missing, command, present);
        } else if (connectionId.hasChanged(command, text(command, present), present)) {
            sendInstead(connectionId.withFormerNumber(command, text(command, present)), command, bytes, present,
                "it has used CONNECTION_ID() at its former server, and the number is another one here");
        } else if (otherText != null || counted != null) {
            sendInstead(otherText != null ? otherText : counted, command, bytes, present,
                "a statement prepared in another schema or SQL mode cannot be replayed");
        } else {
            present.send(command, CommandType.namesStatement(command.type) ? session.statements().forServer(command, bytes, present)
                : bytes);
        }
    }

    /** A trigger that asks for the count, too, would not see the number. */
    private byte @Nullable [] withRowCount(final Command command) {
        return !canRunOtherText(command) ? null : leftovers.withRowCount(command, () -> {
            final SqlText text = sqlText(command);
            return text != null && (catalog().effects(text, false) & ProgramEffects.READS_ROW_COUNT) == 0 ? text : null;
        });
    }

    private boolean canRunOtherText(final Command command) {
        final PreparedStatement statement = command.statement;
        return !command.lacksValues && (statement == null
            || statement.schema.equals(Preparation.schema(session)) && statement.settings.equals(session.state().parserSettings()));
    }

    /** Runs {@code text} in place of the statement's own. Where there is none, or that cannot be done, the session ends. */
    private void sendInstead(final byte @Nullable [] text, final Command command, final ByteBuf bytes, final ServerConnection present,
        final String whyItEnds) {
        if (text == null || !canRunOtherText(command)) {
            bytes.release();
            session.end(whyItEnds);
        } else if (command.type == CommandType.QUERY) {
            bytes.release();
            present.send(command, QueryAttributes.query(command.attributes, text));
        } else {
            session.statements().executeInstead(command, bytes, text, present);
        }
    }

    /** The statement gets the error that it would have got if no command of the endpoint's own had come before it. */
    private void answerWithConflict(final Command command, final ServerConnection present) {
        if (command.packet == null || command.lacksValues) {
            session.end("its transaction has lost a conflict, and the server has a part of the statement that cannot run");
        } else {
            present.sendText(command, CONFLICT);
        }
    }

    /** The statement asks for {@code missing}, which the server does not have. */
    private void answerWithout(final String missing, final Command command, final ServerConnection present) {
        final boolean isNext = command.internal == null && present.open().stream().allMatch(open -> open.internal != null);
        final byte[] kept = isNext ? leftovers.keptAnswer(command) : null;
        final String why = "cannot answer this statement: it asks for " + missing + " of an earlier statement, which was lost when the"
            + " session changed its server or replayed a transaction. Run both statements again";
        final String brief = "cannot answer this statement: a move or a replay has lost " + missing + ". Run both statements again";
        if (kept != null) {
            leftovers.answeredFromKept(command);
            session.answerWithRows(kept);
        } else if (command.packet == null || command.lacksValues || leftovers.missing(asks(command)) == null) {
            // The server would be left with a part of the command. Or a program asks, and the client would not know what to run again.
            session.end("it " + why);
        } else {
            // The error comes from the server, so that it stays in order with the answers to commands that were sent ahead. MySQL takes
            // a message of 128 characters at most.
            present.sendText(command,
                "SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT='The endpoint " + (present.kind == ServerKind.MYSQL ? brief : why) + "'");
        }
    }

    private byte @Nullable [] text(final Command command, final ServerConnection present) {
        final Command prepare = command.type != CommandType.QUERY && command.statement == null ? present.preparing() : null;
        return prepare != null ? prepare.packet : session.text(command);
    }

    /** The server has answered {@code command}, which is the client's or the replay of one. */
    void answered(final Command command) {
        final boolean isInTransaction = command.status == Command.NOT_SAID ? session.isInTransaction()
            : (command.status & ServerStatus.IN_TRANSACTION) != 0;
        leftovers.answered(command, isInTransaction, command.key() == 0 ? OptionalLong::empty
            : InsertedKey.of(command, sqlText(command), this::catalog));
    }

    /** The server has reset the session. */
    void reset() {
        leftovers.reset();
        connectionId.reset();
    }
}
