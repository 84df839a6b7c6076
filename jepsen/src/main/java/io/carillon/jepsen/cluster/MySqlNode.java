// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.environment.Machines;
import io.carillon.jepsen.environment.Place;
import java.nio.file.Path;
import java.util.List;

/** A stock MySQL server. Its plugin finds the position by itself, and after a snapshot the server restarts in the same process. */
final class MySqlNode extends ServerNode {
    private final Path program;

    MySqlNode(final Machines machines, final Place place, final Path root, final Path program) {
        super(machines, place, root);
        this.program = program;
    }

    @Override
    List<String> command(final boolean hasRun) {
        return List.of(program.toString(), "--defaults-file=" + directory.resolve("my.cnf"));
    }
}
