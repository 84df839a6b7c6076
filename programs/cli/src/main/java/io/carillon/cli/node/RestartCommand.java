// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.admin.AdminRequests;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.process.SidecarConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code carillon restart}: a new process takes the place of a sidecar, which its server hardly notices. */
@Command(name = "restart", mixinStandardHelpOptions = true, description = {
    "Replaces a standalone sidecar with the installed version, without restarting its server. Commits there wait for half a second.",
    "If the new process cannot start, the old one continues."},
    footer = {"", "Examples:",
        "  $ carillon restart --config /etc/carillon/carillon.conf"})
public final class RestartCommand implements Callable<Integer> {
    @Mixin
    private NodeAddress node;

    @Option(names = "--config", paramLabel = "FILE", description = "The sidecar's configuration file, which names the state directory.")
    private Path config;

    @Override
    public Integer call() throws IOException {
        AdminAnswer.of("{}"); // the first reading takes long, and afterwards the new process needs the processors while clients wait
        final String answer = AdminClient.ask(socket(), AdminRequests.RESTART, AdminClient.SLOW_S);
        System.out.println(AdminAnswer.of(answer).granted().path("said").asText());
        return 0;
    }

    private Path socket() throws IOException {
        final Path configured = config == null || node.isGiven() ? null : SidecarConfig.read(config).directory();
        return configured == null ? node.socket(StateDirectories.PACKAGED) : AdminSocket.of(configured);
    }
}
