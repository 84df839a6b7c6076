// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.sql;

import io.carillon.cli.node.NodeAddress;
import io.carillon.service.process.Quickstart;
import io.carillon.service.process.ServerOptions;
import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.tunnel.Tunnels;
import io.carillon.sql.ChosenServers;
import io.carillon.sql.LoginOptions;
import io.carillon.sql.NodeDiscovery;
import io.carillon.sql.Nodes;
import io.carillon.sql.ServerAddress;
import io.carillon.sql.SqlAccount;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** Which cluster a command works on by SQL, and as whom. */
final class ClusterOptions {
    @Mixin
    private final NodeAddress node = new NodeAddress();

    @Mixin
    private final LoginOptions login = new LoginOptions();

    /** Logs in at a cluster's servers. */
    interface Connector {
        Nodes connect(NodeDiscovery.Listener listener) throws StepFailure, InterruptedException;
    }

    /**
     * Reads the option file and asks for the password. Wrong input is an {@link IllegalArgumentException}.
     *
     * @param named the servers on the command line, which counts before the option file.
     */
    Connector connector(final List<String> named, final Duration timeout) {
        if (node.isGiven() && !named.isEmpty()) {
            throw new IllegalArgumentException("name either a node, with --dir or --socket, or servers such as " + named.getFirst()
                + ", but not both");
        }
        final List<ServerAddress> addresses = login.servers(named);
        final SqlAccount account = login.account(timeout);
        return listener -> new NodeDiscovery(account, listener).connect(choose(addresses));
    }

    /**
     * The same, but through the node's sidecar if no account and no server is named, and if that reaches all servers.
     *
     * @param used hears of the sidecar each time that the connector has gone through it.
     */
    Connector connectorWithoutAccount(final List<String> named, final Duration timeout, final Consumer<SidecarLink> used) {
        final Connector direct = connector(named, timeout);
        if (login.namesAccount() || !login.servers(named).isEmpty()) {
            return direct;
        }
        return listener -> {
            final SidecarLink sidecar = sidecar();
            try {
                if (sidecar != null) {
                    final Nodes nodes = sidecar.connect(timeout, listener);
                    used.accept(sidecar);
                    return nodes;
                }
            } catch (final StepFailure failure) {
                listener.note("The command logs in as " + System.getProperty("user.name") + ", since the sidecar does not reach all "
                    + "servers: " + failure.getMessage() + ".");
            }
            return direct.connect(listener);
        };
    }

    /** Null if there is none with tunnels that this user may use. A login with an account then says what is missing. */
    private @Nullable SidecarLink sidecar() {
        try {
            final Path socket = node.socket(StateDirectories.PACKAGED);
            return isUnaskedTrial(socket) || !Files.isWritable(socket.resolveSibling(Tunnels.NAME)) ? null : new SidecarLink(socket);
        } catch (final IOException noNode) {
            return null;
        }
    }

    /** A script that checks this machine's own server must not get the verdict on a cluster that somebody is trying out beside it. */
    private boolean isUnaskedTrial(final Path socket) {
        return !node.isGiven() && System.getenv("QUICKSTART_DIR") == null && Quickstart.runs(socket.resolveSibling(""))
            && Files.exists(ServerOptions.usualSocket());
    }

    private ChosenServers choose(final List<ServerAddress> addresses) throws StepFailure {
        try {
            return node.isGiven() || addresses.isEmpty() ? onThisMachine() : NodeServer.named(addresses);
        } catch (final IOException notFound) {
            throw new StepFailure(notFound.getMessage()
                + " (A server can also be named as a plain argument: HOST[:PORT], or the path of its socket.)");
        }
    }

    private ChosenServers onThisMachine() throws IOException {
        final Path usual = ServerOptions.usualSocket();
        try {
            final Path socket = node.socket(StateDirectories.PACKAGED);
            return isUnaskedTrial(socket) ? new ChosenServers(List.of(ServerAddress.ofSocket(usual))) : new NodeServer(socket).servers();
        } catch (final IOException noNode) {
            // A server of Galera has no sidecar, and a user who may not ask the sidecar may still have an account.
            final List<Path> sockets = node.isGiven() ? List.of()
                : Files.exists(usual) ? List.of(usual) : Quickstart.USUAL.listening(Quickstart.SERVER_SOCKET);
            if (sockets.isEmpty()) {
                throw noNode;
            }
            return new ChosenServers(sockets.stream().map(ServerAddress::ofSocket).toList());
        }
    }
}
