// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.endpoint.admin.ControlClient;
import io.carillon.endpoint.admin.StatusPage;
import io.carillon.wsrep.options.DurationText;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that ask a running endpoint. */
final class AskCommands {
    private static final int NOT_SO = 1;

    private AskCommands() {
    }

    /** Prints an answer as it came, or as {@code format} has it. */
    private static void print(final CommandSpec spec, final boolean json, final JsonNode answer, final Function<JsonNode, String> format) {
        spec.commandLine().getOut().print(json ? answer + "\n" : format.apply(answer));
        spec.commandLine().getOut().flush();
    }

    /** {@code carillon endpoint status}. */
    @Command(name = "status", mixinStandardHelpOptions = true, description =
        "Shows where it listens, servers, and what its sessions count. Exits with 0 if its node is in a primary view, else with 1.",
        footer = {"", "Examples:",
            "  $ carillon endpoint status"})
    static final class Status implements Callable<Integer> {
        @Mixin
        private final EndpointPlace place = new EndpointPlace();

        @Option(names = "--json", description = "Print one JSON document.")
        private boolean json;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException {
            final JsonNode status = place.client().status();
            print(spec, json, status, StatusPage::status);
            return status.path("primary").asBoolean() ? 0 : NOT_SO;
        }
    }

    /** {@code carillon endpoint sessions}. */
    @Command(name = "sessions", mixinStandardHelpOptions = true, description =
        "Lists clients, their servers, and what keeps a client from changing its server.",
        footer = {"", "Examples:",
            "  $ carillon endpoint sessions --json"})
    static final class Sessions implements Callable<Integer> {
        @Mixin
        private final EndpointPlace place = new EndpointPlace();

        @Option(names = "--json", description = "Print one JSON document.")
        private boolean json;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException {
            print(spec, json, place.client().sessions(), StatusPage::sessions);
            return 0;
        }
    }

    /** {@code carillon endpoint drain}. */
    @Command(name = "drain", mixinStandardHelpOptions = true, description = {
        "Takes no new clients, closes each session after its transaction, and waits until none is left.",
        "Exits with 0 if none is, else with 1. A restart of the endpoint takes clients again."},
        footer = {"", "Examples:",
            "  $ carillon endpoint drain --timeout 2m"})
    static final class Drain implements Callable<Integer> {
        private static final long LOOK_NS = 50_000_000;

        @Mixin
        private final EndpointPlace place = new EndpointPlace();

        @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "60s", description =
            "How long to wait; default: ${DEFAULT-VALUE}.")
        private String timeout;

        @Option(names = "--json", description = "Print one JSON document.")
        private boolean json;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException {
            final long endNs = System.nanoTime() + patienceNs();
            final ControlClient client = place.client();
            client.drain();
            JsonNode sessions = client.sessions();
            while (!sessions.isEmpty() && System.nanoTime() - endNs < 0 && !Thread.interrupted()) {
                LockSupport.parkNanos(LOOK_NS);
                sessions = client.sessions();
            }
            print(spec, json, sessions, left -> left.isEmpty() ? "No client is left\n"
                : "Still connected: " + left.size() + "\n" + StatusPage.sessions(left));
            return sessions.isEmpty() ? 0 : NOT_SO;
        }

        private long patienceNs() {
            try {
                return DurationText.nanoseconds(timeout);
            } catch (final IllegalArgumentException e) {
                throw new ParameterException(spec.commandLine(), "--timeout " + timeout + ": expected " + e.getMessage(), e);
            }
        }
    }

    /** {@code carillon endpoint kill}. */
    @Command(name = "kill", mixinStandardHelpOptions = true, description = "Ends a client's session.",
        footer = {"", "Examples:",
            "  $ carillon endpoint kill 17"})
    static final class Kill implements Callable<Integer> {
        @Mixin
        private final EndpointPlace place = new EndpointPlace();

        @Parameters(paramLabel = "ID", description = "Its connection id, as 'carillon endpoint sessions' shows it.")
        private String id;

        @Option(names = "--json", description = "Print one JSON document.")
        private boolean json;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException {
            print(spec, json, place.client().kill(id), answer -> answer.path("said").asText() + "\n");
            return 0;
        }
    }
}
