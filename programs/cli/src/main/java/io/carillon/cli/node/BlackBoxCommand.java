// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import io.carillon.group.blackbox.BlackBoxDump;
import io.carillon.group.blackbox.BlackBoxText;
import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminClient;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code carillon blackbox}: the last events of a running node, or those that a node left when it failed, as text. */
@Command(name = "blackbox", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Shows the last 100,000 protocol events of a running node, or those in a failed node's file.",
    footer = {"",
        "After a broken invariant or an internal error, a node writes its last events",
        "to blackbox-TIME.cbb in its state directory. The server's error log names the",
        "file; the node keeps the last four. For this command a running node writes",
        "blackbox.cbb there. Each line has one event: seconds before the dump, time of",
        "day in UTC, the event. Packets are summed by peer; the last few thousand are",
        "also listed one by one, indented.",
        "", "Examples:",
        "  $ carillon blackbox --last 30 --output events.txt"})
public final class BlackBoxCommand implements Callable<Integer> {
    private static final double NS = 1e9;

    @Parameters(arity = "0..1", paramLabel = "FILE", description = "A file that a node wrote; default: the events of a running node.")
    private Path file;

    @Mixin
    private NodeAddress node;

    @Option(names = "--last", paramLabel = "SECONDS", defaultValue = "1e9", description =
        "Only the events of so many last seconds; default: all.")
    private double lastS;

    @Option(names = "--output", paramLabel = "FILE", description = "Write the text to this file.")
    private Path output;

    private final StateDirectories usual;
    private final PrintStream out;

    /** As the command line has it. */
    BlackBoxCommand() {
        this(StateDirectories.PACKAGED, System.out);
    }

    BlackBoxCommand(final StateDirectories usual, final PrintStream out) {
        this.usual = usual;
        this.out = out;
    }

    @Override
    public Integer call() throws IOException {
        Path dump = file;
        if (dump == null) {
            final String answer = AdminClient.ask(node.socket(usual), "blackbox", AdminClient.SLOW_S);
            dump = Path.of(AdminAnswer.of(answer).granted().path("file").asText());
        }
        final BlackBoxDump box = BlackBoxDump.read(dump);
        if (output != null) {
            try (BufferedWriter writer = Files.newBufferedWriter(output)) {
                BlackBoxText.print(box, (long) (lastS * NS), writer);
            }
        } else {
            final Writer writer = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
            BlackBoxText.print(box, (long) (lastS * NS), writer);
            writer.flush();
        }
        return 0;
    }
}
