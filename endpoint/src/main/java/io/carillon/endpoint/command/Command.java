// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.sql.SqlTraits;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One command at a server, and how it was answered. */
public final class Command {
    public static final int NOT_SAID = -1;

    /** What may commit within a transaction. */
    private static final long COMMITS = SqlTraits.COMMIT | SqlTraits.IMPLICIT_COMMIT | SqlTraits.BEGIN | SqlTraits.CALLS | SqlTraits.MULTIPLE
        | SqlTraits.XA | SqlTraits.TEXT_PREPARE;

    public final int type;
    /** With its header, as the client sent it; null: longer than what is kept. */
    public final byte @Nullable [] packet;
    /** {@link io.carillon.endpoint.sql.SqlTraits} of its text. */
    public final long traits;
    /** Of a command of the endpoint's own: told when it is answered. Null: the client's. */
    public final @Nullable Consumer<Command> internal;
    /** Seqno certified beside the server before it got this. */
    public long sentAfter = -1;
    /** A server said that it did nothing of it. */
    public boolean isRefused;
    /** The last connection that got it; null: none did. */
    public @Nullable ServerConnection sentTo;
    /** Bytes of rows that the client has of an answer that broke off, and their checksum. */
    public long given;
    long givenChecksum;
    /** The client was given something that cannot be continued, such as the request for a file. */
    public boolean isBegun;
    /** Some values of this execution were sent ahead of it, and are not kept. */
    boolean lacksValues;
    /** The prepared statement that it names, and the types that hold for its values. */
    public @Nullable PreparedStatement statement;
    byte @Nullable [] types;
    /** It names what a command before it prepares, which has no answer yet. */
    boolean namesNext;
    /** The error of an internal command. Of the client's: why its server lacks the statement that it names. */
    public @Nullable ErrorPacket refusal;
    /** Times that it was repeated. */
    public int attempts;

    /** Number of an error; 0: none. */
    public int errorCode;
    /** That error as the server wrote it, whole, while the client has not got it. */
    public byte @Nullable [] error;
    /** Status bits behind the last result, or {@link #NOT_SAID}. */
    public int status = NOT_SAID;
    public long affectedRows;
    public long insertId;
    /** Of the rows and their definitions. */
    long checksum;
    public long bodyLength;
    /** What rows an internal command got, where it asked for them. */
    @Nullable TextRows rows;

    public Command(final int type, final byte @Nullable [] packet, final long traits, final @Nullable Consumer<Command> internal) {
        this.type = type;
        this.packet = packet;
        this.traits = traits;
        this.internal = internal;
    }

    /** The same once more. */
    public Command again() {
        final Command next = new Command(type, packet, traits, internal);
        next.attempts = attempts + 1;
        next.statement = statement;
        next.types = types;
        next.namesNext = namesNext;
        next.sentAfter = sentAfter;
        next.sentTo = sentTo;
        next.given = given;
        next.givenChecksum = givenChecksum;
        return next;
    }

    /** Tells whether a second run goes on where an answer broke off: it only reads, and what the client has are rows. */
    public boolean isContinuable() {
        return !isBegun && (given == 0 || has(SqlTraits.SELECTS));
    }

    public boolean has(final long trait) {
        return (traits & trait) != 0;
    }

    /** Tells whether it can make a write set that commits; {@code isAlone}: it is a transaction of its own. */
    public boolean mayCommit(final boolean isAlone) {
        return isStatement() && (isAlone ? !has(SqlTraits.SELECTS | SqlTraits.SHOWS | SqlTraits.ONLY_ALONE) : has(COMMITS));
    }

    /** Tells whether it commits the open transaction, and then may write on its own, as a data definition does. */
    public boolean isDefinition() {
        return has(SqlTraits.IMPLICIT_COMMIT) && traits != (SqlTraits.IMPLICIT_COMMIT | SqlTraits.SETS_SESSION);
    }

    /** Tells whether its text may have {@code word}, which is in lower case. */
    public boolean mentions(final String word) {
        return packet == null || type != CommandType.QUERY
            || new String(packet, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT).contains(word);
    }

    /** Tells whether a client cannot tell the answers apart. */
    public boolean isAnsweredLike(final Command other) {
        return errorCode == other.errorCode && affectedRows == other.affectedRows && insertId == other.insertId
            && bodyLength == other.bodyLength && checksum == other.checksum;
    }

    /** Tells whether it leaves nothing in the session or the database that a rollback would not undo, and only statements do. */
    public boolean isStatement() {
        return type == CommandType.QUERY || type == CommandType.STMT_EXECUTE || type == CommandType.STMT_BULK_EXECUTE;
    }
}
