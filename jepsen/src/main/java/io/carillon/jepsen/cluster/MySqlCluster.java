// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.environment.Machines;
import io.carillon.jepsen.environment.Place;
import io.carillon.jepsen.environment.ShellCommands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Stock MySQL servers that replicate by Carillon's plugin. */
public class MySqlCluster extends ServerCluster {
    private static final String PROGRAM = "bin/mysqld";
    private static final String OWN_PLUGINS = "lib/plugin";
    private static final String PLUGINS = "plugins";

    private final Path home;
    private final Path distribution;
    private final Function<Place, Map<String, String>> settings;

    /**
     * Servers with their data under {@code root}, which must be empty.
     *
     * @param home of MySQL, with {@code bin/mysqld}.
     * @param distribution of Carillon; the servers' user must be able to read both.
     * @param settings of the servers, beside those that a node needs.
     * @param session statements that each client's session begins with.
     */
    public MySqlCluster(final Machines machines, final Path root, final Path home, final Path distribution,
        final Map<String, String> settings, final List<String> session) {
        this(machines, root, home, distribution, place -> settings, session);
    }

    /** The same with settings that differ from server to server. */
    MySqlCluster(final Machines machines, final Path root, final Path home, final Path distribution,
        final Function<Place, Map<String, String>> settings, final List<String> session) {
        super(machines, root, place -> new MySqlNode(machines, place, root, home.resolve(PROGRAM)), session);
        this.home = home;
        this.distribution = distribution;
        this.settings = settings;
    }

    /** Throws if the server or one of the two plugins is not there. */
    public static void requireFiles(final Path home, final Path distribution) {
        for (final Path file : List.of(home.resolve(PROGRAM), home.resolve(OWN_PLUGINS).resolve(ServerSettings.CLONE_PLUGIN))) {
            if (!Files.exists(file)) {
                throw new IllegalStateException("there is no " + file + ": give --mysql the directory of a whole MySQL 8");
            }
        }
        if (!Files.exists(plugin(distribution))) {
            throw new IllegalStateException("there is no " + plugin(distribution) + ": --mysql needs a whole distribution of Carillon");
        }
    }

    private static Path plugin(final Path distribution) {
        return distribution.resolve("lib").resolve(ServerSettings.MYSQL_PLUGIN);
    }

    /** A server loads plugins from one directory, and MySQL's own stays as it is. */
    @Override
    public void start() {
        final String plugins = root.resolve(PLUGINS).toString();
        ShellCommands.run("cp", "--recursive", "--symbolic-link", home.resolve(OWN_PLUGINS) + "/.", plugins);
        ShellCommands.run("ln", "--symbolic", "--force", plugin(distribution).toString(), plugins);
        super.start();
    }

    @Override
    String rights() {
        return "CREATE USER root@'%';\nGRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;\n";
    }

    /** What runs meanwhile gets no GTID; a server with GTIDs of its own could not join. */
    @Override
    void initialize(final Path template, final Path rights) {
        ShellCommands.run(home.resolve(PROGRAM).toString(), "--no-defaults", "--initialize-insecure", "--user=" + ServerSettings.USER,
            "--datadir=" + template, "--init-file=" + rights);
        ShellCommands.run("rm", template.resolve("auto.cnf").toString()); // each server makes a uuid of its own
    }

    @Override
    String settings(final Place place, final Path directory) {
        return ServerSettings.mySqlText(place, machines().places(), directory, root.resolve(PLUGINS), settings.apply(place));
    }
}
