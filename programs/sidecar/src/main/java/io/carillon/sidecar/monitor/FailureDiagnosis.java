// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.replicator.FailedServer;
import io.carillon.sidecar.admin.NodeSample;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The problems of servers that have stopped at a write set, and the operator's choices if most servers have. */
final class FailureDiagnosis {
    private FailureDiagnosis() {
    }

    /** Tells whether these problems explain why {@code node} is out of service, so that no other problem needs to. */
    static boolean explains(final NodeSample sample, final String node) {
        return sample.failures().stream().anyMatch(failure -> failure.name().equals(node));
    }

    static List<Overview.Problem> of(final NodeSample sample) {
        return sample.failures().stream().filter(FailedServer::isChosen).findAny().map(chosen -> List.of(chosen(sample, chosen)))
            .orElseGet(() -> undecided(sample));
    }

    /** A restart now gives the commits up, so no other problem may offer it as the way to keep them. */
    private static Overview.Problem chosen(final NodeSample sample, final FailedServer chosen) {
        return new Overview.Problem(Level.ERROR, "data-chosen", chosen.name(), -1, "An operator has chosen the data of " + chosen.name()
            + ". The next start of its server gives up write set " + chosen.seqno() + " and all later commits.",
            "Restart that server, and only then start the others:", ServerCommands.of(sample, chosen.name()).restart());
    }

    private static List<Overview.Problem> undecided(final NodeSample sample) {
        final List<Overview.Problem> problems = new ArrayList<>();
        for (final FailedServer failure : sample.failures()) {
            final String name = failure.name();
            problems.add(failure.awaitsChoice()
                ? new Overview.Problem(Level.ERROR, "inconsistent", name, -1, name + " serves no clients: " + failure.reason() + ".",
                    "", "")
                : new Overview.Problem(Level.ERROR, "inconsistent", name, -1, name + " has left the cluster: " + failure.reason() + ".",
                    "Remove the cause, and restart its server, which takes a snapshot:", ServerCommands.of(sample, name).restart()));
        }
        final List<FailedServer> waiting = sample.failures().stream().filter(FailedServer::awaitsChoice).toList();
        if (!waiting.isEmpty()) {
            problems.addAll(choices(sample, waiting));
        }
        return problems;
    }

    private static List<Overview.Problem> choices(final NodeSample sample, final List<FailedServer> waiting) {
        final String names = waiting.stream().map(FailedServer::name).collect(Collectors.joining(", "));
        final FailedServer example = waiting.stream().filter(one -> one.name().equals(sample.status().node())).findAny()
            .orElse(waiting.getFirst());
        final ServerCommands commands = ServerCommands.of(sample, example.name());
        return List.of(
            new Overview.Problem(Level.ERROR, "keep-commits", "", -1, "Too few servers have write set " + example.seqno()
                + ", so choose whose data counts. Until then " + names + " will keep the present data, and go on logging.",
                "To keep all commits, make sure that a server with that write set runs. Then restart the server of " + names
                + ", one at a time; a snapshot replaces its data:", commands.restart()),
            new Overview.Problem(Level.ERROR, "keep-data", example.name(), -1, "The other choice keeps the data of " + example.name()
                + ", and gives up write set " + example.seqno() + " and all later commits.", "Stop all other servers, with their"
                + " sidecars, and all arbitrators. Run this on " + example.name() + ", restart its server, and then start the others:",
                "carillon bootstrap --force"));
    }
}
