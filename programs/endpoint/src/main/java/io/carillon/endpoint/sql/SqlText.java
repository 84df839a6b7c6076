// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.ServerStatus;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * SQL text, which begins at {@code from} in {@code bytes}, with what is needed to read it.
 *
 * @param serverStatus tells how strings and names are quoted.
 * @param charset as {@link SqlScanner#scan} takes it.
 * @param schema the default schema; empty: none.
 */
public record SqlText(byte[] bytes, int from, int serverStatus, int charset, String schema) {
    /** The text in a client's {@code packet}, which has its header. */
    public static SqlText ofCommand(final byte[] packet, final int serverStatus, final int charset, final String schema) {
        return new SqlText(packet, Packets.HEADER_LENGTH + 1, serverStatus, charset, schema);
    }

    /** A text that a server has stored with that {@code sql_mode}. */
    public static SqlText ofDefinition(final String text, final String sqlMode, final String schema) {
        final int status = (sqlMode.contains("ANSI_QUOTES") ? ServerStatus.ANSI_QUOTES : 0)
            | (sqlMode.contains("NO_BACKSLASH_ESCAPES") ? ServerStatus.NO_BACKSLASH_ESCAPES : 0);
        return new SqlText(text.getBytes(StandardCharsets.UTF_8), 0, status, SqlScanner.charset("utf8mb4"), schema);
    }

    /** The text from its beginning to the parenthesis that closes its first one; null where there is none. The text must be UTF-8. */
    public @Nullable String firstParentheses() {
        final SqlTokens tokens = new SqlTokens();
        giveTo(tokens);
        int depth = 0;
        for (int token = tokens.next(); token != SqlTokens.END; token = tokens.next()) {
            depth += token == '(' ? 1 : 0;
            if (token == ')' && --depth == 0) {
                return new String(bytes, from, tokens.position(), StandardCharsets.UTF_8);
            }
        }
        return null;
    }

    /** Another text that is read in the same way; {@code text} has a character for each byte. */
    SqlText with(final String text) {
        return new SqlText(text.getBytes(StandardCharsets.ISO_8859_1), 0, serverStatus, charset, schema);
    }

    void giveTo(final SqlTokens tokens) {
        tokens.read(bytes, from, serverStatus, charset);
    }
}
