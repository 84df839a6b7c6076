// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.StringJoiner;

/** Status and sessions as text for people. */
public final class StatusPage {
    private static final int SECOND_MS = 1000;

    private StatusPage() {
    }

    /** Of {@link ControlClient#status}. */
    public static String status(final JsonNode status) {
        final StringBuilder out = new StringBuilder(1024);
        final StringJoiner listens = new StringJoiner(", ");
        status.path("listens").forEach(address -> listens.add(address.asText()));
        out.append("endpoint  version ").append(text(status, "version")).append(", process ").append(text(status, "pid")).append(", ")
            .append(status.path("draining").asBoolean() ? "DRAINING: takes no new clients" : "listens at " + listens).append('\n');
        out.append("node      ").append(or(text(status, "node"), status.path("primary").asBoolean() ? "none beside this endpoint"
            : "unknown: no sidecar has answered")).append("  ")
            .append(text(status, "state")).append(status.path("primary").asBoolean() ? "  primary" : "  NOT PRIMARY").append('\n');
        out.append("writer    ").append(or(text(status, "writer"), "none: writes wait")).append("\nmembers\n");
        for (final JsonNode member : status.path("members")) {
            out.append(String.format("  %-16s %-16s %5s clients  %s%s%n", text(member, "name"), text(member, "state"),
                text(member, "clients"), or(text(member, "endpoint"), "no endpoint"),
                member.path("draining").asBoolean() ? "  draining" : ""));
        }
        out.append("sessions\n");
        status.path("figures").properties().forEach(figure -> out.append(String.format("  %-20s %s%n", figure.getKey().replace('_', ' '),
            figure.getValue().asText())));
        return out.toString();
    }

    /** Of {@link ControlClient#sessions}. */
    public static String sessions(final JsonNode sessions) {
        final String line = "%10s  %-16s %-22s %-10s %-18s %8s %10s %7s %5s  %s%n";
        final StringBuilder out = new StringBuilder(1024);
        out.append(String.format(line, "id", "user", "client", "server", "state", "idle s", "statements", "replays", "moves",
            "pinned by"));
        for (final JsonNode session : sessions) {
            out.append(String.format(line, text(session, "id"), text(session, "user"), text(session, "client"), text(session, "server"),
                text(session, "state"), session.path("idleMs").asLong() / SECOND_MS, text(session, "statements"), text(session, "replays"),
                text(session, "moves"), text(session, "pinnedBy")));
        }
        return out.toString().replaceAll(" +\n", "\n");
    }

    private static String text(final JsonNode node, final String field) {
        return node.path(field).asText();
    }

    private static String or(final String text, final String otherwise) {
        return text.isEmpty() ? otherwise : text;
    }
}
