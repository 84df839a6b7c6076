// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.nemesis;

import io.carillon.jepsen.cluster.Cluster;
import io.carillon.jepsen.cluster.Part;
import io.carillon.jepsen.environment.Environment;
import io.carillon.jepsen.environment.Machines;
import io.carillon.jepsen.environment.Place;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What can go wrong. Each kind concerns some nodes for a time. */
public enum Fault {
    /** Killed with everything, and started again at the end. */
    KILL(Part.NODE),
    KILL_SERVER(Part.SERVER),
    KILL_SIDECAR(Part.SIDECAR),
    /** Stopped in order, and started again at the end: the cluster becomes smaller, and grows. */
    LEAVE(Part.NODE),
    /** Killed, and its data is gone: it comes back as a new node, and others must give it theirs under load. */
    REPLACE(Part.NODE),
    /** The whole machine loses its power: what was not brought to the disk is gone. */
    POWER_OFF(Part.NODE),
    /** No room on the node's disk. */
    FULL_DISK(Part.NODE),
    /** Stands, as a machine that swaps. */
    PAUSE(Part.NODE),
    PAUSE_SERVER(Part.SERVER),
    PAUSE_SIDECAR(Part.SIDECAR),
    /** Their clocks are an hour ahead, and then not. */
    CLOCK(Part.NODE),
    /** Those nodes and the others do not hear each other. */
    PARTITION(null),
    /** The others do not hear those nodes, which hear them. */
    ONE_WAY(null),
    /** Those nodes do not hear each other; all hear the others, and are heard. */
    BRIDGE(null),
    /** Each node hears only its neighbours on a ring: all see a majority, and none the same. */
    MAJORITY_RING(null),
    /** A fifth of the packets of those nodes is lost. */
    LOSS(null),
    /** Little passes between those nodes and the others. */
    SLOW(null),
    /** Those nodes are 50 milliseconds away from everybody, clients too. */
    DELAY(null),
    /** Clients of those nodes send long DDL statements, one after the other. It overlaps with all other faults. */
    LONG_DDL(Part.SERVER);

    private static final int LOSS_PERCENT = 20;
    private static final int HOUR_S = 3600;

    private final Part part;

    Fault(final Part part) {
        this.part = part;
    }

    /** The fault of that label; throws with all of them if there is none. */
    public static Fault named(final String label) {
        return Stream.of(values()).filter(fault -> fault.label().equals(label)).findFirst().orElseThrow(() ->
            new IllegalStateException("there is no fault '" + label + "', but "
                + Stream.of(values()).map(Fault::label).collect(Collectors.joining(", "))));
    }

    /** As it is written in schedules and options. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** How many of {@code nodes} it concerns at least. */
    int least(final int nodes) {
        return this == MAJORITY_RING ? nodes : this == BRIDGE ? 2 : 1;
    }

    /** How many of {@code nodes} it may concern: a network needs somebody on the other side, and a cluster a majority of its disks. */
    int most(final int nodes) {
        return this == REPLACE ? 1 : isOfNetwork() && this != MAJORITY_RING ? nodes - 1 : nodes;
    }

    /** Throws if it does nothing to a cluster of {@code nodes}, or cannot happen there. */
    public void requireNodes(final int nodes) {
        final int needed = switch (this) {
            case MAJORITY_RING -> 4;
            case BRIDGE -> 3;
            case PARTITION, ONE_WAY, LOSS, SLOW, DELAY, REPLACE -> 2;
            default -> 1;
        };
        if (nodes < needed || this == MAJORITY_RING && nodes > 5) {
            throw new IllegalStateException(label() + " needs " + (this == MAJORITY_RING ? "4 or 5" : "at least " + needed)
                + " nodes, and there are " + nodes);
        }
    }

    /** Tells whether nodes need disks of their own for it. */
    public boolean isOfDisk() {
        return this == POWER_OFF || this == FULL_DISK;
    }

    /** Tells whether nodes need clocks of their own for it. */
    public boolean isOfClock() {
        return this == CLOCK;
    }

    /** Tells whether nodes need network cards of their own for it. */
    public boolean isOfCard() {
        return this == DELAY;
    }

    /** Tells whether it needs servers and a ballast table. */
    public boolean isDdl() {
        return this == LONG_DDL;
    }

    /** Tells whether it is one of the network. */
    public boolean isOfNetwork() {
        return part == null;
    }

    void begin(final Cluster cluster, final List<Integer> nodes) {
        final Machines machines = cluster.machines();
        switch (this) {
            case KILL, KILL_SERVER, KILL_SIDECAR -> cluster.kill(nodes, part);
            case REPLACE -> nodes.stream().filter(machines::hasPower).forEach(node -> {
                cluster.kill(List.of(node), part);
                cluster.wipe(node);
            });
            case LEAVE -> nodes.forEach(cluster::stop);
            case POWER_OFF -> {
                nodes.forEach(node -> cluster.pause(node, part)); // a machine without power does not find that its disk has none, either
                nodes.forEach(machines.disks()::losePower);
                cluster.kill(nodes, part);
            }
            case FULL_DISK -> nodes.forEach(machines.disks()::fill);
            case PAUSE, PAUSE_SERVER, PAUSE_SIDECAR -> nodes.forEach(node -> cluster.pause(node, part));
            case CLOCK -> nodes.forEach(node -> machines.clocks().set(machines.places().get(node), HOUR_S));
            case DELAY -> nodes.forEach(node -> machines.environment().delay(machines.places().get(node)));
            case PARTITION, ONE_WAY, BRIDGE, MAJORITY_RING, LOSS, SLOW -> nodes.forEach(node -> disturb(machines, node, nodes));
            case LONG_DDL -> throw new IllegalStateException("DDL is sent by a client, and not done to a cluster");
        }
    }

    private void disturb(final Machines machines, final int node, final List<Integer> nodes) {
        final List<Place> places = machines.places();
        for (int other = 0; other < places.size(); other++) {
            final boolean heard = switch (this) {
                case BRIDGE -> !nodes.contains(other);
                case MAJORITY_RING -> {
                    final int distance = Math.abs(nodes.indexOf(node) - nodes.indexOf(other));
                    yield distance <= 1 || distance == nodes.size() - 1;
                }
                default -> nodes.contains(other);
            };
            if (other == node || heard) {
                continue;
            }
            disturb(machines.environment(), places.get(node), places.get(other));
            if (this != ONE_WAY && this != BRIDGE && this != MAJORITY_RING) {
                disturb(machines.environment(), places.get(other), places.get(node));
            }
        }
    }

    private void disturb(final Environment environment, final Place from, final Place to) {
        switch (this) {
            case SLOW -> environment.slow(from, to);
            case LOSS -> environment.lose(from, to, LOSS_PERCENT);
            default -> environment.lose(from, to, 100);
        }
    }

    /** Network faults end together, when the last one does. A node without power starts when that is back, and not before. */
    void end(final Cluster cluster, final List<Integer> nodes) {
        final Machines machines = cluster.machines();
        switch (this) {
            case KILL, KILL_SERVER, KILL_SIDECAR, REPLACE -> revive(cluster, nodes);
            case LEAVE -> {
                cluster.kill(nodes, part); // who has not left by now is made to, as an init system does
                revive(cluster, nodes);
            }
            case POWER_OFF -> {
                cluster.kill(nodes, part); // the end of another fault may have started it
                nodes.forEach(machines.disks()::restorePower);
                revive(cluster, nodes);
            }
            case FULL_DISK -> {
                nodes.forEach(machines.disks()::makeRoom);
                revive(cluster, nodes);
            }
            case PAUSE, PAUSE_SERVER, PAUSE_SIDECAR -> nodes.forEach(node -> cluster.resume(node, part));
            case CLOCK -> nodes.forEach(node -> machines.clocks().set(machines.places().get(node), 0));
            case PARTITION, ONE_WAY, BRIDGE, MAJORITY_RING, LOSS, SLOW, DELAY, LONG_DDL -> { }
        }
    }

    private static void revive(final Cluster cluster, final List<Integer> nodes) {
        nodes.stream().filter(cluster.machines()::hasPower).forEach(cluster::revive);
    }
}
