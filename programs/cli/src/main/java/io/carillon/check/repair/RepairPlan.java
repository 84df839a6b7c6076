// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.repair;

import io.carillon.check.report.Difference;
import io.carillon.check.report.FindingsText;
import io.carillon.check.rows.DifferingRows;
import io.carillon.check.rows.RowCopy;
import io.carillon.check.rows.TableLedger;
import io.carillon.check.rows.TableName;
import io.carillon.sql.StepFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a repair does about each difference that a check has found. */
final class RepairPlan {
    private static final int CONDITIONS_SHOWN = 5;

    /**
     * One difference on one node that is wrong.
     *
     * @param right the nodes that are right.
     * @param rows null unless rows differ.
     * @param obstacle why only a snapshot helps, completing "because"; empty if the rows can be copied.
     */
    record Item(Difference difference, String node, List<String> right, @Nullable DifferingRows rows, String obstacle) {
        Difference.Group groupOf(final String name) {
            return difference.groups().stream().filter(group -> group.nodes().contains(name)).findAny().orElseThrow();
        }

        long rowsOn(final String name) {
            return Objects.requireNonNullElse(groupOf(name).rows(), 0L);
        }
    }

    /** The ranges of one table that are copied from one node to another. */
    record Copy(TableName table, String source, String target) {
    }

    /** Says why a table's rows cannot be copied to a node; empty if they can. */
    interface Obstacles {
        String of(String node, TableName table) throws StepFailure;
    }

    private final List<Item> items = new ArrayList<>();
    private final List<Difference> undecided = new ArrayList<>();
    private final List<String> nodes;

    /** {@code from} is the node that is right; without one, the majority is. The nodes that were {@code replaced} have no vote. */
    RepairPlan(final List<Difference> differences, final TableLedger ledger, final List<String> nodes, final @Nullable String from,
        final Set<String> replaced, final Obstacles obstacles) throws StepFailure {
        this.nodes = nodes;
        for (final Difference difference : differences) {
            final Difference.Group right = difference.groups().stream().filter(group -> from != null ? group.nodes().contains(from)
                : isMajority(group, difference, replaced)).findFirst().orElse(null);
            if (right == null) {
                undecided.add(difference);
                continue;
            }
            final DifferingRows rows = ledger.rowsOf(difference).orElse(null);
            for (final String node : difference.groups().stream().filter(group -> group != right).flatMap(group -> group.nodes().stream())
                .toList()) {
                items.add(new Item(difference, node, right.nodes(), rows, rows == null ? "a definition or an account differs"
                    : rows.isTooLarge() ? "the table has no usable index, and more than " + RowCopy.MOST_ROWS + " rows"
                    : obstacles.of(node, rows.table())));
            }
        }
    }

    /** A node that has taken a snapshot only repeats its donor. */
    private static boolean isMajority(final Difference.Group group, final Difference difference, final Set<String> replaced) {
        final ToLongFunction<Difference.Group> votes = each -> each.nodes().stream().filter(node -> !replaced.contains(node)).count();
        return 2 * votes.applyAsLong(group) > difference.groups().stream().mapToLong(votes).sum();
    }

    boolean hasUndecided() {
        return !undecided.isEmpty();
    }

    /** The nodes whose data only a snapshot can make equal. */
    Set<String> snapshots() {
        return items.stream().filter(item -> !item.obstacle.isEmpty()).map(Item::node).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The nodes that are right in everything once the rows are copied. */
    List<String> donors() {
        final Set<String> replaced = snapshots();
        return nodes.stream().filter(node -> !replaced.contains(node)).toList();
    }

    /** Rows are also copied to a node that needs a snapshot, which may not be possible, and may be declined. */
    Map<Copy, List<Item>> copies() {
        return items.stream().filter(item -> item.obstacle.isEmpty()).collect(Collectors.groupingBy(
            item -> new Copy(Objects.requireNonNull(item.rows).table(), item.right.getFirst(), item.node), LinkedHashMap::new,
            Collectors.toList()));
    }

    List<Item> itemsOf(final String node) {
        return items.stream().filter(item -> item.node.equals(node)).toList();
    }

    List<String> text() {
        final List<String> lines = new ArrayList<>();
        copies().forEach((copy, ranges) -> {
            lines.add("REWRITE   " + copy.table + " on " + copy.target + ": "
                + FindingsText.count(ranges.stream().mapToLong(item -> item.rowsOn(copy.target)).sum(), "row") + " there, "
                + FindingsText.count(ranges.stream().mapToLong(item -> item.rowsOn(copy.source)).sum(), "row") + " on " + copy.source);
            addSome(lines, ranges.stream().map(item -> "WHERE " + item.difference.where()).toList());
        });
        for (final String node : snapshots()) {
            lines.add("SNAPSHOT  all data of " + node + " is replaced" + (donors().isEmpty() ? "" : " by that of "
                + String.join(" or ", donors())) + ". The node leaves the cluster until its server is restarted");
            addSome(lines, itemsOf(node).stream().filter(item -> !item.obstacle.isEmpty()).map(item -> item.difference.kind()
                + (item.rows == null ? " " : " of ") + item.difference.fullName() + (item.rows == null ? "" : ", because " + item.obstacle))
                .distinct().toList());
        }
        if (!undecided.isEmpty()) {
            lines.add("UNDECIDED no majority agrees on the following. Choose the node that is right with --from NODE");
            addSome(lines, undecided.stream().map(difference -> difference.kind() + (difference.where() == null ? " " : " of ")
                + difference.fullName() + (difference.where() == null ? "" : " WHERE " + difference.where())).toList());
        }
        return lines;
    }

    private static void addSome(final List<String> lines, final List<String> details) {
        details.stream().limit(CONDITIONS_SHOWN).forEach(detail -> lines.add("    " + detail));
        if (details.size() > CONDITIONS_SHOWN) {
            lines.add("    ... and " + (details.size() - CONDITIONS_SHOWN) + " more");
        }
    }
}
