// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.database;

import io.carillon.jepsen.environment.Waiting;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Servers that speak MySQL's protocol. */
public final class SqlDatabase implements Database {
    private static final String SCHEMA = "carillon_jepsen";
    private static final long TABLES_WITHIN_NS = TimeUnit.SECONDS.toNanos(10);

    private final List<String> addresses;
    private final String options;
    private final List<String> settings;

    /**
     * Servers under {@code addresses} (host:port).
     *
     * @param options of the JDBC address, such as {@code user=root}.
     * @param settings run in every new session, such as {@code SET sql_mode=ANSI}.
     */
    public SqlDatabase(final List<String> addresses, final String options, final List<String> settings) {
        this.addresses = addresses;
        this.options = options;
        this.settings = settings;
    }

    @Override
    public int size() {
        return addresses.size();
    }

    @Override
    public void createTables(final String... names) {
        execute(0, "", "CREATE DATABASE IF NOT EXISTS " + SCHEMA);
        for (final String name : names) {
            execute(0, SCHEMA, "DROP TABLE IF EXISTS " + name, "CREATE TABLE " + name
                + " (k BIGINT AUTO_INCREMENT PRIMARY KEY, v MEDIUMTEXT NOT NULL) ENGINE=InnoDB");
        }
        for (int node = 1; node < size(); node++) {
            awaitTable(node, names[names.length - 1]);
        }
    }

    /** Tables come to other nodes in the order in which they were made, and a little later. */
    private void awaitTable(final int node, final String name) {
        Waiting.until(() -> {
            try {
                execute(node, SCHEMA, "SELECT COUNT(*) FROM " + name);
                return true;
            } catch (final Refusal missing) {
                return false;
            }
        }, TABLES_WITHIN_NS, () -> addresses.get(node) + " does not get table " + name + " of " + addresses.get(0));
    }

    /** Makes an account that may use the suite's tables, and no others. */
    public void createAccount(final String user, final String password) {
        execute(0, "", "CREATE USER " + user + " IDENTIFIED BY '" + password + "'", "GRANT ALL ON " + SCHEMA + ".* TO " + user);
    }

    /** Runs statements in a session of their own. */
    public void execute(final int node, final String schema, final String... statements) {
        try (Connection connection = open(node, schema); Statement statement = connection.createStatement()) {
            for (final String text : statements) {
                statement.execute(text);
            }
        } catch (final SQLException e) {
            throw refusal(node, e);
        }
    }

    /** A variable of {@code SHOW GLOBAL STATUS}; empty if there is none of that name. */
    public String status(final int node, final String name) {
        try (Connection connection = open(node, ""); Statement statement = connection.createStatement();
            ResultSet rows = statement.executeQuery("SHOW GLOBAL STATUS LIKE '" + name + "'")) {
            return rows.next() ? rows.getString(2) : "";
        } catch (final SQLException e) {
            throw refusal(node, e);
        }
    }

    /** A plain connection to the suite's tables, for statements that may take up to {@code answerWithinMs}. */
    public Connection connectPatiently(final int node, final int answerWithinMs) throws SQLException {
        final Connection connection = open(node, SCHEMA);
        try {
            connection.setNetworkTimeout(Runnable::run, answerWithinMs);
            return connection;
        } catch (final SQLException e) {
            connection.close();
            throw e;
        }
    }

    private Refusal refusal(final int node, final SQLException e) {
        return new Refusal(Refusal.Outcome.CLOSED, addresses.get(node) + ": " + e.getErrorCode() + " " + e.getMessage());
    }

    private Connection open(final int node, final String schema) throws SQLException {
        try {
            return DriverManager.getConnection("jdbc:mariadb://" + addresses.get(node) + "/" + schema + "?" + options);
        } catch (final IllegalArgumentException e) {
            throw new SQLException("what listens there is no server that speaks MySQL's protocol: " + e.getMessage(), e);
        }
    }

    @Override
    public Session connect(final int node) {
        Connection connection = null;
        try {
            connection = open(node, SCHEMA);
            try (Statement statement = connection.createStatement()) {
                statement.execute("SET sql_mode = CONCAT(@@sql_mode, ',NO_AUTO_VALUE_ON_ZERO')"); // a key may be 0
                for (final String setting : settings) {
                    statement.execute(setting);
                }
            }
            return new SqlSession(connection);
        } catch (final SQLException e) {
            if (connection != null) {
                new SqlSession(connection).close();
            }
            throw refusal(node, e);
        }
    }
}
