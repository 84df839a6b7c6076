// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cli;

import io.carillon.endpoint.admin.ControlClient;
import io.carillon.endpoint.process.EndpointOption;
import io.carillon.endpoint.process.EndpointSettings;
import io.carillon.service.cli.NodeOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Which endpoint a command asks: the options that say whose state directory has its socket. */
final class EndpointPlace {
    @Mixin
    private final NodeOptions node = new NodeOptions();

    @Option(names = "--config", paramLabel = "FILE",
        description = "The endpoint's configuration file, which may name the state directory; default: /etc/carillon/endpoint.conf.")
    private @Nullable Path config;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    /** Throws {@link IOException} that says what to do where it cannot be told which endpoint is meant. */
    ControlClient client() throws IOException {
        final Optional<Path> state = node.directory().or(() -> beforeCommand("--state")).or(() -> beforeCommand("--dir"));
        if (state.isPresent()) {
            return new ControlClient(state.get());
        }
        try {
            final Path file = config != null ? config : beforeCommand("--config").orElse(null);
            return new ControlClient(EndpointSettings.of(file, Map.<EndpointOption, String>of()).runningStateDirectory());
        } catch (final IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** {@code carillon endpoint --dir DIR drain} must not drain another endpoint than that of DIR. */
    private Optional<Path> beforeCommand(final String option) {
        return command.parent().findOption(option).stringValues().stream().findFirst().map(Path::of);
    }
}
