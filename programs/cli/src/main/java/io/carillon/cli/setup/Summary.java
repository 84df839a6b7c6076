// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.cli.roster.RunningMember;
import io.carillon.endpoint.process.EndpointSettings;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.service.cli.Terminal;
import io.carillon.service.process.ListenAddress;
import io.carillon.service.process.Programs;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.Rosters;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How a command ends: the cluster's problems, how to connect, and how many failures the cluster survives. */
record Summary(ThisMachine machine) {
    private static final int CLIENT_PORT = 3307;
    /** Of firewalld's service {@code carillon}, which the packages bring. */
    private static final List<Integer> PORTS_OF_SERVICE = List.of(4567, 4444, 4569);

    void ofRunning(final RunningMember member) throws IOException {
        final JsonNode status = member.status();
        final JsonNode overview = status.path("overview");
        for (final JsonNode problem : overview.path("problems")) {
            if (!problem.path("level").asText().equals("note") && !problem.path("code").asText().equals("no-redundancy")) {
                machine.transcript().note(Terminal.wrap("WARNING   ", 10, problem.path("text").asText()).stripTrailing());
            }
        }
        final boolean isMySql = status.path("members").findValuesAsText("server").stream().anyMatch(MemberInfo::isStockMySql);
        connect(isMySql ? "mysql" : "mariadb",
            Rosters.entries(machine.trust().roster(), one -> Rosters.isNode(one) && one.getHasStarted()));
        survives(overview.path("failuresSurvived").asInt(), overview.path("sentence").asText());
    }

    void connect(final String client, final List<RosterEntry> endpoints) throws IOException {
        final ListenAddress listen = EndpointSettings.of(null, Map.of()).listen();
        final int port = listen == null ? CLIENT_PORT : listen.port();
        final List<String> addresses = endpoints.stream().map(one -> Rosters.text(Rosters.place(one.getPlace().getHost(), port))).toList();
        final RosterEntry self = RosterMember.entryOf(machine.trust().read());
        final String cluster = machine.trust().roster().getClusterName();
        machine.transcript().result("cluster", cluster, "\nThe " + Rosters.text(self.getRole()) + " " + self.getName()
            + " is a member of cluster " + cluster + ". Applications connect with an account of the database:");
        machine.transcript().result("name", self.getName(), "");
        machine.transcript().result("endpoints", addresses, "    " + client + " -h "
            + (endpoints.contains(self) ? self : endpoints.getFirst()).getPlace().getHost() + " -P " + port + " -u USER -p\n    jdbc:"
            + (client.equals("mysql") ? "mysql" : "mariadb:sequential") + "://" + String.join(",", addresses) + "/DATABASE");
    }

    void survives(final int failures, final String sentence) {
        machine.transcript().result("failuresSurvived", failures, sentence);
    }

    /** Names the commands only of a firewall that is installed. */
    void firewall(final List<Integer> portsOfNodes) {
        final List<Integer> all = Stream.concat(portsOfNodes.stream(), Stream.of(CLIENT_PORT, CLIENT_PORT + 1)).toList();
        final String text = "A firewall must admit the other members to the TCP ports " + joined(portsOfNodes, ", ")
            + ", and applications to 3307 and 3308";
        machine.transcript().note(Programs.find("firewall-cmd").isPresent()
            ? text + ":\n    firewall-cmd --reload\n    firewall-cmd --permanent --add-service=carillon --add-service=carillon-endpoint"
                + portsOfNodes.stream().filter(port -> !PORTS_OF_SERVICE.contains(port)).map(port -> " --add-port=" + port + "/tcp")
                    .collect(Collectors.joining()) + " && firewall-cmd --reload"
            : Programs.find("ufw").isPresent() ? text + ":\n    ufw allow " + joined(all, ",") + "/tcp" : text + ".");
    }

    private static String joined(final List<Integer> ports, final String separator) {
        return ports.stream().map(String::valueOf).collect(Collectors.joining(separator));
    }
}
