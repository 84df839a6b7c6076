// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.sql.ProgramEffects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks a session's server for what it does not report, before the session leaves it. The queries run under the client's settings, so they
 * depend on no character set, SQL mode or {@code sql_select_limit}.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class SessionInquiry {
    private static final int USER_VARIABLES_MAX = 1000;
    /** The server's list cuts longer names. */
    private static final int NAME_LENGTH_MAX = 63;
    /** Variables that change without a report, once they were set. */
    private static final String[] DRIFTING = {SystemVariables.INSERT_ID, "rand_seed1", "rand_seed2"};

    public static final String FACTS = select("", "@@in_transaction", "CURRENT_ROLE()");
    public static final String USER_VARIABLES = select(" FROM information_schema.USER_VARIABLES", "VARIABLE_NAME", "VARIABLE_TYPE");
    public static final String SETTINGS = select("", "@@insert_id", "@@rand_seed1", "@@rand_seed2", "@@collation_connection",
        "@@timestamp");
    static final String CLOCK = select("", "@@timestamp");
    /** Servers count these also within stored programs. */
    public static final String OBJECTS = counters("CREATE_TEMPORARY_TABLE", "CREATE_SEQUENCE", "HA_OPEN");
    public static final String STATEMENTS = counters("PREPARE_SQL", "DEALLOC_SQL");
    /** Statements that take locks beyond their end, and that only dynamic SQL can hide. */
    public static final String LOCKS = counters("FLUSH", "BACKUP", "BACKUP_LOCK", "XA_START");
    public static final String OWN_VARIABLES = select(" FROM information_schema.SYSTEM_VARIABLES WHERE VARIABLE_SCOPE = _utf8'SESSION'"
        + " AND READ_ONLY = _utf8'NO' AND NOT (SESSION_VALUE <=> GLOBAL_VALUE) ORDER BY VARIABLE_NAME", "VARIABLE_NAME", "SESSION_VALUE");
    /** These belong to the node, the schema or the endpoint, or a session cannot set them. */
    private static final Pattern NOT_OWN = Pattern.compile(
        "auto_increment_.*|session_track_.*|.*_database|max_allowed_packet|net_buffer_length|max_user_connections");

    private final SessionState state;
    private final int programEffects;
    private final ServerConnection server;
    private final Consumer<@Nullable List<String>> outcome;
    private final List<String> userVariables = new ArrayList<>();
    private @Nullable String role;
    private @Nullable String time;
    private boolean stays;
    private int open;

    /**
     * {@code programEffects}: the {@link ProgramEffects} that the session may have. {@code outcome} gets statements that are to follow
     * {@link SessionState#restoring}; null: the session has to stay.
     */
    public SessionInquiry(final SessionState state, final int programEffects, final ServerConnection server,
        final Consumer<@Nullable List<String>> outcome) {
        this.state = state;
        this.programEffects = programEffects;
        this.server = server;
        this.outcome = outcome;
    }

    private static String select(final String from, final String... columns) {
        return Arrays.stream(columns).map(column -> "CAST(CONVERT(" + column + " USING utf8mb4) AS BINARY)")
            .collect(Collectors.joining(", ", "SELECT ", from + " LIMIT " + (USER_VARIABLES_MAX + 1)));
    }

    private static String counters(final String... statements) {
        return select(Arrays.stream(statements).map(statement -> "_utf8'COM_" + statement + "'")
            .collect(Collectors.joining(", ", " FROM information_schema.SESSION_STATUS WHERE VARIABLE_NAME IN (", ")")),
            "IF(VARIABLE_NAME = _utf8'COM_DEALLOC_SQL', -1, 1) * CAST(VARIABLE_VALUE AS SIGNED)");
    }

    /** The query for these user variables: their list has neither all of a long value nor its collation. */
    public static String values(final List<String> names) {
        return select("", names.stream().map(name -> "@" + Texts.name(name)).<String>mapMulti((name, columns) -> List.of(
            "ISNULL(" + name + ")", "HEX(CAST(" + name + " AS BINARY))", "COLLATION(" + name + ")").forEach(columns))
            .toArray(String[]::new));
    }

    /** The query for these system variables. */
    public static String systemValues(final List<String> names) {
        return select("", names.stream().map(name -> "@@session." + Texts.name(name)).toArray(String[]::new));
    }

    public void begin() {
        if (state.awaitsValues()) {
            server.ping(done -> begin()); // answered behind them
            return;
        }
        if (mayHave(ProgramEffects.UNLISTED) || mayHave(ProgramEffects.OBJECT) && state.hasResetCounters()) {
            state.pin(ProgramEffects.describe(ProgramEffects.UNLISTED));
            outcome.accept(null);
            return;
        }
        if (!state.isInquiryDue() && !mayHave(ProgramEffects.LASTING)) {
            outcome.accept(List.copyOf(state.literals()));
            return;
        }
        final boolean mayHaveAny = mayHave(ProgramEffects.UNREADABLE);
        if (mayHave(ProgramEffects.SYSTEM_VARIABLE)) {
            askAgain(state.variables().names().stream().filter(name -> !SystemVariables.TIMESTAMP.equals(name)).toList());
        }
        if (mayHaveAny || isSet(DRIFTING) || isSet(SystemVariables.TIMESTAMP, "character_set_connection")) {
            ask(SETTINGS, rows -> settings(rows.getFirst()));
        }
        ask(FACTS, rows -> {
            stays |= !"0".equals(rows.getFirst().get(0)); // a statement that failed has begun it, and errors have no status
            role = rows.getFirst().get(1);
        });
        if (mayHave(ProgramEffects.OBJECT)) {
            ask(OBJECTS, rows -> pinIfMore(rows, state.objects().made()));
            ask(STATEMENTS, rows -> pinIfMore(rows, state.objects().prepared()));
        }
        if (mayHaveAny) {
            ask(LOCKS, rows -> pinIfMore(rows, 0));
        }
        if (state.setsGlobals() || mayHave(ProgramEffects.SYSTEM_VARIABLE)) {
            ask(OWN_VARIABLES, rows -> rows.forEach(this::ownVariable));
        }
        ask(USER_VARIABLES, this::userVariables);
        if (mayHaveAny || isSet(SystemVariables.TIMESTAMP)) {
            ask(CLOCK, rows -> {
                if (time != null && time.equals(rows.getFirst().getFirst())) {
                    state.variables().put(SystemVariables.TIMESTAMP, time);
                } else {
                    state.variables().zero(SystemVariables.TIMESTAMP);
                }
            });
        }
    }

    private boolean mayHave(final int effects) {
        return (programEffects & effects) != 0;
    }

    /** A program may have given these variables the server's global values, and {@link #OWN_VARIABLES} does not list those. */
    private void askAgain(final List<String> names) {
        if (!names.isEmpty()) {
            ask(systemValues(names), rows -> {
                for (int column = 0; column < names.size(); column++) {
                    state.variables().update(names.get(column), Objects.requireNonNullElse(rows.getFirst().get(column), ""));
                }
            });
        }
    }

    private boolean isSet(final String... names) {
        return Arrays.stream(names).anyMatch(name -> state.variables().get(name) != null);
    }

    private void ask(final String query, final Consumer<List<List<@Nullable String>>> answered) {
        open++;
        server.rows(query, rows -> {
            if (rows == null) {
                stays = true;
            } else {
                answered.accept(rows);
            }
            if (--open == 0) {
                finish();
            }
        });
    }

    private void finish() {
        if (stays) {
            outcome.accept(null);
            return;
        }
        state.told(role, mayHave(ProgramEffects.UNREADABLE), userVariables);
        outcome.accept(userVariables);
    }

    private void settings(final List<@Nullable String> row) {
        for (int column = 0; column < DRIFTING.length; column++) {
            if (isSet(DRIFTING[column]) || (column == 0 ? !"0".equals(row.getFirst()) : mayHave(ProgramEffects.BUILDS_SQL))) {
                state.variables().put(DRIFTING[column], String.valueOf(row.get(column)));
            }
        }
        state.variables().put(SystemVariables.COLLATION, String.valueOf(row.get(DRIFTING.length)));
        time = row.getLast();
    }

    private void pinIfMore(final List<List<@Nullable String>> rows, final long known) {
        if (rows.stream().mapToLong(row -> Long.parseLong(String.valueOf(row.getFirst()))).sum() > known) {
            pin(SessionState.HIDDEN);
        }
    }

    private void ownVariable(final List<@Nullable String> row) {
        final String name = String.valueOf(row.get(0)).toLowerCase(Locale.ROOT);
        if (!NOT_OWN.matcher(name).matches()) {
            state.variables().put(name, Objects.requireNonNullElse(row.get(1), ""));
        }
    }

    private void pin(final String why) {
        state.pin(why);
        stays = true;
    }

    private void userVariables(final List<List<@Nullable String>> listed) {
        final List<String> names = listed.stream().map(row -> String.valueOf(row.getFirst())).toList();
        if (names.size() > USER_VARIABLES_MAX || names.stream().anyMatch(name -> name.length() > NAME_LENGTH_MAX || !Texts.isAscii(name))) {
            pin("user variable");
        } else if (!names.isEmpty()) {
            ask(values(names), rows -> {
                final List<String> assignments = new ArrayList<>();
                for (int nth = 0; nth < names.size(); nth++) {
                    final List<@Nullable String> its = rows.getFirst().subList(3 * nth, 3 * nth + 3);
                    stays |= "0".equals(its.get(0)) && its.get(1) == null; // its digits exceed max_allowed_packet
                    assignments.add("@" + Texts.name(names.get(nth)) + " = "
                        + literal(String.valueOf(listed.get(nth).get(1)), its.get(1), String.valueOf(its.get(2))));
                }
                userVariables.add("SET " + String.join(", ", assignments));
            });
        }
    }

    /** An expression of just that type and value; a NULL has a type, too. */
    private static String literal(final String type, final @Nullable String digits, final String collation) {
        final String number = digits == null ? "NULL" : new String(HexFormat.of().parseHex(digits), StandardCharsets.ISO_8859_1);
        return switch (type) {
            case "INT" -> "CAST(" + number + " AS SIGNED)";
            case "INT UNSIGNED" -> "CAST(" + number + " AS UNSIGNED)";
            case "DOUBLE" -> digits == null ? "CAST(NULL AS DOUBLE)" : number.contains("e") ? number : number + "e0";
            case "DECIMAL" -> number.contains(".") ? number : digits == null ? "CAST(NULL AS DECIMAL)" : number + ".";
            default -> {
                final String charset = collation.split("_", 2)[0];
                yield (digits == null ? "CONVERT(NULL USING " + charset + ")" : "_" + charset + " X'" + digits + "'") + " COLLATE "
                    + Texts.name(collation);
            }
        };
    }
}
