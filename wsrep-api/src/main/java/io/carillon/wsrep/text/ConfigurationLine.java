// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.text;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * A line {@code name = value} as people type it (docs/files.md, "Configuration files" has the rules). What may be a comment or a part of
 * the value is refused: else another directory or another group would be used, without a word.
 */
record ConfigurationLine(String name, String value) {
    private static final String OPENING = "\"'\u201C\u201E\u2018\u201A";
    private static final String CLOSING = "\"'\u201D\u201C\u2019\u2018";
    private static final Pattern SHELL = Pattern.compile("~(\\w*/.*)?|.*\\$[\\w{(].*");

    /** Tells whether the next line belongs to this one: it ends in a backslash that stands for itself. */
    static boolean goesOn(final CharSequence line) {
        int backslashes = 0;
        while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') {
            backslashes++;
        }
        return backslashes % 2 == 1 && !isComment(SavedText.strip(line.toString()));
    }

    /**
     * Null where {@code raw} sets nothing. Throws {@link IllegalArgumentException} saying what is wrong.
     *
     * @param lists names whose values have semicolons in them.
     */
    static ConfigurationLine parse(final String raw, final Set<String> lists) {
        final String line = SavedText.strip(raw);
        if (isComment(line) || line.startsWith("[")) {
            return null;
        }
        int end = 0;
        while (end < line.length() && line.charAt(end) != '=' && line.charAt(end) != ':' && !SavedText.isBlank(line.charAt(end))) {
            end++;
        }
        final String name = ConfigurationFile.lower(line.substring(0, end).replaceFirst("^--?", ""));
        if (name.isEmpty()) {
            throw new IllegalArgumentException("'" + line + "' has no name; lines are: name = value");
        }
        String rest = SavedText.strip(line.substring(end));
        if (rest.startsWith("=") || rest.startsWith(":")) {
            rest = SavedText.strip(rest.substring(1));
        }
        return new ConfigurationLine(name, value(rest, lists.contains(name)));
    }

    private static boolean isComment(final String line) {
        return line.isEmpty() || line.startsWith("#") || line.startsWith(";") || line.startsWith("!") || line.startsWith("//")
            || line.startsWith("-- ");
    }

    private static String value(final String text, final boolean isList) {
        final int quote = text.isEmpty() ? -1 : OPENING.indexOf(text.charAt(0));
        if (quote >= 0) {
            return quoted(text, CLOSING.charAt(quote), isList);
        }
        final String value = SavedText.strip(text.substring(0, commentIn(text, isList)));
        final String plain = isList || !value.endsWith(";") ? value : SavedText.strip(value.substring(0, value.length() - 1));
        checkShell(plain);
        return unescaped(plain, isList);
    }

    private static String quoted(final String text, final char closing, final boolean isList) {
        int end = 1;
        while (end < text.length() && text.charAt(end) != closing) {
            end += text.charAt(end) == '\\' ? 2 : 1;
        }
        if (end >= text.length()) {
            throw new IllegalArgumentException("the quote before " + text.substring(1) + " has no end");
        }
        final String behind = SavedText.strip(text.substring(end + 1));
        if (!isComment(behind)) {
            throw new IllegalArgumentException("'" + behind + "' stands behind the closing quote; quote the whole value, or begin a comment"
                + " with #");
        }
        final String value = text.substring(1, end);
        if (closing != '\'') {
            checkShell(value);
        }
        return unescaped(value, isList);
    }

    /** Where the value ends: at a comment, which has a blank before it. */
    private static int commentIn(final String text, final boolean isList) {
        for (int i = 0; i < text.length(); i++) {
            final char c = text.charAt(i);
            final boolean mayBegin = c == '#' || c == ';' && !isList || c == '/' && text.startsWith("// ", i);
            if (!mayBegin || i > 0 && text.charAt(i - 1) == '\\') {
                continue;
            }
            final boolean isLast = i + 1 == text.length();
            if (i == 0 || SavedText.isBlank(text.charAt(i - 1)) || isLast && c == ';') {
                if (c == ';' && text.indexOf('=', i) > 0) {
                    throw new IllegalArgumentException("'" + SavedText.strip(text.substring(i + 1)) + "' needs a line of its own");
                }
                return i;
            }
            if (!isLast && SavedText.isBlank(text.charAt(i + 1))) {
                throw new IllegalArgumentException("'" + text.substring(i) + "' may be a comment or a part of the value; put a blank before"
                    + " the comment, or quotes around the value");
            }
        }
        return text.length();
    }

    private static void checkShell(final String value) {
        if (SHELL.matcher(value).matches()) {
            throw new IllegalArgumentException("'" + value + "': no shell reads this file; write out what ~ and $ stand for, or put the"
                + " value in single quotes");
        }
    }

    /** What a backslash does to the character behind it, as in Java's property files. In a list, that before a semicolon is the list's. */
    private static String unescaped(final String text, final boolean isList) {
        if (text.indexOf('\\') < 0) {
            return text;
        }
        final StringBuilder out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            final char c = text.charAt(i);
            if (c != '\\' || i + 1 == text.length()) {
                out.append(c);
                continue;
            }
            final char next = text.charAt(++i);
            switch (next) {
                case 't' -> out.append('\t');
                case 'n' -> out.append('\n');
                case 'r' -> out.append('\r');
                case 'f' -> out.append('\f');
                case 'u' -> {
                    out.append(unicode(text, i + 1));
                    i += 4;
                }
                case ';' -> out.append(isList ? "\\;" : ";");
                default -> out.append(next);
            }
        }
        return out.toString();
    }

    private static char unicode(final String text, final int at) {
        if (at + 4 <= text.length() && text.substring(at, at + 4).matches("\\p{XDigit}{4}")) {
            return (char) Integer.parseInt(text.substring(at, at + 4), 16);
        }
        throw new IllegalArgumentException("four hexadecimal digits must follow \\u; a backslash itself is written \\\\");
    }
}
