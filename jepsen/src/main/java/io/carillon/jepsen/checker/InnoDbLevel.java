// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.checker;

import io.carillon.jepsen.history.MicroOp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What one server gives below {@code SERIALIZABLE}, which is no {@link Model}: it allows lost updates, but no stale read and no long fork.
 * Plain reads come from snapshots. Writes lock the newest rows until the commit, and reads of those rows see that version. So a transaction
 * falls into parts, and the parts of all transactions are strictly serializable.
 */
public enum InnoDbLevel {
    /** Each read has a snapshot of its own. */
    READ_COMMITTED("innodb-read-committed"),
    /** All reads of a transaction share a snapshot. */
    REPEATABLE_READ("innodb-repeatable-read");

    /** What the {@link #parts} must keep. */
    public static final Model OF_PARTS = new Model(Model.Isolation.SERIALIZABLE, Model.Order.REALTIME);

    private final String label;

    InnoDbLevel(final String label) {
        this.label = label;
    }

    /** The level that a promise names, if it names one. */
    public static Optional<InnoDbLevel> named(final String promise) {
        return Arrays.stream(values()).filter(level -> level.label.equals(promise)).findFirst();
    }

    /** Each part has the times and the outcome of its transaction. */
    public List<Transaction> parts(final List<Transaction> transactions) {
        final List<Transaction> parts = new ArrayList<>();
        for (final Transaction whole : transactions) {
            for (final List<MicroOp> steps : split(whole.steps())) {
                parts.add(new Transaction(parts.size(), whole.process(), whole.outcome(), whole.invoked(), whole.completed(), steps));
            }
        }
        return parts;
    }

    private List<List<MicroOp>> split(final List<MicroOp> steps) {
        final Set<Object> written = new HashSet<>();
        final List<MicroOp> locking = new ArrayList<>();
        final List<MicroOp> plain = new ArrayList<>();
        for (final MicroOp step : steps) {
            if (step instanceof MicroOp.Append || step instanceof MicroOp.Write) {
                written.add(step.key());
            }
            (written.contains(step.key()) ? locking : plain).add(step);
        }
        final List<List<MicroOp>> parts = new ArrayList<>(this == REPEATABLE_READ ? List.of(plain) : plain.stream().map(List::of).toList());
        parts.add(locking);
        parts.removeIf(List::isEmpty);
        return parts;
    }

    @Override
    public String toString() {
        return label;
    }
}
