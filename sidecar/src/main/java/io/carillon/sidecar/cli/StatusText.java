// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Iterator;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** A node's status as text for people. */
public final class StatusText {
    private static final Pattern LINK = Pattern.compile("^(links? |link:|no link|network |segment |refused |datagrams |multicast)");

    private StatusText() {
    }

    public static String of(final JsonNode status) {
        final StringBuilder out = new StringBuilder(1024);
        out.append("node      ").append(text(status, "node")).append("  ").append(text(status, "state"))
            .append(status.path("primary").asBoolean() ? "  primary" : "  NOT PRIMARY").append('\n');
        out.append("process   sidecar ").append(text(status, "pid")).append(", server ").append(text(status, "serverPid"))
            .append(", version ").append(text(status, "version")).append('\n');
        out.append("group     ").append(text(status, "group")).append(", view ").append(text(status, "view"))
            .append(", protocol ").append(text(status, "protocol")).append(heldBy(status.path("protocolHeldBy"))).append('\n');
        if (!status.path("missing").isEmpty()) {
            final StringJoiner missing = new StringJoiner(", ", "waits     for voting members (not connected): ", "\n");
            status.path("missing").forEach(name -> missing.add(name.asText()));
            out.append(missing);
        }
        if (!text(status, "obstacle").isEmpty()) {
            out.append("blocked   ").append(text(status, "obstacle")).append('\n');
        }
        for (final JsonNode loss : status.path("losses")) {
            out.append("LOSS      ").append(text(loss, "time")).append(' ').append(text(loss, "text")).append('\n');
        }
        if (!status.path("losses").isEmpty()) {
            out.append("          Commits may be lost. This stands until somebody runs: carillon confirm-loss\n");
        }
        out.append("members\n");
        for (final JsonNode member : status.path("members")) {
            out.append("  ").append(member.path("self").asBoolean() ? "* " : "  ")
                .append(String.format("%-16s %-8s weight %-3s %-22s %s%s%s%n", text(member, "name"), text(member, "state"),
                    text(member, "weight"),
                    text(member, "incoming"), text(member, "id"), server(member), role(status, member)));
        }
        status.path("ddl").forEach(ddl -> out.append(DdlText.of(ddl)));
        values(out, "positions", status.path("positions"));
        values(out, "queues", status.path("queues"));
        values(out, "memory", status.path("memory"));
        links(out, status.path("ring"));
        return out.toString();
    }

    /** What endpoints make of a member. */
    private static String server(final JsonNode member) {
        final String server = member.path("server").asText("");
        return server.isEmpty() ? "" : "  " + server;
    }

    private static String role(final JsonNode status, final JsonNode member) {
        final int clients = member.path("clients").asInt(-1);
        final String drains = !member.path("draining").asBoolean() ? ""
            : clients < 0 ? "  draining" : "  draining, " + clients + " clients";
        return drains + (!text(member, "name").isEmpty() && text(member, "name").equals(text(status, "writer")) ? "  writer" : "");
    }

    /** Of what a node says of its ring; the rest is for {@code carillon ring}. */
    private static void links(final StringBuilder out, final JsonNode lines) {
        out.append("links\n");
        for (final JsonNode line : lines) {
            if (LINK.matcher(line.asText()).find()) {
                out.append("  ").append(line.asText()).append('\n');
            }
        }
    }

    private static String heldBy(final JsonNode names) {
        final StringJoiner joined = new StringJoiner(", ", ", no newer one because of ", "");
        names.forEach(name -> joined.add(name.asText()));
        return names.isEmpty() ? "" : joined.toString();
    }

    private static void values(final StringBuilder out, final String title, final JsonNode values) {
        out.append(title);
        final Iterator<Map.Entry<String, JsonNode>> each = values.properties().iterator();
        while (each.hasNext()) {
            final Map.Entry<String, JsonNode> value = each.next();
            out.append("  ").append(value.getKey()).append(' ').append(value.getValue().asText());
        }
        out.append('\n');
    }

    private static String text(final JsonNode node, final String field) {
        return node.path(field).asText();
    }
}
