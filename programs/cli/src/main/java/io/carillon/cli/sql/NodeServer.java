// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.sql;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.cli.node.AdminAnswer;
import io.carillon.service.process.Quickstart;
import io.carillon.service.process.ServerCommandLine;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sql.ChosenServers;
import io.carillon.sql.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Leads from a node's admin socket to its database server. The sidecar knows the server's process, but not its socket for SQL. */
final class NodeServer {
    private final Path adminSocket;

    NodeServer(final Path adminSocket) {
        this.adminSocket = adminSocket.toAbsolutePath().normalize();
    }

    /** The servers that the operator has named. The socket of one server of ./quickstart stands for its node. */
    static ChosenServers named(final List<ServerAddress> addresses) throws IOException {
        if (addresses.size() == 1 && addresses.getFirst().isSocket()) {
            final Path socket = Path.of(addresses.getFirst().host()).toAbsolutePath();
            final Path state = socket.resolveSibling(Quickstart.STATE);
            if (socket.endsWith(Quickstart.SERVER_SOCKET) && Quickstart.runs(state)) {
                return new NodeServer(AdminSocket.of(state)).servers();
            }
        }
        return new ChosenServers(addresses);
    }

    /** The node's server comes first. The other servers of ./quickstart follow, since they admit their operator only by socket. */
    ChosenServers servers() throws IOException {
        final Path state = adminSocket.resolveSibling("");
        if (Quickstart.runs(state)) {
            final List<Path> running = new Quickstart(List.of(state.resolve("../..").normalize())).listening(Quickstart.SERVER_SOCKET);
            return new ChosenServers(Stream.concat(Stream.of(state.resolveSibling(Quickstart.SERVER_SOCKET)), running.stream()).distinct()
                .map(ServerAddress::ofSocket).toList());
        }
        final JsonNode status = status();
        final Path socket = commandLine(status).socket();
        final String identity = status.path("metrics").path("gcomm_uuid").asText();
        if (identity.isEmpty()) {
            throw new IOException("the node at " + adminSocket + " is no member of a cluster now");
        }
        return new ChosenServers(List.of(ServerAddress.ofSocket(socket)), identity);
    }

    ServerCommandLine commandLine() throws IOException {
        return commandLine(status());
    }

    private ServerCommandLine commandLine(final JsonNode status) throws IOException {
        final long pid = status.path("serverPid").asLong();
        if (pid == 0) {
            throw new IOException("the node at " + adminSocket + " has no running database server");
        }
        try {
            return ServerCommandLine.of(pid);
        } catch (final IOException hidden) {
            throw new IOException("the node's server is process " + pid + ", which cannot be seen from here", hidden);
        }
    }

    JsonNode status() throws IOException {
        try {
            return AdminAnswer.of(AdminClient.ask(adminSocket, "status")).granted();
        } catch (final JsonProcessingException other) {
            throw new IOException(adminSocket + " is not the admin socket of a sidecar", other);
        }
    }
}
