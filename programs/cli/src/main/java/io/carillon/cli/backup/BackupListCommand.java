// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.carillon.backup.feed.Branch;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.backup.repository.Inventory;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.Span;
import io.carillon.backup.repository.Timeline;
import io.carillon.backup.repository.Verification;
import io.carillon.cli.node.NodeAddress;
import io.carillon.service.cli.Terminal;
import io.carillon.sidecar.monitor.Units;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code carillon backup list}. */
@Command(name = "list", mixinStandardHelpOptions = true, description = {
    "Shows the times and seqnos that can be restored.",
    "It reads names and manifests only, while 'carillon backup verify' reads the data."},
    exitCodeListHeading = "%nExit status:%n", exitCodeList = {"0:the place was listed", "1:it cannot be reached, or no key fits"},
    footer = {"", "Examples:",
        "  $ carillon backup list",
        "  $ carillon backup list --from /mnt/backup --key-file backup.key"})
final class BackupListCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private final NodeAddress node = new NodeAddress();

    @Mixin
    private final PlaceOptions place = new PlaceOptions();

    @Option(names = "--json", description = "Prints JSON.")
    private boolean isJson;

    @Override
    public Integer call() throws IOException {
        final PrintWriter out = spec.commandLine().getOut();
        try (Repository repository = place.open(node)) {
            final Branch branch = place.branch(repository);
            final List<Timeline> timelines = branch == null ? repository.timelines() : List.of(repository.timeline(branch));
            if (!timelines.isEmpty() && timelines.stream().noneMatch(timeline -> timeline.problem().isEmpty())) {
                throw new IOException(timelines.getLast().problem());
            }
            if (isJson) {
                final ObjectNode document = JsonNodeFactory.instance.objectNode().put("place", repository.toString());
                final ArrayNode all = document.putArray("timelines");
                for (final Timeline timeline : timelines) {
                    describe(timeline, all.addObject());
                }
                out.println(document.toPrettyString());
            } else {
                out.println(timelines.isEmpty() ? repository + " has no backup." : "Backups in " + repository);
                for (final Timeline timeline : timelines) {
                    out.println();
                    print(timeline, out);
                }
            }
        }
        out.flush();
        return 0;
    }

    static void print(final Timeline timeline, final PrintWriter out) throws IOException {
        final Inventory inventory = Inventory.of(timeline);
        final List<String> lines = new ArrayList<>(inventory.lines());
        for (final BaseManifest base : inventory.bases()) {
            lines.add("base        " + base.id() + "  seqno " + base.facts().consistentSeqno() + ", " + Units.bytes(base.storedBytes())
                + ", " + base.facts().product() + " on " + base.facts().node() + ", "
                + (base.keyId().isEmpty() ? "not encrypted" : "key " + base.keyId()));
        }
        final Verification result = timeline.verification();
        lines.add("verified    " + (result == null ? "never" : (result.timeMs() == 0 ? "" : Span.time(result.timeMs()) + "  ")
            + (result.error().isEmpty() ? result.summary() : "FAILED: " + result.error())));
        out.println("Branch " + timeline.branch());
        lines.forEach(line -> out.println("  " + Terminal.printable(line)));
    }

    private static void describe(final Timeline timeline, final ObjectNode into) throws IOException {
        into.put("branch", timeline.branch().toString()).put("lastSeqno", timeline.lastSeqno());
        final Inventory inventory = Inventory.of(timeline);
        final ArrayNode spans = into.putArray("spans");
        inventory.spans().forEach(span -> spans.addObject().put("fromSeqno", span.fromSeqno()).put("toSeqno", span.toSeqno())
            .put("from", time(span.fromMs())).put("to", time(span.toMs())));
        final ArrayNode bases = into.putArray("bases");
        inventory.bases().forEach(base -> bases.addObject().put("id", base.id()).put("seqno", base.facts().seqno())
            .put("consistentSeqno", base.facts().consistentSeqno()).put("time", time(base.finishedMs())).put("node", base.facts().node())
            .put("product", base.facts().product()).put("dataBytes", base.facts().dataBytes()).put("storedBytes", base.storedBytes())
            .put("key", base.keyId()));
        inventory.problems().forEach(into.putArray("problems")::add);
        final Verification result = timeline.verification();
        if (result == null) {
            into.putNull("verification");
        } else {
            into.putObject("verification").put("time", time(result.timeMs())).put("summary", result.summary()).put("error", result.error());
        }
    }

    private static @Nullable String time(final long timeMs) {
        return timeMs == 0 ? null : Instant.ofEpochMilli(timeMs).toString();
    }
}
