// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.service.cli.Terminal;
import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.monitor.Monitor;
import io.carillon.sidecar.text.StatusText;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code carillon status}: asks a running sidecar how it is. */
@Command(name = "status", mixinStandardHelpOptions = true,
    description = "Shows whether the cluster takes writes, its problems, its members, and the figures of one running node.", footer = {"",
        "The lag counts write sets that a server has not committed yet. The clients are",
        "those of endpoints. '*' marks the node that was asked. The exit status is 0 if",
        "that node is in a primary view, else 1.",
        "", "Examples:",
        "  $ carillon status --watch",
        "  $ carillon status --json --dir /var/lib/mysql.carillon"})
public final class StatusCommand implements Callable<Integer> {
    private static final int NOT_PRIMARY = 1;
    private static final long SECOND_NS = 1_000_000_000L;

    @Mixin
    private NodeAddress node;

    @Option(names = "--json", description = "Print one JSON document.")
    private boolean json;

    @Option(names = "--watch", description = "Repeat every second until interrupted.")
    private boolean watch;

    @Option(names = "--color", negatable = true, description = "Use colour; default: on a terminal, unless NO_COLOR is set.")
    private Boolean colour;

    private final StateDirectories usual;
    private final PrintStream out;
    private final PrintStream err;
    /** Waits for the next look; false ends. */
    private final BooleanSupplier pause;

    /** As the command line has it. */
    StatusCommand() {
        this(StateDirectories.PACKAGED, System.out, System.err, () -> {
            LockSupport.parkNanos(SECOND_NS);
            return !Thread.interrupted();
        });
    }

    StatusCommand(final StateDirectories usual, final PrintStream out, final PrintStream err, final BooleanSupplier pause) {
        this.usual = usual;
        this.out = out;
        this.err = err;
        this.pause = pause;
    }

    @Override
    public Integer call() throws IOException {
        if (!watch) {
            return show();
        }
        int status;
        do {
            status = showOrSayWhyNot();
        } while (!out.checkError() && pause.getAsBoolean()); // an error: nobody reads on
        return status;
    }

    /** A node that is watched may be restarted, or not be there yet. */
    private int showOrSayWhyNot() {
        try {
            return show();
        } catch (final IOException e) {
            clear();
            err.println("carillon: " + e.getMessage());
            err.flush();
            return NOT_PRIMARY;
        }
    }

    private void clear() {
        if (watch && !json) {
            out.print("\033[H\033[2J");
            out.flush();
        }
    }

    private int show() throws IOException {
        final Path socket = node.socket(usual);
        final AdminAnswer answer = AdminAnswer.of(AdminClient.ask(socket, Monitor.REQUEST));
        clear();
        answer.print(out, json, status -> StatusText.of(status, colour == null ? Terminal.detect() : new Terminal(colour)));
        return answer.document().path("primary").asBoolean() ? 0 : NOT_PRIMARY;
    }

    /** A node in a few words. */
    static String line(final Path path) throws IOException {
        final AdminAnswer answer = AdminAnswer.of(AdminClient.ask(path, "status"));
        final JsonNode status = answer.document();
        return answer.refusal() != null ? answer.refusal() : status.path("node").asText() + ", " + status.path("state").asText();
    }
}
