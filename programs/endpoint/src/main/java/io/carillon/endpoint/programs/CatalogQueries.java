// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.programs;

import io.carillon.endpoint.programs.StoredProgram.Family;
import io.carillon.endpoint.programs.StoredProgram.Form;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.sql.SqlProgram;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The queries by which the endpoint reads a server's stored programs, and the meaning of their rows. */
public final class CatalogQueries {
    /** The limit overrides a global {@code sql_select_limit}. */
    private static final String ALL_ROWS = " LIMIT 100000000";
    private static final int PARTS = 11;

    /** How many statements of each kind the server has begun, for its clients and for the cluster. */
    public static final String COUNTERS = "SHOW GLOBAL STATUS LIKE 'Com_%'";
    /** A statement is counted when it begins. So a scan may miss a program or a default whose DDL is counted, but is still running. */
    public static final String RUNNING_DDL = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO NOT LIKE 'SELECT%'"
        + " AND INFO RLIKE '(?is)(create|alter).*(trigger|view|procedure|function|package|:=|(next|last)val|value for)|rename'"
        + ALL_ROWS;
    public static final String TRIGGERS = select("information_schema.TRIGGERS", "CONCAT(ACTION_TIMING, ' ', EVENT_MANIPULATION)",
        "EVENT_OBJECT_SCHEMA", "EVENT_OBJECT_TABLE", "ACTION_STATEMENT", "SPACE(0)", "SQL_MODE", "CONCAT_WS(' ', TRIGGER_NAME, CREATED)");
    public static final String VIEWS = select("information_schema.VIEWS", "'VIEW'", "TABLE_SCHEMA", "TABLE_NAME", "VIEW_DEFINITION",
        "SPACE(0)", "SPACE(0)", "TABLE_NAME");
    public static final String ROUTINES = select("mysql.proc", "type", "db", "name", "body_utf8", "param_list", "sql_mode",
        "CONCAT(name, ' ', created)");
    /** Each sequence has the column {@code next_not_cached_value}. Of the defaults, only those that use the session are listed. */
    public static final String COLUMNS = select("information_schema.COLUMNS WHERE TABLE_SCHEMA NOT IN ('information_schema', 'mysql',"
        + " 'performance_schema', 'sys') AND (COLUMN_NAME = 'next_not_cached_value' OR COLUMN_DEFAULT RLIKE ':=|(next|last)val[(]')",
        "IF(COLUMN_NAME = 'next_not_cached_value', 'SEQUENCE', 'DEFAULT')", "TABLE_SCHEMA", "TABLE_NAME",
        "CONCAT('DO ', IFNULL(COLUMN_DEFAULT, 0))", "SPACE(0)", "SPACE(0)", "COLUMN_NAME");
    /** Together they list all programs. All but the last visit every table, so they are slow where there are many. */
    public static final List<String> SCAN = List.of(TRIGGERS, VIEWS, COLUMNS, ROUTINES);

    /** A regular expression can fail in MySQL, on a long statement or one with binary values. */
    private static final String RUNNING_DDL_IN_MYSQL = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO NOT LIKE 'SELECT%'"
        + Stream.of("trigger", "view", "procedure", "function").map(word -> "INFO LIKE '%create%" + word + "%'")
            .collect(Collectors.joining(" OR ", " AND (", " OR INFO LIKE '%alter%view%' OR INFO LIKE '%rename%')")) + ALL_ROWS;
    /** These two have one more column, the name by which {@link OriginalText} asks for the program. */
    private static final String TRIGGERS_IN_MYSQL = TRIGGERS.replace(" FROM ", ", CAST(TRIGGER_NAME AS BINARY) FROM ");
    private static final String ROUTINES_IN_MYSQL = select("information_schema.ROUTINES", "ROUTINE_TYPE", "ROUTINE_SCHEMA", "ROUTINE_NAME",
        "IF(ROUTINE_BODY = 'SQL', ROUTINE_DEFINITION, '')", "SPACE(0)", "SQL_MODE", "CONCAT(ROUTINE_NAME, ' ', CREATED)", "ROUTINE_NAME");
    /** MySQL has no sequences, and its defaults cannot use the session. */
    private static final List<String> SCAN_IN_MYSQL = List.of(TRIGGERS_IN_MYSQL, VIEWS, ROUTINES_IN_MYSQL);
    private static final Map<String, String> NAME_COLUMNS = Map.of(TRIGGERS, "TRIGGER_NAME", TRIGGERS_IN_MYSQL, "TRIGGER_NAME", ROUTINES,
        "name", ROUTINES_IN_MYSQL, "ROUTINE_NAME", VIEWS, "TABLE_NAME", COLUMNS, "TABLE_NAME");

    /** The counters of statements that create a program. */
    static final Map<Family, List<String>> CREATES = Map.of(
        Family.TRIGGERS, List.of("Com_create_trigger"),
        Family.VIEWS, List.of("Com_create_view"),
        Family.ROUTINES, List.of("Com_create_procedure", "Com_create_function", "Com_create_package", "Com_create_package_body"));
    /** The counters of statements that drop one. */
    static final Map<Family, List<String>> DROPS = Map.of(
        Family.TRIGGERS, List.of("Com_drop_trigger", "Com_drop_table", "Com_drop_db"),
        Family.VIEWS, List.of("Com_drop_view", "Com_drop_db"),
        Family.ROUTINES, List.of("Com_drop_procedure", "Com_drop_function", "Com_drop_package", "Com_drop_package_body", "Com_drop_db"));
    /** The counters of statements that can create a default or a sequence, or rename a view, or a table with its triggers. */
    static final List<String> TABLE_CHANGES = List.of("Com_create_table", "Com_create_sequence", "Com_drop_sequence", "Com_rename_table",
        "Com_alter_table");

    /** Stands for a body that the server does not show. */
    private static final String HIDDEN_BODY = "EXECUTE IMMEDIATE hidden";

    private CatalogQueries() {
    }

    private static String select(final String table, final String... columns) {
        return Arrays.stream(columns).map(column -> "CAST(" + column + " AS BINARY)")
            .collect(Collectors.joining(", ", "SELECT ", " FROM " + table + ALL_ROWS));
    }

    static String runningDdl(final ServerKind kind) {
        return kind == ServerKind.MYSQL ? RUNNING_DDL_IN_MYSQL : RUNNING_DDL;
    }

    static List<String> scan(final ServerKind kind) {
        return kind == ServerKind.MYSQL ? SCAN_IN_MYSQL : SCAN;
    }

    /** Queries that list the rows of one of {@link #scan} in smaller results; empty for any other query. */
    static List<String> inParts(final String query) {
        final String name = NAME_COLUMNS.get(query);
        final String condition = (query.equals(COLUMNS) ? " AND" : " WHERE") + " MOD(CRC32(CONCAT(" + name + ")), " + PARTS + ") = ";
        return IntStream.range(0, name != null ? PARTS : 0).mapToObj(part -> query.replace(ALL_ROWS, condition + part + ALL_ROWS)).toList();
    }

    private static List<String> values(final List<@Nullable String> row) {
        return row.stream().map(value -> Objects.requireNonNullElse(value, "")).toList();
    }

    /** The {@link StoredProgram#digest} of the program in a row of {@link #scan}. */
    static UUID digest(final List<@Nullable String> row) {
        final List<String> values = values(row);
        return UUID.nameUUIDFromBytes(String.join("\0", values.get(0), values.get(1), values.get(3), values.get(4), values.get(5),
            values.get(6)).getBytes(StandardCharsets.UTF_8));
    }

    /** The text of the program in that row, from the answer to {@link OriginalText#query}, which is null if that has failed. */
    static OriginalText original(final List<@Nullable String> row, final @Nullable List<List<@Nullable String>> shown) {
        final String statement = shown == null || shown.isEmpty() || values(row).get(3).isEmpty() ? null : shown.getFirst().get(2);
        return Objects.requireNonNullElse(statement == null ? null : OriginalText.of(statement, values(row).get(5)),
            new OriginalText("", HIDDEN_BODY));
    }

    /**
     * The program in a row of {@link #scan}. {@code known} has programs whose texts need not be read again, and {@code originals} the texts
     * that count in place of the rows' own, both by their digests.
     */
    static StoredProgram program(final List<@Nullable String> row, final Map<UUID, StoredProgram> known,
        final Map<UUID, OriginalText> originals) {
        final List<String> values = values(row);
        final Form type = switch (values.get(0)) {
            case "PROCEDURE" -> Form.PROCEDURE;
            case "FUNCTION" -> Form.FUNCTION;
            case "PACKAGE", "PACKAGE BODY" -> Form.PACKAGE;
            case "VIEW" -> Form.VIEW;
            case "DEFAULT" -> Form.DEFAULT;
            case "SEQUENCE" -> Form.SEQUENCE;
            case "BEFORE INSERT" -> Form.BEFORE_INSERT_TRIGGER;
            default -> Form.OTHER_TRIGGER;
        };
        final String schema = values.get(1);
        final UUID digest = digest(row);
        final OriginalText text = originals.getOrDefault(digest,
            new OriginalText(values.get(4), values.get(3).isEmpty() ? HIDDEN_BODY : values.get(3)));
        final StoredProgram before = known.get(digest);
        return new StoredProgram(type, schema, values.get(2), digest,
            before != null ? before.code() : SqlProgram.stored(text.body(), text.parameters(), values.get(5), schema));
    }
}
