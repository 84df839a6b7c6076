// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.service.cli.Terminal;
import io.carillon.sidecar.monitor.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;

/** The members in {@code carillon status}, in aligned columns. */
final class MemberTable {
    private static final List<String> HEADER = List.of("  member", "state", "vote", "lag", "clients", "address", "server", "role");
    private static final int STATE = 1;
    private static final Set<Integer> NUMBERS = Set.of(3, 4);

    private MemberTable() {
    }

    /** {@code members} are those of the overview. */
    static String of(final JsonNode members, final Terminal terminal) {
        final List<List<String>> rows = new ArrayList<>(List.of(HEADER));
        members.forEach(member -> rows.add(cells(member).stream().map(Terminal::printable).toList()));
        final StringBuilder out = new StringBuilder();
        for (int row = 0; row < rows.size(); row++) {
            final StringBuilder line = new StringBuilder();
            for (int column = 0; column < HEADER.size(); column++) {
                final String cell = rows.get(row).get(column);
                final String blanks = " ".repeat(width(rows, column) - cell.length());
                final String shown = row > 0 && column == STATE ? terminal.paint(members.get(row - 1).path("level").asText(), cell) : cell;
                line.append(NUMBERS.contains(column) ? blanks + shown : shown + blanks).append("  ");
            }
            out.append(row == 0 ? terminal.bold(line.toString().stripTrailing()) : line.toString().stripTrailing()).append('\n');
        }
        return out.toString();
    }

    private static int width(final List<List<String>> rows, final int column) {
        return rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0);
    }

    private static List<String> cells(final JsonNode member) {
        final String name = member.path("name").asText();
        final int clients = member.path("clients").asInt(-1);
        final StringJoiner role = new StringJoiner(", ");
        if (member.path("writer").asBoolean()) {
            role.add("writer");
        }
        if (member.path("draining").asBoolean()) {
            role.add("draining");
        }
        if (!member.path("replica").asText().isEmpty()) {
            role.add("replica " + member.path("replica").asText());
        }
        return List.of((member.path("self").asBoolean() ? "* " : "  ") + name, member.path("state").asText(),
            member.path("missing").asBoolean() ? "-" : "weight " + member.path("weight").asInt(), lag(member),
            clients < 0 ? "-" : Units.count(clients), orDash(member.path("address").asText()),
            orDash(member.path("server").asText()), role.toString());
    }

    private static String lag(final JsonNode member) {
        final long writeSets = member.path("lagWriteSets").asLong(-1);
        final double seconds = member.path("lagSeconds").asDouble();
        return writeSets < 0 ? "-" : Units.count(writeSets) + (seconds >= 1 ? " (" + Units.seconds(seconds) + ")" : "");
    }

    private static String orDash(final String text) {
        return text.isEmpty() ? "-" : text;
    }
}
