// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check;

import io.carillon.check.report.Findings;
import io.carillon.check.server.CheckAccount;
import io.carillon.check.server.Nodes;
import io.carillon.check.server.Server;
import io.carillon.check.server.ServerAddress;
import io.carillon.check.server.StepFailure;
import io.carillon.check.snapshot.Steps.Abandoned;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the nodes to compare, and makes sure that comparing them means something. */
final class NodeDiscovery {
    /** Without one of these the catalog silently omits objects, on all nodes alike. */
    private static final List<String> PRIVILEGES = List.of("SELECT", "SHOW VIEW", "TRIGGER", "EVENT", "PROCESS");
    private static final Pattern GLOBAL_GRANT = Pattern.compile("GRANT ([A-Z_, ]+) ON \\*\\.\\* TO .*", Pattern.DOTALL);

    private final CheckAccount account;
    private final Findings findings;

    NodeDiscovery(final CheckAccount account, final Findings findings) {
        this.account = account;
        this.findings = findings;
    }

    /** Connects to {@code addresses}; if there is only one, to all the members that this server names. */
    Nodes connect(final List<ServerAddress> addresses) throws Abandoned, InterruptedException {
        try {
            final List<ServerAddress> all = addresses.size() > 1 ? addresses : members(addresses.getFirst());
            final Nodes nodes = new Nodes(all.stream().map(address -> new Server(address, account)).toList());
            nodes.resetAll().forEach((node, failure) -> findings.unchecked("node " + node.address(), failure.reason()));
            nodes.makeNamesDistinct();
            findings.compares(nodes.all());
            requireDistinctMembers(nodes.all());
            nodes.forEach(NodeDiscovery::requirePrivileges);
            final int members = nodes.read(node -> addressesInView(node).size()).values().iterator().next();
            if (members > all.size()) {
                findings.note("The cluster has " + members + " nodes, and only " + all.size() + " were named.");
            }
            if (nodes.bySeries().size() > 1) {
                findings.note("The servers are of different series. Tables, columns and rows are compared among all nodes; other "
                    + "definitions and accounts only among the nodes of one series.");
            }
            return nodes;
        } catch (final StepFailure failure) {
            throw new Abandoned(String.valueOf(failure.getMessage()));
        }
    }

    private List<ServerAddress> members(final ServerAddress first) throws StepFailure, Abandoned {
        final Server node = new Server(first, account);
        try {
            node.reset();
            final int port = (int) node.query("SELECT @@port AS port").getFirst().number("port");
            final List<ServerAddress> members = new ArrayList<>();
            for (final String address : addressesInView(node)) {
                if (address.equals("AUTO") || address.contains("/")) {
                    throw new IllegalArgumentException("'" + address + "' is no address");
                }
                members.add(ServerAddress.parse(address, port));
            }
            return members;
        } catch (final IllegalArgumentException unusable) {
            throw new Abandoned("wsrep_incoming_addresses: " + unusable.getMessage() + ". Name all nodes on the command line");
        } finally {
            node.disconnect();
        }
    }

    /** An arbitrator has no address. */
    private static List<String> addressesInView(final Server node) throws StepFailure {
        return Arrays.stream(node.status().getOrDefault("wsrep_incoming_addresses", "").split(","))
            .filter(each -> !each.isBlank()).toList();
    }

    private static void requireDistinctMembers(final List<Server> nodes) throws Abandoned {
        if (nodes.size() < 2) {
            throw new Abandoned("it takes two nodes to compare, and " + (nodes.isEmpty() ? "none" : "only one") + " is available");
        }
        final Map<String, Server> byIdentity = new HashMap<>();
        for (final Server node : nodes) {
            final Server same = byIdentity.put(node.identity(), node);
            if (same != null) {
                throw new Abandoned(same.address() + " and " + node.address() + " are the same server. Name each node by its own address");
            }
            if (!node.history().equals(nodes.getFirst().history())) {
                throw new Abandoned(nodes.getFirst().address() + " and " + node.address() + " belong to different clusters");
            }
        }
    }

    private static void requirePrivileges(final Server node) throws StepFailure {
        final List<String> grants = node.query("SHOW GRANTS").stream().flatMap(row -> row.values().values().stream()).toList();
        final List<String> granted = grants.stream().map(GLOBAL_GRANT::matcher).filter(Matcher::matches)
            .flatMap(grant -> Arrays.stream(grant.group(1).split(", ?"))).toList();
        final List<String> missing = PRIVILEGES.stream().filter(each -> !granted.contains(each)).toList();
        if (!missing.isEmpty() && !granted.contains("ALL PRIVILEGES")) {
            throw new StepFailure(StepFailure.Kind.REJECTED, node, "the account would not see everything. Grant it "
                + String.join(", ", missing) + " ON *.*");
        }
        if (grants.stream().anyMatch(grant -> grant.startsWith("REVOKE ") && PRIVILEGES.stream().anyMatch(grant::contains))) {
            throw new StepFailure(StepFailure.Kind.REJECTED, node, "the account would not see everything: it has partial revokes");
        }
    }
}
