// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.admin.AdminRequests;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code carillon discard-data}: of two clusters that have met, the operator gives up the one that this node is of. */
@Command(name = "discard-data", mixinStandardHelpOptions = true, description = {
    "Replaces this node's databases with a snapshot of another cluster.",
    "Run it on each node whose data you give up; 'carillon status' shows what each side has. A server that already runs leaves its cluster,"
        + " and takes the snapshot when it is restarted."},
    footer = {"", "Examples:",
        "  $ carillon discard-data 6f1c0d52-8a3e-4b7d-9c21-5e0a7b3d9f14"})
public final class DiscardDataCommand implements Callable<Integer> {
    @Mixin
    @SuppressWarnings("NullAway.Init") // picocli's
    private NodeAddress node;

    @Parameters(arity = "0..1", paramLabel = "CLUSTER", description = "The UUID of the cluster to join; needed only if there are several.")
    private @Nullable UUID cluster;

    @Override
    public Integer call() throws IOException {
        final String request = AdminRequests.DISCARD_DATA + (cluster == null ? "" : " " + cluster);
        final String answer = AdminClient.ask(node.socket(StateDirectories.PACKAGED), request);
        System.out.println(AdminAnswer.of(answer).granted().path("said").asText());
        return 0;
    }
}
