// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.ParserSettings;
import io.carillon.endpoint.command.PreparedStatement;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.Packets;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/**
 * Gives a server what another one had: commands once more, and the statements that they execute.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class Preparation {
    private static final int NO_SCHEMA = 1046;

    private final ClientSession session;

    Preparation(final ClientSession session) {
        this.session = session;
    }

    /** As {@link #prepareFor}, and puts back what the last of the commands asks of earlier statements. */
    void prepareToRepeat(final List<Command> commands, final Runnable then) {
        prepareFor(commands, commands.isEmpty() ? then : () -> session.sender().whenRestored(commands.getLast(), then));
    }

    /** Prepares what {@code commands} execute; {@code then} runs when it is done. */
    void prepareFor(final List<Command> commands, final Runnable then) {
        prepareFrom(commands, 0, then);
    }

    private void prepareFrom(final List<Command> commands, final int first, final Runnable then) {
        for (int nth = first; nth < commands.size(); nth++) {
            final PreparedStatement statement = commands.get(nth).statement;
            if (statement != null && !statement.isKnownAt(session.server())) {
                final int next = nth + 1;
                prepare(statement, () -> prepareFrom(commands, next, then));
                return;
            }
        }
        then.run();
    }

    /** The default schema of a session; empty: none. */
    static String schema(final ClientSession session) {
        final String changed = session.state().defaultSchema();
        return changed != null ? changed : new String(session.credentials().login.database(), StandardCharsets.UTF_8);
    }

    /** The client's commands wait until {@code statement} is prepared. */
    void prepareFirst(final PreparedStatement statement) {
        final int turn = session.hold(SessionPhase.PREPARING);
        prepare(statement, () -> {
            if (session.isTurn(turn)) {
                session.resume();
            }
        });
    }

    /** Prepares one, in its own schema and under its own settings. Where that fails, the statement keeps the error for the client. */
    private void prepare(final PreparedStatement statement, final Runnable then) {
        final byte[] packet = statement.prepare.packet;
        if (packet == null) {
            session.end("a statement cannot be prepared again: it has more than 1 MiB, or the endpoint had no room for its text."
                + " Close prepared statements that are not needed");
            return;
        }
        final ServerConnection present = session.server();
        if (present.open().stream().anyMatch(command -> command.internal == null)) {
            present.ping(done -> prepare(statement, then)); // what is not answered yet may change the schema
            return;
        }
        final String schema = schema(session);
        if (statement.schema.isEmpty() || statement.schema.equals(schema)) {
            prepareHere(statement, packet, present, then);
        } else if (schema.isEmpty()) { // no command leads back to that
            statement.refused(present, new ErrorPacket(NO_SCHEMA, "3D000", "No database selected"));
            then.run();
        } else {
            use(present, statement.schema, used -> {
                if (used.refusal == null) {
                    prepareHere(statement, packet, present, () -> goBack(present, schema, then));
                } else {
                    statement.refused(present, used.refusal);
                    then.run();
                }
            });
        }
    }

    private void prepareHere(final PreparedStatement statement, final byte[] packet, final ServerConnection present, final Runnable then) {
        final ParserSettings now = session.state().parserSettings();
        if (statement.settings.equals(now)) {
            send(statement, packet, present, then);
            return;
        }
        final int collation = session.credentials().login.charset();
        set(present, statement.settings.inPlaceOf(now, collation), () -> send(statement, packet, present,
            () -> set(present, now.inPlaceOf(statement.settings, collation), then)));
    }

    private static void set(final ServerConnection present, final String statement, final Runnable then) {
        present.query(statement, done -> {
            if (done.errorCode == 0) {
                then.run();
            } else {
                present.end("it refuses the settings of a prepared statement with error " + done.errorCode);
            }
        });
    }

    private void send(final PreparedStatement statement, final byte[] packet, final ServerConnection present, final Runnable then) {
        session.statements().renumbered();
        present.send(new Command(CommandType.STMT_PREPARE, null, 0, done -> {
            if (done.refusal == null) {
                statement.prepared(present, (int) done.insertId);
            } else {
                statement.refused(present, done.refusal);
            }
            then.run();
        }), Unpooled.wrappedBuffer(packet));
        present.link().flush();
    }

    private static void goBack(final ServerConnection present, final String schema, final Runnable then) {
        use(present, schema, done -> {
            if (done.errorCode == 0) {
                then.run();
            } else {
                present.end("it refuses the session's schema with error " + done.errorCode);
            }
        });
    }

    private static void use(final ServerConnection present, final String schema, final Consumer<Command> answered) {
        present.send(new Command(CommandType.INIT_DB, null, 0, answered),
            Unpooled.wrappedBuffer(Packets.command(CommandType.INIT_DB, schema)));
        present.link().flush();
    }
}
