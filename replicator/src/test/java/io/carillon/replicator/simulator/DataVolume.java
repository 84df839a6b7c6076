// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.wsrep.DataContents;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.LastView;
import io.carillon.wsrep.PositionStore;
import io.carillon.wsrep.SavedPosition;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;

/** A server's data directory: its rows by number, the position in its tables, and the files that the sidecar keeps there. */
final class DataVolume implements PositionStore {
    BitSet rows = new BitSet();
    Gtid position = Gtid.UNDEFINED;
    SavedPosition grastate;
    boolean isInitialised = true;
    /** The operator has followed a message that said that these rows would be replaced. */
    boolean isGivenUp;

    private final OperatedNode node;
    private UUID discardedFor;
    private LastView lastView;

    DataVolume(final OperatedNode node) {
        this.node = node;
    }

    DataVolume copyFor(final OperatedNode other) {
        final DataVolume copy = new DataVolume(other);
        copy.rows.or(rows);
        copy.position = position;
        copy.grastate = grastate;
        copy.lastView = lastView;
        copy.isInitialised = isInitialised;
        return copy;
    }

    @Override
    public Origin origin() {
        return isNeverAdopted() || node.stamped == this ? Origin.OWN : Origin.REPLACED;
    }

    @Override
    public boolean isNeverAdopted() {
        return node.stamped == null;
    }

    @Override
    public void adopt() {
        node.stamped = this;
    }

    @Override
    public DataContents contents() {
        return hasUserTables() ? DataContents.DATABASES : isInitialised ? DataContents.SYSTEM_TABLES : DataContents.NOTHING;
    }

    @Override
    public List<String> databases() {
        return hasUserTables() ? List.of("shop") : List.of();
    }

    @Override
    public boolean hasUserTables() {
        return !rows.isEmpty();
    }

    @Override
    public void requestInitialisation() {
        isInitialised = true;
    }

    @Override
    public LastView lastView() {
        return lastView;
    }

    @Override
    public void noteView(final LastView view) {
        lastView = view;
    }

    @Override
    public UUID discardedFor() {
        return discardedFor;
    }

    @Override
    public void discardFor(final UUID group) {
        discardedFor = group;
    }

    @Override
    public boolean isKept() {
        return true;
    }

    @Override
    public SavedPosition read() {
        return grastate;
    }

    @Override
    public void write(final SavedPosition saved) {
        grastate = saved;
    }

    @Override
    public void note(final SavedPosition saved) {
        grastate = saved;
    }
}
