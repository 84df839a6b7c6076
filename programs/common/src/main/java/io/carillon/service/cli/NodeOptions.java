// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.cli;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options by which a command is told its node. Without them it takes {@link io.carillon.service.process.StateDirectories#running}. */
public final class NodeOptions {
    @Option(names = "--dir", paramLabel = "DIR",
        description = "State directory of the node (carillon.dir); default: that of the only node here, or of a node of ./quickstart.")
    private @Nullable Path directory;

    @Option(names = "--state", paramLabel = "DIR", description = "The same as --dir.")
    void state(final Path state) {
        directory = state;
    }

    @Option(names = "--socket", paramLabel = "PATH", description = "The node's admin socket, in place of its state directory.")
    private @Nullable Path socket;

    /** The state directory that the command line names, by itself or by the admin socket in it. */
    public Optional<Path> directory() {
        return socket().map(path -> path.toAbsolutePath().resolveSibling("")).or(() -> Optional.ofNullable(directory));
    }

    public Optional<Path> socket() {
        return Optional.ofNullable(socket);
    }
}
