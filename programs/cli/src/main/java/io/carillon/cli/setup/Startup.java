// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.cli.roster.RunningMember;
import io.carillon.cli.roster.Transcript;
import io.carillon.endpoint.admin.ControlClient;
import io.carillon.endpoint.process.EndpointSettings;
import io.carillon.service.process.ServerOptions;
import io.carillon.service.process.UnixSockets;
import io.carillon.sidecar.monitor.Units;
import io.carillon.wsrep.NodeState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Starts a member's services, and waits until they work. */
final class Startup {
    /** MySQL restarts once with its snapshot. */
    private static final int RESTARTS_MAX = 2;
    private static final long WITHOUT_CLUSTER_NS = TimeUnit.SECONDS.toNanos(90);
    private static final long SAY_EVERY_NS = TimeUnit.SECONDS.toNanos(10);
    private static final String STARTING = "The service is starting.";

    private final Transcript transcript;
    private long saidNs = System.nanoTime();

    /** Is called with each status of a node that starts. If it throws, it is called again with the next status. */
    @FunctionalInterface
    interface Waiting {
        Waiting IDLE = (member, status) -> { };

        void onStatus(RunningMember member, JsonNode status) throws IOException;
    }

    /** A snapshot or a crash recovery may take any time, so only a wait that {@code lacksCluster} has a limit. */
    private record Wait(String reason, boolean lacksCluster) {
    }

    @FunctionalInterface
    private interface Look {
        Optional<Wait> take() throws IOException;
    }

    Startup(final Transcript transcript) {
        this.transcript = transcript;
    }

    void node(final InstalledServer server, final Waiting waiting) throws IOException {
        final ServerOptions options = ServerOptions.read(null);
        final String log = options.text("log_error", "");
        start(server.unit(), log.matches("|ON|stderr") ? "" : " The server's own log is " + log + ".", () -> {
            final RunningMember member = new RunningMember(InstalledServer.configurationOf(options).stateDirectory());
            final JsonNode status = member.status();
            waiting.onStatus(member, status);
            return waitOf(status).or(Startup::upgradeOfDebian);
        });
    }

    void arbitrator(final RunningMember member) throws IOException {
        start(Unit.ARBITRATOR, "", () -> waitOf(member.status()));
    }

    void endpoint() throws IOException {
        Unit.ENDPOINT.enable(transcript);
        if (Unit.ENDPOINT.state().isActive() && !UnixSockets.isListening(stateOfEndpoint().resolve(ControlClient.SOCKET))) {
            Unit.ENDPOINT.stop(transcript); // somebody has emptied the state directory, and with it removed that socket
        }
        start(Unit.ENDPOINT, "", () -> {
            final JsonNode status = new ControlClient(stateOfEndpoint()).status();
            return status.path("primary").asBoolean() ? Optional.empty()
                : Optional.of(new Wait("The endpoint reaches no node that has a majority; it calls their port 4569.", true));
        });
    }

    private static Path stateOfEndpoint() throws IOException {
        return EndpointSettings.of(null, Map.of()).stateDirectory();
    }

    private void start(final Unit unit, final String moreLogs, final Look look) throws IOException {
        unit.start(transcript);
        if (transcript.isDryRun()) {
            return;
        }
        final int restartsBefore = unit.state().restarts();
        saidNs = System.nanoTime();
        for (long hopefulNs = saidNs;; Transcript.pause()) {
            final Unit.State state = unit.state();
            final Optional<Wait> wait = take(look, state);
            if (state.isActive() && wait.isEmpty()) {
                return;
            }
            hopefulNs = wait.filter(Wait::lacksCluster).isPresent() ? hopefulNs : System.nanoTime();
            final boolean hasExited = state.isStopped() || state.restarts() > restartsBefore + RESTARTS_MAX;
            final String reason = wait.map(Wait::reason).orElse(STARTING);
            if (hasExited || System.nanoTime() - hopefulNs > WITHOUT_CLUSTER_NS) {
                throw new IOException(unit.name() + (hasExited ? " has exited." : " has not found its cluster. " + reason)
                    + " Correct the cause, and repeat the command." + moreLogs + " The journal ends with:\n" + unit.journal().indent(4));
            }
            if (System.nanoTime() - saidNs > SAY_EVERY_NS) {
                saidNs = System.nanoTime();
                // Until the limit, such a wait is usual, and the advice in its reason would mislead.
                transcript.say("    " + (wait.filter(Wait::lacksCluster).isPresent() ? "The service looks for its cluster." : reason));
            }
        }
    }

    private static Optional<Wait> take(final Look look, final Unit.State state) {
        try {
            return look.take();
        } catch (final IOException notYet) {
            return Optional.of(new Wait(state.isActive() ? "It does not answer yet: " + notYet.getMessage() : STARTING, state.isActive()));
        }
    }

    private static Optional<Wait> waitOf(final JsonNode status) {
        final String name = status.path("node").asText();
        if (!status.path("primary").asBoolean() || !status.path("obstacle").asText().isEmpty()) {
            return Optional.of(new Wait(status.at("/overview/problems/0/text").asText(name + " has no majority."), true));
        }
        final JsonNode self = RunningMember.present(status).stream().filter(member -> member.path("self").asBoolean()).findAny()
            .orElse(status);
        if (RunningMember.is(status, "Arbitrator") && self.path("weight").asInt() > 0
            || RunningMember.is(status, NodeState.SYNCED.comment())
            || RunningMember.is(status, NodeState.DONOR.comment())) {
            return Optional.empty();
        }
        return Optional.of(new Wait(status.at("/overview/transfers").valueStream().filter(one -> one.path("node").asText().equals(name))
            .findAny().map(Startup::progress).orElse(name + " is in the state " + self.path("state").asText() + "."), false));
    }

    private static String progress(final JsonNode transfer) {
        final long done = Math.max(0, transfer.path("done").asLong());
        final long total = transfer.path("total").asLong();
        if (!transfer.path("kind").asText().equals("snapshot")) {
            return "The node has applied " + Units.count(done) + " of " + Units.count(total) + " missed write sets.";
        }
        final String donor = transfer.path("donor").asText();
        return donor.isEmpty() ? "The node waits for a donor."
            : "The snapshot from " + donor + " has " + Units.bytes(done) + (total > 0 ? " of about " + Units.bytes(total) : "") + ".";
    }

    /** Debian runs mariadb-upgrade in the background after a snapshot. A snapshot that this node gives meanwhile can fail. */
    private static Optional<Wait> upgradeOfDebian() {
        return ProcessHandle.allProcesses().map(ProcessHandle::info).filter(process -> process.user().equals(Optional.of("root"))
                && process.commandLine().orElse("").matches("\\S*/bash \\S*/debian-start")).findAny()
            .map(process -> new Wait("Debian's script debian-start checks the system tables.", false));
    }
}
