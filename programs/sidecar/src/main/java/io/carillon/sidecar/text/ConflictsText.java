// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.service.cli.Terminal;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;

/** The answer to {@code carillon conflicts} for people. */
public final class ConflictsText {
    private static final DateTimeFormatter DAY = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss").withZone(ZoneId.systemDefault());
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS").withZone(ZoneId.systemDefault());
    private static final String ROW = "  %9d  %s%n";

    private ConflictsText() {
    }

    /** With so many rows of each kind. */
    public static String of(final JsonNode status, final int rows) {
        final StringBuilder out = new StringBuilder(1024);
        out.append(String.format("%s, since %s: %d by certification (all nodes), %d aborted (this node), %d too far behind%n",
            status.path("node").asText(), DAY.format(Instant.ofEpochMilli(status.path("sinceMs").asLong())),
            status.path("certified").asLong(), status.path("forced").asLong(), status.path("behind").asLong()));
        out.append(status.path("tables").isEmpty() ? "" : "tables\n");
        for (int i = 0; i < Math.min(rows, status.path("tables").size()); i++) {
            final JsonNode table = status.path("tables").get(i);
            out.append(String.format(ROW, table.path("conflicts").asLong(), Terminal.printable(table.path("name").asText())));
        }
        out.append(status.path("keys").isEmpty() ? "" : "keys\n");
        for (int i = 0; i < Math.min(rows, status.path("keys").size()); i++) {
            final JsonNode key = status.path("keys").get(i);
            out.append(String.format(ROW, key.path("count").asLong(), row(key)));
        }
        out.append(status.path("latest").isEmpty() ? "" : "latest\n");
        final JsonNode latest = status.path("latest");
        for (int i = Math.max(0, latest.size() - rows); i < latest.size(); i++) {
            final JsonNode one = latest.get(i);
            out.append("  ").append(TIME.format(Instant.ofEpochMilli(one.path("atMs").asLong()))).append("  ").append(row(one)).append(": ")
                .append(party(one.path("loser"))).append(one.path("forced").asBoolean() ? " was aborted for " : " lost to ")
                .append(party(one.path("winner"))).append('\n');
        }
        return out.toString();
    }

    private static String row(final JsonNode key) {
        final String value = key.path("key").asText();
        final long hash = key.path("hash").asLong();
        return Terminal.printable(key.path("table").asText()
            + (!value.isEmpty() ? " " + value : hash == 0 ? "" : String.format(" key %016x", hash)));
    }

    private static String party(final JsonNode party) {
        final long seqno = party.path("seqno").asLong();
        final long connection = party.path("connection").asLong(); // not known before the client wants to commit
        return party.path("node").asText() + (connection <= 0 ? "" : " connection " + connection)
            + (seqno < 0 ? "" : " (write set " + seqno + ")");
    }
}
