// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.PreparedStatement;
import io.carillon.endpoint.command.PreparedStatements;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.Capability;
import io.carillon.endpoint.protocol.CommandReader;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.MalformedPacketException;
import io.carillon.endpoint.protocol.OkPacket;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.QueryAttributes;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.protocol.ServerStatus;
import io.carillon.endpoint.sql.SqlScanner;
import io.carillon.endpoint.sql.SqlTraits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes a client's commands to its server, one statement at a time. Commands wait here while the session's {@link SessionPhase} holds them.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class CommandIntake implements CommandReader.Commands {
    private final ClientSession session;
    private final SessionActivity activity;
    private final Channel channel;
    private final Kills kills;
    private final CommandReader reader;
    private final WaitingCommands waiting = new WaitingCommands();
    /** The COM_CHANGE_USER that has no final answer yet. */
    private @Nullable UserChange userChange;
    /** The answer to the client's next command: its transaction was rolled back while the client was not waiting for an answer. */
    private @Nullable ErrorPacket owed;

    CommandIntake(final ClientSession session, final SessionActivity activity) {
        this.session = session;
        this.activity = activity;
        channel = session.channel();
        kills = new Kills(session);
        reader = new CommandReader(this, channel.alloc());
    }

    /** Takes bytes of the client's. Throws {@link MalformedPacketException} where they are no command. */
    void read(final ByteBuf in) {
        reader.read(in);
    }

    /** Releases all buffers, since the session has ended. */
    void release() {
        waiting.release();
        reader.release();
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    boolean isFull() {
        return waiting.isFull();
    }

    /** The whole {@code command} is the next one to be sent. */
    void putBack(final ByteBuf command) {
        waiting.putBack(command, true);
    }

    void answerNextWith(final ErrorPacket error) {
        owed = error;
    }

    /** The server may want a file from the client, in answer to {@code command}. {@link UserChange} knows when it wants a password. */
    void awaitClient(final Command command, final int sequence) {
        if (command.type != CommandType.CHANGE_USER) {
            reader.awaitFile(sequence);
        }
    }

    /** The server has sent {@code packet} in answer to COM_CHANGE_USER. */
    void userChangeAnswered(final ByteBuf packet) {
        if (userChange != null) {
            userChange.fromServer(session, packet);
        }
    }

    /** The server has given its final answer to COM_CHANGE_USER. */
    @Nullable UserChange endUserChange() {
        final UserChange change = userChange;
        userChange = null;
        return change;
    }

    /** Sends the commands that have waited, as far as the session lets them pass. */
    void proceed() {
        while (!session.isEnded() && !waiting.isEmpty() && !mustWait(waiting.first().isFirst())) {
            final WaitingCommands.Part first = waiting.remove();
            take(first.bytes(), first.isFirst(), first.isLast());
            if (!session.isHeld()) {
                session.route().taken();
            }
        }
        session.writable();
        session.flushServer();
    }

    /** A server has one statement of a session at a time: so a write set in the log is that statement's, and a batch can be repeated. */
    private boolean mustWait(final boolean beginsCommand) {
        final ServerConnection server = session.serverOrNull();
        return session.isHeld() || beginsCommand && server != null && server.runsStatement();
    }

    @Override
    public void command(final ByteBuf in, final int index, final int length, final boolean isFirst, final boolean isLast) {
        final ByteBuf bytes = in.retainedSlice(index, length);
        if (session.isEnded()) {
            bytes.release();
        } else if (!waiting.isEmpty() || mustWait(isFirst)) {
            waiting.add(new WaitingCommands.Part(bytes, isFirst, isLast));
            if (waiting.isFull()) {
                channel.config().setAutoRead(false);
            }
        } else {
            take(bytes, isFirst, isLast);
        }
    }

    @Override
    public void answer(final ByteBuf in, final int index, final int length, final boolean isLast) {
        final ServerConnection server = session.serverOrNull();
        if (userChange != null) {
            userChange.fromClient(session, in.slice(index, length));
        } else if (server != null && !server.isClosed()) {
            server.link().write(in.retainedSlice(index, length));
        }
    }

    private void take(final ByteBuf bytes, final boolean isFirst, final boolean isLast) {
        final ServerConnection server = session.serverOrNull();
        if (isFirst) {
            begin(bytes, isLast, server);
        } else if (server == null || server.isClosed()) {
            bytes.release();
            session.end("its server was lost in the middle of a command of more than 1 MiB");
        } else {
            server.link().write(bytes);
        }
    }

    private void begin(final ByteBuf taken, final boolean isLast, final @Nullable ServerConnection present) {
        ByteBuf bytes = taken;
        final int type = bytes.readableBytes() > Packets.HEADER_LENGTH ? bytes.getUnsignedByte(bytes.readerIndex() + Packets.HEADER_LENGTH)
            : 0;
        if (type == CommandType.QUIT) {
            bytes.release();
            channel.flush().close();
            return;
        }
        if (CommandType.leavesProtocol(type) && session.credentials().kind == ServerKind.MYSQL) {
            bytes.release();
            session.end("a clone, or a stream of Group Replication, needs the server's own port");
            return;
        }
        if (type == CommandType.CHANGE_USER) {
            userChange = UserChange.begin(session, bytes, isLast, reader::awaitAnswer);
            if (userChange == null) {
                return;
            }
            bytes = userChange.forServer(bytes, channel.alloc());
        }
        final PreparedStatement statement = CommandType.namesStatement(type) ? session.statements().of(bytes, present) : null;
        if (statement != null && type == CommandType.STMT_CLOSE) {
            bytes.release();
            session.statements().close(statement, session.journal());
            return;
        }
        final Command command = describe(type, bytes, isLast, statement, present);
        final ErrorPacket error = owed;
        if (error != null && type == CommandType.PING) {
            // The next server would say that no transaction is open, and a driver that hears this does not send its COMMIT at all.
            bytes.release();
            channel.writeAndFlush(OkPacket.plain(channel.alloc(), 1, session.statusBits() | ServerStatus.IN_TRANSACTION));
            return;
        }
        if (error != null && CommandType.isAnswered(type)) {
            owed = null;
            if (!command.has(SqlTraits.ROLLBACK) && type != CommandType.RESET_CONNECTION && type != CommandType.CHANGE_USER) {
                bytes.release();
                channel.writeAndFlush(error.encode(channel.alloc(), 1));
                return;
            }
        }
        if (present == null || present.isClosed()) {
            waiting.putBack(bytes, isLast);
            new Failover(session, null, List.of()).begin();
            return;
        }
        final Runnable detour = Kills.isKill(command) ? kills.detour(command, present)
            : session.route().detour(command, statement, present);
        if (detour != null) {
            waiting.putBack(bytes, isLast);
            detour.run();
        } else if (statement != null && !statement.isKnownAt(present)) {
            waiting.putBack(bytes, isLast);
            new Preparation(session).prepareFirst(statement);
        } else if (session.programs().checksLastValues(command, statement, present)) {
            if (session.isEnded()) {
                bytes.release();
            } else {
                waiting.putBack(bytes, isLast);
            }
        } else if (session.snapshot().needsCheck(command, statement, bytes, present)) {
            waiting.putBack(bytes, isLast);
            session.snapshot().checkNext(command, present);
        } else if (session.sender().restoresFirst(command, present, this::restored)) {
            waiting.putBack(bytes, isLast);
            session.hold(SessionPhase.RESTORING);
        } else if (type == CommandType.STMT_PREPARE && !session.statements().hasRoom()) {
            bytes.release();
            refusePreparation(command, isLast, present);
        } else {
            send(command, statement, bytes, present);
        }
    }

    private void refusePreparation(final Command prepare, final boolean isWhole, final ServerConnection present) {
        if (isWhole) {
            PreparedStatements.refuse(prepare, present);
        } else {
            session.end("it prepares a statement of more than 1 MiB, and the endpoint has no room for more prepared statements");
        }
    }

    private void restored() {
        if (session.phase() == SessionPhase.RESTORING) {
            session.resume();
        }
    }

    private Command describe(final int type, final ByteBuf bytes, final boolean isLast, final @Nullable PreparedStatement statement,
        final @Nullable ServerConnection present) {
        final boolean hasAttributes = type == CommandType.QUERY
            && (session.credentials().login.capabilities() & Capability.QUERY_ATTRIBUTES) != 0;
        final byte[] attributes = hasAttributes ? QueryAttributes.read(bytes) : null;
        if (hasAttributes && attributes == null) {
            return new Command(type, null, SqlScanner.ofBeginning(0), null); // its text may be anything
        }
        final boolean isKept = isLast && (type != CommandType.STMT_PREPARE || session.statements().hasRoomForText(bytes.readableBytes()));
        final byte[] packet = !isKept ? null : attributes == null ? ByteBufUtil.getBytes(bytes)
            : QueryAttributes.without(attributes, bytes);
        long traits = 0;
        if (type == CommandType.QUERY || type == CommandType.STMT_PREPARE) {
            final int text = Packets.HEADER_LENGTH + 1 + (attributes == null ? 0 : attributes.length);
            traits = SqlScanner.scan(bytes, bytes.readerIndex() + text, bytes.readableBytes() - text, session.syntax(),
                session.charset());
            traits = isKept ? session.programs().withNeedsOfPrograms(traits, packet) : SqlScanner.ofBeginning(traits);
        } else if (statement != null) {
            traits = statement.prepare.scanned;
        } else if (CommandType.namesStatement(type) && present != null) {
            final Command prepare = present.preparing();
            traits = prepare == null ? 0 : prepare.scanned;
        }
        final Command command = new Command(type, packet, traits, null);
        command.attributes = attributes;
        return command;
    }

    private void send(final Command command, final @Nullable PreparedStatement statement, final ByteBuf bytes,
        final ServerConnection present) {
        final ClientSessions sessions = session.sessions();
        sessions.count(SessionFigure.STATEMENTS);
        sessions.loneClient().statement(session.id());
        if (CommandType.namesStatement(command.type)) {
            session.statements().sending(command, statement, bytes, present);
        }
        if (!session.isInTransaction()) {
            present.await(sessions.neededAt(present.member));
        }
        activity.statement();
        session.snapshot().sending(command);
        if (command.isStatement()) {
            session.programs().sending();
        }
        if (Kills.isKill(command)) {
            kills.send(command, CommandType.namesStatement(command.type) ? session.statements().forServer(command, bytes, present) : bytes,
                present);
        } else {
            session.sender().send(command, bytes, present);
        }
    }
}
