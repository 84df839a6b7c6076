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
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Database servers that replicate by wsrep. Their kinds differ in how they are installed, configured and started. */
public abstract class ServerCluster implements Cluster {
    static final long START_WITHIN_NS = TimeUnit.SECONDS.toNanos(180);

    private static final String TEMPLATE = "template";
    /** A paused server still takes connections: whoever waits for an answer must give up. */
    private static final String OPTIONS = "user=root&sslMode=disable&connectTimeout=2000&socketTimeout=10000";

    final Path root;
    private final Machines machines;
    private final List<ServerNode> nodes;
    private final SqlDatabase database;

    /** A {@code node} at each place, with its data under {@code root}; each client's session begins with {@code session}. */
    ServerCluster(final Machines machines, final Path root, final Function<Place, ServerNode> node, final List<String> session) {
        this.machines = machines;
        this.root = root;
        nodes = new ArrayList<>(machines.places().stream().map(node).toList());
        database = new SqlDatabase(machines.places().stream().map(place -> place.address() + ":3306").toList(), OPTIONS, session);
    }

    /** Statements by which root may log in from anywhere. */
    abstract String rights();

    /** Makes the data directory that each new server gets a copy of, and runs the file {@code rights} in it. */
    abstract void initialize(Path template, Path rights);

    /** The configuration file of the server with this directory. */
    abstract String settings(Place place, Path directory);

    @Override
    public void start() {
        initialize(root.resolve(TEMPLATE), write("rights.sql", rights()));
        ServerSettings.makeCertificate(root);
        ServerSettings.makeLogs(root);
        nodes.forEach(this::install);
        nodes.get(0).start("--wsrep-new-cluster");
        await(1, START_WITHIN_NS);
        for (int node = 1; node < nodes.size(); node++) {
            nodes.get(node).start();
            await(node + 1, START_WITHIN_NS);
        }
    }

    /** Makes a file in {@link #root}. */
    final Path write(final String name, final String text) {
        try {
            return Files.writeString(Files.createDirectories(root).resolve(name), text);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops a node in order, and waits for that. */
    final void end(final int node) {
        stop(node);
        Waiting.until(() -> !nodes.get(node).isRunning(), START_WITHIN_NS, () -> complaint("does not end", List.of(node)));
    }

    /** Ends a node, and installs another server in its place. */
    final void replace(final int node, final ServerNode successor, final Path template, final String settings) {
        end(node);
        nodes.set(node, successor).wipe();
        successor.install(template, settings);
    }

    private void install(final ServerNode node) {
        node.install(root.resolve(TEMPLATE), settings(node.place, node.directory));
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
                && database.status(node, "wsrep_cluster_size").equals(Integer.toString(size))
                && database.status(node, "wsrep_ready").equals("ON");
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
        processes.forEach(ProcessExit::await);
    }

    @Override
    public void stop(final int node) {
        signal(node, Part.SERVER, "-TERM");
    }

    @Override
    public void wipe(final int node) {
        nodes.get(node).reinstall();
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
            nodes.get(node).start();
        }
    }

    @Override
    public NodeView look(final int node) {
        try {
            return new NodeView(database.status(node, "wsrep_local_state_comment"),
                Integer.parseInt(database.status(node, "wsrep_cluster_size")),
                Long.parseLong(database.status(node, "wsrep_last_committed")));
        } catch (final Refusal | NumberFormatException e) { // MySQL takes connections before it has a sidecar, and these numbers
            return NodeView.SILENT;
        }
    }

    @Override
    public List<String> crashes() {
        return nodes.stream().flatMap(node -> node.crashes().stream()).toList();
    }

    @Override
    public long countInLogs(final String phrase) {
        return nodes.stream().mapToLong(node -> node.countInLog(phrase)).sum();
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
