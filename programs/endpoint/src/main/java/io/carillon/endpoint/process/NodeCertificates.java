// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import io.carillon.endpoint.process.EndpointSettings.PeerFiles;
import io.carillon.service.process.ServerOptions;
import io.carillon.setup.trust.TrustDirectory;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.options.ProviderOptions;
import io.carillon.wsrep.text.ConfigurationFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate that a node shows other nodes, by its {@code socket.ssl_*}: endpoints show it to each other unless they have their own.
 *
 * @param sidecar configuration file of a sidecar that runs by itself.
 * @param server reads the option files of the database server.
 */
record NodeCertificates(Path sidecar, OptionFiles server) {
    /** Of packaged servers. */
    static final NodeCertificates PACKAGED = new NodeCertificates(Path.of("/etc/carillon/carillon.conf"), () -> ServerOptions.read(null));

    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);
    private static final String PREFIX = "socket.ssl";
    /** {@code carillon secure} puts the option there, and leaves the operator's line of options alone. */
    private static final Pattern IN_ADDRESS = Pattern.compile("[?&](carillon\\.trust=[^&]*)");

    @FunctionalInterface
    interface OptionFiles {
        ServerOptions read() throws IOException;
    }

    /** Null where the node has none, or none can be found. */
    EndpointSettings.@Nullable PeerKeys find() {
        final ProviderOptions options = new ProviderOptions();
        try {
            if (Files.isReadable(sidecar)) {
                for (final ConfigurationFile.Setting setting : ConfigurationFile.read(sidecar, ConfigurationFile.Names.PLAIN).settings()) {
                    if (setting.name().startsWith(PREFIX) || setting.name().equals(ProviderOptions.TRUST)) {
                        options.initialise(setting.name() + '=' + setting.value().replace(";", "\\;"));
                    }
                }
            }
            // The server's line has precedence.
            final ServerOptions ofServer = server.read();
            options.initialise(ofServer.text("wsrep_provider_options", ""));
            final Matcher inAddress = IN_ADDRESS.matcher(ofServer.text("wsrep_cluster_address", ""));
            options.initialise(inAddress.find() ? inAddress.group(1) : "");
            final Optional<Path> trust = options.trust();
            if (trust.isPresent()) {
                return new EndpointSettings.PeerRoster(new TrustDirectory(trust.get()));
            }
            return options.encrypts() ? new PeerFiles(Path.of(options.text("socket.ssl_cert")), Path.of(options.text("socket.ssl_key")),
                path(options, "socket.ssl_ca"), path(options, "socket.ssl_password_file")) : null;
        } catch (final IOException | OptionException | IllegalArgumentException e) {
            LOG.info("The node's own certificate was not found: {}", e.getMessage());
            return null;
        }
    }

    private static @Nullable Path path(final ProviderOptions options, final String name) {
        return options.text(name).isEmpty() ? null : Path.of(options.text(name));
    }
}
