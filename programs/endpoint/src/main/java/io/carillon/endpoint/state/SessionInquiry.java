// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.protocol.ServerStatus;
import io.carillon.endpoint.sql.ProgramEffects;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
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
    private static final String NO_ROLE = "NONE";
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
    /** {@link #OWN_VARIABLES} may run with another value than the session's. Unlike a query, these do not wait for a server that lags. */
    public static final String OWN_SYNC_WAIT = "SHOW SESSION VARIABLES LIKE '" + ServerConnection.SYNC_WAIT + "'";
    public static final String GLOBAL_SYNC_WAIT = OWN_SYNC_WAIT.replace("SESSION", "GLOBAL");
    /** For MySQL. Whether a transaction is open shows in the status of the answer. */
    private static final String ROLES = select("", "CURRENT_ROLE()");
    private static final String OWN_VARIABLES_IN_MYSQL = select(" FROM performance_schema.session_variables s"
        + " JOIN performance_schema.global_variables g USING (VARIABLE_NAME) WHERE NOT (s.VARIABLE_VALUE <=> g.VARIABLE_VALUE)"
        + " ORDER BY VARIABLE_NAME", "VARIABLE_NAME", "s.VARIABLE_VALUE");
    /** Of all sessions, so that those which move together share one query. */
    private static final String ALL_USER_VARIABLES = "SELECT CAST(v.VARIABLE_NAME AS BINARY), t.PROCESSLIST_ID"
        + " FROM performance_schema.threads t LEFT JOIN performance_schema.user_variables_by_thread v USING (THREAD_ID)"
        + " WHERE t.PROCESSLIST_ID IS NOT NULL LIMIT 100000000";
    /** MySQL counts temporary tables together with all others. */
    private static final List<String> OBJECTS_IN_MYSQL = List.of("Com_create_table", "Com_ha_open");
    private static final List<String> STATEMENTS_IN_MYSQL = List.of("Com_prepare_sql", "Com_dealloc_sql");
    private static final List<String> LOCKS_IN_MYSQL = List.of("Com_flush", "Com_lock_instance", "Com_xa_start", "Com_set_resource_group");
    private static final Pattern COUNT = Pattern.compile("\\d{1,18}");
    /** These belong to the node, the schema or the endpoint, or a session cannot set them. The last one is a bit of the wait. */
    private static final Pattern NOT_OWN = Pattern.compile(
        "auto_increment_.*|session_track_.*|.*_database|max_allowed_packet|net_buffer_length|max_user_connections|gtid_.*"
        + "|wsrep_causal_reads");

    /** Runs a query at the session's server under the endpoint's own account. */
    @FunctionalInterface
    public interface Privileged {
        void rows(String query, Consumer<@Nullable List<List<@Nullable String>>> answered);
    }

    private final SessionState state;
    private final boolean isMysql;
    private final Privileged privileged;
    private final int programEffects;
    private final ServerConnection server;
    private final Consumer<@Nullable List<String>> outcome;
    private final List<String> userVariables = new ArrayList<>();
    /** As {@code SET ROLE} takes it. */
    private String role = NO_ROLE;
    private @Nullable String time;
    private boolean stays;
    private int open;

    /**
     * {@code programEffects}: the {@link ProgramEffects} that the session may have. {@code outcome} gets statements that are to follow
     * {@link SessionState#restoring}; null: the session has to stay.
     */
    public SessionInquiry(final SessionState state, final int programEffects, final ServerConnection server, final Privileged privileged,
        final Consumer<@Nullable List<String>> outcome) {
        isMysql = server.kind == ServerKind.MYSQL;
        this.privileged = privileged;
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
        askForFacts();
        if (mayHave(ProgramEffects.OBJECT)) {
            pinIfMore(OBJECTS, OBJECTS_IN_MYSQL, state.objects().made());
            pinIfMore(STATEMENTS, STATEMENTS_IN_MYSQL, state.objects().prepared());
        }
        if (mayHaveAny) {
            pinIfMore(LOCKS, LOCKS_IN_MYSQL, 0);
        }
        if (state.setsGlobals() || mayHave(ProgramEffects.SYSTEM_VARIABLE)) {
            ask(isMysql ? OWN_VARIABLES_IN_MYSQL : OWN_VARIABLES, rows -> rows.forEach(this::ownVariable));
            ask(OWN_SYNC_WAIT, own -> ask(GLOBAL_SYNC_WAIT, global -> ownSyncWait(column(own, 1), column(global, 1))));
        }
        askForUserVariables();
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

    /** A statement that failed may have begun a transaction, and errors have no status. */
    private void askForFacts() {
        if (!isMysql) {
            ask(FACTS, rows -> {
                stays |= !"0".equals(rows.getFirst().get(0));
                role = Optional.ofNullable(rows.getFirst().get(1)).map(Texts::name).orElse(NO_ROLE);
            });
            return;
        }
        final Command[] asked = new Command[1];
        ask(ROLES, rows -> {
            role = String.valueOf(rows.getFirst().getFirst()); // a list of quoted accounts, or NONE
            stays |= (asked[0].status & ServerStatus.IN_TRANSACTION) != 0;
        });
        asked[0] = server.open().getLast();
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
        server.rows(query, rows -> answered(rows, answered));
    }

    private <T> void answered(final @Nullable T answer, final Consumer<T> reader) {
        if (answer == null) {
            stays = true;
        } else {
            reader.accept(answer);
        }
        if (--open == 0) {
            finish();
        }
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
        if (isMysql && !"0".equals(row.getFirst())) {
            pin(SystemVariables.INSERT_ID);
        }
        for (int column = 0; column < DRIFTING.length && !isMysql; column++) { // MySQL shows every seed as 0
            if (isSet(DRIFTING[column]) || (column == 0 ? !"0".equals(row.getFirst()) : mayHave(ProgramEffects.BUILDS_SQL))) {
                state.variables().put(DRIFTING[column], String.valueOf(row.get(column)));
            }
        }
        state.variables().put(SystemVariables.COLLATION, String.valueOf(row.get(DRIFTING.length)));
        time = row.getLast();
    }

    private void pinIfMore(final String query, final List<String> countersInMysql, final long known) {
        if (!isMysql) {
            ask(query, rows -> pinIfMore(column(rows, 0).stream().mapToLong(Long::parseLong).sum(), known));
            return;
        }
        // Only SHOW has these counters. The session's settings can limit its rows, or give them in a character set that is not ASCII.
        ask("SHOW SESSION STATUS WHERE Variable_name IN (_utf8mb4'" + String.join("', _utf8mb4'", countersInMysql) + "')", rows -> {
            if (rows.size() == countersInMysql.size() && column(rows, 1).stream().allMatch(COUNT.asMatchPredicate())) {
                pinIfMore(rows.stream().mapToLong(row -> ("Com_dealloc_sql".equals(row.getFirst()) ? -1 : 1)
                    * Long.parseLong(String.valueOf(row.getLast()))).sum(), known);
            } else {
                stays = true;
            }
        });
    }

    private void pinIfMore(final long counted, final long known) {
        if (counted > known) {
            pin(SessionState.HIDDEN);
        }
    }

    private void ownVariable(final List<@Nullable String> row) {
        final String name = String.valueOf(row.get(0)).toLowerCase(Locale.ROOT);
        if (!NOT_OWN.matcher(name).matches() && !ServerConnection.SYNC_WAIT.equals(name)) {
            state.variables().put(name, Objects.requireNonNullElse(row.get(1), ""));
        }
    }

    private void ownSyncWait(final List<String> own, final List<String> global) {
        if (!own.equals(global) && own.size() == 1 && COUNT.matcher(own.getFirst()).matches()) {
            state.variables().put(ServerConnection.SYNC_WAIT, own.getFirst());
        }
    }

    private void pin(final String why) {
        state.pin(why);
        stays = true;
    }

    /** MySQL lists user variables only to privileged accounts, so it is asked only if the session may have more than literals. */
    private void askForUserVariables() {
        if (!isMysql) {
            ask(USER_VARIABLES, rows -> readUserVariables(column(rows, 0), column(rows, 1)));
        } else if (state.hasUnknown() || mayHave(ProgramEffects.USER_VARIABLE | ProgramEffects.UNREADABLE)) {
            open++;
            privileged.rows(ALL_USER_VARIABLES, rows -> answered(rows, this::findOwnUserVariables));
        } else {
            userVariables.addAll(state.literals());
        }
    }

    private static List<String> column(final List<List<@Nullable String>> rows, final int column) {
        return rows.stream().map(row -> String.valueOf(row.get(column))).toList();
    }

    /** A session without variables has one row without a name. One that has no row is not instrumented. */
    private void findOwnUserVariables(final List<List<@Nullable String>> all) {
        final List<List<@Nullable String>> own = all.stream()
            .filter(row -> Integer.toUnsignedString(server.id).equals(row.get(1))).toList();
        final List<String> names = column(own.stream().filter(row -> row.getFirst() != null).toList(), 0);
        stays |= own.isEmpty() || server.isClosed();
        if (!stays && canRead(names)) {
            open++;
            server.columnTypes(UserVariables.typesQuery(names),
                types -> answered(types, its -> readUserVariables(names, its.stream().map(UserVariables::type).toList())));
        }
    }

    /** False also where there are none. */
    private boolean canRead(final List<String> names) {
        if (names.size() > USER_VARIABLES_MAX || names.stream().anyMatch(name -> name.length() > NAME_LENGTH_MAX || !Texts.isAscii(name))) {
            pin("user variable");
            return false;
        }
        return !names.isEmpty();
    }

    private void readUserVariables(final List<String> names, final List<String> types) {
        if (canRead(names)) {
            ask(values(names), rows -> {
                final String statement = UserVariables.statement(names, types, rows.getFirst());
                stays |= statement == null;
                Optional.ofNullable(statement).ifPresent(userVariables::add);
            });
        }
    }
}
