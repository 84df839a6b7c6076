// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.database.Database;
import io.carillon.jepsen.database.Refusal;
import io.carillon.jepsen.database.SqlDatabase;
import io.carillon.jepsen.environment.Machines;
import io.carillon.jepsen.environment.Place;
import io.carillon.jepsen.environment.ShellCommands;
import io.carillon.jepsen.environment.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Servers, each with a sidecar and an endpoint that run as services. Faults leave the endpoints running, since none can hide its own
 * death.
 */
public final class EndpointCluster implements Cluster {
    /** The endpoints' option of that name. */
    public enum Writers { ONE, ALL }

    private static final String USER = "jepsen";
    private static final String SIDECAR_SOCKET = "sidecar.sock";
    private static final String STATE = "state";
    private static final int CLIENT_PORT = 3307;
    private static final int PEER_PORT = 4569;
    private static final long START_WITHIN_NS = TimeUnit.SECONDS.toNanos(180);
    /** Longer than an endpoint looks a COMMIT up and then holds a statement: who gives up earlier misses what it says. */
    private static final String OPTIONS = "sslMode=disable&allowPublicKeyRetrieval=true&connectTimeout=40000&socketTimeout=40000";

    private final Path root;
    private final ServerCluster servers;
    private final List<NodeService> sidecars = new ArrayList<>();
    private final List<NodeService> endpoints = new ArrayList<>();
    private final String password = UUID.randomUUID().toString();
    private final SqlDatabase throughEndpoints;

    private EndpointCluster(final ServerCluster servers, final Path root, final Path program, final List<String> session,
        final Writers writers) {
        this.root = root;
        this.servers = servers;
        final Machines machines = servers.machines();
        for (final Place place : machines.places()) {
            final Path directory = root.resolve(place.name());
            sidecars.add(new NodeService(machines, place, directory, program, "sidecar",
                List.of("--socket=" + directory.resolve(SIDECAR_SOCKET), "--dir=" + directory.resolve(STATE))));
            endpoints.add(new NodeService(machines, place, directory, program, "endpoint", endpointOptions(root, place, writers)));
        }
        throughEndpoints = new SqlDatabase(machines.places().stream().map(place -> place.address() + ":" + CLIENT_PORT).toList(),
            OPTIONS + "&user=" + USER + "&password=" + password, session);
    }

    /** As {@link MariaDbCluster}; {@code provider} is Carillon's. */
    public static EndpointCluster ofMariaDb(final Machines machines, final Path root, final Path provider,
        final Map<String, String> settings, final List<String> session, final Writers writers) {
        final Map<String, String> all = new HashMap<>(settings);
        all.putIfAbsent("proxy_protocol_networks", "localhost");
        return new EndpointCluster(new MariaDbCluster(machines, root, provider, place -> serverSettings(root.resolve(place.name()), all),
            session), root, program(provider), session, writers);
    }

    /** As {@link MySqlCluster}. */
    public static EndpointCluster ofMySql(final Machines machines, final Path root, final Path home, final Path distribution,
        final Map<String, String> settings, final List<String> session, final Writers writers) {
        return new EndpointCluster(new MySqlCluster(machines, root, home, distribution,
            place -> serverSettings(root.resolve(place.name()), settings), session), root, distribution.resolve("bin/carillon"), session,
            writers);
    }

    /** The command {@code carillon} that belongs to a provider, of a distribution or of the package; throws if there is none. */
    public static Path program(final Path provider) {
        final List<Path> places = Stream.of("../bin/carillon", "bin/carillon")
            .map(place -> provider.toAbsolutePath().resolveSibling(place).normalize()).toList();
        return places.stream().filter(Files::isExecutable).findFirst().orElseThrow(() -> new IllegalStateException(
            "endpoints need Carillon's provider, and there is no " + places.getFirst() + ": give --provider the libcarillon.so of a"
                + " whole distribution"));
    }

    static Map<String, String> serverSettings(final Path directory, final Map<String, String> given) {
        final Map<String, String> settings = new HashMap<>(given);
        settings.merge("wsrep_provider_options", "carillon.sidecar=unix:" + directory.resolve(SIDECAR_SOCKET),
            (theirs, ours) -> ours + ";" + theirs);
        return settings;
    }

    private static List<String> endpointOptions(final Path root, final Place place, final Writers writers) {
        final Path directory = root.resolve(place.name());
        final String peers = place.address() + ":" + PEER_PORT;
        return List.of("--listen=" + place.address() + ":" + CLIENT_PORT, "--listen-reads=off",
            "--writers=" + writers.name().toLowerCase(Locale.ROOT), "--server=" + directory.resolve("sock"),
            "--state=" + directory.resolve(STATE), "--peers=" + peers, "--advertise=" + peers,
            "--peer-cert=" + ServerSettings.certificate(root), "--peer-key=" + ServerSettings.key(root),
            "--peer-ca=" + ServerSettings.certificate(root));
    }

    @Override
    public void start() {
        ServerSettings.makeLogs(root);
        for (int node = 0; node < size(); node++) {
            ShellCommands.run("install", "--directory", "--owner=" + ServerSettings.USER, directory(node).toString());
            startSidecar(node);
        }
        servers.start();
        final String account = "'" + ServerSettings.USER + "'@localhost";
        if (servers instanceof MySqlCluster) {
            servers.database().execute(0, "", "CREATE USER " + account + " IDENTIFIED BY RANDOM PASSWORD",
                "GRANT CONNECTION_ADMIN ON *.* TO " + account);
        } else {
            servers.database().execute(0, "", "CREATE USER IF NOT EXISTS " + account + " IDENTIFIED VIA unix_socket",
                "GRANT ALL ON *.* TO " + account + " WITH GRANT OPTION");
        }
        servers.database().createAccount(USER, password);
        endpoints.forEach(NodeService::start);
        awaitEndpoints(START_WITHIN_NS);
    }

    private Path directory(final int node) {
        return root.resolve(machines().places().get(node).name());
    }

    /** Waits until it listens, as systemd does before it starts the server: that gives up after a few seconds without a sidecar. */
    private void startSidecar(final int node) {
        final NodeService sidecar = sidecars.get(node);
        final Path socket = directory(node).resolve(SIDECAR_SOCKET);
        ShellCommands.run("rm", "-f", socket.toString());
        sidecar.start();
        Waiting.until(() -> Files.exists(socket) || !sidecar.isRunning(), START_WITHIN_NS, () -> sidecar.complaint("does not listen"));
        sidecar.requireRunning();
    }

    private void awaitEndpoints(final long withinNs) {
        for (int node = 0; node < size(); node++) {
            final int awaited = node;
            Waiting.until(() -> refusal(awaited).isEmpty(), withinNs,
                () -> endpoints.get(awaited).complaint("takes no clients: " + refusal(awaited).orElse("not in time")));
        }
    }

    private Optional<String> refusal(final int node) {
        endpoints.get(node).requireRunning();
        try {
            throughEndpoints.execute(node, "", "SELECT 1");
            return Optional.empty();
        } catch (final Refusal refusal) {
            return Optional.of(String.valueOf(refusal.getMessage()));
        }
    }

    @Override
    public Database database() {
        return servers.database();
    }

    @Override
    public Optional<Database> endpoints() {
        return Optional.of(throughEndpoints);
    }

    @Override
    public Machines machines() {
        return servers.machines();
    }

    @Override
    public int size() {
        return servers.size();
    }

    @Override
    public void kill(final List<Integer> nodes, final Part part) {
        final List<NodeService> killed = part == Part.SERVER ? List.of() : nodes.stream().map(sidecars::get).toList();
        killed.forEach(NodeService::kill);
        servers.kill(nodes, part);
        killed.forEach(NodeService::awaitEnd);
    }

    @Override
    public void stop(final int node) {
        servers.stop(node);
    }

    @Override
    public void wipe(final int node) {
        throw new UnsupportedOperationException("the node's endpoint runs, and has files in its state directory");
    }

    @Override
    public void pause(final int node, final Part part) {
        servers.pause(node, part);
        if (part != Part.SERVER) {
            sidecars.get(node).signal("-STOP");
        }
    }

    @Override
    public void resume(final int node, final Part part) {
        servers.resume(node, part);
        if (part != Part.SERVER) {
            sidecars.get(node).signal("-CONT");
        }
    }

    @Override
    public void revive(final int node) {
        if (!sidecars.get(node).isRunning()) {
            startSidecar(node);
        }
        servers.revive(node);
    }

    @Override
    public NodeView look(final int node) {
        return servers.look(node);
    }

    @Override
    public List<String> crashes() {
        return Stream.concat(servers.crashes().stream(), services().flatMap(service -> service.crashes().stream())).toList();
    }

    @Override
    public long countInLogs(final String phrase) {
        return servers.countInLogs(phrase);
    }

    @Override
    public void awaitHealthy(final long withinNs) {
        services().forEach(NodeService::requireRunning);
        servers.awaitHealthy(withinNs);
        awaitEndpoints(withinNs);
    }

    private Stream<NodeService> services() {
        return Stream.concat(endpoints.stream(), sidecars.stream());
    }

    @Override
    public void close() {
        services().forEach(NodeService::kill);
        servers.close();
        services().forEach(NodeService::awaitEnd);
    }
}
