// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import io.carillon.endpoint.command.ParserSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The system variables that a session has changed, in the order of their last changes: some set others, as a character set does its
 * collation.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class SystemVariables {
    static final String TIMESTAMP = "timestamp";
    static final String INSERT_ID = "insert_id";
    static final String COLLATION = "collation_connection";
    static final String CONNECTION = "character_set_connection";
    static final String SQL_MODE = "sql_mode";
    /** No variable: stands for {@code SET NAMES}, which also chooses the collation that result sets name. No assignment does that. */
    private static final String NAMES = "NAMES";
    /** Since MariaDB 11.5, {@code SET NAMES} and a literal choose another collation than an assignment of the character set does. */
    private static final Pattern DEFAULT_COLLATION = Pattern.compile("COLLATION\\(_\\w+''\\)");
    private static final Pattern WORD = Pattern.compile("\\w+");
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]+)?");
    private static final Pattern MICROSECONDS = Pattern.compile("[0-9]+\\.(?!0{6})[0-9]{6}");
    /** Of one statement only, not to be set, or kept with the other leftovers of statements. */
    private static final Set<String> NOT_KEPT = Set.of("last_gtid", "error_count", "warning_count", "in_transaction", "gtid_seq_no",
        "wsrep_gtid_seq_no", "last_insert_id", "identity", "gtid_next");
    /** Servers report NULL as an empty text, which these do not take. */
    private static final Set<String> NULLABLE = Set.of("character_set_results", "default_tmp_storage_engine", "enforce_storage_engine",
        "innodb_ft_user_stopword_table", "innodb_tmpdir");
    private static final Map<String, String> SYNONYMS = Map.of("tx_read_only", "transaction_read_only", "transaction_read_only",
        "tx_read_only", "tx_isolation", "transaction_isolation", "transaction_isolation", "tx_isolation");

    private final Map<String, String> values = new LinkedHashMap<>(4);
    /** Null: a value has changed since they were made. */
    private @Nullable ParserSettings parserSettings;

    void put(final String name, final String value) {
        if (!NOT_KEPT.contains(name)) {
            values.remove(name);
            values.remove(SYNONYMS.getOrDefault(name, name));
            values.put(name, value);
            parserSettings = null;
        }
    }

    /** The character sets that were just reported come from {@code SET NAMES}, whose {@code collation} is empty if it names none. */
    void setNames(final String collation) {
        final String charset = values.getOrDefault(CONNECTION, "");
        final boolean isKnown = WORD.matcher(charset).matches();
        if (isKnown || !collation.isEmpty()) {
            put(COLLATION, collation.isEmpty() ? "COLLATION(_" + charset + "'')" : collation);
        }
        if (isKnown) {
            put(NAMES, Texts.name(charset) + (collation.isEmpty() ? "" : " COLLATE " + Texts.name(collation)));
            // The same statement may have gone on to change these.
            List.of("character_set_client", "character_set_results").stream().filter(name -> !charset.equals(values.get(name)))
                .filter(values::containsKey).forEach(name -> put(name, String.valueOf(values.get(name))));
        }
    }

    /** Null: as after the login. */
    @Nullable String get(final String name) {
        return values.get(name);
    }

    boolean isOn(final String name) {
        final String value = values.get(name);
        return "ON".equals(value) || "1".equals(value);
    }

    boolean hasAnsiQuotes() {
        return values.getOrDefault(SQL_MODE, "").contains("ANSI_QUOTES");
    }

    /** Tells whether the server keeps traces or profiles of the session's statements. */
    boolean recordsStatements() {
        return isOn("profiling") || values.getOrDefault("optimizer_trace", "").contains("enabled=on");
    }

    /** Where it was set, it is 0 again. That is said, since a session may return to a connection that has the old value. */
    void zero(final String name) {
        values.replace(name, "0");
    }

    /** Gives a variable its present value without changing the order. A query shows ON and OFF as 1 and 0, which SET takes, too. */
    void update(final String name, final String value) {
        if (!value.equals(values.replace(name, value)) && name.startsWith("character_set_")) {
            put(name, value); // behind SET NAMES
        }
        parserSettings = null;
    }

    void remove(final String name) {
        values.remove(name);
    }

    void clear() {
        values.clear();
        parserSettings = null;
    }

    List<String> names() {
        return values.keySet().stream().filter(name -> !NAMES.equals(name)).toList();
    }

    ParserSettings parserSettings() {
        if (parserSettings == null) {
            parserSettings = new ParserSettings(lastAssignment(SQL_MODE), lastAssignment("character_set_client"),
                lastAssignment(CONNECTION, COLLATION));
        }
        return parserSettings;
    }

    /** The assignment of the one among {@code names} that was changed last; empty: none was. */
    private String lastAssignment(final String... names) {
        return values.entrySet().stream().filter(variable -> List.of(names).contains(variable.getKey())).reduce((first, second) -> second)
            .map(variable -> assignment(variable.getKey(), variable.getValue())).orElse("");
    }

    private static String assignment(final String name, final String value) {
        return NAMES.equals(name) ? "NAMES " + value : "@@session." + name + '=' + literal(name, value);
    }

    /** The statement that sets all; empty: there are none. A server reads all of it before it changes the SQL mode or a character set. */
    String statement() {
        final StringJoiner set = new StringJoiner(", ", "SET ", "").setEmptyValue("");
        values.forEach((name, value) -> set.add(assignment(name, value)));
        return set.toString();
    }

    private static String literal(final String name, final String value) {
        if (value.isEmpty() && NULLABLE.contains(name)) {
            return "NULL";
        }
        if (TIMESTAMP.equals(name) && MICROSECONDS.matcher(value).matches()) {
            return value + "3"; // the server makes a double of it and cuts that off, which may cost a microsecond
        }
        final boolean isKeyword = "system_versioning_asof".equals(name) && "DEFAULT".equals(value);
        final boolean isExpression = COLLATION.equals(name) && DEFAULT_COLLATION.matcher(value).matches();
        return isKeyword || isExpression || NUMBER.matcher(value).matches() ? value : Texts.quoted(value);
    }
}
