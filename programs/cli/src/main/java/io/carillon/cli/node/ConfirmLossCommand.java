// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminClient;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code carillon confirm-loss}: the operator has seen that commits may have been lost. */
@Command(name = "confirm-loss", mixinStandardHelpOptions = true, description = {
    "Removes this node's reports of lost commits from 'carillon status'.",
    "The files of saved write sets stay. Each node keeps its own reports."},
    footer = {"", "Examples:",
        "  $ carillon confirm-loss"})
public final class ConfirmLossCommand implements Callable<Integer> {
    @Mixin
    @SuppressWarnings("NullAway.Init") // picocli's
    private NodeAddress node;

    @Override
    public Integer call() throws IOException {
        final String answer = AdminClient.ask(node.socket(StateDirectories.PACKAGED), "confirm-loss");
        System.out.println(AdminAnswer.of(answer).granted().path("said").asText());
        return 0;
    }
}
