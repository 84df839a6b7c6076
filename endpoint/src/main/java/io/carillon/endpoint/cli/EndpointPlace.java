// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cli;

import io.carillon.endpoint.admin.ControlClient;
import io.carillon.endpoint.process.EndpointOption;
import io.carillon.endpoint.process.EndpointSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which endpoint a command asks: the options that say whose state directory has its socket. */
final class EndpointPlace {
    @Option(names = "--state", paramLabel = "DIR", description =
        "State directory of the node beside it; default: as the configuration file says, or that of the only node here.")
    private @Nullable Path state;

    @Option(names = "--config", paramLabel = "FILE", description = "Its configuration file; default: /etc/carillon/endpoint.conf.")
    private @Nullable Path config;

    @Option(names = "--dir", paramLabel = "DIR", description = "The same as --state, under the name that the sidecar's commands use.")
    void directory(final Path directory) {
        state = directory;
    }

    /** Throws {@link IOException} that says what to do where it cannot be told which endpoint is meant. */
    ControlClient client() throws IOException {
        if (state != null) {
            return new ControlClient(state);
        }
        try {
            return new ControlClient(EndpointSettings.of(config, Map.<EndpointOption, String>of()).runningStateDirectory());
        } catch (final IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
