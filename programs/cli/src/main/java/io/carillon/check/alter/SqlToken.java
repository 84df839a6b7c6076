// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A word, a quoted name, a string or a sign, as a server without ANSI_QUOTES and NO_BACKSLASH_ESCAPES reads it.
 *
 * @param text as it was written, with its quotes.
 * @param followsGap whether white space or a comment stands before it.
 */
record SqlToken(String text, boolean followsGap) {
    /** What stands after the last token. */
    static final SqlToken END = new SqlToken("", false);

    private static final String WORD = "[\\w$\\x{80}-\\x{10FFFF}]++";
    /** The mark of a versioned comment is a token, since the server may run what follows it. */
    private static final Pattern NEXT = Pattern.compile("(?<gap>\\s++|(?:#|--(?=\\s|$))[^\\n]*+|/\\*(?!M?!).*?\\*/)|/\\*M?!\\d*+|" + WORD
        + "|(?:`[^`]*+`)++|(?:'(?:[^'\\\\]++|\\\\.)*+')++|(?:\"(?:[^\"\\\\]++|\\\\.)*+\")++|(?!/\\*)[^`'\"]", Pattern.DOTALL);

    static List<SqlToken> split(final String sql) throws Refused {
        final List<SqlToken> tokens = new ArrayList<>();
        final Matcher next = NEXT.matcher(sql);
        boolean followsGap = false;
        for (int at = 0; at < sql.length(); at = next.end()) {
            if (!next.region(at, sql.length()).lookingAt()) {
                throw new Refused("a quote or a comment of the statement is not closed");
            }
            final boolean isGap = next.group("gap") != null;
            if (!isGap) {
                tokens.add(new SqlToken(next.group(), followsGap));
            }
            followsGap = isGap;
        }
        return tokens;
    }

    /** The tokens as one line without comments. */
    static String join(final List<SqlToken> tokens) {
        final StringBuilder sql = new StringBuilder();
        tokens.forEach(token -> sql.append(token.followsGap && !sql.isEmpty() ? " " : "").append(token.text));
        return sql.toString();
    }

    /** Whether it is one of these keywords or signs. */
    boolean is(final String... keywords) {
        return Arrays.stream(keywords).anyMatch(text::equalsIgnoreCase);
    }

    boolean isName() {
        return text.startsWith("`") || text.matches(WORD);
    }

    boolean isString() {
        return text.startsWith("'") || text.startsWith("\"");
    }

    boolean opensVersionedComment() {
        return text.startsWith("/*");
    }

    /** The name without its quotes. */
    String name() {
        return text.startsWith("`") ? text.substring(1, text.length() - 1).replace("``", "`") : text;
    }
}
