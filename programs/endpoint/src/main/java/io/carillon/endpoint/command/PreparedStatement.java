// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import io.carillon.endpoint.protocol.BoundValues;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.Packets;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One prepared statement of a client, and what it is at each connection that the session has.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class PreparedStatement {
    private static final int WRONG_ARGUMENTS = 1210;

    private static final class Handle {
        final ServerConnection server;
        final int number;
        /** Why the server did not prepare it; null: it did. */
        final @Nullable ErrorPacket refusal;
        /** Types of the values that this server was told last. */
        byte @Nullable [] types;

        Handle(final ServerConnection server, final int number, final @Nullable ErrorPacket refusal) {
            this.server = server;
            this.number = number;
            this.refusal = refusal;
        }
    }

    /** The command that prepared it. */
    public final Command prepare;
    /** Where its tables are, whatever the session uses later; empty: it had none. */
    public final String schema;
    public final ParserSettings settings;
    /** The number that the client knows. */
    final int number;
    private final int parameters;
    private final List<Handle> handles = new ArrayList<>(1);
    /** Types that the client gave last: later executions may leave them out. */
    private byte @Nullable [] types;

    PreparedStatement(final Command prepare, final String schema, final ParserSettings settings, final int number, final int parameters) {
        this.prepare = prepare;
        this.schema = schema;
        this.settings = settings;
        this.number = number;
        this.parameters = parameters;
    }

    /** What it takes of the {@link StatementBudget}. */
    int bytes() {
        return StatementBudget.bytesOf(prepare, parameters);
    }

    public void prepared(final ServerConnection server, final int serverNumber) {
        add(new Handle(server, serverNumber, null));
    }

    /** The next command for it at {@code server} is answered with {@code why}. */
    public void refused(final ServerConnection server, final ErrorPacket why) {
        add(new Handle(server, PreparedStatements.NO_NUMBER, why));
    }

    private void add(final Handle handle) {
        handles.removeIf(other -> other.server.isClosed());
        handles.add(handle);
    }

    /** Tells whether {@code server} has prepared or refused it. */
    public boolean isKnownAt(final ServerConnection server) {
        return at(server) != null;
    }

    private @Nullable Handle at(final ServerConnection server) {
        for (int i = 0; i < handles.size(); i++) {
            if (handles.get(i).server == server) {
                return handles.get(i);
            }
        }
        return null;
    }

    /** Closes it at all servers. */
    void close() {
        for (final Handle handle : handles) {
            if (!handle.server.isClosed() && handle.refusal == null) {
                handle.server.link().write(closing(handle.server, handle.number));
                handle.server.link().flush();
            }
        }
        handles.clear();
    }

    /** The command that closes the statement which {@code server} knows by {@code serverNumber}. */
    static ByteBuf closing(final ServerConnection server, final int serverNumber) {
        return server.link().channel().alloc().buffer(PreparedStatements.NUMBER_OFFSET + Integer.BYTES).writeMediumLE(1 + Integer.BYTES)
            .writeByte(0).writeByte(CommandType.STMT_CLOSE).writeIntLE(serverNumber);
    }

    /** Gives a new {@code command} of the client's the types that hold for its values, whether its {@code bytes} have them or not. */
    void keepTypes(final Command command, final ByteBuf bytes, final boolean hasNames) {
        final BoundValues values = command.type == CommandType.STMT_EXECUTE && parameters > 0
            ? BoundValues.ofExecution(bytes, parameters, hasNames) : null;
        if (values != null) {
            final byte[] given = values.types();
            types = given == null ? types : values.count() == parameters ? given : Arrays.copyOf(given, 2 * parameters);
            command.values = values;
            command.types = types;
        }
    }

    /** Stands for the same statement with another text, which {@code server} has just been told to prepare. */
    PreparedStatement preparedLastAt(final ServerConnection server) {
        final PreparedStatement variant = new PreparedStatement(prepare, schema, settings, number, parameters);
        variant.prepared(server, CommandType.LAST_PREPARED);
        return variant;
    }

    /**
     * A command as {@code server} needs it: with its own number, and with the types of the values where the client left them out since
     * another server knew them. Takes over {@code bytes}. One that cannot be carried out names no statement, so that it is answered in its
     * turn; {@link Command#refusal} then says why.
     */
    ByteBuf forServer(final Command command, final ByteBuf bytes, final ServerConnection server) {
        final Handle handle = at(server);
        final int numberAt = bytes.readerIndex() + PreparedStatements.NUMBER_OFFSET;
        bytes.setIntLE(numberAt, handle == null ? PreparedStatements.NO_NUMBER : handle.number);
        if (handle != null && handle.refusal != null && CommandType.isAnswered(command.type)) {
            command.refusal = handle.refusal;
            handles.remove(handle); // the table may be there the next time
            return bytes;
        }
        final byte[] its = command.types;
        final BoundValues values = command.values;
        if (handle == null || its == null || values == null) {
            return bytes;
        }
        if (values.types() != null || Arrays.equals(its, handle.types)) {
            handle.types = its;
            return bytes;
        }
        final boolean hasAttributes = values.count() > parameters; // no server remembers their types
        if (hasAttributes || Packets.payloadLength(bytes, bytes.readerIndex()) + values.lengthOfTypes() >= Packets.PAYLOAD_MAX) {
            command.refusal = new ErrorPacket(WRONG_ARGUMENTS, "HY000",
                "The server has changed: bind the " + (hasAttributes ? "query attributes" : "values of 16 MiB and more") + " again");
            return bytes.setIntLE(numberAt, PreparedStatements.NO_NUMBER);
        }
        handle.types = its;
        final ByteBuf whole = values.withTypes(bytes, its);
        bytes.release();
        return whole;
    }
}
