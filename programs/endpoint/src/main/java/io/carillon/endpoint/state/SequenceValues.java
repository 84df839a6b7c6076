// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.sql.SqlName;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether a session's server can answer {@code LASTVAL}. No statement sets that value, and any write may draw from a sequence through
 * a column's default or a trigger. Most clients never ask, so sessions move all the same. After a move the server's answer is right unless
 * it is NULL, because a value that was drawn at the present server is later than all others.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class SequenceValues {
    private static final int NAMES_MAX = 64;

    /** Sequences of which the present connection is known to have a value. */
    private final Set<SqlName> present = new HashSet<>();
    /** The connection before the present one, to which a session returns between reads and writes. */
    private @Nullable ServerConnection previous;
    private boolean mayHaveDrawnHere;
    private boolean mayHaveDrawnAtPrevious;
    private boolean mayHaveDrawnElsewhere;
    /** The present connection's values may be older than those of the session's other connection. */
    private boolean mayBeOutdated;
    /** A connection's values may be those of a failed replay. */
    private boolean isOverwritten;
    private boolean hasAsked;
    /** The one connection at which statements or programs with {@code NEXTVAL} have run; null: none or several. */
    private @Nullable ServerConnection drawnAt;
    private boolean hasDrawnAtSeveral;

    /** A statement has run that may have drawn from a sequence. */
    void mayHaveDrawn() {
        mayHaveDrawnHere = true;
    }

    /** A statement or program with {@code NEXTVAL} has run at {@code server}, which is null if that is gone. */
    public void drewAt(final @Nullable ServerConnection server) {
        hasDrawnAtSeveral |= server == null || drawnAt != null && drawnAt != server;
        drawnAt = server;
    }

    /** Tells whether {@code server} may lack the last value of any sequence, for SQL whose sequences are not known. */
    public boolean mayLackAny(final ServerConnection server) {
        return hasDrawnAtSeveral || drawnAt != null && drawnAt != server;
    }

    /** A program may have drawn from a sequence at the server that the session has left. */
    public void mayHaveDrawnBefore() {
        drewAt(previous);
        mayHaveDrawnElsewhere = true;
        mayHaveDrawnAtPrevious = true;
    }

    /** A replay that was rolled back has drawn other values than those that the client was told. */
    public void overwritten() {
        hasDrawnAtSeveral = true;
        mayHaveDrawnElsewhere = true;
        isOverwritten = true;
        present.clear();
    }

    /** The client has asked for a last value. It is likely to ask again, so the session stays at its server. */
    void asked() {
        hasAsked = true;
    }

    boolean pins() {
        return hasAsked;
    }

    /** Tells whether another connection may have had a last value that the present one lacks. */
    public boolean isInDoubt() {
        return mayHaveDrawnElsewhere;
    }

    /** Tells whether the present connection surely has the last values of these sequences. */
    public boolean hasValues(final Set<SqlName> sequences) {
        return !mayHaveDrawnElsewhere || present.containsAll(sequences);
    }

    /** Asks {@code server}, and tells {@code outcome} whether it has the last values of these sequences. */
    public void check(final Set<SqlName> sequences, final ServerConnection server, final Consumer<Boolean> outcome) {
        final String isAnyNull = sequences.stream().map(one -> "LASTVAL(" + Texts.name(one.schema()) + "." + Texts.name(one.name()) + ")")
            .collect(Collectors.joining(" IS NULL OR ", "SELECT CAST((", " IS NULL) AS BINARY) FROM DUAL LIMIT 1"));
        server.rows(isAnyNull, rows -> {
            final boolean hasAll = !mayBeOutdated && !isOverwritten && List.of(List.of("0")).equals(rows);
            if (present.size() > NAMES_MAX) {
                present.clear();
            }
            present.addAll(hasAll ? sequences : Set.of());
            outcome.accept(hasAll);
        });
    }

    /** {@code from} is null where that server is gone. */
    void serverChanged(final @Nullable ServerConnection from, final ServerConnection to) {
        final boolean hasOwnValues = to == previous && mayHaveDrawnAtPrevious;
        mayBeOutdated = hasOwnValues && mayHaveDrawnHere;
        mayHaveDrawnElsewhere |= mayHaveDrawnHere;
        mayHaveDrawnAtPrevious = mayHaveDrawnHere;
        mayHaveDrawnHere = hasOwnValues;
        previous = from;
        present.clear();
    }

    void clear() {
        present.clear();
        previous = null;
        mayHaveDrawnHere = false;
        mayHaveDrawnAtPrevious = false;
        mayHaveDrawnElsewhere = false;
        mayBeOutdated = false;
        isOverwritten = false;
        hasAsked = false;
        drawnAt = null;
        hasDrawnAtSeveral = false;
    }
}
