// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the position of an application's data where the data is, so that both are lost, replaced or copied together.
 *
 * <p>Every method throws {@link java.io.UncheckedIOException} where the place cannot be used.
 */
public interface PositionStore {
    /** For an application that knows by itself where its data is. */
    PositionStore NONE = new PositionStore() {
        @Override
        public boolean isKept() {
            return false;
        }

        @Override
        public @Nullable SavedPosition read() {
            return null;
        }

        @Override
        public void write(final SavedPosition position) {
            // the application's data says it
        }

        @Override
        public void note(final SavedPosition position) {
            // likewise
        }
    };

    /** Whose data is there, as far as the store can tell. */
    enum Origin {
        /** It is what the node last used, also after a crash. */
        OWN,
        /** It was emptied, or replaced by other data or an earlier copy. */
        REPLACED,
        /** It was replaced, by what a backup tool has restored. */
        BACKUP
    }

    /** Whose data is there now. */
    default Origin origin() {
        return Origin.OWN;
    }

    /** Tells whether the node has never adopted data, so that {@link #origin} has nothing to compare with. */
    default boolean isNeverAdopted() {
        return false;
    }

    /** What is there now. An application that knows its position has no data without one. */
    default DataContents contents() {
        return DataContents.SYSTEM_TABLES;
    }

    /** The names of the users' databases that are there now, ascending. */
    default List<String> databases() {
        return List.of();
    }

    /** Tells whether these databases have tables, and were not just made by the scripts of a first start. */
    default boolean hasUserTables() {
        return false;
    }

    /** What was noted last; null if nothing was. */
    default @Nullable LastView lastView() {
        return null;
    }

    /** Notes {@code view} soon. A crash may bring an earlier one back. */
    default void noteView(final LastView view) {
        // an application that knows its position keeps its data together with the log
    }

    /** The group for whose snapshot an operator has given this data up; null if there is none. */
    default @Nullable UUID discardedFor() {
        return null;
    }

    /** Keeps that decision over a loss of power and an interrupted snapshot; null takes it back. */
    default void discardFor(final @Nullable UUID group) {
        throw new UnsupportedOperationException("the data of this application cannot be discarded");
    }

    /** Present if an operator has chosen this data for a new history: the seqno up to which the data has the former history. */
    default OptionalLong keptUpTo() {
        return OptionalLong.empty();
    }

    /** Keeps that decision over a loss of power; empty takes it back. */
    default void keepUpTo(final OptionalLong seqno) {
        throw new UnsupportedOperationException("no history can begin from the data of this application");
    }

    /** This node begins a cluster, and waits for whoever initialises the place of its data. */
    default void requestInitialisation() {
        // such a place is never uninitialised
    }

    /** From now on the data that is there is {@link Origin#OWN}. */
    default void adopt() {
        // a store that cannot tell has nothing to note
    }

    /** Tells whether anything is kept: then the application's word counts only for a history that is named here. */
    boolean isKept();

    /** What was kept last; null: nothing. */
    @Nullable SavedPosition read();

    /** Keeps {@code position} instead of what was there, over a loss of power, too. */
    void write(SavedPosition position);

    /** The same, but a loss of power may bring the one before back. */
    void note(SavedPosition position);
}
