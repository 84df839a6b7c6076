// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminClient;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code carillon bootstrap}: the operator's word that the nodes which are here go on without the others. */
@Command(name = "bootstrap", mixinStandardHelpOptions = true, description = {
    "Makes the connected nodes a primary view while they wait for nodes that never return.",
    "Refuses while a voting member is missing: it may have transactions that no other member has.",
    "If no connected node has the log of a cluster, a cluster begins from this node's data."},
    footer = {"", "Examples:",
        "  $ carillon bootstrap"})
public final class BootstrapCommand implements Callable<Integer> {
    @Mixin
    private NodeAddress node;

    @Option(names = "--force", description = "Proceed although voting members are missing; transactions that only they have are lost.")
    private boolean force;

    @Override
    public Integer call() throws IOException {
        final String answer = AdminClient.ask(node.socket(StateDirectories.PACKAGED), force ? "bootstrap force" : "bootstrap");
        System.out.println(AdminAnswer.of(answer).granted().path("said").asText());
        return 0;
    }
}
