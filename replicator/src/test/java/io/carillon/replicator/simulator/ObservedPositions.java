// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.Check;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.PositionStore;
import io.carillon.wsrep.SavedPosition;

/** Checks what a sidecar would write to {@code grastate.dat}. It keeps nothing, since no simulated operator edits that file. */
final class ObservedPositions implements PositionStore {
    private final ServerDdl ddl;
    private boolean namesNoHistory;

    ObservedPositions(final ServerDdl ddl) {
        this.ddl = ddl;
    }

    /** Of a synced server this means that its vote is undecided. */
    boolean namesNoHistory() {
        return namesNoHistory;
    }

    @Override
    public boolean isKept() {
        return false;
    }

    @Override
    public SavedPosition read() {
        return null;
    }

    @Override
    public void write(final SavedPosition position) {
        Check.that(!ddl.isRunning() || position.seqno() <= ddl.complete(), "no position is saved beyond DDL that has not ended",
            position.seqno(), ddl.complete());
        namesNoHistory = position.uuid().equals(Gtid.UNDEFINED_UUID);
    }

    @Override
    public void note(final SavedPosition position) {
        write(position);
    }
}
