// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.report;

import io.carillon.sql.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The report for an operator. */
public final class FindingsText {
    private static final Pattern CONTROL_CHARACTER = Pattern.compile("\\p{Cc}");
    private static final int MOST_LINES = 5;
    private static final int LONGEST_LINE = 200;

    private FindingsText() {
    }

    public static String of(final Findings findings) {
        final List<String> lines = new ArrayList<>();
        findings.differences.forEach(difference -> describe(difference, lines));
        if (findings.differencesOmitted > 0) {
            lines.add("... and " + count(findings.differencesOmitted, "more difference"));
        }
        findings.unchecked.forEach(unchecked -> lines.add("NOT COMPARED " + unchecked.what() + ": " + unchecked.reason()));
        findings.notes.forEach(note -> lines.add("Note: " + note));
        if (findings.firstSeqno >= 0) {
            lines.add(String.format(Locale.ROOT, "Compared %s and %s in %s on %s in %.1f s. Commits waited for at most %d ms.",
                count(findings.definitions, "definition"), count(findings.rows(), "row"), count(findings.tables(), "table"),
                findings.nodes.stream().map(Server::name).collect(Collectors.joining(", ")), findings.seconds(), findings.longestPauseMs));
        }
        lines.add(switch (findings.result()) {
            case EQUAL -> "The nodes are equal.";
            case DIFFERENT -> "The nodes differ: " + count(findings.differences.size() + findings.differencesOmitted, "difference") + ".";
            case INCOMPLETE -> "The check is incomplete. It found no difference in what it compared.";
        });
        return lines.stream().map(line -> printable(line) + "\n").collect(Collectors.joining());
    }

    /** Adds the lines that show one difference. */
    public static void describe(final Difference difference, final List<String> lines) {
        lines.add("DIFFERENT " + difference.kind() + (difference.where() == null ? " " : " of ")
            + difference.fullName() + (difference.where() == null ? "" : " WHERE " + difference.where()));
        for (final Difference.Group group : difference.groups()) {
            final String nodes = "    " + String.join(", ", group.nodes())
                + (difference.minority().containsAll(group.nodes()) ? " (minority): " : ": ");
            if (group.rows() != null) {
                lines.add(nodes + count(group.rows(), "row"));
            } else if (group.definition() == null) {
                lines.add(nodes + "missing");
            } else {
                final List<String> own = ownLines(group.definition(), difference);
                lines.add(nodes + (own.isEmpty() ? "exists" : own.getFirst()));
                own.stream().skip(1).forEach(line -> lines.add(" ".repeat(nodes.length()) + line));
            }
        }
    }

    /** The first lines of a definition that another group's definition lacks. */
    private static List<String> ownLines(final String definition, final Difference difference) {
        final List<List<String>> all = difference.groups().stream().map(Difference.Group::definition).filter(Objects::nonNull)
            .map(FindingsText::linesOf).toList();
        return linesOf(definition).stream().filter(line -> !all.stream().allMatch(other -> other.contains(line))).limit(MOST_LINES)
            .map(line -> line.length() > LONGEST_LINE ? line.substring(0, LONGEST_LINE) + "..." : line).toList();
    }

    private static List<String> linesOf(final String definition) {
        return definition.lines().map(line -> line.strip().replaceFirst(",$", "")).toList();
    }

    public static String count(final long number, final String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    /** Names come from the database's users, and must not steer the operator's terminal. */
    public static String printable(final String text) {
        return CONTROL_CHARACTER.matcher(text).replaceAll(found -> String.format("\\\\x%02x", (int) found.group().charAt(0)));
    }
}
