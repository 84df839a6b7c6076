// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.protocol.ServerStatus;
import io.carillon.endpoint.sql.SqlTraits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client's prepared statements: the client goes on with the numbers that it was told, whatever another server calls them.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class PreparedStatements {
    static final int NUMBER_OFFSET = Packets.HEADER_LENGTH + 1;
    /** No server gives a statement this number. */
    static final int NO_NUMBER = 0;
    private static final int CLOSED_BYTES_MAX = 1 << 20;

    private final StatementBudget budget;
    /** What the open statements have of the budget. */
    private long held;
    private Map<Integer, PreparedStatement> all = Map.of();
    /** Closed within the open transaction, whose replay prepares them once more. */
    private final List<PreparedStatement> closed = new ArrayList<>(0);
    private int closedBytes;
    /** Values were sent ahead for them, or their rows are left at the server. */
    private final List<PreparedStatement> pinned = new ArrayList<>(0);
    /** Values were sent ahead for a statement that has no number yet. */
    private boolean isNextPinned;
    private int last;
    private int highest;
    /** A number that the client does not know may be a statement's at the server. */
    private boolean isRenumbered;

    public PreparedStatements(final StatementBudget budget) {
        this.budget = budget;
    }

    /** Tells whether there is room for one more statement. */
    public boolean hasRoom() {
        return budget.admits(held);
    }

    /**
     * Answers {@code prepare} with an error. The server fails at another text, so that the answer keeps its turn, and so that a command
     * which names the last prepared statement finds none.
     */
    public static void refuse(final Command prepare, final ServerConnection present) {
        prepare.refusal = new ErrorPacket(ErrorPacket.TOO_MANY_STATEMENTS, "42000",
            "The endpoint has no room for more prepared statements. Close those that are not needed");
        present.send(prepare, Unpooled.wrappedBuffer(Packets.command(CommandType.STMT_PREPARE, ")")));
    }

    /** Tells whether there is room for its text, too. Without that it works at its present server, and at no other. */
    public boolean hasRoomForText(final int length) {
        return budget.keepsText(held, length);
    }

    private void hold(final long bytes) {
        held += bytes;
        budget.add(bytes);
    }

    /** A server prepared what {@code prepare} says, in {@code schema} and under {@code settings}; the number for the client. */
    public int add(final Command prepare, final String schema, final ParserSettings settings, final ServerConnection server,
        final int serverNumber, final int parameters) {
        if (all.isEmpty()) {
            all = new HashMap<>(4);
        }
        do {
            highest = Math.max(highest % Integer.MAX_VALUE + 1, serverNumber);
        } while (all.containsKey(highest));
        last = highest;
        isRenumbered |= last != serverNumber;
        final PreparedStatement statement = new PreparedStatement(prepare, schema, settings, last, parameters);
        statement.prepared(server, serverNumber);
        all.put(last, statement);
        hold(statement.bytes());
        pin(statement, isNextPinned);
        name(statement, server);
        return last;
    }

    /** Commands that were sent behind the one that prepared {@code statement} did not know its number. */
    private static void name(final PreparedStatement statement, final ServerConnection server) {
        for (final Command command : server.open()) {
            if (command.type == CommandType.STMT_PREPARE && command != statement.prepare) {
                return;
            }
            if (command.namesNext) {
                command.namesNext = false;
                command.statement = statement;
                if (command.packet != null) {
                    statement.keepTypes(command, Unpooled.wrappedBuffer(command.packet), server.takesAttributes);
                }
            }
        }
    }

    /** A statement has got another number at a server. */
    public void renumbered() {
        isRenumbered = true;
    }

    /**
     * The one that a command names; null: an unknown one, which the server will say, or what a command before it is preparing at
     * {@code present}.
     */
    public @Nullable PreparedStatement of(final ByteBuf command, final @Nullable ServerConnection present) {
        final int number = number(command);
        return number != CommandType.LAST_PREPARED ? all.get(number)
            : present != null && present.preparing() != null ? null : all.get(last);
    }

    private static int number(final ByteBuf command) {
        return command.readableBytes() < NUMBER_OFFSET + Integer.BYTES ? NO_NUMBER
            : command.getIntLE(command.readerIndex() + NUMBER_OFFSET);
    }

    /** The client's {@code command}, which names {@code statement}, goes to {@code present}: keeps what follows from that. */
    public void sending(final Command command, final @Nullable PreparedStatement statement, final ByteBuf bytes,
        final ServerConnection present) {
        final boolean isValue = command.type == CommandType.STMT_SEND_LONG_DATA;
        if (statement == null) {
            command.namesNext = number(bytes) == CommandType.LAST_PREPARED && present.preparing() != null;
            isNextPinned |= command.namesNext && isValue;
            command.lacksValues = command.namesNext && isNextPinned;
        } else {
            command.statement = statement;
            statement.keepTypes(command, bytes, present.takesAttributes);
            command.lacksValues = pinned.contains(statement);
            if (isValue || command.type == CommandType.STMT_RESET) {
                pin(statement, isValue);
            }
        }
    }

    /**
     * Sends an execution, but of {@code text} in place of the text that the client prepared. The server prepares it for this once. MariaDB
     * has a number for the statement that was prepared last; for MySQL the execution waits for the real number. Takes over {@code bytes}.
     */
    public void executeInstead(final Command command, final ByteBuf bytes, final byte[] text, final ServerConnection present) {
        renumbered();
        final boolean needsNumber = present.kind == ServerKind.MYSQL;
        present.send(new Command(CommandType.STMT_PREPARE, null, 0, done -> {
            command.refusal = done.refusal;
            if (needsNumber) {
                final int number = done.refusal == null ? (int) done.insertId : NO_NUMBER;
                present.sendDeferred(execution -> execution.setIntLE(execution.readerIndex() + NUMBER_OFFSET, number));
                present.link().write(PreparedStatement.closing(present, number));
            }
        }), Unpooled.wrappedBuffer(Packets.command(CommandType.STMT_PREPARE, text)));
        if (needsNumber) {
            present.defer();
        }
        final PreparedStatement statement = command.statement;
        present.send(command, statement == null ? bytes : statement.preparedLastAt(present).forServer(command, bytes, present));
        if (!needsNumber) {
            present.link().write(PreparedStatement.closing(present, CommandType.LAST_PREPARED));
        }
    }

    /** Takes over {@code bytes} of a command that names a statement, and gives them as {@code present} needs them. */
    public ByteBuf forServer(final Command command, final ByteBuf bytes, final ServerConnection present) {
        if (command.statement != null) {
            return command.statement.forServer(command, bytes, present);
        }
        return isRenumbered && !command.namesNext && number(bytes) != NO_NUMBER
            ? bytes.setIntLE(bytes.readerIndex() + NUMBER_OFFSET, NO_NUMBER) : bytes;
    }

    private void pin(final PreparedStatement statement, final boolean isPinned) {
        pinned.remove(statement);
        if (isPinned) {
            pinned.add(statement);
        }
    }

    /** Text of what {@code command} executes, in the packet that prepared it; null: that is not known. */
    public byte @Nullable [] text(final Command command) {
        return command.statement == null ? null : command.statement.prepare.packet;
    }

    /** An execution uses up the values that were sent ahead of it. Rows that it leaves at the server keep the session there. */
    public void answered(final Command command, final boolean isInTransaction) {
        final int status = command.status == Command.NOT_SAID ? 0 : command.status;
        final PreparedStatement statement = command.statement;
        if (command.type == CommandType.STMT_PREPARE) {
            isNextPinned = false;
            last = command.errorCode == 0 ? last : NO_NUMBER;
        } else if (statement != null && (command.type == CommandType.STMT_EXECUTE || (status & ServerStatus.LAST_ROW_SENT) != 0)) {
            pin(statement, (status & ServerStatus.CURSOR_EXISTS) != 0 && (status & ServerStatus.LAST_ROW_SENT) == 0);
        }
        if (!closed.isEmpty() && (!isInTransaction || command.has(SqlTraits.BEGIN | SqlTraits.CHAIN))) {
            closed.forEach(PreparedStatement::close);
            closed.clear();
            closedBytes = 0;
        }
    }

    /** The client closes {@code statement}, whose executions {@code journal} may have. */
    public void close(final PreparedStatement statement, final TransactionJournal journal) {
        all.remove(statement.number);
        hold(-statement.bytes());
        pin(statement, false);
        statement.close();
        if (!journal.commands().isEmpty()) {
            closed.add(statement);
            closedBytes += statement.prepare.packet == null ? CLOSED_BYTES_MAX : statement.prepare.packet.length;
            if (closedBytes >= CLOSED_BYTES_MAX) {
                journal.forbid("more than 1 MiB of statements");
            }
        }
    }

    /** The server has forgotten them all. */
    public void clear() {
        all = Map.of();
        hold(-held);
        closed.clear();
        closedBytes = 0;
        pinned.clear();
    }

    /** Why no other server can go on; null: one can. */
    public @Nullable String pinned() {
        return pinned.isEmpty() && !isNextPinned ? null : "cursor, or values sent ahead";
    }
}
