// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.database.Refusal;
import io.carillon.jepsen.database.SqlDatabase;
import io.carillon.jepsen.environment.Machines;
import io.carillon.jepsen.environment.Place;
import io.carillon.jepsen.environment.ShellCommands;
import io.carillon.jepsen.environment.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** MariaDB servers that replicate by a wsrep provider, Carillon's or another one. */
public final class MariaDbCluster implements Cluster {
    private static final String TEMPLATE = "template";
    private static final long START_WITHIN_NS = TimeUnit.SECONDS.toNanos(180);
    /** A paused server still takes connections: whoever waits for an answer must give up. */
    private static final String OPTIONS = "user=root&sslMode=disable&connectTimeout=2000&socketTimeout=10000";

    private final Machines machines;
    private final List<MariaDbNode> nodes = new ArrayList<>();
    private final SqlDatabase database;
    private final Path root;
    private final Path provider;
    private final Function<Place, Map<String, String>> settings;

    /**
     * Servers with their data under {@code root}, which must be empty.
     *
     * @param provider the .so, readable by user mysql.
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
        this.machines = machines;
        this.root = root;
        this.provider = provider;
        this.settings = settings;
        for (final Place place : machines.places()) {
            nodes.add(new MariaDbNode(machines, place, root));
        }
        database = new SqlDatabase(machines.places().stream().map(place -> place.address() + ":3306").toList(), OPTIONS, session);
    }

    @Override
    public void start() {
        final Path template = root.resolve(TEMPLATE);
        try {
            Files.createDirectories(root);
            Files.writeString(root.resolve("rights.sql"), "INSERT INTO mysql.global_priv SELECT '%', User, Priv FROM mysql.global_priv"
                + " WHERE User = 'root' AND Host = 'localhost';\n");
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        ShellCommands.run("mariadb-install-db", "--no-defaults", "--user=mysql", "--datadir=" + template, "--skip-test-db",
            "--auth-root-authentication-method=normal", "--extra-file=" + root.resolve("rights.sql"));
        ServerSettings.makeCertificate(root);
        ServerSettings.makeLogs(root);
        nodes.forEach(this::install);
        nodes.get(0).start(true);
        await(1, START_WITHIN_NS);
        for (int node = 1; node < nodes.size(); node++) {
            nodes.get(node).start(false);
            await(node + 1, START_WITHIN_NS);
        }
    }

    private void install(final MariaDbNode node) {
        node.install(root.resolve(TEMPLATE),
            ServerSettings.text(node.place, machines.places(), root.resolve(node.place.name()), provider, settings.apply(node.place)));
    }

    /** Waits until the first {@code count} nodes are synced in one group of that size. */
    private void await(final int count, final long withinNs) {
        final List<Integer> awaited = IntStream.range(0, count).boxed().toList();
        final Predicate<Integer> hasEnded = node -> !nodes.get(node).isRunning();
        Waiting.until(() -> awaited.stream().anyMatch(hasEnded) || awaited.stream().allMatch(node -> isSynced(node, count)), withinNs,
            () -> complaint("has not come back", AbsentNodes.of(awaited.stream().map(this::look).toList())));
        final List<Integer> ended = awaited.stream().filter(hasEnded).toList();
        if (!ended.isEmpty()) {
            throw new IllegalStateException(complaint("ended", ended));
        }
    }

    private String complaint(final String what, final List<Integer> blamed) {
        return blamed.stream().map(nodes::get).map(node -> node.place.name() + " " + what + "; the end of its log:\n" + node.logTail())
            .collect(Collectors.joining("\n"));
    }

    private boolean isSynced(final int node, final int size) {
        try {
            return database.status(node, "wsrep_local_state_comment").equals(NodeView.SYNCED)
                && database.status(node, "wsrep_cluster_size").equals(Integer.toString(size));
        } catch (final Refusal e) {
            return false; // it starts, or has no primary view
        }
    }

    @Override
    public SqlDatabase database() {
        return database;
    }

    @Override
    public Machines machines() {
        return machines;
    }

    @Override
    public int size() {
        return nodes.size();
    }

    @Override
    public void kill(final List<Integer> killed, final Part part) {
        final List<ProcessHandle> processes = killed.stream().flatMap(node -> nodes.get(node).processes(part).stream()).toList();
        processes.forEach(ProcessHandle::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }

    @Override
    public void stop(final int node) {
        signal(node, Part.SERVER, "-TERM");
    }

    @Override
    public void wipe(final int node) {
        nodes.get(node).wipe();
        install(nodes.get(node));
    }

    @Override
    public void pause(final int node, final Part part) {
        signal(node, part, "-STOP");
    }

    @Override
    public void resume(final int node, final Part part) {
        signal(node, part, "-CONT");
    }

    private void signal(final int node, final Part part, final String signal) {
        nodes.get(node).processes(part).forEach(process -> ShellCommands.signal(process, signal));
    }

    @Override
    public void revive(final int node) {
        if (!nodes.get(node).isRunning()) {
            nodes.get(node).start(false);
        }
    }

    @Override
    public NodeView look(final int node) {
        try {
            return new NodeView(database.status(node, "wsrep_local_state_comment"),
                Integer.parseInt(database.status(node, "wsrep_cluster_size")),
                Long.parseLong(database.status(node, "wsrep_last_committed")));
        } catch (final Refusal e) {
            return NodeView.SILENT;
        }
    }

    @Override
    public List<String> crashes() {
        return nodes.stream().flatMap(node -> node.crashes().stream()).toList();
    }

    @Override
    public void awaitHealthy(final long withinNs) {
        await(nodes.size(), withinNs);
    }

    @Override
    public void close() {
        kill(IntStream.range(0, nodes.size()).boxed().toList(), Part.NODE);
    }
}
