// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.workload;

import io.carillon.jepsen.checker.Model;

/** The workloads, by the names that users give. */
public enum Load {
    APPEND, REGISTER, FORK, SKEW, ATOMIC, LINEARIZABLE, PREDICATE, BANK, SET, COUNTER, DEFINITION, SIZE, MUTEX, NAMED;

    /** Tells whether what it finds breaks {@code model}: some look for what only snapshots forbid. */
    public boolean judges(final Model model) {
        final boolean hasSnapshots = model.isolation() == Model.Isolation.SNAPSHOT_ISOLATION
            || model.isolation() == Model.Isolation.SERIALIZABLE;
        return hasSnapshots || this != BANK && this != PREDICATE;
    }

    /** Tells whether clients write what they have computed from a plain read, which goes wrong wherever updates can be lost. */
    public boolean overwritesWhatItRead() {
        return this == BANK || this == LINEARIZABLE;
    }

    /** Tells whether clients keep each other out by locks of a server. */
    public boolean takesLocks() {
        return this == MUTEX || this == NAMED;
    }

    /** Tells whether it follows all of a {@link TransactionStyle}; the others have keys and transactions of their own kind. */
    public boolean hasStyle() {
        return switch (this) {
            case APPEND, REGISTER, FORK, SKEW, ATOMIC, DEFINITION, SIZE, MUTEX, NAMED -> true;
            case LINEARIZABLE, PREDICATE, BANK, SET, COUNTER -> false;
        };
    }

    /** A new one; where transactions have several steps, clients wait for up to {@code pauseMaxNs} between them. */
    public Workload workload(final long pauseMaxNs) {
        return workload(new TransactionStyle(pauseMaxNs, TransactionStyle.HOT_KEYS, false));
    }

    /** A new one; see {@link #hasStyle}. */
    public Workload workload(final TransactionStyle style) {
        return switch (this) {
            case APPEND -> new TransactionWorkload(false, Shape.MIXED, style);
            case REGISTER -> new TransactionWorkload(true, Shape.MIXED, style);
            case FORK -> new TransactionWorkload(false, Shape.FORK, style);
            case SKEW -> new TransactionWorkload(false, Shape.SKEW, style);
            case ATOMIC -> new TransactionWorkload(false, Shape.ATOMIC, style);
            case DEFINITION -> new DisturbedWorkload(new TransactionWorkload(false, Shape.MIXED, style),
                DisturbedWorkload.Weight.DEFINITION);
            case SIZE -> new DisturbedWorkload(new TransactionWorkload(false, Shape.MIXED, style), DisturbedWorkload.Weight.SIZE);
            case MUTEX -> new LockedWorkload(LockedWorkload.Lock.ROW, style);
            case NAMED -> new LockedWorkload(LockedWorkload.Lock.NAME, style);
            case LINEARIZABLE -> new LinearizableWorkload();
            case PREDICATE -> new PredicateWorkload(style.pauseMaxNs());
            case BANK -> new BankWorkload();
            case SET -> new SetWorkload();
            case COUNTER -> new CounterWorkload();
        };
    }
}
