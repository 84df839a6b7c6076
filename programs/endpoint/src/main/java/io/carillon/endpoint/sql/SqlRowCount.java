// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Puts a number in place of {@code ROW_COUNT()}, for a server that has no statement which gives the function a value. */
public final class SqlRowCount {
    private SqlRowCount() {
    }

    /**
     * The statement of {@code text} with {@code count} in place of each call. Null where it has no call or is not certain. A query names
     * its columns by their text, so where {@code isQuery}, each call must be a whole column of a query without tables.
     */
    public static byte @Nullable [] withValue(final SqlText text, final long count, final boolean isQuery) {
        final SqlTokens tokens = new SqlTokens();
        text.giveTo(tokens);
        final String original = new String(text.bytes(), text.from(), text.bytes().length - text.from(), StandardCharsets.ISO_8859_1);
        final StringBuilder replaced = new StringBuilder();
        int copied = 0;
        int depth = 0;
        int before = 0;
        boolean beginsColumn = false;
        for (int token = tokens.next(); token != SqlTokens.END; token = tokens.next()) {
            if (token == SqlTokens.WORD && before != '.' && tokens.function() == SqlFunction.ROW_COUNT) {
                final int from = tokens.from();
                if (tokens.next() != '(' || tokens.next() != ')') {
                    return null;
                }
                final int to = tokens.position();
                final String alias = isQuery ? alias(tokens, original.substring(from, to)) : "";
                if (alias == null || isQuery && !beginsColumn) {
                    return null;
                }
                replaced.append(original, copied, from).append("CAST(").append(count).append(" AS SIGNED)").append(alias);
                copied = to;
            }
            depth += token == '(' ? 1 : token == ')' ? -1 : 0;
            beginsColumn = depth == 0 && (token == ',' || token == SqlTokens.WORD && tokens.keyword() == SqlKeyword.SELECT);
            before = token;
        }
        return copied == 0 || tokens.isDoubtful() || tokens.hasOptional() ? null
            : replaced.append(original, copied, original.length()).toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /** What keeps the name of the column that has ended with {@code call}; null where the column goes on. */
    private static @Nullable String alias(final SqlTokens tokens, final String call) {
        tokens.mark();
        final int next = tokens.next();
        final SqlKeyword word = next == SqlTokens.WORD ? tokens.keyword() : SqlKeyword.OTHER;
        tokens.reset();
        return word == SqlKeyword.AS || word == SqlKeyword.INTO ? ""
            : (next == SqlTokens.END || next == ',') && call.indexOf('`') < 0 ? " AS `" + call + '`' : null;
    }
}
