// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import io.carillon.check.alter.TableChange.Drop;
import io.carillon.check.rows.TableName;
import io.carillon.sql.StepFailure;
import io.carillon.sql.StepFailure.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The definition that each node has, and the one that all shall have. The nodes are the only record of an earlier run: whichever
 * definition a node has, the change must lead from there to the same target.
 */
final class ChangePlan {
    private final TableChange change;
    private final Map<ClusterNode, TableShape> shapes = new LinkedHashMap<>();
    private final TableShape target;
    private final boolean changesRowFormat;

    ChangePlan(final List<ClusterNode> nodes, final TableChange change) throws Refused, StepFailure {
        this.change = change;
        final ClusterNode first = nodes.getFirst();
        final Map<ClusterNode, TableShape> targets = new HashMap<>();
        final Map<ClusterNode, TableStorage> storages = new LinkedHashMap<>();
        for (final ClusterNode node : nodes) { // each has its own settings, such as read_only
            final TableShape shape = node.shape(change.table());
            final TableStorage storage = TableStorage.read(node.server(), change.table(), shape);
            shapes.put(node, shape);
            storages.put(node, storage);
            targets.put(node, TrialCopy.predict(node, change, shape, storage));
        }
        target = Objects.requireNonNull(targets.get(first));
        final boolean rewritesRows = change.rewritesRows(first.server().isMariaDb());
        final Compatibility compatibility = new Compatibility(first.referencedColumns(change.table()), first.server().isMariaDb());
        for (final ClusterNode node : nodes) {
            final TableShape own = Objects.requireNonNull(targets.get(node));
            if (!own.equals(target)) {
                throw new Refused(change.table() + " differs between " + first.name() + " and " + node.name() + " in more than this "
                    + "change: " + own.differenceFrom(target) + ". Make the nodes equal first; carillon check shows their definitions");
            }
            compatibility.require(shapeOf(node), target, rewritesRows);
        }
        requireSameRowsFit(storages, rewritesRows);
        changesRowFormat = change.changesRowFormat() || (rewritesRows && storages.values().stream()
            .anyMatch(storage -> !storage.formats().stream().allMatch(storage.formatAfterRebuild(target)::equals)));
        requireNoViewWithHint(first);
    }

    private void requireSameRowsFit(final Map<ClusterNode, TableStorage> storages, final boolean rewritesRows) throws Refused {
        final Set<RowFormat> formats = new LinkedHashSet<>();
        if (rewritesRows) {
            storages.values().forEach(storage -> formats.add(storage.formatAfterRebuild(target)));
            if (formats.size() > 1) {
                throw new Refused("the nodes would rebuild " + change.table() + " in different row formats, since "
                    + "innodb_default_row_format differs between them. Make that setting equal, or name a ROW_FORMAT");
            }
            storages.values().forEach(storage -> formats.addAll(storage.formats()));
        }
        for (final Map.Entry<ClusterNode, TableStorage> each : storages.entrySet()) {
            each.getValue().sizes().requireSameRowsFit(shapeOf(each.getKey()), target, formats);
        }
    }

    /** Such a view works only on the nodes that have the index, and so does DDL that makes another view from it. */
    private void requireNoViewWithHint(final ClusterNode node) throws Refused, StepFailure {
        for (final String index : change.indexNames()) {
            final Optional<TableName> view = node.viewWithHint(change.table(), index);
            if (view.isPresent()) {
                throw new Refused("the view " + view.get() + " names the index " + index + " in a hint, so it would work only on some "
                    + "nodes. Remove the hint first");
            }
        }
    }

    TableChange change() {
        return change;
    }

    /** Also by a mere rebuild, in which a table that names no row format takes today's default. */
    boolean changesRowFormat() {
        return changesRowFormat;
    }

    /** Whether the nodes differ while only some of them have the change. */
    boolean changesTable() {
        return change.changesDefinition() || changesRowFormat;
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

    /** The lease does not stop a session with wsrep_on=OFF, nor DDL that had begun before it. */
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
