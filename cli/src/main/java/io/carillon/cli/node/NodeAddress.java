// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Which node a command asks: the options that say where its admin socket is. */
final class NodeAddress {
    @Option(names = "--dir", paramLabel = "DIR",
        description = "State directory of the node (carillon.dir); default: that of the only node here, or of a node of ./quickstart.")
    private Path directory;

    @Option(names = "--state", paramLabel = "DIR", description = "The same as --dir.")
    void state(final Path state) {
        directory = state;
    }

    @Option(names = "--socket", paramLabel = "PATH", description = "The node's admin socket, if not in its state directory.")
    private Path socket;

    /** Whether the command line says which node it is. */
    boolean isGiven() {
        return socket != null || directory != null;
    }

    /** The node's admin socket; without options that of the only node in the {@code usual} places. Throws if there is not one. */
    Path socket(final StateDirectories usual) throws IOException {
        return socket != null ? socket : AdminSocket.of(directory != null ? directory : find(usual));
    }

    private static Path find(final StateDirectories usual) throws IOException {
        final Optional<Path> ofQuickstart = usual.ofQuickstart(AdminSocket.NAME);
        return ofQuickstart.isPresent() ? ofQuickstart.get() : usual.only("--dir", NodeAddress::describe, AdminSocket.NAME);
    }

    private static String describe(final Path node) {
        try {
            return node + "  (" + StatusCommand.line(AdminSocket.of(node)) + ")";
        } catch (final IOException e) {
            return node + "  (no sidecar answers)";
        }
    }
}
