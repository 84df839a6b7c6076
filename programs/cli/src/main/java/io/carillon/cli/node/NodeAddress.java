// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import io.carillon.service.cli.NodeOptions;
import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Mixin;

/** Which node a command asks: the options that say where its admin socket is. */
public final class NodeAddress {
    @Mixin
    private final NodeOptions options = new NodeOptions();

    /** Whether the command line says which node it is. */
    public boolean isGiven() {
        return options.directory().isPresent();
    }

    /** The node's admin socket; without options that of the only node in the {@code usual} places. Throws if there is not one. */
    public Path socket(final StateDirectories usual) throws IOException {
        final Optional<Path> given = options.socket().or(() -> options.directory().map(AdminSocket::of));
        return given.isPresent() ? given.get() : AdminSocket.of(usual.running("--dir", NodeAddress::describe, AdminSocket.NAME));
    }

    private static String describe(final Path node) {
        try {
            return node + "  (" + StatusCommand.line(AdminSocket.of(node)) + ")";
        } catch (final IOException e) {
            return node + "  (no sidecar answers)";
        }
    }
}
