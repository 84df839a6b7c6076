// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

/** Notes at its server up to where the log is not needed. */
record ToyRetention(ToyServer server) implements LogRetention {
    @Override
    public void purge(final long index) {
        server.purgeable = index;
    }

    @Override
    public long surplusUpTo(final long index) {
        return server.surplus.applyAsLong(index);
    }

    @Override
    public boolean isAlmostFull() {
        return server.almostFull;
    }
}
