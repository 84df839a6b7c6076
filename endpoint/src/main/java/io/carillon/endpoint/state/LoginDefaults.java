// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.SessionChanges;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The variables that change what statements do, with the values that a session got at its login. The session keeps them when it moves,
 * also if the global values have changed since, or differ between servers.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class LoginDefaults implements SessionChanges {
    private static final List<String> NAMES = List.of("completion_type", SystemVariables.SQL_MODE, "time_zone");
    private static final String ISOLATION = "transaction_isolation";
    private static final String ISOLATION_BEFORE_11_1 = "tx_isolation";

    private final SystemVariables variables;
    /** As {@code SET TRANSACTION} spells it; empty until the server has reported it. */
    private String isolation = "";

    LoginDefaults(final SystemVariables variables) {
        this.variables = variables;
    }

    /** Sends {@link SessionState#TRACK} for a new session. A server reports a variable that is set to its own value. */
    void learnFrom(final ServerConnection server) {
        isolation = "";
        final String isolationName = server.hasTransactionIsolation ? ISOLATION : ISOLATION_BEFORE_11_1;
        server.queryReporting(Stream.concat(NAMES.stream(), Stream.of(isolationName)).map(name -> ", " + name + "=@@" + name)
            .collect(Collectors.joining("", SessionState.TRACK, "")), this);
    }

    @Override
    public void variable(final String name, final String value) {
        if (NAMES.contains(name)) {
            variables.put(name, value);
        } else if (ISOLATION.equals(name) || ISOLATION_BEFORE_11_1.equals(name)) {
            isolation = value.replace('-', ' ');
        }
    }

    /** The statement that restores the isolation level, or an empty text. It names no variable, since the next server may be older. */
    String isolationStatement() {
        return isolation.isEmpty() ? "" : "SET SESSION TRANSACTION ISOLATION LEVEL " + isolation;
    }
}
