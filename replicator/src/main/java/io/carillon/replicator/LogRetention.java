// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

/** Lets the log drop what nobody needs. */
@FunctionalInterface
public interface LogRetention {
    /** Nothing at or below {@code index} is needed by this node, by certification, or by a member that is here. */
    void purge(long index);

    /** The last seqno of what {@link #purge} would drop for {@code index}, if that is worth an effort; else -1. */
    default long surplusUpTo(final long index) {
        return -1;
    }

    /** Tells whether the log's disk has little room left: then only what this node needs is to be kept, and it is to need less. */
    default boolean isAlmostFull() {
        return false;
    }
}
