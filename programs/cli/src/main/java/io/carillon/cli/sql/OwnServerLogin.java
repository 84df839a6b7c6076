// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.tunnel.Tunnels;
import io.carillon.sql.LoginOptions;
import io.carillon.sql.NodeDiscovery;
import io.carillon.sql.Server;
import io.carillon.sql.ServerAddress;
import io.carillon.sql.SqlAccount;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Leads to the one server that belongs to a node, for commands that also read that node's log. */
public final class OwnServerLogin {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path adminSocket;
    private final NodeServer node;

    public OwnServerLogin(final Path stateDirectory) {
        adminSocket = AdminSocket.of(stateDirectory);
        node = new NodeServer(adminSocket);
    }

    /** Logs in as {@code carillon check} does: through the sidecar, unless an account is named or the sidecar is not admitted. */
    public Server connect(final LoginOptions login) throws IOException, StepFailure {
        final JsonNode status = node.status();
        if (login.namesAccount()) {
            return directly(login, status);
        }
        try {
            return throughSidecar(status);
        } catch (final IOException | StepFailure refused) {
            try {
                return directly(login, status);
            } catch (final StepFailure failure) {
                throw new IOException("neither the sidecar (" + refused.getMessage() + ") nor this user (" + failure.getMessage()
                    + ") can use the node's server. Name an account with --defaults-file or --user", failure);
            }
        }
    }

    /** The directory of the server's program, where its tools may be, if this user can see it. */
    public Optional<Path> programDirectory() throws IOException {
        return ProcessHandle.of(node.status().path("serverPid").asLong()).flatMap(server -> server.info().command())
            .map(program -> Path.of(program).getParent());
    }

    private Server throughSidecar(final JsonNode status) throws IOException, StepFailure {
        final Path tunnels = AdminSocket.reach(adminSocket.resolveSibling(Tunnels.NAME)).address();
        final String member = status.path("members").valueStream().filter(each -> each.path("self").asBoolean()).findFirst()
            .orElseThrow(() -> new IOException("the node is no member of a cluster now")).path("id").asText();
        return open(new ServerAddress(tunnels.toString(), 0, member), SqlAccount.ofSystemUser(Files.getOwner(tunnels).getName(), TIMEOUT),
            status);
    }

    private Server directly(final LoginOptions login, final JsonNode status) throws IOException, StepFailure {
        final List<ServerAddress> named = login.servers(List.of());
        return open((named.isEmpty() ? node.servers().addresses() : named).getFirst(), login.account(TIMEOUT), status);
    }

    private static Server open(final ServerAddress address, final SqlAccount account, final JsonNode status) throws StepFailure {
        final Server server = new Server(address, account);
        try {
            server.reset();
            if (!server.identity().equals(status.path("metrics").path("gcomm_uuid").asText())) {
                throw new StepFailure("the server at " + address + " is not that of the chosen node. Name the node's own socket in the "
                    + "option file");
            }
            if (server.isMariaDb() || !address.isTunnel()) { // the plugin for MySQL gives a sidecar's session all privileges
                NodeDiscovery.requirePrivileges(server);
            }
            return server;
        } catch (final StepFailure failure) {
            server.disconnect();
            throw failure;
        }
    }
}
