// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * A KILL statement.
 *
 * @param target what {@code number} means.
 * @param isSoft whether the server waits for what must not be interrupted.
 * @param number of a connection or a query; 0 where the target is a user.
 * @param index of the number's first digit in the buffer, so that it can be replaced; it may be within quotes.
 * @param length of the number; 0 where there is none.
 */
public record SqlKill(Target target, boolean isSoft, long number, int index, int length) {
    /** So many fit into a long. */
    private static final int DIGITS_MAX = 18;

    /** Who is killed. */
    public enum Target {
        /** A connection, by its id. */
        CONNECTION,
        /** What a connection executes, by the connection's id. */
        QUERY,
        /** A query, by its own id. */
        QUERY_ID,
        /** All connections of a user. */
        USER,
        /** What all connections of a user execute. */
        USER_QUERY
    }

    /**
     * Reads {@code KILL [HARD|SOFT] [CONNECTION|QUERY [ID]] n} or {@code KILL ... USER name}. Null: the text is anything else, or goes on
     * behind that, or has another expression for the number. The arguments are those of {@link SqlScanner#scan}.
     */
    public static @Nullable SqlKill parse(final ByteBuf text, final int index, final int length, final int serverStatus,
        final int charset) {
        final SqlTokens tokens = new SqlTokens();
        tokens.read(text, index, length, serverStatus, charset);
        if (keyword(tokens, tokens.next()) != SqlKeyword.KILL) {
            return null;
        }
        int token = tokens.next();
        final boolean isSoft = keyword(tokens, token) == SqlKeyword.SOFT;
        if (isSoft || keyword(tokens, token) == SqlKeyword.HARD) {
            token = tokens.next();
        }
        Target target = Target.CONNECTION;
        if (keyword(tokens, token) == SqlKeyword.CONNECTION) {
            token = tokens.next();
        } else if (keyword(tokens, token) == SqlKeyword.QUERY) {
            target = Target.QUERY;
            token = tokens.next();
            if (keyword(tokens, token) == SqlKeyword.ID) {
                target = Target.QUERY_ID;
                token = tokens.next();
            }
        }
        final int from = tokens.from();
        final int digits = tokens.to() - from;
        long number = 0;
        if (keyword(tokens, token) == SqlKeyword.USER && target != Target.QUERY_ID) {
            target = target == Target.QUERY ? Target.USER_QUERY : Target.USER;
            do {
                token = tokens.next();
            } while (token != SqlTokens.END && token != ';');
        } else {
            number = token == SqlTokens.NUMBER || token == SqlTokens.STRING ? number(tokens) : -1;
            token = tokens.next();
        }
        if (number < 0 || token != SqlTokens.END || tokens.hasOptional() || tokens.isDoubtful()) {
            return null;
        }
        final boolean isUser = target == Target.USER || target == Target.USER_QUERY;
        return new SqlKill(target, isSoft, number, isUser ? index : index + from, isUser ? 0 : digits);
    }

    private static SqlKeyword keyword(final SqlTokens tokens, final int token) {
        return token == SqlTokens.WORD ? tokens.keyword() : SqlKeyword.OTHER;
    }

    /** The value of the last token; -1: it has other characters than digits, or too many. */
    private static long number(final SqlTokens tokens) {
        final int digits = tokens.to() - tokens.from();
        long number = digits > 0 && digits <= DIGITS_MAX ? 0 : -1;
        for (int i = tokens.from(); i < tokens.to() && number >= 0; i++) {
            final int digit = tokens.byteAt(i) - '0';
            number = digit >= 0 && digit <= 9 ? number * 10 + digit : -1;
        }
        return number;
    }
}
