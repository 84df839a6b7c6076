// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.setup;

import io.carillon.group.transport.PeerAddress;
import io.carillon.replicator.GroupUrl;
import io.carillon.service.process.ServerOptions;
import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.process.SidecarConfig;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.options.ProviderOptions;
import io.carillon.wsrep.text.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the next start of this machine's node would use.
 *
 * @param server its option files.
 * @param options the provider's options, but for those that are wrong.
 * @param named the provider's options that the operator has set.
 * @param mistakes why the others cannot be taken, each behind the name of the setting that has it.
 */
public record NodeConfiguration(ServerOptions server, ProviderOptions options, Map<String, String> named, List<String> mistakes,
    Path sidecarFile, Path endpointFile, Path stateDirectory) {
    private static final String OPTIONS = "wsrep_provider_options";
    private static final String ADDRESS = "wsrep_cluster_address";
    private static final Path SHARED = StateDirectories.PACKAGED.shared();

    /** {@code state} is null unless the operator has named the state directory. */
    public static NodeConfiguration of(final ServerOptions server, final Path sidecarFile, final Path endpointFile,
        final @Nullable Path state) {
        final ProviderOptions options = new ProviderOptions();
        final Map<String, String> named = new LinkedHashMap<>();
        final List<String> mistakes = new ArrayList<>();
        final Optional<SidecarConfig> sidecar = server.text(OPTIONS, "").matches("(?s).*carillon\\.sidecar\\s*=\\s*unix:.*")
            ? readSidecar(sidecarFile) : Optional.empty();
        final BiConsumer<String, String> take = (setting, option) -> {
            try {
                named.putAll(options.initialise(option));
            } catch (final OptionException e) {
                mistakes.add(setting + ": " + e.getMessage());
            }
        };
        // One by one, so that each mistake is found. The options in the cluster's address override the others.
        for (final String option : (sidecar.map(SidecarConfig::options).orElse("") + ";" + server.text(OPTIONS, "")).split("(?<!\\\\);")) {
            take.accept(OPTIONS, option);
        }
        optionsInAddress(server).forEach((name, value) -> take.accept(ADDRESS, name + "=" + value.replace(";", "\\;")));
        final Path directory = state != null ? state
            : sidecar.map(SidecarConfig::directory).orElseGet(() -> stateOf(options.text("carillon.dir"), dataOf(server)));
        return new NodeConfiguration(server, options, named, mistakes, sidecarFile, endpointFile, directory);
    }

    private static Map<String, String> optionsInAddress(final ServerOptions server) {
        try {
            return GroupUrl.parse(server.text(ADDRESS, "gcomm://"), PeerAddress.DEFAULT_PORT).options();
        } catch (final IllegalArgumentException unusable) {
            return Map.of(); // ServerSettingsCheck reports it
        }
    }

    /** The setting of my.cnf from which the provider's option {@code name} has its value. */
    public String settingWith(final String name) {
        return optionsInAddress(server).containsKey(name) ? ADDRESS : OPTIONS;
    }

    private static Optional<SidecarConfig> readSidecar(final Path file) {
        try {
            return Optional.of(SidecarConfig.read(file));
        } catch (final IllegalArgumentException unusable) {
            return Optional.empty(); // ConfigurationFilesCheck reports it
        }
    }

    private static Path stateOf(final String configured, final Path data) {
        final Path beside = Path.of(data + ".carillon");
        if (!configured.isEmpty() || Files.isDirectory(beside)) {
            return configured.isEmpty() ? beside : Path.of(configured);
        }
        try {
            return StateDirectories.PACKAGED.only("--dir", Path::toString, AdminSocket.NAME, "node.state");
        } catch (final IOException neverStarted) {
            return Files.isDirectory(SHARED) ? SHARED : beside;
        }
    }

    public static Path dataOf(final ServerOptions server) {
        return Path.of(server.text("datadir", Files.isDirectory(Path.of("/var/lib/mariadb")) ? "/var/lib/mariadb" : "/var/lib/mysql"));
    }

    public Path dataDirectory() {
        return dataOf(server);
    }

    public String socket() {
        return server.text("socket", Platform.OF_MACHINE.socket());
    }

    /** As whom the server runs. */
    public String user() {
        return server.text("user", "mysql");
    }

    /** Whether the server is stock MySQL with Carillon's plugin. */
    public boolean isMySql() {
        return Stream.of("early_plugin_load", "plugin_load", "plugin_load_add")
            .flatMap(name -> server.values().getOrDefault(name, List.of()).stream()).anyMatch(value -> value.contains("libcarillon_mysql"));
    }

    public boolean namesCarillon() {
        return isMySql() || server.text("wsrep_provider", "").contains("libcarillon");
    }

    /** The nodes in {@code wsrep_cluster_address}. Throws {@link IllegalArgumentException} if that is malformed. */
    public List<PeerAddress> members() {
        return !server.has(ADDRESS) ? List.of()
            : GroupUrl.parse(server.text(ADDRESS, ""), listen().port()).addresses().stream()
                .map(address -> PeerAddress.parse(address, PeerAddress.DEFAULT_PORT)).toList();
    }

    /** Where the node listens for the others. Throws {@link IllegalArgumentException} if that is malformed. */
    public PeerAddress listen() {
        final int port = named.containsKey("base_port") || !server.has("wsrep_node_address") ? (int) options.integer("base_port")
            : PeerAddress.parse(server.text("wsrep_node_address", ""), PeerAddress.DEFAULT_PORT).port();
        return options.isSet("gmcast.listen_addr") ? PeerAddress.parse(options.text("gmcast.listen_addr"), port)
            : new PeerAddress("0.0.0.0", port);
    }
}
