// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a cluster's servers, and makes sure that they are distinct members on which the account sees everything. */
public final class NodeDiscovery {
    /** Without one of these the catalog silently omits objects, on all nodes alike. */
    private static final List<String> PRIVILEGES = List.of("SELECT", "SHOW VIEW", "TRIGGER", "EVENT", "PROCESS");
    private static final Pattern GLOBAL_GRANT = Pattern.compile("GRANT ([A-Z_, ]+) ON \\*\\.\\* TO .*", Pattern.DOTALL);
    private static final String AUTO = "AUTO";
    private static final String ADVICE = "Name all nodes on the command line, or set wsrep_node_incoming_address on each";
    private static final String LOGIN_ADVICE = "Use an account that may log in at all nodes from this machine, with its password";
    /** Access denied, host not allowed, and access denied without a password. */
    private static final Set<Integer> LOGIN_ERRORS = Set.of(1045, 1130, 1698);

    /** Is told what does not stop the discovery. */
    public interface Listener {
        void found(List<Server> servers);

        /** A node is left out, which may be intended. */
        void note(String text);

        /** A node was not reached. */
        void unchecked(String what, String reason);
    }

    private final SqlAccount account;
    private final Listener listener;

    public NodeDiscovery(final SqlAccount account, final Listener listener) {
        this.account = account;
        this.listener = listener;
    }

    /** Connects to the chosen servers; if there is only one, to all the members that this server knows. */
    public Nodes connect(final ChosenServers chosen) throws StepFailure, InterruptedException {
        final Nodes nodes = chosen.addresses().size() > 1 ? named(chosen.addresses()) : discovered(chosen);
        nodes.makeNamesDistinct();
        listener.found(nodes.all());
        requireDistinctMembers(nodes.all());
        nodes.forEach(NodeDiscovery::requirePrivileges);
        return nodes;
    }

    /** Connects to the {@code members}, which are names by ids, through a sidecar's socket for tunnels. Fails unless all answer. */
    public Nodes connectThrough(final Path tunnels, final Map<String, String> members) throws StepFailure, InterruptedException {
        final Nodes nodes = new Nodes(members.entrySet().stream().sorted(Map.Entry.comparingByValue()).map(member ->
            new Server(new ServerAddress(tunnels.toString(), 0, member.getKey()), member.getValue(), account)).toList());
        try {
            nodes.forEach(Server::reset);
            nodes.makeNamesDistinct();
            requireDistinctMembers(nodes.all());
            nodes.forEach(node -> {
                if (node.isMariaDb()) { // the plugin for MySQL gives such a session all privileges
                    requirePrivileges(node);
                }
            });
            missingNodes(nodes.all().getFirst()).ifPresent(listener::note);
        } catch (final StepFailure failure) {
            nodes.close();
            throw failure;
        }
        listener.found(nodes.all());
        return nodes;
    }

    private Nodes named(final List<ServerAddress> addresses) throws StepFailure, InterruptedException {
        final Nodes nodes = new Nodes(addresses.stream().map(address -> new Server(address, account)).toList());
        reportUnusable(nodes.resetAll());
        final int members = nodes.read(node -> addressesInView(node).size()).values().stream().findFirst().orElse(0);
        if (members > addresses.size()) {
            listener.note("The cluster has " + members + " nodes, and only " + addresses.size() + " were named.");
        }
        nodes.read(NodeDiscovery::missingNodes).values().stream().flatMap(Optional::stream).findFirst().ifPresent(listener::note);
        return nodes;
    }

    /** A note if the cluster has fewer nodes than its address lists. */
    private static Optional<String> missingNodes(final Server node) throws StepFailure {
        final String members = node.query("SELECT @@wsrep_cluster_address AS members").getFirst().text("members");
        final long listed = Arrays.stream(members.replaceFirst("\\?.*", "").split(",")).distinct().count();
        final String size = node.status().getOrDefault("wsrep_cluster_size", "0");
        return listed <= Long.parseLong(size) ? Optional.empty() : Optional.of("wsrep_cluster_address names " + listed
            + " nodes, and the cluster has " + size + " now. A node that is down or has left is not compared.");
    }

    /** An address may lead nowhere, or to a server that another address leads to. Only the count of the members found decides. */
    private Nodes discovered(final ChosenServers chosen) throws StepFailure, InterruptedException {
        final Server first = new Server(chosen.addresses().getFirst(), account);
        first.reset();
        chosen.requireIdentity(first.identity());
        final List<String> inView = addressesInView(first);
        final ResultRow settings = first.query("SELECT @@port AS port, @@wsrep_cluster_address AS members").getFirst();
        missingNodes(first).ifPresent(listener::note);
        final List<Server> candidates = new ArrayList<>(List.of(first));
        try {
            candidates(inView, settings.text("members"), (int) settings.number("port")).stream()
                .filter(address -> !address.equals(first.address())).forEach(address -> candidates.add(new Server(address, account)));
        } catch (final IllegalArgumentException unusable) {
            throw new StepFailure("a node's address is unusable: " + unusable.getMessage() + ". " + ADVICE);
        }
        final Nodes nodes = new Nodes(candidates);
        final Map<Server, StepFailure> unusable = nodes.resetAll();
        final Set<String> identities = new HashSet<>();
        for (final Server node : nodes.all()) {
            if (!node.history().equals(first.history()) || !identities.add(node.identity())) {
                nodes.remove(node);
            }
        }
        if (identities.size() < inView.size()) {
            reportUnusable(unusable);
            final boolean isRefused = unusable.values().stream().anyMatch(failure -> LOGIN_ERRORS.contains(failure.errorCode()));
            listener.unchecked(inView.size() - identities.size() + " of " + inView.size() + " nodes",
                "they were not reached. " + (isRefused ? LOGIN_ADVICE : ADVICE));
        }
        return nodes;
    }

    /**
     * Where the members may take connections. MariaDB can show "AUTO" in place of its address; the hosts of wsrep_cluster_address are
     * tried then, at the first server's port.
     */
    public static List<ServerAddress> candidates(final List<String> inView, final String clusterAddress, final int port) {
        final Stream<String> hosts = !inView.contains(AUTO) ? Stream.empty()
            : Arrays.stream(clusterAddress.replaceFirst("^\\w+://", "").replaceFirst("\\?.*", "").split(","))
                .map(member -> member.strip().replaceFirst(":\\d+$", ""));
        // A path would name a socket on this machine, which no other node may choose.
        return Stream.concat(inView.stream(), hosts).filter(each -> !each.isEmpty() && !each.equals(AUTO) && !each.contains("/"))
            .map(address -> ServerAddress.parse(address, port)).distinct().toList();
    }

    private void reportUnusable(final Map<Server, StepFailure> failures) {
        failures.forEach((node, failure) -> listener.unchecked("node " + node.address(), failure.reason()));
    }

    /** An arbitrator has no address. */
    public static List<String> addressesInView(final Server node) throws StepFailure {
        return Arrays.stream(node.status().getOrDefault("wsrep_incoming_addresses", "").split(","))
            .filter(each -> !each.isBlank()).toList();
    }

    private static void requireDistinctMembers(final List<Server> nodes) throws StepFailure {
        if (nodes.size() < 2) {
            throw new StepFailure("it takes two nodes to compare, and " + (nodes.isEmpty() ? "none" : "only one") + " is available");
        }
        final Map<String, Server> byIdentity = new HashMap<>();
        for (final Server node : nodes) {
            final Server same = byIdentity.put(node.identity(), node);
            if (same != null) {
                throw new StepFailure(same.address() + " and " + node.address() + " are the same server. "
                    + "Name each node by its own address");
            }
            if (!node.history().equals(nodes.getFirst().history())) {
                throw new StepFailure(nodes.getFirst().address() + " and " + node.address() + " belong to different clusters");
            }
        }
    }

    /** Fails unless the catalog shows all objects to the account. */
    public static void requirePrivileges(final Server node) throws StepFailure {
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
