// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import io.carillon.group.transport.PeerAddress;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.options.ProviderOptions;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that {@code init} and {@code join} share. */
final class NewMemberOptions {
    @Option(names = "--name", paramLabel = "NAME", description = "The member's name; default: the host name.")
    private @Nullable String name;

    @Option(names = "--options", paramLabel = "TEXT", defaultValue = "",
        description = "More provider options, such as 'gmcast.segment=2; base_port=5567'.")
    private String options;

    String options() throws IOException {
        parsed(options);
        return options.strip();
    }

    int port() throws IOException {
        return Integer.parseInt(parsed(options).getOrDefault("base_port", Integer.toString(PeerAddress.DEFAULT_PORT)));
    }

    Optional<String> name() {
        return Optional.ofNullable(name);
    }

    static Map<String, String> parsed(final String text) throws IOException {
        try {
            return new ProviderOptions().initialise(text);
        } catch (final OptionException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
