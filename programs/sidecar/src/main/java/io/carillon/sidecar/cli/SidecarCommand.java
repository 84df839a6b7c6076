// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.cli;

import io.carillon.sidecar.process.Sidecar;
import io.carillon.sidecar.process.SidecarArguments;
import io.carillon.sidecar.process.SidecarConfig;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code carillon sidecar}: as a child of the provider that started it, or by itself with a configuration file. */
@Command(name = "sidecar", description = "Runs the sidecar of one database server.", mixinStandardHelpOptions = true,
    footer = {"", "Examples:",
        "  $ carillon sidecar --config /etc/carillon/carillon.conf"})
public final class SidecarCommand implements Callable<Integer> {
    @Option(names = "--socket", paramLabel = "PATH", description = "Unix socket on which the server's provider connects.")
    private Path socket;

    @Option(names = "--dir", paramLabel = "DIR", description = "Directory of the node's state.")
    private Path directory;

    @Option(names = "--state", paramLabel = "DIR", description = "The same as --dir.")
    void state(final Path state) {
        directory = state;
    }

    @Option(names = "--parent", paramLabel = "PID", description = "Server process: end with it, or with its connection.")
    private Long parent;

    @Option(names = "--config", paramLabel = "FILE", description = "File with lines 'name = value': socket, dir, and provider options.")
    private Path config;

    @Option(names = SidecarArguments.RELIEVES, hidden = true)
    private Path relieves;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        final SidecarArguments arguments = new SidecarArguments(socket, directory, parent, config, relieves);
        final SidecarConfig settings;
        try {
            settings = arguments.settings();
        } catch (final IllegalArgumentException e) { // of the file: how the command is used is not the question
            spec.commandLine().getErr().println("carillon: " + e.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
        if (settings == null) {
            throw new ParameterException(spec.commandLine(),
                "the sidecar needs a socket and a state directory: --socket and --dir, or --config");
        }
        return new Sidecar(settings, arguments).run();
    }
}
