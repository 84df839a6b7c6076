// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.environment.Machines;
import io.carillon.jepsen.environment.Place;
import java.nio.file.Path;
import java.util.List;

/** A MariaDB server, which must be told its position when it starts again. */
final class MariaDbNode extends ServerNode {
    /** As the distribution's unit does before every start: asks the server how far it had come, and tells it that. */
    private static final String RECOVER_AND_START = """
        rm -f "$2"
        mariadbd --defaults-file="$1/my.cnf" --wsrep-recover --skip-networking --socket="$1/r.sock" --pid-file="$1/r.pid" \
            --log-error="$2"
        position=$(sed -n 's/.*WSREP: Recovered position: *//p' "$2" | tail -n 1)
        exec mariadbd --defaults-file="$1/my.cnf" ${position:+--wsrep-start-position="$position"}
        """;

    MariaDbNode(final Machines machines, final Place place, final Path root) {
        super(machines, place, root);
    }

    @Override
    List<String> command(final boolean hasRun) {
        final Path recovery = ServerSettings.log(directory).resolveSibling(place.name() + ".recovery");
        return hasRun ? List.of("sh", "-c", RECOVER_AND_START, "sh", directory.toString(), recovery.toString())
            : List.of("mariadbd", "--defaults-file=" + directory.resolve("my.cnf"));
    }
}
