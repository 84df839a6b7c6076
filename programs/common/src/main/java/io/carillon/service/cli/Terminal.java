// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.cli;

import java.io.Console;

/** Text for a terminal, in colour or not. */
public record Terminal(boolean hasColour) {
    /** Colour if the output is a terminal, and neither NO_COLOR nor TERM speaks against it. */
    @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null again where there is no terminal
    public static Terminal detect() {
        final Console console = System.console();
        return new Terminal(console != null && console.isTerminal() && System.getenv().getOrDefault("NO_COLOR", "").isEmpty()
            && !"dumb".equals(System.getenv("TERM")));
    }

    /** Names of nodes, tables and rows come from users, and must not steer the terminal. */
    public static String printable(final String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
    }

    /** {@code level} is that of a problem, or {@code ok}. */
    public String paint(final String level, final String text) {
        return style(switch (level) {
            case "error" -> "1;31";
            case "warning" -> "1;33";
            case "ok" -> "32";
            default -> "36";
        }, text);
    }

    public String bold(final String text) {
        return style("1", text);
    }

    private String style(final String code, final String text) {
        return hasColour ? "\033[" + code + "m" + text + "\033[0m" : text;
    }

    /** {@code text} in lines of at most 120 columns. {@code head} stands before the first line, and is {@code indent} wide. */
    public static String wrap(final String head, final int indent, final String text) {
        final StringBuilder out = new StringBuilder(head);
        int column = indent;
        for (final String word : printable(text).split(" ")) {
            if (column > indent && column + 1 + word.length() > 120) {
                out.append('\n').append(" ".repeat(indent));
                column = indent;
            }
            out.append(column > indent ? " " : "").append(word);
            column += (column > indent ? 1 : 0) + word.length();
        }
        return out.append('\n').toString();
    }
}
