// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import static io.carillon.sql.Quoting.identifier;

import io.carillon.check.rows.TableName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the user's statement asks for. The servers get statements that are made of these parts, never the user's text.
 *
 * @param options values of COMMENT, ROW_FORMAT and KEY_BLOCK_SIZE, as SQL.
 * @param rebuilds whether the table is to be rebuilt even where its definition stays the same.
 */
public record TableChange(TableName table, List<Drop> drops, List<Addition> additions, Map<String, String> options, boolean rebuilds) {
    static final String COMMENT = "COMMENT";

    /** An index to drop; {@code mayBeMissing} with IF EXISTS. */
    record Drop(String name, boolean mayBeMissing) {
    }

    /** An index to add; {@code definition} is the SQL after its name. */
    record Addition(String name, String definition) {
        String clause() {
            return "ADD INDEX " + identifier(name) + " " + definition;
        }
    }

    /** The same change for servers with lower_case_table_names. */
    TableChange inLowerCase() {
        return new TableChange(new TableName(table.database().toLowerCase(Locale.ROOT), table.name().toLowerCase(Locale.ROOT)), drops,
            additions, options, rebuilds);
    }

    /** Of the indexes to drop and to add. */
    List<String> indexNames() {
        return Stream.concat(drops.stream().map(Drop::name), additions.stream().map(Addition::name)).toList();
    }

    boolean changesIndexes() {
        return !drops.isEmpty() || !additions.isEmpty();
    }

    boolean changesDefinition() {
        return changesIndexes() || !options.isEmpty();
    }

    /** A server rebuilds the table whenever a statement names its row format, so that has no form which spares changed nodes. */
    boolean changesRowFormat() {
        return options.keySet().stream().anyMatch(option -> !option.equals(COMMENT));
    }

    /** MySQL rebuilds a table for any table option that comes together with a change of indexes, even for a comment. */
    boolean rewritesRows(final boolean isMariaDb) {
        return rebuilds || changesRowFormat() || (!isMariaDb && changesIndexes() && !options.isEmpty());
    }

    /** The clauses of ALTER TABLE that a table of that shape still needs; empty if there are none. */
    String clausesFor(final TableShape shape) {
        return clauses(drop -> shape.index(drop.name()).isPresent(), addition -> shape.index(addition.name()).isEmpty());
    }

    /** The whole change as a statement that {@link StatementReader} reads. */
    String statement() {
        return "ALTER TABLE " + table.quoted() + " " + clauses(drop -> true, addition -> true);
    }

    private String clauses(final Predicate<Drop> needsDrop, final Predicate<Addition> needsAddition) {
        final List<String> clauses = new ArrayList<>();
        drops.stream().filter(needsDrop).forEach(drop -> clauses.add("DROP INDEX " + identifier(drop.name())));
        additions.stream().filter(needsAddition).forEach(addition -> clauses.add(addition.clause()));
        new TreeMap<>(options).forEach((option, value) -> clauses.add(option + "=" + value));
        if (rebuilds) {
            clauses.add("FORCE");
        }
        return String.join(", ", clauses);
    }

    /** MariaDB's statement that costs a changed node nothing, and gives replicas and absent nodes the indexes and the comment. */
    Optional<String> replicatedForm() {
        final List<String> clauses = new ArrayList<>();
        drops.forEach(drop -> clauses.add("DROP INDEX IF EXISTS " + identifier(drop.name())));
        additions.forEach(addition -> clauses.add("ADD INDEX IF NOT EXISTS " + identifier(addition.name()) + " " + addition.definition()));
        if (options.containsKey(COMMENT)) {
            clauses.add(COMMENT + "=" + options.get(COMMENT));
        }
        return clauses.isEmpty() ? Optional.empty() : Optional.of("ALTER TABLE " + table.quoted() + " " + String.join(", ", clauses));
    }

    /** Tells a later command whether it continues this change. */
    long hash() {
        final String parts = List.of(table.quoted(), drops.stream().map(Drop::name).toList(),
            additions.stream().map(Addition::clause).toList(), new TreeMap<>(options), rebuilds).toString();
        return UUID.nameUUIDFromBytes(parts.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits() & Long.MAX_VALUE;
    }
}
