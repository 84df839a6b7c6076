// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.carillon.service.cli.Terminal;
import io.carillon.sidecar.monitor.Units;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.Function;

/** A node's status as text for people: how the cluster is, its problems and its members, and then the node itself. */
public final class StatusText {
    private static final int LABEL = 10;
    private static final int BAR = 30;

    private final StringBuilder out = new StringBuilder(2048);
    private final JsonNode status;
    private final JsonNode overview;
    private final Terminal terminal;

    private StatusText(final JsonNode status, final Terminal terminal) {
        this.status = status;
        this.terminal = terminal;
        overview = status.path("overview");
    }

    public static String of(final JsonNode status, final Terminal terminal) {
        final StatusText text = new StatusText(status, terminal);
        text.cluster();
        status.path("ddl").forEach(ddl -> text.out.append(DdlText.of(ddl)).append('\n'));
        text.node();
        return text.out.toString();
    }

    private void cluster() {
        out.append(terminal.paint(text(overview, "level"), terminal.bold(text(overview, "sentence")))).append("\n\n");
        overview.path("problems").forEach(this::problem);
        out.append(MemberTable.of(overview.path("members"), terminal)).append('\n');
        overview.path("transfers").forEach(this::transfer);
    }

    private void problem(final JsonNode problem) {
        final String level = text(problem, "level");
        final String label = text(problem, "code").equals("loss") ? "LOSS" : level.toUpperCase(Locale.ROOT);
        final long sinceMs = problem.path("sinceMs").asLong();
        final String since = sinceMs < 0 ? "" : " (since " + Instant.ofEpochMilli(sinceMs).truncatedTo(ChronoUnit.SECONDS) + ", for "
            + Units.seconds(Math.max(1, (overview.path("timeMs").asLong() - sinceMs) / 1e3)) + ")";
        // In one line, so that a script can search it.
        out.append(terminal.paint(level, label)).append(" ".repeat(LABEL - label.length())).append(text(problem, "text")).append(since)
            .append('\n');
        if (!text(problem, "advice").isEmpty()) {
            out.append(Terminal.wrap(" ".repeat(LABEL), LABEL, text(problem, "advice")));
        }
        if (!text(problem, "command").isEmpty()) {
            out.append(" ".repeat(LABEL + 4)).append(terminal.bold(text(problem, "command"))).append('\n');
        }
        out.append('\n');
    }

    private void transfer(final JsonNode transfer) {
        final boolean isSnapshot = text(transfer, "kind").equals("snapshot");
        final long done = Math.max(0, transfer.path("done").asLong());
        final long total = transfer.path("total").asLong();
        final long left = transfer.path("secondsLeft").asLong();
        line("transfer", text(transfer, "node") + (!isSnapshot ? " catches up from the log" : text(transfer, "donor").isEmpty()
            ? " waits for a donor" : " receives a snapshot from " + text(transfer, "donor")));
        if (total > 0) {
            final int filled = (int) (BAR * done / total);
            line("", "[" + "#".repeat(filled) + ".".repeat(BAR - filled) + "] " + 100 * done / total + " %, "
                + (isSnapshot ? Units.bytes(done) + " of about " + Units.bytes(total)
                    : Units.count(done) + " of " + Units.count(total) + " write sets")
                + (left < 0 ? ", time left unknown" : ", about " + Units.seconds(Math.max(1, left)) + " left"));
        }
        out.append('\n');
    }

    private void node() {
        line("node", text(status, "node") + "  " + text(status, "state")
            + (status.path("primary").asBoolean() ? "  primary" : "  NOT PRIMARY"));
        line("process", "sidecar " + text(status, "pid") + ", server " + text(status, "serverPid") + ", version " + text(status, "version")
            + ", heap " + Units.bytes(status.at("/memory/heap").asLong())
            + ", buffers " + Units.bytes(status.at("/memory/buffers").asLong()));
        line("group", text(status, "group") + ", view " + text(status, "view") + ", protocol " + text(status, "protocol")
            + (status.path("protocolHeldBy").isEmpty() ? ""
                : ", no newer one because of " + joined(status.path("protocolHeldBy"), JsonNode::asText)));
        final JsonNode self = overview.path("members").valueStream().filter(member -> member.path("self").asBoolean()).findAny()
            .orElse(MissingNode.getInstance());
        final long reach = self.path("logReachSeconds").asLong();
        line("log", "seqno " + Units.count(status.at("/positions/oldest").asLong()) + " to "
            + Units.count(status.at("/positions/logged").asLong()) + ", " + Units.bytes(status.at("/queues/logBytes").asLong())
            + (reach < 60 ? "" : ", at least the last " + Units.seconds(reach))
            + (self.isMissingNode() ? "" : "; " + Units.bytes(self.path("diskFreeBytes").asLong()) + " free on its disk"));
        links();
        if (!text(overview.path("scrub"), "sentence").isEmpty()) {
            line("scrub", text(overview.path("scrub"), "sentence"));
        }
        if (!text(overview.path("backup"), "sentence").isEmpty()) {
            line("backup", text(overview.path("backup"), "sentence"));
        }
        if (!text(overview.path("backup"), "detail").isEmpty()) {
            line("archive", text(overview.path("backup"), "detail"));
        }
        if (!text(overview, "page").isEmpty()) {
            line("page", text(overview, "page"));
        }
    }

    private void links() {
        final List<JsonNode> links = overview.path("links").valueStream().filter(link -> text(link, "from").equals(text(status, "node")))
            .toList();
        if (!links.isEmpty()) {
            line("links", joined(links, link -> text(link, "to")
                + (link.path("network").asInt() == 0 ? " " : " (network " + text(link, "network") + ") ")
                + (text(link, "state").equals("up") && link.path("roundTripUs").asLong() >= 0
                    ? Units.seconds(link.path("roundTripUs").asLong() / 1e6) : text(link, "state"))));
        }
    }

    private void line(final String label, final String text) {
        out.append(label).append(" ".repeat(LABEL - label.length())).append(Terminal.printable(text)).append('\n');
    }

    private static String joined(final Iterable<JsonNode> items, final Function<JsonNode, String> text) {
        final StringJoiner joined = new StringJoiner(", ");
        items.forEach(item -> joined.add(text.apply(item)));
        return joined.toString();
    }

    private static String text(final JsonNode node, final String field) {
        return Terminal.printable(node.path(field).asText());
    }
}
