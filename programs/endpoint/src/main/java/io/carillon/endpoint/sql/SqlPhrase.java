// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The tokens of a text up to its next semicolon, for a reader that looks ahead and back. */
final class SqlPhrase {
    /** {@code word}: a word in small letters, or a character; empty for every other token. */
    private record Token(int type, String text, String word, char quote) {
    }

    private static final Token END = new Token(SqlTokens.END, "", "", '\0');

    private final List<Token> all = new ArrayList<>();
    private boolean isLast;

    /** Reads the next phrase in place of this one; false: the text has none. */
    boolean read(final SqlTokens tokens) {
        all.clear();
        if (isLast) {
            return false;
        }
        int type = tokens.next();
        for (; type != SqlTokens.END && type != ';'; type = tokens.next()) {
            final String text = type <= SqlTokens.NUMBER ? tokens.content() : "";
            final String word = type == SqlTokens.WORD ? text.toLowerCase(Locale.ROOT) : type > ' ' ? Character.toString(type) : "";
            all.add(new Token(type, text, word, type == SqlTokens.STRING ? (char) tokens.byteAt(tokens.from() - 1) : '\0'));
        }
        isLast = type == SqlTokens.END;
        return true;
    }

    int size() {
        return all.size();
    }

    private Token token(final int index) {
        return index >= 0 && index < all.size() ? all.get(index) : END;
    }

    int type(final int index) {
        return token(index).type;
    }

    /** The word in small letters, or the character, at {@code index}; empty for any other token. */
    String word(final int index) {
        return token(index).word;
    }

    /** The content of a word, name, number or string, with a character for each byte. */
    String text(final int index) {
        return token(index).text;
    }

    /** The same in small letters. */
    String folded(final int index) {
        return text(index).toLowerCase(Locale.ROOT);
    }

    boolean isIdentifier(final int index) {
        return type(index) == SqlTokens.WORD || type(index) == SqlTokens.NAME;
    }

    /** Tells whether these words begin at {@code index}. */
    boolean is(final int index, final String... words) {
        for (int nth = 0; nth < words.length; nth++) {
            if (!word(index + nth).equals(words[nth])) {
                return false;
            }
        }
        return true;
    }

    /** Tells whether {@code word} stands anywhere from {@code index} on. */
    boolean has(final int index, final String word) {
        return all.stream().skip(index).anyMatch(token -> token.word.equals(word));
    }

    /** The index of the first of {@code words} from {@code index} on that is outside of parentheses and CASE; else {@link #size}. */
    int find(final int index, final String... words) {
        final List<String> wanted = List.of(words);
        int depth = 0;
        int cases = 0;
        for (int at = index; at < all.size(); at++) {
            final String word = is(at - 1, ".") && isIdentifier(at - 2) ? "" : word(at);
            if (depth == 0 && cases == 0 && wanted.contains(word)) {
                return at;
            }
            depth += "(".equals(word) ? 1 : ")".equals(word) ? -1 : 0;
            cases += "case".equals(word) ? 1 : "end".equals(word) && cases > 0 ? -1 : 0;
        }
        return all.size();
    }

    /** The value of the string at {@code index}; {@code hasEscapes}: a backslash escapes the next character. */
    String string(final int index, final boolean hasEscapes) {
        final Token token = token(index);
        final StringBuilder value = new StringBuilder();
        int at = 0;
        while (at < token.text.length()) {
            final char character = token.text.charAt(at++);
            if (character == '\\' && hasEscapes && at < token.text.length()) {
                final char escaped = token.text.charAt(at++);
                final int control = "nrtb0Z".indexOf(escaped);
                value.append(control < 0 ? escaped : "\n\r\t\b\0\032".charAt(control));
            } else {
                value.append(character);
                at += character == token.quote ? 1 : 0;
            }
        }
        return value.toString();
    }
}
