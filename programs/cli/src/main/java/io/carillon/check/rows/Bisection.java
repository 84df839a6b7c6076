// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import io.carillon.check.report.Difference;
import io.carillon.check.rows.ChunkKey.Range;
import io.carillon.check.rows.TableLayout.Digest;
import io.carillon.check.snapshot.CommonSnapshot;
import io.carillon.sql.Nodes;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Narrows a chunk that differs down to the rows that differ, by halving it. What the budget does not allow stays a wider range. */
final class Bisection {
    /** The table's metadata lock is held meanwhile. */
    private static final Duration TIME_PER_CHUNK = Duration.ofSeconds(2);

    /** A range, and what each node has in it. */
    record Compared(Range range, Map<Server, Digest> digests) {
        boolean differs() {
            return Set.copyOf(digests.values()).size() > 1;
        }

        Map.Entry<Server, Digest> fullest() {
            return Collections.max(digests.entrySet(), Comparator.comparingLong(each -> each.getValue().rows()));
        }

        List<Difference.Group> groups() {
            return Difference.groupsOf(digests, (names, digest) -> new Difference.Group(names, digest.rows(), null));
        }

        /** Whether {@code next} begins where this range ends, and the same nodes agree in both. */
        boolean continuesWith(final Compared next) {
            return range.through().equals(next.range.after())
                && groups().stream().map(Difference.Group::nodes).toList()
                    .equals(next.groups().stream().map(Difference.Group::nodes).toList());
        }

        Compared joinedWith(final Compared next) {
            return new Compared(new Range(range.after(), next.range.through()), combine(next, 1));
        }

        /** What is left of this range after its beginning {@code first}. Digests are sums, so that takes no query. */
        Compared without(final Compared first) {
            return new Compared(new Range(first.range.through(), range.through()), combine(first, -1));
        }

        private Map<Server, Digest> combine(final Compared other, final int sign) {
            final Map<Server, Digest> combined = new LinkedHashMap<>();
            digests.forEach((node, digest) -> {
                final Digest operand = Objects.requireNonNull(other.digests.get(node));
                combined.put(node, new Digest(digest.rows() + sign * operand.rows(),
                    sign > 0 ? digest.sum().add(operand.sum()) : digest.sum().subtract(operand.sum())));
            });
            return combined;
        }
    }

    private final Nodes nodes;
    private final CommonSnapshot snapshot;
    private final TableLayout layout;
    private final long deadlineNs = System.nanoTime() + TIME_PER_CHUNK.toNanos();
    private int splitsLeft;

    Bisection(final Nodes nodes, final CommonSnapshot snapshot, final TableLayout layout, final int splits) {
        this.nodes = nodes;
        this.snapshot = snapshot;
        this.layout = layout;
        this.splitsLeft = splits;
    }

    int splitsLeft() {
        return splitsLeft;
    }

    /** The parts of {@code whole} that differ, in the order of the key. */
    List<Compared> narrow(final Compared whole) throws StepFailure, InterruptedException {
        if (!whole.differs()) {
            return List.of();
        }
        final Server fullest = whole.fullest().getKey();
        final long rows = whole.fullest().getValue().rows();
        if (rows < 2 || splitsLeft <= 0 || System.nanoTime() - deadlineNs > 0) {
            return List.of(whole);
        }
        splitsLeft--;
        final String table = layout.table().name();
        final List<ChunkKey.Value> middle = snapshot.read(List.of(fullest), table, node -> layout.boundary(node, whole.range(), rows / 2))
            .values().iterator().next();
        if (middle.isEmpty()) {
            return List.of(whole);
        }
        final Range half = new Range(whole.range().after(), middle);
        final Compared first = new Compared(half, snapshot.read(nodes.all(), table, node -> layout.digest(node, half)));
        if (first.fullest().getValue().rows() == rows) {
            return List.of(whole); // the key is not unique, and these rows share one value
        }
        final List<Compared> parts = new ArrayList<>(narrow(first));
        parts.addAll(narrow(whole.without(first)));
        return parts;
    }
}
