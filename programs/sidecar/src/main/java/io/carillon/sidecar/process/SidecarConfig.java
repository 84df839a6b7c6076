// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.options.ProviderOptions;
import io.carillon.wsrep.text.ConfigurationFile;
import java.nio.file.Path;

/**
 * What a sidecar is told when it starts.
 *
 * @param socket for the provider.
 * @param directory of the node's state.
 * @param options provider options that hold unless the server says otherwise, in the syntax of {@code wsrep_provider_options}.
 */
public record SidecarConfig(Path socket, Path directory, String options) {
    private static final String SOCKET = "socket";
    private static final String DIRECTORY = "dir";
    private static final String UNIX = "unix:";

    /** Throws {@link IllegalArgumentException} saying which line of the file cannot be used, and why. */
    public static SidecarConfig read(final Path path) {
        final ConfigurationFile file = ConfigurationFile.read(path, ConfigurationFile.Names.PLAIN);
        final ProviderOptions known = new ProviderOptions();
        final StringBuilder options = new StringBuilder();
        for (final ConfigurationFile.Setting setting : file.settings()) {
            if (!setting.name().equals(SOCKET) && !setting.name().equals(DIRECTORY)) {
                final String option = setting.name() + '=' + setting.value().replace(";", "\\;") + ';';
                try {
                    known.initialise(option);
                } catch (final OptionException e) {
                    throw file.bad(setting, setting.name().equals("wsrep_provider_options")
                        ? "each provider option has a line of its own here, for example: gcs.fc_limit = 100" : e.getMessage(), e);
                }
                options.append(option);
            }
        }
        final Path socket = file.path(SOCKET);
        return new SidecarConfig(socket != null && socket.toString().regionMatches(true, 0, UNIX, 0, UNIX.length())
            ? Path.of(socket.toString().substring(UNIX.length())) : socket, file.path(DIRECTORY), options.toString());
    }

    /** The same, with what was given on the command line in place of what the file says. */
    SidecarConfig with(final Path otherSocket, final Path otherDirectory) {
        return new SidecarConfig(otherSocket == null ? socket : otherSocket, otherDirectory == null ? directory : otherDirectory, options);
    }
}
