// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.sql.SqlEffect;
import io.carillon.endpoint.sql.SqlTraits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What exists at a session's server alone: temporary tables, locks, handlers, statements of {@code PREPARE}, an XA transaction. In doubt a
 * thing was made, and was not ended. One whose name is not known lasts as long as the session.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class SessionObjects {
    /** Traits of statements that make them. */
    static final long MAKES = SqlTraits.TEMPORARY_TABLE | SqlTraits.NAMED_LOCK | SqlTraits.TABLE_LOCK | SqlTraits.HANDLER
        | SqlTraits.TEXT_PREPARE | SqlTraits.XA;
    private static final int HELD_MAX = 256;
    private static final int NAME_LENGTH_MAX = 256;

    private enum Type {
        TABLE("temporary table", SqlTraits.TEMPORARY_TABLE),
        NAMED_LOCK("GET_LOCK", SqlTraits.NAMED_LOCK),
        TABLE_LOCK("table lock", SqlTraits.TABLE_LOCK),
        HANDLER("handler", SqlTraits.HANDLER),
        STATEMENT("PREPARE", SqlTraits.TEXT_PREPARE),
        XA("XA transaction", SqlTraits.XA);

        final String reason;
        final long trait;

        Type(final String reason, final long trait) {
            this.reason = reason;
            this.trait = trait;
        }
    }

    private record Held(Type type, String schema, String name) {
    }

    /** A named lock is here as often as it was taken. */
    private final List<Held> held = new ArrayList<>();
    private long made;
    private long prepared;

    /** Why the session cannot leave its server; null: it can. */
    @Nullable String pin() {
        return held.isEmpty() ? null : held.getFirst().type.reason;
    }

    /** How many temporary tables and handlers the server has counted at least, if all were made in plain sight. */
    long made() {
        return made;
    }

    /** The same for the number of {@code PREPARE} statements less that of {@code DEALLOCATE} statements. */
    long prepared() {
        return prepared;
    }

    /** The server counts from 0. */
    void countAnew() {
        made = 0;
        prepared = 0;
    }

    /** A command ran whose text is not known for certain. */
    void unread(final Command command) {
        for (final Type type : Type.values()) {
            if (command.has(type.trait)) {
                add(type, "", SqlEffect.UNKNOWN);
            }
        }
    }

    /** {@code schema}: the default one; {@code isDone}: the statement surely ran to its end. */
    void apply(final Command command, final SqlEffect effect, final String schema, final boolean isDone) {
        final String its = effect.schema().isEmpty() ? schema : effect.schema();
        final String table = command.has(SqlTraits.USE) ? SqlEffect.UNKNOWN : effect.name();
        switch (effect.kind()) {
            case CREATE_TEMPORARY -> make(command, new Held(Type.TABLE, its, table), isDone);
            case PREPARE -> make(command, new Held(Type.STATEMENT, "", effect.name()), isDone);
            case OPEN_HANDLER -> make(command, new Held(Type.HANDLER, "", effect.name()), isDone);
            case GET_LOCK -> make(command, new Held(Type.NAMED_LOCK, "", effect.name()), false);
            case LOCK -> make(command, new Held(Type.TABLE_LOCK, "", effect.name()), false);
            case BEGIN_XA -> make(command, new Held(Type.XA, "", effect.name()), false);
            case END_XA -> end(new Held(Type.XA, "", effect.name()), isDone);
            case DROP_TABLE -> end(new Held(Type.TABLE, its, table), isDone);
            case DEALLOCATE -> {
                end(new Held(Type.STATEMENT, "", effect.name()), isDone);
                prepared -= command.has(SqlTraits.TEXT_PREPARE) ? 1 : 0; // the server counts it even if it fails
            }
            case CLOSE_HANDLER -> end(new Held(Type.HANDLER, "", effect.name()), isDone);
            case RELEASE_LOCK -> end(new Held(Type.NAMED_LOCK, "", effect.name()), isDone);
            case UNLOCK -> end(new Held(Type.TABLE_LOCK, "", effect.name()), isDone);
            case RELEASE_ALL_LOCKS -> held.removeIf(one -> isDone && one.type == Type.NAMED_LOCK);
            case RENAME -> {
                if (held.stream().anyMatch(one -> one.type == Type.TABLE && one.name.equalsIgnoreCase(effect.name()))) {
                    add(Type.TABLE, "", SqlEffect.UNKNOWN);
                }
            }
            default -> {
                // of no object
            }
        }
    }

    private void make(final Command command, final Held one, final boolean isCounted) {
        // A statement that fails keeps the named locks that it got. Without the trait it is the body of a routine, which is only stored.
        final boolean mayHaveRun = command.errorCode == 0 || command.has(SqlTraits.MULTIPLE) || one.type == Type.NAMED_LOCK;
        if (mayHaveRun && command.has(one.type.trait)) {
            add(one.type, one.schema, one.name);
            made += isCounted && one.type != Type.STATEMENT ? 1 : 0;
            prepared += isCounted && one.type == Type.STATEMENT ? 1 : 0;
        }
    }

    private void add(final Type type, final String schema, final String name) {
        final boolean isKept = !name.isEmpty() && held.size() < HELD_MAX && schema.length() + name.length() <= NAME_LENGTH_MAX;
        final Held one = isKept ? new Held(type, schema, name) : new Held(type, "", SqlEffect.UNKNOWN);
        if (isKept && type == Type.NAMED_LOCK || !held.contains(one)) {
            held.add(one);
        }
    }

    private void end(final Held one, final boolean isDone) {
        if (isDone && !one.name.isEmpty()) {
            held.remove(one);
        }
    }

    void clear() {
        held.clear();
        countAnew();
    }
}
