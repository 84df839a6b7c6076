// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.keys;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.programs.ProgramCatalog;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlInsert;
import io.carillon.endpoint.sql.SqlText;
import io.carillon.endpoint.sql.SqlTraits;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Concludes from an insert and its answer what {@code LAST_INSERT_ID()} is afterwards. The answer has a key also where the client chose it,
 * or where an upsert met a row, and the function then keeps its former value. So the key counts only if nothing else explains it.
 */
public final class InsertedKey {
    /** Longer statements are not kept for this. */
    private static final int LENGTH_MAX = 8 << 10;

    private InsertedKey() {
    }

    /**
     * Gives the key that {@code command} generated, or nothing where that is in doubt. {@code text} is its statement. The work is done
     * when the result is asked, with the {@code catalog} of that time.
     */
    public static Supplier<OptionalLong> of(final Command command, final @Nullable SqlText text, final Supplier<ProgramCatalog> catalog) {
        if (text == null || command.packet == null || text.bytes().length > LENGTH_MAX || command.packet.length > LENGTH_MAX) {
            return OptionalLong::empty;
        }
        final Command kept = command.withoutHistory();
        return () -> isKnown(kept, text, catalog.get()) ? OptionalLong.of(kept.key()) : OptionalLong.empty();
    }

    private static boolean isKnown(final Command command, final SqlText text, final ProgramCatalog catalog) {
        if (!command.has(SqlTraits.INSERTS)) {
            return command.has(SqlFacts.SETS_LAST_INSERT_ID); // an UPDATE reports the argument of LAST_INSERT_ID(expression)
        }
        final SqlInsert insert = new SqlInsert(text.bytes(), text.serverStatus(), text.charset());
        final boolean mayHaveMetRow = insert.hasUpdate() && !command.has(SqlFacts.SETS_LAST_INSERT_ID)
            && (command.makesSeveralRows() || command.affectedRows != 1);
        return !mayHaveMetRow && !mayBeChosen(command, insert) && catalog.columnsAssignedBeforeInsert(text).isEmpty();
    }

    /** Tells whether the client may have chosen the key that the answer to {@code command} has. */
    public static boolean mayBeChosen(final Command command, final SqlInsert insert) {
        final List<String> parameters = command.parameters();
        return parameters == null || insert.mayName(command.key())
            || parameters.stream().anyMatch(value -> SqlInsert.isNear(value, command.key()));
    }
}
