// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.programs;

import io.carillon.endpoint.programs.StoredProgram.Form;
import io.carillon.endpoint.sql.ProgramEffects;
import io.carillon.endpoint.sql.SqlName;
import io.carillon.endpoint.sql.SqlName.Access;
import io.carillon.endpoint.sql.SqlNames;
import io.carillon.endpoint.sql.SqlProgram;
import io.carillon.endpoint.sql.SqlText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The stored programs that a server had at one moment. For each name it knows the {@link ProgramEffects} of all programs that
 * a statement reaches by that name, through any number of calls, views and triggers.
 *
 * <p><b>Threading:</b> immutable.
 */
public final class ProgramCatalog {
    static final ProgramCatalog EMPTY = new ProgramCatalog(List.of());

    private static final Set<String> SERVER_SCHEMAS = Set.of("sys", "mysql");

    private final List<StoredProgram> programs;
    /** By {@link SqlName#key}. */
    private final Map<Long, List<StoredProgram>> reached = new HashMap<>();
    private final Map<Long, Integer> effects = new HashMap<>();
    private final int anyEffects;

    ProgramCatalog(final List<StoredProgram> programs) {
        this.programs = programs;
        for (final StoredProgram program : programs) {
            for (final Access access : accesses(program)) {
                reached.computeIfAbsent(key(program, access), key -> new ArrayList<>(1)).add(program);
            }
        }
        close();
        int any = 0;
        for (final StoredProgram program : programs) {
            if (!SERVER_SCHEMAS.contains(program.schema())) {
                any |= effects(key(program, accesses(program).getFirst()));
            }
        }
        anyEffects = any;
    }

    private static long key(final StoredProgram program, final Access access) {
        return new SqlName(program.schema(), program.name(), access).key();
    }

    private static List<Access> accesses(final StoredProgram program) {
        return switch (program.type()) {
            case PROCEDURE, PACKAGE -> List.of(Access.CALLED);
            case FUNCTION -> List.of(Access.CALLED, Access.BUILT_IN);
            case VIEW -> List.of(Access.READ, Access.WRITTEN);
            case BEFORE_INSERT_TRIGGER, OTHER_TRIGGER, SEQUENCE -> List.of(Access.WRITTEN);
            // A query evaluates a default by DEFAULT(column). Defaults that only draw a key are too common to burden every query with that.
            case DEFAULT -> program.code().effects() == ProgramEffects.DRAWS_SEQUENCE ? List.of(Access.WRITTEN)
                : List.of(Access.WRITTEN, Access.READ);
        };
    }

    /** A write to a view is a write to its tables. */
    private static List<SqlName> names(final StoredProgram program, final Access access) {
        final boolean writes = program.type() == Form.VIEW && access == Access.WRITTEN;
        return program.code().names().stream().map(name -> writes && name.access() == Access.READ ? name.with(access) : name).toList();
    }

    /** Passes the effects of each program on to its callers, until nothing changes. */
    private void close() {
        record Caller(long key, boolean catchesErrors) {
        }
        final Map<Long, List<Caller>> callers = new HashMap<>();
        reached.forEach((key, its) -> its.forEach(program -> {
            effects.merge(key, ownEffects(program), (one, other) -> one | other);
            names(program, SqlName.access(key)).stream().map(SqlName::key).filter(reached::containsKey).forEach(callee ->
                callers.computeIfAbsent(callee, any -> new ArrayList<>(1)).add(new Caller(key, program.code().catchesErrors())));
        }));
        final Deque<Long> changed = new ArrayDeque<>(reached.keySet());
        while (!changed.isEmpty()) {
            final long callee = changed.remove();
            for (final Caller caller : callers.getOrDefault(callee, List.of())) {
                final int before = effects(caller.key);
                final int after = before | (caller.catchesErrors ? ProgramEffects.afterFailure(effects(callee)) : effects(callee));
                if (after != before) {
                    effects.put(caller.key, after);
                    changed.add(caller.key);
                }
            }
        }
    }

    private static int ownEffects(final StoredProgram program) {
        return program.code().effects() | switch (program.type()) {
            case PROCEDURE, FUNCTION -> ProgramEffects.ROUTINE;
            case PACKAGE -> ProgramEffects.ROUTINE | ProgramEffects.UNLISTED;
            case VIEW -> ProgramEffects.VIEW;
            case BEFORE_INSERT_TRIGGER, OTHER_TRIGGER -> ProgramEffects.TRIGGER;
            case DEFAULT -> 0;
            case SEQUENCE -> ProgramEffects.SEQUENCE;
        };
    }

    /** The effects of the programs behind a {@link SqlName#key}; 0 for a plain table or an unknown name. */
    public int effects(final long key) {
        return effects.getOrDefault(key, 0);
    }

    /** The effects of all programs together, except those of the server's own schemas. It tells cheaply that a question is needless. */
    public int anyEffects() {
        return anyEffects;
    }

    /** The effects of the blocks and dynamic SQL in a client's text, and of all programs that the text reaches. */
    public int effects(final SqlText text, final boolean isOracle) {
        final ProgramUses uses = new ProgramUses();
        uses.add(text, isOracle, false, 0);
        return uses.effects(this);
    }

    public boolean isView(final String schema, final String name) {
        return (effects(new SqlName(schema, name, Access.READ).key()) & ProgramEffects.VIEW) != 0;
    }

    /** The given names, and all names in the programs that they reach. The result is complete unless one of those is UNREADABLE. */
    public Set<SqlName> closure(final Collection<SqlName> names) {
        return visit(names, program -> { });
    }

    /** The sequences for whose last value the programs behind {@code names} ask. */
    public Set<SqlName> askedSequences(final Collection<SqlName> names) {
        final Set<SqlName> sequences = new LinkedHashSet<>();
        visit(names, program -> sequences.addAll(program.code().askedSequences()));
        return sequences;
    }

    private Set<SqlName> visit(final Collection<SqlName> names, final Consumer<StoredProgram> visitor) {
        final Set<SqlName> all = new LinkedHashSet<>(names);
        final Deque<SqlName> open = new ArrayDeque<>(all);
        while (!open.isEmpty()) {
            final SqlName name = open.remove();
            for (final StoredProgram program : reached.getOrDefault(name.key(), List.of())) {
                visitor.accept(program);
                names(program, name.access()).stream().filter(all::add).forEach(open::add);
            }
        }
        return all;
    }

    /** The columns, in small letters, that BEFORE INSERT triggers may assign in the table that a text writes, also through a view. */
    public Set<String> columnsAssignedBeforeInsert(final SqlText text) {
        final Set<String> columns = new HashSet<>();
        triggersBeforeInsert(text).forEach(trigger -> columns.addAll(trigger.assignedColumns()));
        return columns;
    }

    /** Tells whether a BEFORE INSERT trigger of the table that a text writes may write to a table itself. */
    public boolean writesBeforeInsert(final SqlText text) {
        return triggersBeforeInsert(text).stream().flatMap(trigger -> closure(trigger.names()).stream())
            .anyMatch(name -> name.access() == Access.WRITTEN);
    }

    private List<SqlProgram> triggersBeforeInsert(final SqlText text) {
        final List<SqlProgram> triggers = new ArrayList<>();
        final Set<SqlName> visited = new HashSet<>();
        final Deque<SqlName> open = new ArrayDeque<>(SqlNames.of(text));
        while (!open.isEmpty()) {
            final SqlName name = open.remove();
            if (name.access() != Access.WRITTEN || !visited.add(name)) {
                continue;
            }
            for (final StoredProgram program : reached.getOrDefault(name.key(), List.of())) {
                if (program.type() == Form.BEFORE_INSERT_TRIGGER) {
                    triggers.add(program.code());
                } else if (program.type() == Form.VIEW) {
                    open.addAll(names(program, Access.WRITTEN));
                }
            }
        }
        return triggers;
    }

    List<StoredProgram> programs() {
        return programs;
    }

    Set<Long> keys() {
        return effects.keySet();
    }
}
