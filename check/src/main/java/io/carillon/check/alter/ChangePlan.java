// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import io.carillon.check.alter.TableChange.Drop;
import io.carillon.sql.StepFailure;
import io.carillon.sql.StepFailure.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The definition that each node has, and the one that all shall have. The nodes are the only record of an earlier run: whichever
 * definition a node has, the change must lead from there to the same target.
 */
final class ChangePlan {
    private final TableChange change;
    private final Map<ClusterNode, TableShape> shapes = new LinkedHashMap<>();
    private final TableShape target;

    ChangePlan(final List<ClusterNode> nodes, final TableChange change) throws Refused, StepFailure {
        this.change = change;
        final ClusterNode first = nodes.getFirst();
        final Map<TableShape, TableShape> targets = new HashMap<>();
        for (final ClusterNode node : nodes) {
            final TableShape shape = node.shape(change.table());
            shapes.put(node, shape);
            if (!targets.containsKey(shape)) {
                targets.put(shape, TrialCopy.predict(node, change, shape));
            }
        }
        target = Objects.requireNonNull(targets.get(shapeOf(first)));
        final Compatibility compatibility = new Compatibility(first.referencedColumns(change.table()), first.server().isMariaDb());
        for (final ClusterNode node : nodes) {
            final TableShape own = Objects.requireNonNull(targets.get(shapeOf(node)));
            if (!own.equals(target)) {
                throw new Refused(change.table() + " differs between " + first.name() + " and " + node.name() + " in more than this "
                    + "change: " + own.differenceFrom(target) + ". Make the nodes equal first; carillon check shows their definitions");
            }
            compatibility.require(shapeOf(node), target, change.rebuilds() || change.changesRowFormat());
        }
    }

    TableChange change() {
        return change;
    }

    /** An index that no node has is a typing error, unless an earlier run has dropped it. */
    void requireIndexesToDrop() throws Refused {
        for (final Drop drop : change.drops()) {
            if (!drop.mayBeMissing() && shapes.values().stream().allMatch(shape -> shape.index(drop.name()).isEmpty())) {
                throw new Refused("no node has an index " + drop.name() + " on " + change.table() + ". If an earlier run has dropped it, "
                    + "write DROP INDEX IF EXISTS");
            }
        }
    }

    boolean hasTarget(final ClusterNode node) {
        return shapeOf(node).equals(target);
    }

    String statementFor(final ClusterNode node) {
        return ClusterNode.alterStatement(node.server(), change.table(), change.clausesFor(shapeOf(node)));
    }

    /** Whether a node that lacked the target has it now. */
    boolean hasJustChanged(final ClusterNode node) throws Refused, StepFailure {
        return !hasTarget(node) && node.shape(change.table()).equals(target);
    }

    void confirmChanged(final ClusterNode node) throws Refused, StepFailure {
        shapes.put(node, target);
        requireExpectedDefinition(node);
    }

    /** The lease does not stop a session with wsrep_on=OFF or sql_log_bin=0, nor DDL that had begun before it. */
    void requireExpectedDefinitions() throws Refused, StepFailure {
        for (final ClusterNode node : shapes.keySet()) {
            requireExpectedDefinition(node);
        }
    }

    /** Whether all nodes still have the definition that the change begins with, and none is about to get another. */
    boolean isUntouched() throws Refused, StepFailure {
        final List<TableShape> present = new ArrayList<>();
        for (final ClusterNode node : shapes.keySet()) {
            if (node.runningStatement().isPresent()) {
                return false;
            }
            present.add(node.shape(change.table()));
        }
        return present.stream().distinct().count() == 1 && !present.contains(target);
    }

    private void requireExpectedDefinition(final ClusterNode node) throws Refused, StepFailure {
        final TableShape present = node.shape(change.table());
        if (!present.equals(shapeOf(node))) {
            throw new StepFailure(Kind.REJECTED, node.server(), "the definition of " + change.table() + " is not as expected, in: "
                + present.differenceFrom(shapeOf(node)));
        }
    }

    private TableShape shapeOf(final ClusterNode node) {
        return Objects.requireNonNull(shapes.get(node));
    }
}
