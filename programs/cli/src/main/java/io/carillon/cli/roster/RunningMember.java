// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.roster;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.cli.node.AdminAnswer;
import io.carillon.service.process.UnixSockets;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.monitor.Monitor;
import io.carillon.wsrep.NodeState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The sidecar or arbitrator of this machine, as its admin socket shows it. */
public record RunningMember(Path stateDirectory) {
    private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(60);

    public JsonNode ask(final String request) throws IOException {
        return AdminAnswer.of(AdminClient.ask(AdminSocket.of(stateDirectory), request, AdminClient.SLOW_S)).granted();
    }

    /** The document of {@code carillon status --json}. */
    public JsonNode status() throws IOException {
        return ask(Monitor.REQUEST);
    }

    public boolean isRunning() {
        return UnixSockets.isListening(AdminSocket.of(stateDirectory));
    }

    /** The members of the view that answer. */
    public static List<JsonNode> present(final JsonNode status) {
        return status.at("/overview/members").valueStream()
            .filter(member -> !member.path("missing").asBoolean() && !is(member, "No answer")).toList();
    }

    public static boolean is(final JsonNode member, final String state) {
        return member.path("state").asText().equals(state);
    }

    /** Why the cluster would take no writes after {@code name} has left in order, and has so given its vote back. */
    public static Optional<String> whyNeeded(final JsonNode status, final String name) {
        final List<JsonNode> staying = present(status).stream().filter(member -> !member.path("name").asText().equals(name)).toList();
        final int minVoters = staying.stream().mapToInt(member -> member.at("/settings/carillon.min_voters").asInt(1)).max().orElse(1);
        if (staying.stream().noneMatch(member -> is(member, NodeState.SYNCED.comment()) && !member.path("draining").asBoolean())) {
            return Optional.of("no other server is synced and takes clients");
        }
        return staying.stream().filter(member -> member.path("weight").asInt() > 0).count() >= minVoters ? Optional.empty()
            : Optional.of("fewer members would vote than carillon.min_voters=" + minVoters + " demands");
    }

    /** Throws if a restart of this member would stop the cluster, unless this member is all of it. */
    public void requireSpare() throws IOException {
        if (isRunning()) {
            final JsonNode status = status();
            final Optional<String> need = whyNeeded(status, status.path("node").asText());
            if (need.isPresent() && status.path("primary").asBoolean() && status.at("/overview/members").size() > 1) {
                throw new IOException("this member must restart, and the cluster cannot spare it now: " + need.get()
                    + ". Repeat the command when 'carillon status' shows all members");
            }
        }
    }

    /** Returns when endpoints have moved their clients away from that node, or after a minute. */
    public void drain(final String name, final Transcript transcript) throws IOException {
        final String id = ask("drain on " + name).path("id").asText();
        final long endNs = System.nanoTime() + DRAIN_NS;
        while (ask("status").path("members").valueStream()
            .anyMatch(member -> member.path("id").asText().equals(id) && member.path("clients").asInt(-1) != 0)) {
            if (System.nanoTime() - endNs > 0) {
                transcript.note("Some clients could not be moved within a minute, and lose their connections to " + name + ".");
                return;
            }
            Transcript.pause();
        }
    }
}
