// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.environment;

import java.util.List;
import java.util.stream.IntStream;

/** Processes in network namespaces, joined by a bridge: each node has a network card, and all ports, of its own. */
public final class NamespaceEnvironment extends FilteredEnvironment {
    /** A node's address is this, and its number from 1. */
    public static final String SUBNET = "10.77.0.";
    private static final String BRIDGE = "carillon-j";

    public NamespaceEnvironment(final int nodes) {
        final List<Place> places = IntStream.rangeClosed(1, nodes).mapToObj(nth -> new Place("n" + nth, SUBNET + nth,
            // Its own command for that gives processes mounts of their own, which keep a disk busy that this machine has unmounted.
            List.of("nsenter", "--net=/run/netns/" + namespace(nth), "--"))).toList();
        removeNetwork(); // a run that was killed may have left it
        ShellCommands.run("ip", "link", "add", BRIDGE, "type", "bridge");
        ShellCommands.run("ip", "address", "add", SUBNET + "254/24", "dev", BRIDGE);
        ShellCommands.run("ip", "link", "set", BRIDGE, "up");
        // Docker has bridges filtered, and lets nothing through that is not its own.
        ShellCommands.run("iptables", "-w", "-I", "FORWARD", "-i", BRIDGE, "-o", BRIDGE, "-j", "ACCEPT");
        for (int nth = 1; nth <= nodes; nth++) {
            addNode(nth);
        }
        filter(places);
    }

    private static String namespace(final int nth) {
        return "carillon-j" + nth;
    }

    private static void addNode(final int nth) {
        final String outside = "carillon-v" + nth;
        ShellCommands.run("ip", "netns", "add", namespace(nth));
        ShellCommands.run("ip", "link", "add", outside, "type", "veth", "peer", "name", "eth0", "netns", namespace(nth));
        ShellCommands.run("ip", "link", "set", outside, "master", BRIDGE, "up");
        ShellCommands.run("ip", "-n", namespace(nth), "address", "add", SUBNET + nth + "/24", "dev", "eth0");
        ShellCommands.run("ip", "-n", namespace(nth), "link", "set", "eth0", "up");
        ShellCommands.run("ip", "-n", namespace(nth), "link", "set", "lo", "up");
    }

    private static void removeNetwork() {
        ShellCommands.run("iptables", "-w", "-S", "FORWARD").lines().filter(rule -> rule.contains("-i " + BRIDGE + " "))
            .forEach(rule -> ShellCommands.run("iptables", "-w", "-D", "FORWARD", "-i", BRIDGE, "-o", BRIDGE, "-j", "ACCEPT"));
        // The links go first: the kernel removes those of a deleted namespace at some later time, or never while a server holds it.
        for (String left = oneLeft(); left != null; left = oneLeft()) {
            ShellCommands.run("ip", "link", "delete", left);
        }
        ShellCommands.run("ip", "netns", "list").lines().map(line -> line.split(" ")[0]).filter(name -> name.startsWith("carillon-j"))
            .forEach(name -> ShellCommands.run("ip", "netns", "delete", name));
    }

    private static String oneLeft() {
        return ShellCommands.run("ip", "-brief",
            "link").lines().map(line -> line.split("[@ ]")[0]).filter(name -> name.startsWith("carillon-"))
            .findFirst().orElse(null);
    }

    @Override
    public void close() {
        super.close();
        removeNetwork();
    }
}
