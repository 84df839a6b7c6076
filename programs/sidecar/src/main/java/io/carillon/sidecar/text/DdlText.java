// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.service.cli.Terminal;
import java.util.Locale;
import java.util.StringJoiner;

/** The lines of {@code carillon status} about a long DDL statement. */
final class DdlText {
    private DdlText() {
    }

    static String of(final JsonNode ddl) {
        final StringBuilder out = new StringBuilder();
        out.append("DDL       ").append(Terminal.printable(ddl.path("statement").asText()))
            .append(" (seqno ").append(ddl.path("seqno").asLong()).append("), since ").append(ddl.path("since").asText()).append('\n');
        for (final JsonNode node : ddl.path("nodes")) {
            out.append(String.format("    %-16s %s%s\n", Terminal.printable(node.path("name").asText()), state(node), waiters(node)));
        }
        return out.toString();
    }

    private static String state(final JsonNode node) {
        final long ms = node.path("runningMs").asLong();
        final String time = String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
        final String obstacle = node.path("obstacle").asText();
        return switch (node.path("state").asText()) {
            case "passing" -> "running for " + time + ", writes to other tables pass" + (obstacle.isEmpty() ? "" : "; " + obstacle);
            case "blocking" -> "running for " + time + ", all writes wait because " + obstacle;
            case "repeating" -> "running again after a crash, for " + time;
            case "ended" -> ms < 0 ? "ended" : "ended after " + time;
            default -> "not begun";
        };
    }

    private static String waiters(final JsonNode node) {
        final StringJoiner waiters = new StringJoiner(", ", "; waiting: ", "").setEmptyValue("");
        if (node.path("connection").asLong() >= 0) {
            waiters.add("its client (connection " + node.path("connection").asLong() + ")");
        }
        final int held = node.path("heldClients").asInt();
        if (held > 0) {
            waiters.add(held + (held == 1 ? " writer" : " writers"));
        }
        if (node.path("stoppedAt").asLong() >= 0) {
            waiters.add("write set " + node.path("stoppedAt").asLong() + " and all after it");
        }
        return waiters.toString();
    }
}
