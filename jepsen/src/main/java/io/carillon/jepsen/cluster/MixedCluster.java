// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.database.Refusal;
import io.carillon.jepsen.environment.Machines;
import io.carillon.jepsen.environment.Place;
import io.carillon.jepsen.environment.ShellCommands;
import io.carillon.jepsen.environment.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Stock MySQL servers, of which the second half is replaced by MariaDB once the tables are there: such a group defines none. */
public final class MixedCluster extends MySqlCluster {
    /** A server that has lost its data needs a donor of its kind. */
    public static final int NODES_MIN = 4;

    private final Path distribution;
    private final Map<String, String> settings;

    /** As {@link MySqlCluster}; {@code settings} are for both kinds. */
    public MixedCluster(final Machines machines, final Path root, final Path home, final Path distribution,
        final Map<String, String> settings, final List<String> session) {
        super(machines, root, home, distribution, settings, session);
        this.distribution = distribution;
        this.settings = settings;
    }

    @Override
    public void onTablesMade() {
        final Path template = root.resolve("template-mariadb");
        MariaDbCluster.installDatabase(template, write("rights-mariadb.sql", MariaDbCluster.RIGHTS));
        final int first = size() - size() / 2;
        for (int node = first; node < size(); node++) {
            final Place place = machines().places().get(node);
            final ServerNode mariaDb = new MariaDbNode(machines(), place, root);
            replace(node, mariaDb, template, ServerSettings.text(place, machines().places(), mariaDb.directory,
                distribution.resolve("lib/libcarillon.so"), settings));
            if (node == first) {
                copyTo(node, mariaDb);
            }
            revive(node);
            awaitHealthy(START_WITHIN_NS);
        }
    }

    private void copyTo(final int node, final ServerNode target) {
        target.start("--wsrep-on=OFF");
        Waiting.until(() -> answers(node), START_WITHIN_NS, () -> target.place.name() + " does not answer:\n" + target.logTail());
        ShellCommands.run(distribution.resolve("bin/carillon-copy").toString(), client(machines().places().getFirst()),
            client(target.place));
        end(node);
    }

    private boolean answers(final int node) {
        try {
            return !database().status(node, "uptime").isEmpty();
        } catch (final Refusal e) {
            return false; // it starts
        }
    }

    private String client(final Place place) {
        return write(place.name() + ".cnf", "[client]\nuser = root\nhost = " + place.address() + "\n").toString();
    }
}
