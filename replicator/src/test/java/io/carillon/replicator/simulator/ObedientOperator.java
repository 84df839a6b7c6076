// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An operator who corrects the settings, starts all nodes that are left, and from then on does only what the nodes say. */
final class ObedientOperator {
    private static final int ROUNDS_MAX = 12;
    private static final long ROUND_NS = 7 * VirtualTime.SECOND;
    /** A node remembers for ten seconds whom it has met, so it may need two rounds to find its way or its advice. */
    private static final int SILENT_ROUNDS_MAX = 2;
    private static final Pattern OTHER_NODE = Pattern.compile("Run 'carillon bootstrap --force' on (n[0-9])");
    private static final Pattern BOOTSTRAP_HERE = Pattern.compile("carillon bootstrap --force(?!' there)");
    private static final Pattern COMMAND = Pattern.compile("carillon (bootstrap --force|discard-data)|--wsrep-new-cluster");

    private final OperatorRun run;
    private final List<OperatedNode> nodes;
    /** Of two clusters, the operator keeps this one. */
    private UUID kept;

    ObedientOperator(final OperatorRun run, final List<OperatedNode> nodes) {
        this.run = run;
        this.nodes = nodes;
    }

    void repair() {
        for (final OperatedNode node : nodes) {
            if (!node.addresses.containsAll(nodes)) {
                node.stop();
                node.addresses = nodes;
            }
        }
        int silentRounds = 0;
        for (int round = 0; !awaitOneCluster(); round++) {
            nodes.stream().filter(OperatedNode::isRunning).forEach(node -> run.note(node.name + " says: " + advice(node)));
            run.require(round < ROUNDS_MAX, "the commands that the nodes name do not lead out");
            final List<OperatedNode> advising = nodes.stream().filter(node -> node.isRunning() && COMMAND.matcher(advice(node)).find())
                .toList();
            silentRounds = advising.isEmpty() && nodes.stream().allMatch(OperatedNode::isRunning) ? silentRounds + 1 : 0;
            run.require(silentRounds <= SILENT_ROUNDS_MAX, "the nodes wait, and name no command");
            if (!advising.isEmpty() && nodes.stream().allMatch(OperatedNode::isRunning) && !chooseCluster(advising, round)) {
                follow(advising.get(run.random.below(advising.size())));
            }
        }
    }

    private boolean awaitOneCluster() {
        for (final OperatedNode node : nodes) {
            if (!node.isRunning()) {
                node.start(false);
                run.time.pass(run.random.spread(VirtualTime.MS, 2 * VirtualTime.SECOND));
            }
        }
        return run.time.passUntil(() -> nodes.stream().allMatch(node -> node.isSynced() && node.group.waitsFor() == null
            && node.replicator.members().size() == nodes.size()), ROUND_NS);
    }

    /** What {@code carillon status} and the log say. */
    private static String advice(final OperatedNode node) {
        final String waitsFor = node.group.waitsFor();
        if (waitsFor != null) {
            return waitsFor;
        }
        if (node.group.view() != null && node.group.view().primary()) {
            return node.group.otherGroupsNode().isEmpty() ? "it is " + node.replicator.state() : "another cluster: carillon discard-data";
        }
        return node.group.whyNotPrimary();
    }

    /** Keeps a cluster that runs, but at first often prefers to bring up one that waits. Tells whether a node has given its data up. */
    private boolean chooseCluster(final List<OperatedNode> advising, final int round) {
        final List<UUID> clusters = nodes.stream().filter(OperatedNode::isSynced).map(node -> node.group.view().group()).toList();
        if (clusters.isEmpty() || (round == 0 && run.random.chance(0.5))) {
            return false;
        }
        kept = clusters.contains(kept) ? kept : clusters.get(run.random.below(clusters.size()));
        final List<OperatedNode> losers = advising.stream().filter(node -> advice(node).contains("carillon discard-data")
            && node.group.strangers().stream().anyMatch(other -> other.group().equals(kept) && other.isPrimary())).toList();
        for (final OperatedNode node : losers) {
            run.met(node.isSynced() ? OperatorMark.RUNNING_NODE_DISCARDED : OperatorMark.WAITING_NODE_DISCARDED);
            run.require(node.discardData(kept.toString()) == null, node.name + " refuses the command that it has named");
        }
        return !losers.isEmpty();
    }

    private void follow(final OperatedNode node) {
        String advice = advice(node);
        if (BOOTSTRAP_HERE.matcher(advice).find()) {
            advice = node.bootstrap();
            run.met(advice == null ? OperatorMark.BOOTSTRAPPED : OperatorMark.BOOTSTRAP_REFUSED);
        }
        if (advice == null) {
            return;
        }
        if (advice.contains("'carillon bootstrap --force' there") && node.group.strangers().stream().map(other -> run.node(other.node()))
            .anyMatch(there -> there.isRunning() && there.bootstrap() == null)) {
            return;
        }
        final Matcher other = OTHER_NODE.matcher(advice);
        if (other.find()) {
            run.require(run.node(other.group(1)).bootstrap() == null, other.group(1) + " refuses the command that was named");
        } else if (advice.contains("--wsrep-new-cluster")) {
            if (advice.contains("stop all servers, remove grastate.dat")) {
                nodes.forEach(OperatedNode::stop);
                node.volume.grastate = null;
            }
            node.stop();
            node.start(true);
        }
    }
}
