// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.GroupOrigin;
import io.carillon.group.RingView;
import io.carillon.group.Stranger;
import io.carillon.group.message.Configuration;
import io.carillon.replicator.members.DataAtStart;
import io.carillon.wsrep.NodePhase;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a node must serve no clients until an operator has said which data counts. Its text says what each side has, and names
 * the command for each choice. Status, health checks and the log show that text.
 */
final class DataWait {
    private static final Logger LOG = LoggerFactory.getLogger(DataWait.class);
    private static final long REVIEW_NS = 500_000_000L;
    /** Nodes that start together find each other within this time, and need no advice. */
    private static final long QUIET_NS = 5_000_000_000L;
    static final String NO_DATA = "no connected node has data at a known position. Start a node that has data. If there is none,"
        + " stop all servers, remove grastate.dat on the node whose files you keep, and start that node with --wsrep-new-cluster";

    private final ReplicatorContext node;
    private long reviewAtNs;
    private long quietUntilNs;
    private @Nullable String text;
    private boolean awaitsChoice;
    private Set<UUID> loggedClusters = Set.of();

    DataWait(final ReplicatorContext node) {
        this.node = node;
    }

    /** The node begins to look for its group, or has entered it. */
    void reset() {
        text = null;
        awaitsChoice = false;
        reviewAtNs = node.now();
        quietUntilNs = node.now() + QUIET_NS;
    }

    /** Null if the node does not wait because of data. */
    @Nullable String text() {
        return text;
    }

    /** Tells whether the node keeps its data from another cluster, so that an operator must find it running. */
    boolean awaitsChoice() {
        return awaitsChoice;
    }

    void tick(final long nowNs) {
        if (node.lifecycle.isDeparting() || nowNs - reviewAtNs < 0) {
            return;
        }
        reviewAtNs = nowNs + REVIEW_NS;
        final List<Stranger> others = node.isActive() ? predecessors() : rivals();
        awaitsChoice = others.stream().anyMatch(other -> !node.data.mayJoin(other.group()));
        text = !others.isEmpty() ? choice(others) : node.isActive() || nowNs - quietUntilNs < 0 ? null : withinCluster();
        final Set<UUID> clusters = others.stream().map(Stranger::group).collect(Collectors.toSet());
        if (!loggedClusters.containsAll(clusters)) {
            LOG.warn("Two clusters meet, and this node keeps its data until an operator chooses: {}", text);
        }
        loggedClusters = clusters;
    }

    /** The nodes of other clusters, if this node has no way forward in its own. A node that merely has a member's address is no rival. */
    private List<Stranger> rivals() {
        return node.lifecycle.primary && !isWithoutDonor() ? List.of() : node.group.strangers().stream()
            .filter(other -> other.isMutual() || (other.isPrimary() && node.group.loggedGroup() == null)).toList();
    }

    /**
     * The nodes with the data in whose place this cluster began without databases. A stray node must not take a cluster out of service,
     * so they count only if nobody has written here, or if they outnumber the members.
     */
    private List<Stranger> predecessors() {
        final GroupOrigin own = GroupOrigin.of(node.groupUuid);
        final List<Stranger> older = node.group.strangers().stream()
            .filter(other -> other.isMutual() && hasEarlierData(GroupOrigin.of(other.group()), own)).toList();
        final boolean isMistake = own.kind() == GroupOrigin.Kind.EMPTY && !older.isEmpty()
            && (older.stream().map(Stranger::node).distinct().count() > node.state.members().size() || node.firstStart.isUnwritten());
        return isMistake ? older : List.of();
    }

    private static boolean hasEarlierData(final GroupOrigin other, final GroupOrigin own) {
        return other.family() != own.family() && (other.began().isBefore(own.began()) || other.kind() != GroupOrigin.Kind.EMPTY);
    }

    private String choice(final List<Stranger> others) {
        final String names = names(others);
        final boolean isAmbiguous = node.group.strangers().stream().map(Stranger::group).distinct().count() > 1;
        final String take = (others.stream().anyMatch(Stranger::isPrimary) ? "" : toMakePrimary("there")) + "run 'carillon discard-data"
            + (isAmbiguous ? " CLUSTER" : "") + "' here";
        final String facts = "this node has " + node.data.text() + ", but " + describe(others) + ". ";
        if (node.isActive()) {
            // This cluster is the likely mistake, so the choice that keeps the others' data comes first.
            return facts + "To keep the data of " + names + ", " + take + ". Only to destroy that data, and to keep this node's, run"
                + " 'carillon discard-data' on " + names;
        }
        if (node.lifecycle.primary || node.data.isEmptyServer()) {
            return facts + "To join " + (isAmbiguous ? "one of these clusters, " : "that cluster, ") + take
                + (node.lifecycle.primary ? ". In this node's cluster " + NO_DATA : "");
        }
        return facts + "To keep this node's data, " + toMakePrimary("here") + "run 'carillon discard-data' on "
            + names + ". To replace it with the data of " + names + ", " + take;
    }

    private static String toMakePrimary(final String where) {
        return "start the other nodes of its cluster or run 'carillon bootstrap --force' " + where + ", and then ";
    }

    /** Which of {@code others} is in which cluster. */
    static String describe(final List<Stranger> others) {
        return others.stream().collect(Collectors.groupingBy(Stranger::group, TreeMap::new, Collectors.toList())).entrySet().stream()
            .map(cluster -> names(cluster.getValue()) + (cluster.getValue().size() == 1 ? " is" : " are") + " in cluster "
                + cluster.getKey() + ", " + GroupOrigin.of(cluster.getKey()).text())
            .collect(Collectors.joining(", and "));
    }

    private static String names(final List<Stranger> others) {
        return others.stream().map(Stranger::node).distinct().sorted().collect(Collectors.joining(", "));
    }

    private boolean isWithoutDonor() {
        return node.lifecycle.is(NodePhase.AWAIT_SNAPSHOT)
            && node.state.members().stream().noneMatch(member -> member.hasData() || member.isEntering());
    }

    private @Nullable String withinCluster() {
        if (node.lifecycle.primary) {
            return isWithoutDonor() ? NO_DATA : null;
        }
        final RingView view = node.group.view();
        if (view == null || view.primary() || node.group.startSeqno() >= 0 || !view.group().equals(Configuration.NO_GROUP)) {
            return null;
        }
        if (node.data.discardedFor() != null) {
            return "this node's data was given up for a snapshot of cluster " + node.data.discardedFor() + ", which does not run. Start"
                + " its nodes. To keep this node's data after all, run 'carillon bootstrap --force' here";
        }
        if (node.data.cluster() == null) {
            final boolean isPlainServer = node.data.atStart().equals(DataAtStart.TABLES) && !node.group.isObstructed();
            return !isPlainServer ? null : "this node has " + node.data.text() + ", and has found no cluster. If one exists, start its"
                + " nodes. Only to begin a cluster from this data, run 'carillon bootstrap --force' here";
        }
        return "this node has " + node.data.text() + ", but no connected node has the log of that cluster. Start its other nodes. To"
            + " begin a cluster from this data, run 'carillon bootstrap --force' on the node with the highest seqno";
    }
}
