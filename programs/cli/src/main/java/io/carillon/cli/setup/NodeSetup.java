// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import io.carillon.cli.roster.RunningMember;
import io.carillon.cli.roster.Transcript;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.endpoint.process.EndpointSettings;
import io.carillon.group.transport.PeerAddress;
import io.carillon.service.process.ListenAddress;
import io.carillon.service.process.ServerOptions;
import io.carillon.setup.recipe.Product;
import io.carillon.setup.recipe.Recipe;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.Rosters;
import io.carillon.sidecar.state.DiscardFile;
import io.carillon.wsrep.options.ProviderOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What {@code init} and {@code join} do alike to make a plain server a node. */
final class NodeSetup {
    private static final String HEADER = """
        # Written by 'carillon init' or 'carillon join', which never change this file again. You may change it.
        # All provider options belong into the one line below, since a second wsrep_provider_options would hide this one.
        # The node finds the members that join later without a change of wsrep_cluster_address.
        """;

    private final ThisMachine machine;
    private final InstalledServer server;
    private final NodeConfiguration before;
    private final Path file;
    private final boolean isConfigured;

    /** Throws if the server is a node that these commands have not set up. */
    NodeSetup(final ThisMachine machine) throws IOException {
        this.machine = machine;
        server = InstalledServer.find();
        before = InstalledServer.configuration();
        file = server.optionDirectory().resolve("zz-carillon.cnf"); // the server reads its files in the order of their names
        isConfigured = hasWrittenFile() || before.options().text(ProviderOptions.TRUST).equals(machine.trust().path().toString());
        if (!isConfigured) {
            requirePlainServer();
        }
    }

    private boolean hasWrittenFile() throws IOException {
        return Files.exists(file) && ServerOptions.read(file).text(Recipe.PROVIDER_OPTIONS, "").contains(ProviderOptions.TRUST);
    }

    private void requirePlainServer() throws IOException {
        if (before.namesCarillon()) {
            throw new IOException("this server is configured as a node already. To encrypt its cluster, run 'carillon secure'");
        }
        if (!before.server().text("wsrep_provider", "none").matches("(?i)none|")) {
            throw new IOException("this server has the wsrep_provider " + before.server().text("wsrep_provider", "") + ". migrate.md shows"
                + " how a Galera cluster moves. If the server is no node of one, remove that setting");
        }
        if (Files.exists(file)) {
            throw new IOException(file + " exists, and this command has not written it. Give that file another name");
        }
    }

    InstalledServer server() {
        return server;
    }

    /** What the option files said when the command began. */
    NodeConfiguration before() {
        return before;
    }

    boolean isConfigured() {
        return isConfigured;
    }

    RosterEntry.Builder identify(final NewMemberOptions typed, final Optional<Place> cluster) throws IOException {
        return machine.identify(typed.name(), before.server(), isConfigured ? before.listen().port() : typed.port(), cluster)
            .addAllServerAuthorities(server.ownAuthorities(before.server()));
    }

    /** The ports at which the other nodes will call, and at which nothing listens yet. */
    List<Integer> newPorts(final Place own) {
        final ListenAddress peers = EndpointSettings.of(null, Map.of()).peers();
        final String snapshots = before.server().text("wsrep_sst_receive_address", "");
        return isConfigured ? List.of() : Stream.concat(Stream.of(own.getPort(), PeerAddress.parse(snapshots, HeldPorts.SNAPSHOTS).port()),
            Stream.ofNullable(peers).map(ListenAddress::port)).toList();
    }

    /** MySQL's clone uses the port for SQL. */
    void explainFirewall(final Place own) {
        new Summary(machine).firewall(Stream.concat(newPorts(own).stream(),
            server.product() == Product.MYSQL ? Stream.of(sqlPort()) : Stream.empty()).toList());
    }

    private int sqlPort() {
        return Integer.parseInt(before.server().text("port", "3306"));
    }

    /** A repeated command must not pretend to have taken other options. */
    void requireUnchanged(final String options) throws IOException {
        for (final Map.Entry<String, String> option : NewMemberOptions.parsed(options).entrySet()) {
            if (!before.options().text(option.getKey()).equals(option.getValue())) {
                throw new IOException("this node is set up already, without " + option.getKey() + "=" + option.getValue()
                    + ". To change an option, edit " + file + " on each node, as operate.md describes");
            }
        }
    }

    /** The cluster's {@code shared} options yield to those in the server's files, and these to the {@code typed} ones. */
    Recipe recipe(final String cluster, final RosterEntry self, final List<Place> others, final UnaryOperator<Recipe> shared,
        final String typed) throws IOException {
        final ServerOptions options = before.server();
        final Place own = self.getPlace();
        final Recipe recipe = shared.apply(new Recipe(server.product()).replication(Recipe.PACKAGED_PROVIDER, ThisMachine.USER)
            .node(cluster, Stream.concat(others.stream(), Stream.of(own)).distinct().map(Rosters::text).collect(Collectors.joining(",")),
                self.getName(), Rosters.text(own))
            .trust(machine.trust().path(), InstalledServer.hasOwnCertificate(options)));
        if (options.text("bind_address", "").matches("localhost|127\\.[0-9.]+|::1")) {
            recipe.set("bind_address", OwnAddress.isIpv6(own) ? "*" : "0.0.0.0");
        }
        if (OwnAddress.isIpv6(own)) {
            recipe.option("gmcast.listen_addr", "tcp://[::]:" + own.getPort());
        }
        // The operator's own values of these settings are right, too.
        Stream.of("wsrep_slave_threads", "wsrep_sst_auth").filter(options::has).forEach(recipe::unset);
        Map.of("early_plugin_load", ";", "proxy_protocol_networks", ",").forEach((list, separator) -> {
            if (!options.text(list, "").isEmpty() && recipe.settings().containsKey(list)) {
                recipe.set(list, options.text(list, "") + separator + recipe.settings().get(list));
            }
        });
        return recipe.options(options.text(Recipe.PROVIDER_OPTIONS, "")).options(typed);
    }

    /** Stops the server, and writes its settings. Clients can change the data until then, so {@code whileStopped} has the last word. */
    void configure(final Recipe recipe, final Transcript.Action whileStopped) throws IOException {
        final Path socket = before.dataDirectory().resolve(before.socket());
        if (!EndpointSettings.of(null, Map.of()).server().equals(socket)) {
            machine.configure(EndpointSettings.USUAL_FILE, Map.of("server", socket.toString()));
        }
        final String state = NewMemberOptions.parsed(recipe.settings().getOrDefault(Recipe.PROVIDER_OPTIONS, "")).get("carillon.dir");
        if (state != null) {
            machine.configure(EndpointSettings.USUAL_FILE, Map.of("state", state));
        }
        final boolean wasRunning = !server.unit().state().isStopped();
        server.unit().stop(machine.transcript());
        try {
            whileStopped.run();
            machine.writeOptionFile(file, HEADER + "\n" + recipe.file().text());
        } catch (final IOException e) {
            if (!machine.transcript().isDryRun()) {
                Files.deleteIfExists(DiscardFile.in(before.dataDirectory()));
            }
            if (wasRunning) {
                server.unit().start(machine.transcript());
            }
            throw e;
        }
    }

    /** Returns when the server is a synced node. */
    void startServer(final Startup.Waiting whileWaiting) throws IOException {
        final Transcript transcript = machine.transcript();
        if (machine.needsRestart()) {
            if (hasWrittenFile()) {
                InstalledServer.requireInForce(file);
            }
            if (isConfigured) {
                server.unit().stop(transcript);
            }
            Unit.SIDECAR.restartIfRunning(transcript);
            Unit.ENDPOINT.stop(transcript);
            machine.restarted();
        }
        server.unit().enable(transcript);
        new Startup(transcript).node(server, whileWaiting);
    }

    /** Starts the endpoint, and says how to connect. */
    void finish() throws IOException {
        new Startup(machine.transcript()).endpoint();
        if (!machine.transcript().isDryRun()) {
            new Summary(machine).ofRunning(new RunningMember(InstalledServer.configuration().stateDirectory()));
        }
    }
}
