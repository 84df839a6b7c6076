// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.ddl;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What the client of DDL was told about each column and index. Nodes with equal definitions can all be wrong, so they are also compared
 * with this.
 *
 * <p><b>Threading:</b> any thread.
 */
final class DdlLedger {
    private enum State {
        /** Its ADD has no OK. That may still take effect, even after a DROP, so the name is never judged. */
        DOUBTFUL(true),
        PRESENT(true),
        /** A DROP was sent, and has no OK. */
        DROPPING(true),
        ABSENT(false),
        /** It was doubtful, and a DROP has been answered. */
        ABANDONED(false);

        private final boolean isDroppable;

        State(final boolean isDroppable) {
            this.isDroppable = isDroppable;
        }
    }

    private record Entry(String table, String name, State state) {
    }

    /** What was acknowledged at one moment. */
    static final class Acknowledged {
        private final List<Entry> entries;

        private Acknowledged(final List<Entry> entries) {
            this.entries = entries;
        }
    }

    private final Map<String, Entry> entries = new LinkedHashMap<>();

    /** Call it before the statement is sent. */
    synchronized void sending(final Change change) {
        if (change.effect() == Change.Effect.ADDS) {
            enter(change, State.DOUBTFUL);
        } else if (change.effect() == Change.Effect.DROPS && state(change.name()) == State.PRESENT) {
            enter(change, State.DROPPING);
        }
    }

    /** The statement has its OK, or is a DROP that has found nothing to drop. */
    synchronized void done(final Change change) {
        if (change.effect() == Change.Effect.ADDS) {
            enter(change, State.PRESENT);
        } else if (change.effect() == Change.Effect.DROPS) {
            enter(change, state(change.name()) == State.DOUBTFUL ? State.ABANDONED : State.ABSENT);
        }
    }

    /** Tells whether its ADD was acknowledged, and no DROP was sent. */
    synchronized boolean isPresent(final String name) {
        return entries.containsKey(name) && state(name) == State.PRESENT;
    }

    /** The columns and indexes that the table may have gained, the oldest first. */
    synchronized List<String> droppable(final String table) {
        return entries.values().stream().filter(entry -> entry.table.equals(table) && entry.state.isDroppable).map(Entry::name).toList();
    }

    synchronized Acknowledged acknowledged() {
        return new Acknowledged(List.copyOf(entries.values()));
    }

    /** What is wrong with a {@code definition} that a causal read has given, which began after {@code before} was taken. */
    synchronized List<String> contradictions(final Acknowledged before, final String table, final String definition) {
        return before.entries.stream().filter(entry -> entry.table.equals(table)).<String>mapMulti((entry, wrong) -> {
            final boolean isThere = definition.contains('`' + entry.name + '`');
            if (!isThere && entry.state == State.PRESENT && isPresent(entry.name)) {
                wrong.accept(table + " lacks " + entry.name + ", whose ADD was acknowledged");
            } else if (isThere && entry.state == State.ABSENT) {
                wrong.accept(table + " has " + entry.name + ", whose DROP was acknowledged");
            }
        }).toList();
    }

    private State state(final String name) {
        return Objects.requireNonNull(entries.get(name), name).state;
    }

    private void enter(final Change change, final State state) {
        entries.put(change.name(), new Entry(change.table(), change.name(), state));
    }
}
