// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.database.Database;
import io.carillon.jepsen.database.Refusal;
import io.carillon.jepsen.database.SqlDatabase;
import io.carillon.jepsen.environment.Machines;
import io.carillon.jepsen.environment.NamespaceEnvironment;
import io.carillon.jepsen.environment.Place;
import io.carillon.jepsen.environment.Waiting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * MariaDB servers with {@code carillon address} beside each. Clients connect to the writer address. A fault of a whole node hits that
 * process, too, so that only the kernel is left to remove the address.
 */
public final class AddressCluster implements Cluster {
    private static final String ADDRESS = NamespaceEnvironment.SUBNET + "100";
    private static final String OPTIONS = "user=root&sslMode=disable&connectTimeout=1000&socketTimeout=5000";
    private static final List<String> CAPABILITIES = List.of("--inh-caps=+net_admin,+net_raw", "--ambient-caps=+net_admin,+net_raw");

    private final MariaDbCluster servers;
    private final List<NodeService> services = new ArrayList<>();
    private final SqlDatabase throughAddress;
    private final AddressWatch watch;

    /** As {@link MariaDbCluster}; {@code provider} is Carillon's. */
    public AddressCluster(final Machines machines, final Path root, final Path provider, final Map<String, String> given,
        final List<String> session) {
        final Map<String, String> settings = new HashMap<>(given);
        settings.put("bind_address", "0.0.0.0");
        servers = new MariaDbCluster(machines, root, provider, settings, session);
        for (final Place place : machines.places()) {
            final Path directory = root.resolve(place.name());
            services.add(new NodeService(machines, place, directory, CAPABILITIES, EndpointCluster.program(provider), "address",
                List.of("--writer=" + ADDRESS, "--state=" + directory.resolve("data.carillon"))));
        }
        throughAddress = new SqlDatabase(List.of(ADDRESS + ":3306"), OPTIONS, session);
        watch = new AddressWatch(machines.places(), servers.database(), ADDRESS);
    }

    @Override
    public void start() {
        servers.start();
        services.forEach(NodeService::start);
        awaitAddress(ServerCluster.START_WITHIN_NS);
        watch.start();
    }

    private void awaitAddress(final long withinNs) {
        Waiting.until(this::addressAnswers, withinNs, () -> services.getFirst().complaint("runs, but no server answers at " + ADDRESS));
    }

    private boolean addressAnswers() {
        services.forEach(NodeService::requireRunning);
        try {
            throughAddress.execute(0, "", "SELECT 1");
            return true;
        } catch (final Refusal notYet) {
            return false;
        }
    }

    @Override
    public Database database() {
        return servers.database();
    }

    @Override
    public Optional<Database> endpoints() {
        return Optional.of(throughAddress);
    }

    @Override
    public Optional<AddressWatch> addressWatch() {
        return Optional.of(watch);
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
        final List<NodeService> killed = part == Part.NODE ? nodes.stream().map(services::get).toList() : List.of();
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
        servers.wipe(node);
    }

    @Override
    public void pause(final int node, final Part part) {
        if (part == Part.NODE) {
            services.get(node).signal("-STOP");
        }
        servers.pause(node, part);
    }

    @Override
    public void resume(final int node, final Part part) {
        servers.resume(node, part);
        if (part == Part.NODE) {
            services.get(node).signal("-CONT");
        }
    }

    @Override
    public void revive(final int node) {
        servers.revive(node);
        if (!services.get(node).isRunning()) {
            services.get(node).start();
        }
    }

    @Override
    public NodeView look(final int node) {
        return servers.look(node);
    }

    @Override
    public List<String> crashes() {
        return Stream.concat(servers.crashes().stream(), services.stream().flatMap(service -> service.crashes().stream())).toList();
    }

    @Override
    public long countInLogs(final String phrase) {
        return servers.countInLogs(phrase);
    }

    @Override
    public void awaitHealthy(final long withinNs) {
        servers.awaitHealthy(withinNs);
        awaitAddress(withinNs);
    }

    @Override
    public void close() {
        watch.close();
        services.forEach(NodeService::kill);
        servers.close();
        services.forEach(NodeService::awaitEnd);
    }
}
