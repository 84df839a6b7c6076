// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.protocol.SessionChanges;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The variables that change what statements do, with the values that a session got at its login. The session keeps them when it moves,
 * also if the global values have changed since, or differ between servers.
 *
 * <p>A reset does not lead to the values of a login, which is what the next server gives: it undoes {@code init_connect}, and MySQL forgets
 * the client's character set. So more variables are kept after a reset.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class LoginDefaults implements SessionChanges {
    private static final List<String> NAMES = List.of("completion_type", SystemVariables.SQL_MODE, "time_zone",
        "auto_increment_increment", "auto_increment_offset");
    private static final List<String> AFTER_RESET = List.of("autocommit", "wait_timeout");
    private static final String CLIENT = "character_set_client";
    private static final String RESULTS = "character_set_results";
    static final String ISOLATION = "transaction_isolation";
    static final String ISOLATION_BEFORE_11_1 = "tx_isolation";

    private final SystemVariables variables;
    /** As {@code SET TRANSACTION} spells it; empty until the server has reported it. */
    private String isolation = "";
    private boolean isReset;
    private boolean isOfUserChange;
    /** Of the report that is under way, whose variables come in any order. */
    private final Map<String, String> charsets = new HashMap<>(4);

    LoginDefaults(final SystemVariables variables) {
        this.variables = variables;
    }

    /** Sends {@link SessionState#TRACK} for a new session. A server reports a variable that is set to its own value. */
    void learnFrom(final ServerConnection server, final boolean holdsClient, final Consumer<Command> answered) {
        isolation = "";
        final String isolationName = server.hasTransactionIsolation ? ISOLATION : ISOLATION_BEFORE_11_1;
        final boolean isMysql = server.kind == ServerKind.MYSQL;
        final String statement = Stream.of(NAMES, List.of(isolationName), namesAfterReset(isMysql))
            .flatMap(List::stream).map(name -> ", " + name + '=' + value(name)).collect(Collectors.joining("", SessionState.TRACK, ""));
        server.queryReporting(statement, this, done -> {
            keepCharsets();
            answered.accept(done);
        });
        // With MySQL only the sql_mode tells what a double quote means in the first statement.
        server.open().getLast().holdsClient = holdsClient || isMysql;
    }

    void resetBy(final int commandType) {
        isReset = true;
        isOfUserChange = commandType == CommandType.CHANGE_USER;
    }

    private List<String> namesAfterReset(final boolean isMysql) {
        return !isReset ? List.of() : Stream.of(AFTER_RESET, List.of(SystemVariables.CONNECTION, SystemVariables.COLLATION),
            isMysql && !isOfUserChange ? List.of(CLIENT, RESULTS) : List.<String>of()).flatMap(List::stream).toList();
    }

    private void keepCharsets() {
        final String charset = charsets.get(SystemVariables.CONNECTION);
        final String collation = charsets.get(SystemVariables.COLLATION);
        if (charset != null && collation != null) {
            List.of(CLIENT, RESULTS, SystemVariables.CONNECTION).forEach(name -> variables.put(name, charsets.getOrDefault(name, charset)));
            variables.setNames(collation);
        }
        charsets.clear();
    }

    /** DEFAULT is the value of these two, and an assignment by name would lose the collation that result sets name. */
    private static String value(final String name) {
        return CLIENT.equals(name) || RESULTS.equals(name) ? "DEFAULT" : "@@" + name;
    }

    @Override
    public void variable(final String name, final String value) {
        if (NAMES.contains(name) || AFTER_RESET.contains(name)) {
            variables.put(name, value);
        } else if (name.startsWith("character_set_") || SystemVariables.COLLATION.equals(name)) {
            charsets.put(name, value);
        } else if (ISOLATION.equals(name) || ISOLATION_BEFORE_11_1.equals(name)) {
            isolation = value.replace('-', ' ');
        }
    }

    String isolation() {
        return isolation;
    }

    /** The statement that restores the isolation level, or an empty text. It names no variable, since the next server may be older. */
    String isolationStatement() {
        return isolation.isEmpty() ? "" : "SET SESSION TRANSACTION ISOLATION LEVEL " + isolation;
    }
}
