// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.text.ConflictsText;
import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code carillon conflicts}: what transactions fought for, and who lost. */
@Command(name = "conflicts", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Shows the tables and rows on which transactions of different nodes conflicted, and which one lost.",
    footer = {"",
        "Clients of the losers get error 1213 (deadlock), unless the server retries the",
        "statement (wsrep_retry_autocommit). All nodes record the conflicts that",
        "certification finds. A transaction can also be aborted for a write set that is",
        "being applied: only its own node records that, and the row. The sidecar keeps",
        "the last 256 conflicts, and the counts since its start.",
        "", "Examples:",
        "  $ carillon conflicts --rows 20"})
public final class ConflictsCommand implements Callable<Integer> {
    private static final int NO_ANSWER = 1;

    @Mixin
    private NodeAddress node;

    @Option(names = "--rows", paramLabel = "N", defaultValue = "10", description =
        "How many tables, keys and conflicts to show; default: ${DEFAULT-VALUE}.")
    private int rows;

    @Option(names = "--json", description = "Print one JSON document with all details.")
    private boolean json;

    private final StateDirectories usual;
    private final PrintStream out;

    /** As the command line has it. */
    ConflictsCommand() {
        this(StateDirectories.PACKAGED, System.out);
    }

    ConflictsCommand(final StateDirectories usual, final PrintStream out) {
        this.usual = usual;
        this.out = out;
    }

    @Override
    public Integer call() throws IOException {
        final AdminAnswer answer = AdminAnswer.of(AdminClient.ask(node.socket(usual), "conflicts"));
        answer.print(out, json, conflicts -> ConflictsText.of(conflicts, rows));
        return answer.refusal() == null ? 0 : NO_ANSWER;
    }
}
