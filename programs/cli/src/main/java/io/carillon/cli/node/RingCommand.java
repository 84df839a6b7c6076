// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.text.RingText;
import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code carillon ring}: asks a running sidecar how its ring is. */
@Command(name = "ring", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Shows links, members, token and view history of a running node.",
    footer = {"",
        "Links are shown with state, round trip (smoothed and longest) and traffic.",
        "Members are shown with weight, state, lag behind this node's log and stable",
        "index (in entries), and time since their last packet. '*' is this node, 'T' has",
        "the token. The exit status is 0 if the node is in a primary view, else 1.",
        "",
        "The last 100,000 events of the protocol: 'carillon blackbox'.",
        "", "Examples:",
        "  $ carillon ring --views 3"})
public final class RingCommand implements Callable<Integer> {
    private static final int NOT_PRIMARY = 1;

    @Mixin
    private NodeAddress node;

    @Option(names = "--views", paramLabel = "N", defaultValue = "10", description =
        "How many of the last views to show, 100 at most; default: ${DEFAULT-VALUE}.")
    private int views;

    @Option(names = "--json", description = "Print one JSON document with all details.")
    private boolean json;

    private final StateDirectories usual;
    private final PrintStream out;

    /** As the command line has it. */
    RingCommand() {
        this(StateDirectories.PACKAGED, System.out);
    }

    RingCommand(final StateDirectories usual, final PrintStream out) {
        this.usual = usual;
        this.out = out;
    }

    @Override
    public Integer call() throws IOException {
        final AdminAnswer answer = AdminAnswer.of(AdminClient.ask(node.socket(usual), "ring"));
        answer.print(out, json, ring -> RingText.of(ring, views));
        return answer.document().path("primary").asBoolean() ? 0 : NOT_PRIMARY;
    }
}
