// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.cli;

import io.carillon.sidecar.address.AddressProcess;
import io.carillon.sidecar.address.AddressSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code carillon address}: holds the moving addresses that the group assigns to this machine's node. */
@Command(name = "address", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Puts a writer address and reader addresses on this machine while the cluster assigns them to its node.",
    "Run it beside every node, with the same addresses. It needs CAP_NET_ADMIN and CAP_NET_RAW."},
    footer = {"", "Examples:",
        "  $ carillon address --writer 192.0.2.10 --readers 192.0.2.11,192.0.2.12"})
public final class AddressCommand implements Callable<Integer> {
    @Option(names = "--config", paramLabel = "FILE", description =
        "Lines 'option = value' of the options below; default: /etc/carillon/address.conf, if that is there.")
    private @Nullable Path config;

    @Option(names = "--writer", paramLabel = "LIST", description = "The address that follows the writer, or one for each IP version.")
    private @Nullable String writer;

    @Option(names = "--readers", paramLabel = "LIST", description = "Addresses that are spread over the other nodes.")
    private @Nullable String readers;

    @Option(names = "--interface", paramLabel = "NAME", description = "Default: the interface that has the address's subnet.")
    private @Nullable String device;

    @Option(names = {"--state", "--dir"}, paramLabel = "DIR", description =
        "State directory of the node (carillon.dir); default: that of the only node here.")
    private @Nullable String state;

    @Override
    public Integer call() throws IOException {
        final Map<String, String> given = new HashMap<>();
        Optional.ofNullable(writer).ifPresent(value -> given.put("writer", value));
        Optional.ofNullable(readers).ifPresent(value -> given.put("readers", value));
        Optional.ofNullable(device).ifPresent(value -> given.put("interface", value));
        Optional.ofNullable(state).ifPresent(value -> given.put("state", value));
        final AddressSettings settings;
        try {
            settings = AddressSettings.of(config, given);
        } catch (final IllegalArgumentException e) {
            System.err.println("carillon: " + e.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
        new AddressProcess(settings).run();
        return 0;
    }
}
