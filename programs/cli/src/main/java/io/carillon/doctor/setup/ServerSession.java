// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.setup;

import io.carillon.sql.ServerAddress;
import io.carillon.sql.SqlAccount;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** A session on a running server, and that server's global variables by their names in lower case. */
public final class ServerSession implements AutoCloseable {
    private static final int QUERY_MS = 120_000;

    private final Connection connection;
    private final Map<String, String> variables = new HashMap<>();
    private final Map<String, String> status = new HashMap<>();

    public ServerSession(final ServerAddress address, final SqlAccount account) throws SQLException {
        connection = account.connect(address);
        try {
            connection.setNetworkTimeout(Runnable::run, QUERY_MS);
            query("SHOW GLOBAL VARIABLES").forEach(row -> variables.put(row.get(0).toLowerCase(Locale.ROOT), row.get(1)));
            query("SHOW GLOBAL STATUS LIKE 'wsrep%'").forEach(row -> status.put(row.get(0).toLowerCase(Locale.ROOT), row.get(1)));
        } catch (final SQLException failure) {
            connection.close();
            throw failure;
        }
    }

    /** Empty if the server has no such variable. */
    public String variable(final String name) {
        return variables.getOrDefault(name, "");
    }

    public boolean hasVariable(final String name) {
        return variables.containsKey(name);
    }

    /** One of the status variables {@code wsrep_*}; empty if the server has no such one. */
    public String status(final String name) {
        return status.getOrDefault(name, "");
    }

    public String name() {
        return variable("wsrep_node_name").isEmpty() ? variable("hostname") : variable("wsrep_node_name");
    }

    /** NULL is an empty text. */
    public List<List<String>> query(final String sql) throws SQLException {
        final List<List<String>> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement(); ResultSet result = statement.executeQuery(sql)) {
            while (result.next()) {
                final List<String> row = new ArrayList<>();
                for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                    row.add(Objects.requireNonNullElse(result.getString(column), ""));
                }
                rows.add(row);
            }
        }
        return rows;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
