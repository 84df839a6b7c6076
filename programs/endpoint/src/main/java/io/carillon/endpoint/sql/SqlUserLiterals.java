// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Takes the user variables out of a {@code SET} that also has settings, as the one statement that a pool runs for a new connection may. */
public final class SqlUserLiterals {
    /** Where assignments end depends on the character set or the SQL mode then, or a comment that executes may reach over several. */
    private static final Pattern DOUBTFUL = Pattern.compile("[^\\p{ASCII}]|\\\\|/\\*M?!");

    private SqlUserLiterals() {
    }

    /**
     * A {@code SET} of only the user variables of {@code statement}. Null: one of them gets something else than a literal, a setting
     * mentions a user variable, or the statement cannot be cut safely.
     */
    public static @Nullable String of(final String statement) {
        final SqlTokens tokens = new SqlTokens();
        tokens.read(statement.getBytes(StandardCharsets.US_ASCII), 0, 0, 0);
        if (DOUBTFUL.matcher(statement).find() || tokens.next() != SqlTokens.WORD || tokens.keyword() != SqlKeyword.SET) {
            return null;
        }
        final StringJoiner literals = new StringJoiner(",", "SET ", "");
        int token;
        do {
            final int begin = tokens.position();
            token = tokens.next();
            final boolean isUserVariable = token == SqlTokens.VARIABLE;
            for (int depth = 0; token != SqlTokens.END && (token != ',' || depth > 0); token = tokens.next()) {
                if (token == SqlTokens.VARIABLE && !isUserVariable || token == ';') {
                    return null;
                }
                depth += token == '(' ? 1 : token == ')' ? -1 : 0;
            }
            if (isUserVariable) {
                literals.add(statement.substring(begin, tokens.position() - (token == ',' ? 1 : 0)));
            }
        } while (token == ',');
        final byte[] set = literals.toString().getBytes(StandardCharsets.US_ASCII);
        final long traits = SqlScanner.scan(Unpooled.wrappedBuffer(set), 0, set.length, 0, 0);
        return (traits & SqlTraits.SETS_LITERALS) != 0 && !tokens.isDoubtful() ? literals.toString() : null;
    }
}
