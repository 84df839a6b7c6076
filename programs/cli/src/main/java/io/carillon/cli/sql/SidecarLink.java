// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.cli.node.AdminAnswer;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.scrub.ScrubJson;
import io.carillon.sidecar.scrub.ScrubNews;
import io.carillon.sidecar.scrub.ScrubOrder;
import io.carillon.sidecar.tunnel.Tunnels;
import io.carillon.sql.NodeDiscovery;
import io.carillon.sql.Nodes;
import io.carillon.sql.ServerAddress;
import io.carillon.sql.SqlAccount;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A command's way to all servers through the sidecar of one node, and to that sidecar's scrub. It needs no account. */
final class SidecarLink {
    private final Path adminSocket;
    private @Nullable Path tunnels;

    SidecarLink(final Path adminSocket) {
        this.adminSocket = adminSocket.toAbsolutePath().normalize();
    }

    /** Connects to all members that have a server. */
    Nodes connect(final Duration timeout, final NodeDiscovery.Listener listener) throws StepFailure, InterruptedException {
        try {
            return connect(AdminAnswer.of(AdminClient.ask(adminSocket, "status")).granted().path("members").valueStream()
                .filter(member -> !member.path("state").asText().equals("Arbitrator"))
                .collect(Collectors.toMap(member -> member.path("id").asText(), member -> member.path("name").asText())),
                timeout, listener);
        } catch (final IOException unreachable) {
            throw new StepFailure(String.valueOf(unreachable.getMessage()));
        }
    }

    /** {@code members} are names by ids. */
    Nodes connect(final Map<String, String> members, final Duration timeout, final NodeDiscovery.Listener listener)
        throws IOException, StepFailure, InterruptedException {
        return new NodeDiscovery(account(timeout), listener).connectThrough(tunnels(), members);
    }

    /** The tunnel to each other member that has a server, with the account for it. */
    Map<ServerAddress, SqlAccount> toOtherServers(final Duration timeout) throws IOException {
        final Map<ServerAddress, SqlAccount> all = new LinkedHashMap<>();
        for (final JsonNode member : AdminAnswer.of(AdminClient.ask(adminSocket, "status")).granted().path("members")) {
            if (!member.path("self").asBoolean() && !member.path("state").asText().equals("Arbitrator")) {
                all.put(new ServerAddress(tunnels().toString(), 0, member.path("id").asText()), account(timeout));
            }
        }
        return all;
    }

    private Path tunnels() throws IOException {
        if (tunnels == null) {
            tunnels = AdminSocket.reach(adminSocket.resolveSibling(Tunnels.NAME)).address(); // which stays valid until the process exits
        }
        return tunnels;
    }

    private SqlAccount account(final Duration timeout) throws IOException {
        return SqlAccount.ofSystemUser(Files.getOwner(tunnels()).getName(), timeout);
    }

    ScrubOrder tell(final ScrubNews news) throws IOException {
        final String answer = AdminClient.ask(adminSocket, ScrubNews.REQUEST + ScrubJson.write(news), AdminClient.SLOW_S);
        return ScrubJson.read(AdminAnswer.of(answer).granted().toString(), ScrubOrder.class);
    }
}
