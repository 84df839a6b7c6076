// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.definitions;

import static io.carillon.sql.Quoting.identifier;
import static io.carillon.sql.Quoting.literal;

import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the servers' catalogs say of each kind of object. The queries take all columns but those that may differ, so that what a later
 * server adds is compared, too. Each query names its object in the column {@code object}.
 */
public enum DefinitionKind {
    DATABASE, VIEW, TRIGGER, ROUTINE, EVENT, TABLESPACE, ACCOUNT;

    /** Each node has its own clock and applier. An event is enabled on one node only, and runs there. */
    private static final Set<String> MAY_DIFFER = Set.of("object", "created", "modified", "last_altered", "timestamp", "grantor",
        "password_last_changed", "status", "originator", "last_executed");
    /** A donor makes these accounts on its own server, for one snapshot. */
    private static final String NO_DONOR = " WHERE user NOT LIKE 'carillon.sst.%' AND user NOT LIKE 'wsrep.sst.%'";
    private static final String ACCOUNT_NAME = "SELECT CONCAT(QUOTE(user), '@', QUOTE(host)) AS object, ";
    private static final List<String> GRANT_TABLES = List.of("db", "tables_priv", "columns_priv", "procs_priv", "proxies_priv");
    /** The beginning of a trigger is kept as it was typed on one node, and as it was replicated on the others. */
    private static final String BEFORE_TRIGGER_BODY = "(?si)^.*?\\bFOR\\s+EACH\\s+ROW\\b\\s*";
    /** The beginning of an event has its status. */
    private static final String BEFORE_EVENT_BODY = "(?s)^.*? PRESERVE (?:ENABLE|DISABLE ON \\w+|DISABLE) ";
    private static final int PARSE_ERROR = 1064;

    /** As reports name it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The {@code wanted} definitions as text, by their names. Kinds that belong to no database ignore {@code database}. */
    Map<String, String> read(final Server node, final String database, final Predicate<String> wanted) throws StepFailure {
        final Map<String, List<String>> parts = new TreeMap<>();
        for (final String query : queries(node, literal(database))) {
            for (final ResultRow row : node.query(query)) {
                final String name = row.text("object");
                if (wanted.test(name)) {
                    parts.computeIfAbsent(name, any -> new ArrayList<>())
                        .add(describe(row) + stored(node, identifier(database) + '.' + identifier(name), row));
                }
            }
        }
        final Map<String, String> definitions = new TreeMap<>();
        parts.forEach((name, texts) -> definitions.put(name, texts.stream().sorted().collect(Collectors.joining("\n"))));
        return definitions;
    }

    private static String describe(final ResultRow row) {
        return row.values().entrySet().stream().filter(column -> !MAY_DIFFER.contains(column.getKey()))
            .map(column -> column.getKey() + ": " + column.getValue()).collect(Collectors.joining("\n"));
    }

    /**
     * The catalog shows SQL text in utf8mb3, and without the character sets of its literals. SHOW CREATE has the bytes. MariaDB's
     * table of routines has them, too.
     */
    private String stored(final Server node, final String name, final ResultRow row) throws StepFailure {
        final String type = this == ROUTINE ? row.text("routine_type") : name();
        final String text = switch (this) {
            case VIEW -> showCreate(node, type, name, "create view");
            case TRIGGER -> showCreate(node, type, name, "sql original statement").replaceFirst(BEFORE_TRIGGER_BODY, "");
            case EVENT -> showCreate(node, type, name, "create event").replaceFirst(BEFORE_EVENT_BODY, "");
            case ROUTINE -> row.values().containsKey("routine_name")
                ? showCreate(node, type, name, "create " + type.toLowerCase(Locale.ROOT)) : "";
            case DATABASE, TABLESPACE, ACCOUNT -> "";
        };
        return text.isEmpty() ? "" : "\nstored: " + text;
    }

    private static String showCreate(final Server node, final String type, final String name, final String label) throws StepFailure {
        final String text;
        try {
            text = node.query("SHOW CREATE " + type + ' ' + name).getFirst().text(label);
        } catch (final StepFailure failure) {
            throw failure.errorCode() != PARSE_ERROR ? failure : new StepFailure(StepFailure.Kind.REJECTED, node,
                "the server cannot parse its stored text of " + name + ", so replace or drop that object: " + failure.reason());
        }
        if (text.isEmpty()) {
            throw new StepFailure(StepFailure.Kind.REJECTED, node, "the server does not show the text of " + name + " to this account");
        }
        return text;
    }

    private List<String> queries(final Server node, final String database) {
        final boolean isMariaDb = node.isMariaDb();
        return switch (this) {
            case DATABASE -> {
                final String schema = select("schema_name", "information_schema.schemata", "schema_name", database);
                yield isMariaDb ? List.of(schema)
                    : List.of(schema, select("schema_name", "information_schema.schemata_extensions", "schema_name", database));
            }
            case VIEW -> List.of(select("table_name", "information_schema.views", "table_schema", database));
            case TRIGGER -> List.of(select("trigger_name", "information_schema.triggers", "event_object_schema", database));
            case ROUTINE -> isMariaDb ? List.of(select("name", "mysql.proc", "db", database)) : routineQueries(node, database);
            case EVENT -> List.of(select("event_name", "information_schema.events", "event_schema", database));
            case TABLESPACE -> isMariaDb ? List.of()
                : List.of("SELECT name AS object, encryption FROM information_schema.innodb_tablespaces WHERE space_type = 'General'");
            case ACCOUNT -> accountQueries(isMariaDb);
        };
    }

    private static String select(final String name, final String table, final String databaseColumn, final String database) {
        return "SELECT t." + name + " AS object, t.* FROM " + table + " t WHERE t." + databaseColumn + " = " + database;
    }

    /** The libraries of MySQL 9 count as routines, as they do in its dictionary. */
    private static List<String> routineQueries(final Server node, final String database) {
        final String routines = select("routine_name", "information_schema.routines", "routine_schema", database);
        final String parameters = select("specific_name", "information_schema.parameters", "specific_schema", database);
        return node.series().startsWith("MySQL 8.") ? List.of(routines, parameters)
            : List.of(routines, parameters, select("library_name", "information_schema.libraries", "library_schema", database));
    }

    private static List<String> accountQueries(final boolean isMariaDb) {
        final List<String> tables = new ArrayList<>(GRANT_TABLES);
        tables.addAll(isMariaDb ? List.of("roles_mapping") : List.of("user", "global_grants", "default_roles"));
        final List<String> queries = new ArrayList<>();
        tables.forEach(table -> queries.add(ACCOUNT_NAME + "'" + table + "' AS grant_table, t.* FROM mysql." + table + " t" + NO_DONOR));
        // MariaDB marks an expired password by the time 0.
        queries.add(isMariaDb ? ACCOUNT_NAME + "JSON_REMOVE(priv, '$.password_last_changed', '$.version_id') AS priv, "
            + "JSON_VALUE(priv, '$.password_last_changed') <=> '0' AS expired FROM mysql.global_priv" + NO_DONOR
            : "SELECT CONCAT(QUOTE(to_user), '@', QUOTE(to_host)) AS object, t.* FROM mysql.role_edges t");
        return queries;
    }
}
