// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.environment.Machines;
import io.carillon.jepsen.environment.Place;
import io.carillon.jepsen.environment.ShellCommands;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** MariaDB servers that replicate by a wsrep provider, Carillon's or another one. */
public final class MariaDbCluster extends ServerCluster {
    static final String RIGHTS =
        "INSERT INTO mysql.global_priv SELECT '%', User, Priv FROM mysql.global_priv WHERE User = 'root' AND Host = 'localhost';\n";

    private final Path provider;
    private final Function<Place, Map<String, String>> settings;

    /**
     * Servers with their data under {@code root}, which must be empty.
     *
     * @param provider the .so, readable by the servers' user.
     * @param settings of the servers, beside those that quickstart writes.
     * @param session statements that each client's session begins with.
     */
    public MariaDbCluster(final Machines machines, final Path root, final Path provider,
        final Map<String, String> settings, final List<String> session) {
        this(machines, root, provider, place -> settings, session);
    }

    /** The same with settings that differ from server to server. */
    MariaDbCluster(final Machines machines, final Path root, final Path provider,
        final Function<Place, Map<String, String>> settings, final List<String> session) {
        super(machines, root, place -> new MariaDbNode(machines, place, root), session);
        this.provider = provider;
        this.settings = settings;
    }

    @Override
    String rights() {
        return RIGHTS;
    }

    @Override
    void initialize(final Path template, final Path rights) {
        installDatabase(template, rights);
    }

    static void installDatabase(final Path template, final Path rights) {
        ShellCommands.run("mariadb-install-db", "--no-defaults", "--user=" + ServerSettings.USER, "--datadir=" + template, "--skip-test-db",
            "--auth-root-authentication-method=normal", "--tmpdir=" + template, "--extra-file=" + rights);
    }

    @Override
    String settings(final Place place, final Path directory) {
        return ServerSettings.text(place, machines().places(), directory, provider, settings.apply(place));
    }
}
