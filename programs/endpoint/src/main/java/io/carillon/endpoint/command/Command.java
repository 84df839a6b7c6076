// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import io.carillon.endpoint.protocol.BinaryValues;
import io.carillon.endpoint.protocol.BoundValues;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.MalformedPacketException;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.QueryAttributes;
import io.carillon.endpoint.protocol.SessionChanges;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlTraits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One command at a server, and how it was answered. */
public final class Command {
    public static final int NOT_SAID = -1;

    /** What may commit within a transaction. */
    private static final long COMMITS = SqlTraits.COMMIT | SqlTraits.IMPLICIT_COMMIT | SqlTraits.BEGIN | SqlTraits.CALLS
        | SqlTraits.MULTIPLE | SqlTraits.XA | SqlTraits.TEXT_PREPARE;

    public final int type;
    /** With its header, as the client sent it, but without {@link #attributes}; null: it is not kept. */
    public final byte @Nullable [] packet;
    /** {@link SqlTraits} of its text. */
    public final long traits;
    /** The same together with its {@link SqlFacts}. */
    public final long scanned;
    /** Of a command of the endpoint's own: told when it is answered. Null: the client's. */
    public final @Nullable Consumer<Command> internal;
    /** Of a COM_QUERY: the list of {@link QueryAttributes} before its text; null: the client sends no such list. */
    public byte @Nullable [] attributes;
    /** Seqno certified beside the server before it got this. */
    public long sentAfter = -1;
    /** A server or the log has said that nothing of it was done. */
    public boolean isRefused;
    /** The last write set that it has committed before its answer was lost; -1: none is known. */
    public long committedAs = -1;
    /** The last connection that got it; null: none did. */
    public @Nullable ServerConnection sentTo;
    /** Bytes of rows that the client has of an answer that broke off, and their checksum. */
    public long given;
    long givenChecksum;
    /** The client was given something that cannot be continued, such as the request for a file. */
    public boolean isBegun;
    /** Some values of this execution were sent ahead of it, and are not kept. */
    public boolean lacksValues;
    /** The prepared statement that it names, and the types that hold for its values. */
    public @Nullable PreparedStatement statement;
    public byte @Nullable [] types;
    /** Where the parts of its values are in {@link #packet}. */
    public @Nullable BoundValues values;
    /** It names what a command before it prepares, which has no answer yet. */
    boolean namesNext;
    /** The error of an internal command. Of the client's: why its server lacks the statement that it names. */
    public @Nullable ErrorPacket refusal;
    /** Times that it was repeated. */
    public int attempts;
    /** Its place among the commands that {@link #sentTo} got, without those that prepare statements. */
    public long number;
    /** {@link ServerConnection#ownStatementsSent} when it had been sent. */
    public long ownStatements;
    /** Of an internal command: the client's statements wait for its answer. */
    public boolean holdsClient;
    /** {@code ROW_COUNT()} and {@code LAST_INSERT_ID()} before it was first sent; the latter is null until then. */
    public long rowCountBefore;
    public @Nullable Supplier<OptionalLong> keyBefore;
    /** A replay at MySQL has not used the key that it was given. */
    public boolean hasLeftKeyUnused;
    /** Of an internal command: takes what the server reports with its answer. */
    @Nullable SessionChanges reports;

    /** Number of an error; 0: none. */
    public int errorCode;
    /** That error as the server wrote it, whole, while the client has not got it. */
    public byte @Nullable [] error;
    /** Status bits behind the last result, or {@link #NOT_SAID}. */
    public int status = NOT_SAID;
    public long affectedRows;
    public long insertId;
    /** The key of the first row that {@code INSERT ... RETURNING} showed; 0 where it showed none. */
    long returnedKey;
    /** What {@code ROW_COUNT()} is after the last result: -1 where that was a result set. */
    public long rowCount = -1;
    public int warnings;
    /** The text of the last OK, such as "Records: 3  Duplicates: 0  Warnings: 0". */
    public String info = "";
    /** Of the rows and their definitions. */
    long checksum;
    public long bodyLength;
    /** What rows an internal command got, where it asked for them. */
    @Nullable TextRows rows;
    /** The beginning of the answer to {@code INSERT ... RETURNING}, while that arrives. */
    @Nullable ReturnedKey returned;

    public Command(final int type, final byte @Nullable [] packet, final long scanned, final @Nullable Consumer<Command> internal) {
        this.type = type;
        this.packet = packet;
        this.scanned = scanned;
        traits = scanned & ~SqlFacts.ALL;
        this.internal = internal;
    }

    /** The same once more. */
    public Command again() {
        final Command next = replay(internal);
        next.attempts = attempts + 1;
        next.namesNext = namesNext;
        next.sentAfter = sentAfter;
        next.sentTo = sentTo;
        next.given = given;
        next.givenChecksum = givenChecksum;
        return next;
    }

    /** The same as a command whose answer goes to {@code answered}; null stands for the client. */
    public Command replay(final @Nullable Consumer<Command> answered) {
        final Command next = new Command(type, packet, scanned, answered);
        next.statement = statement;
        next.attributes = attributes;
        next.types = types;
        next.values = values;
        next.rowCountBefore = rowCountBefore;
        next.keyBefore = keyBefore;
        return next;
    }

    /** A copy with the key and the count of its answer, which can be kept without keeping its connection and the commands before it. */
    public Command withoutHistory() {
        final Command copy = new Command(type, packet, scanned, null);
        copy.types = types;
        copy.values = values;
        copy.lacksValues = lacksValues;
        copy.affectedRows = affectedRows;
        copy.insertId = key();
        return copy;
    }

    /** The command as the client sent it; null where it is not kept. */
    public @Nullable ByteBuf asSent(final ByteBufAllocator allocator) {
        if (packet == null) {
            return null;
        }
        return attributes == null ? allocator.buffer(packet.length).writeBytes(packet)
            : QueryAttributes.query(attributes, Arrays.copyOfRange(packet, Packets.HEADER_LENGTH + 1, packet.length));
    }

    /** The bytes that are kept of it. */
    int length() {
        return (packet == null ? 0 : packet.length) + (attributes == null ? 0 : attributes.length);
    }

    /** The key that the answer told the client, in its OK or in its rows; 0 where it told none. */
    public long key() {
        return insertId != 0 ? insertId : returnedKey;
    }

    /** Tells whether it is one of the endpoint's own, and no replay of a client's. */
    boolean isAuxiliary() {
        return internal != null && packet == null && type != CommandType.STMT_PREPARE;
    }

    /** Tells whether it is an insert that may make more than one row. */
    public boolean makesSeveralRows() {
        return has(SqlTraits.INSERTS) && (type == CommandType.STMT_BULK_EXECUTE || isStatement() && has(SqlFacts.SEVERAL_ROWS));
    }

    /** Tells whether it only asks the session itself, as {@code SHOW WARNINGS} and {@code SELECT FOUND_ROWS()} do. */
    public boolean touchesNoTable() {
        final long harmless = SqlTraits.SELECTS | SqlTraits.LOOKS_BACK | SqlTraits.LAST_INSERT_ID | SqlTraits.TIMES;
        return has(SqlFacts.QUERY | SqlFacts.ASKS_WARNINGS) && !has(SqlFacts.MAY_OPEN_TABLE) && (traits & ~harmless) == 0;
    }

    /** The values of its parameters that are not NULL, as {@link BinaryValues#read} gives them; null where they are not all known. */
    public @Nullable List<String> parameters() {
        final byte[] its = types;
        if (type == CommandType.STMT_BULK_EXECUTE || packet == null || lacksValues) {
            return null;
        }
        if (its == null || values == null) {
            return List.of();
        }
        final ByteBuf in = Unpooled.wrappedBuffer(packet).skipBytes(values.valuesAt());
        final List<String> all = new ArrayList<>(its.length / 2);
        try {
            for (int nth = 0; nth < its.length / 2; nth++) {
                if (!values.isNull(in, nth)) {
                    all.add(BinaryValues.read(in, its[2 * nth] & 0xFF));
                }
            }
        } catch (final IndexOutOfBoundsException | MalformedPacketException e) {
            return null;
        }
        return all;
    }

    /** The value of its first parameter if that is a text; else null. */
    public @Nullable String firstText() {
        final List<String> all = parameters();
        return all == null || packet == null || types == null || values == null || values.isNull(Unpooled.wrappedBuffer(packet), 0)
            || !BinaryValues.isText(types[0] & 0xFF) ? null : all.getFirst();
    }

    /** Tells whether a second run goes on where an answer broke off: it only reads, and what the client has are rows. */
    public boolean isContinuable() {
        return !isBegun && (given == 0 || has(SqlTraits.SELECTS));
    }

    /** Tells whether it has one of these {@link SqlTraits} or {@link SqlFacts}. */
    public boolean has(final long bits) {
        return (scanned & bits) != 0;
    }

    /** Tells whether it can make a write set that commits; {@code isAlone}: it is a transaction of its own. */
    public boolean mayCommit(final boolean isAlone) {
        return isStatement() && (isAlone ? !has(SqlTraits.SELECTS | SqlTraits.SHOWS | SqlTraits.ONLY_ALONE) : has(COMMITS));
    }

    /** Tells whether it commits the open transaction, and then may write on its own, as a data definition does. */
    public boolean isDefinition() {
        return has(SqlTraits.IMPLICIT_COMMIT) && traits != (SqlTraits.IMPLICIT_COMMIT | SqlTraits.SETS_SESSION);
    }

    /** Tells whether it can make several write sets, as a procedure and {@code CREATE OR REPLACE TABLE ... SELECT} do. */
    public boolean mayCommitInParts() {
        return isDefinition() || has(SqlTraits.CALLS | SqlTraits.MULTIPLE);
    }

    /** Tells whether its text may have {@code word}, which is in lower case. */
    public boolean mentions(final String word) {
        return packet == null || type != CommandType.QUERY
            || new String(packet, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT).contains(word);
    }

    /** Tells whether a client cannot tell the answers apart. */
    public boolean isAnsweredLike(final Command other) {
        return errorCode == other.errorCode && affectedRows == other.affectedRows && insertId == other.insertId
            && warnings == other.warnings && info.equals(other.info) && bodyLength == other.bodyLength && checksum == other.checksum;
    }

    /** Tells whether it leaves nothing in the session or the database that a rollback would not undo, and only statements do. */
    public boolean isStatement() {
        return type == CommandType.QUERY || type == CommandType.STMT_EXECUTE || type == CommandType.STMT_BULK_EXECUTE;
    }
}
