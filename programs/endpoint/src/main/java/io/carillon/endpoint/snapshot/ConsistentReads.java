// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.snapshot;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.programs.ProgramCatalog;
import io.carillon.endpoint.sql.ProgramEffects;
import io.carillon.endpoint.sql.SqlLocking;
import io.carillon.endpoint.sql.SqlName;
import io.carillon.endpoint.sql.SqlNames;
import io.carillon.endpoint.sql.SqlProgram;
import io.carillon.endpoint.sql.SqlText;
import io.carillon.endpoint.sql.SqlTraits;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The tables that a statement may read from its transaction's snapshot, by its own text and through views, routines and triggers. Writes
 * and locking reads take the latest rows instead.
 *
 * @param tables it may have names that are no tables, such as those of views.
 * @param mayReadAny the statement runs SQL whose text is not known.
 * @param isDirect it reaches no view, routine or trigger.
 */
public record ConsistentReads(Set<SqlName> tables, boolean mayReadAny, boolean isDirect) {
    private static final ConsistentReads NONE = new ConsistentReads(Set.of(), false, true);
    private static final ConsistentReads ANY = new ConsistentReads(Set.of(), true, false);
    private static final Set<String> WITHOUT_SNAPSHOT = Set.of("information_schema", "performance_schema");
    private static final int PROGRAMS = ProgramEffects.VIEW | ProgramEffects.ROUTINE | ProgramEffects.TRIGGER;

    /** {@code text} is null where it is not known; {@code isOracle}: the session has {@code sql_mode=ORACLE}. */
    public static ConsistentReads of(final Command command, final @Nullable SqlText text, final boolean isOracle,
        final ProgramCatalog catalog) {
        final boolean isOneStatement = !command.has(SqlTraits.MULTIPLE | SqlTraits.CALLS);
        if (!command.isStatement() || isOneStatement && command.has(SqlTraits.ONLY_ALONE | SqlTraits.IMPLICIT_COMMIT)) {
            return NONE;
        }
        if (text == null || command.has(SqlTraits.HANDLER) || command.has(SqlTraits.TEXT_PREPARE) && !isOneStatement) {
            return ANY;
        }
        final int findings = SqlNames.keys(text, key -> { });
        final int effects = catalog.effects(text, isOracle);
        final SqlLocking locking = SqlLocking.of(text);
        if ((findings & SqlNames.INCOMPLETE) != 0 || (effects & ProgramEffects.UNREADABLE) != 0 || locking == SqlLocking.UNNAMED_TABLES) {
            return ANY;
        }
        final List<SqlName> names = new ArrayList<>(SqlNames.of(text));
        if ((findings & SqlNames.HAS_CODE) != 0) {
            names.addAll(SqlProgram.sent(text, isOracle).names());
        }
        if (locking == SqlLocking.LOCKS_ITS_TABLES) {
            names.removeIf(name -> name.access() == SqlName.Access.READ && !catalog.isView(name.schema(), name.name()));
        }
        // Within a routine that a SELECT calls, even an UPDATE reads the tables that it joins without locks.
        final boolean mayReadWritten = (effects & ProgramEffects.ROUTINE) != 0;
        return new ConsistentReads(catalog.closure(names).stream()
            .filter(name -> name.access() == SqlName.Access.READ || mayReadWritten && name.access() == SqlName.Access.WRITTEN)
            .filter(name -> !WITHOUT_SNAPSHOT.contains(name.schema().toLowerCase(Locale.ROOT)))
            .collect(Collectors.toUnmodifiableSet()), false, (effects & PROGRAMS) == 0);
    }

    public boolean isEmpty() {
        return tables.isEmpty() && !mayReadAny;
    }
}
