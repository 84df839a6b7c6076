// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.monitor.Monitor;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code carillon drain}: endpoints move a server's clients to others, and this waits until they have. */
@Command(name = "drain", mixinStandardHelpOptions = true, description = {
    "Has endpoints move the clients of a server to other servers, and waits until it has none. Run it on any node.",
    "The node stays drained until --off, or until it leaves the group: when its server restarts, it has clients again."},
    footer = {"", "Examples:",
        "  $ carillon drain n3",
        "  $ carillon drain --off n3"})
public final class DrainCommand implements Callable<Integer> {
    private static final int TIMED_OUT = 1;
    private static final long LOOK_NS = 200_000_000L;
    private static final long SECOND_NS = 1_000_000_000L;

    @Mixin
    @SuppressWarnings("NullAway.Init") // picocli's
    private NodeAddress node;

    @SuppressWarnings("NullAway.Init")
    @Parameters(paramLabel = "NODE", description = "Name of the node (wsrep_node_name), or its id.")
    private String name;

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "60",
        description = "How long to wait for clients in a transaction; default: ${DEFAULT-VALUE}.")
    private long timeoutS;

    @Option(names = "--wait-until-spare", paramLabel = "SECONDS", defaultValue = "0",
        description = "Then wait so long at most until the cluster takes writes without this node, or all other nodes drain, too.")
    private long spareWaitS;

    @Option(names = "--off", description = "Let the server have clients again.")
    private boolean off;

    private final PrintStream out;
    private final LongConsumer pause;

    /** As the command line has it. */
    DrainCommand() {
        this(System.out, LockSupport::parkNanos);
    }

    /** {@code pause} waits for so many nanoseconds. */
    DrainCommand(final PrintStream out, final LongConsumer pause) {
        this.out = out;
        this.pause = pause;
    }

    @Override
    public Integer call() throws IOException {
        final Path socket = node.socket(StateDirectories.PACKAGED);
        final JsonNode drained = ask(socket, (off ? "drain off " : "drain on ") + name);
        if (off) {
            out.println(drained.path("said").asText());
            return 0;
        }
        final String id = drained.path("id").asText();
        final boolean isDrained = awaitNoClients(socket, id);
        final boolean isSpare = spareWaitS <= 0 || awaitSpare(socket, id);
        return isDrained && isSpare ? 0 : TIMED_OUT;
    }

    private boolean awaitNoClients(final Path socket, final String id) throws IOException {
        for (long leftNs = timeoutS * SECOND_NS;; leftNs -= LOOK_NS) {
            final int clients = clients(ask(socket, "status"), id);
            if (clients == 0) {
                out.println("No client of an endpoint is connected to " + name + ".");
                return true;
            }
            if (leftNs <= 0) {
                out.println(clients < 0 ? name + " is drained, but has not said how many clients it has."
                    : clients + " clients of endpoints are still connected to " + name + ", which stays drained.");
                return false;
            }
            pause.accept(Math.min(leftNs, LOOK_NS));
        }
    }

    private boolean awaitSpare(final Path socket, final String id) throws IOException {
        String said = "";
        for (long waitedS = 0;; waitedS++) {
            final Optional<String> need = SpareRule.whyNeeded(ask(socket, Monitor.REQUEST), id);
            if (need.isEmpty()) {
                out.println(name + " may stop.");
                return true;
            }
            if (waitedS >= spareWaitS) {
                out.println("The cluster still cannot spare " + name + ": " + need.get() + ".");
                return false;
            }
            if (!said.equals(need.get())) {
                said = need.get();
                out.println("The cluster cannot spare " + name + ": " + said + ". Waiting up to " + (spareWaitS - waitedS)
                    + " s for another node.");
            }
            pause.accept(SECOND_NS);
        }
    }

    private static JsonNode ask(final Path socket, final String request) throws IOException {
        return AdminAnswer.of(AdminClient.ask(socket, request)).granted();
    }

    /** Clients of the member {@code id}; none of one that has left; -1: it has not said. */
    private static int clients(final JsonNode status, final String id) {
        for (final JsonNode member : status.path("members")) {
            if (member.path("id").asText().equals(id)) {
                return member.path("clients").asInt(-1);
            }
        }
        return 0;
    }
}
