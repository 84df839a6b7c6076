// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.database;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** A session of a server that speaks MySQL's protocol. */
public final class SqlSession implements Session {
    /** Deadlock, which also stands for a failed certification; changed since the snapshot: the whole transaction is rolled back. */
    private static final Set<Integer> ROLLED_BACK = Set.of(1213, 1020);

    /** The column to add is there, or the one to drop is not: the table is as it was asked to be. */
    private static final Set<Integer> DEFINED_ALREADY = Set.of(1060, 1091);

    private static final int NOT_READY = 1047;
    private static final int LOCK_WITHIN_S = 2;

    /** An error of MariaDB's guard, behind the driver's prefix. Its number 1180 otherwise stands for an unknown outcome. */
    private static final Pattern REFUSED_BY_GUARD = Pattern.compile("(\\(conn=\\d+\\) )?Carillon refuses this:");

    /** What does not return a value. */
    private interface Action {
        void run() throws SQLException;
    }

    private interface Query<T> {
        T run() throws SQLException;
    }

    private final Connection connection;
    private boolean usable = true;

    public SqlSession(final Connection connection) {
        this.connection = connection;
    }

    @Override
    public void begin() {
        work(() -> connection.setAutoCommit(false));
    }

    @Override
    public void beginReadOnly() {
        begin();
        work(() -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("START TRANSACTION READ ONLY");
            }
        });
    }

    @Override
    public String read(final String table, final long key) {
        return select("SELECT v FROM " + table + " WHERE k = ?", key);
    }

    @Override
    public void lockRow(final String table, final long key) {
        select("SELECT v FROM " + table + " WHERE k = ? FOR UPDATE", key);
    }

    @Override
    public void lockName(final String name) {
        if (!"1".equals(select("SELECT GET_LOCK(?, " + LOCK_WITHIN_S + ")", name))) {
            throw new Refusal(Refusal.Outcome.FAILED, "a named lock stays in use");
        }
    }

    @Override
    public void unlockNames() {
        try (Statement statement = connection.createStatement()) {
            statement.execute("DO RELEASE_ALL_LOCKS()");
        } catch (final SQLException e) {
            close();
        }
    }

    private String select(final String query, final Object parameter) {
        return ask(() -> {
            try (PreparedStatement select = connection.prepareStatement(query)) {
                select.setObject(1, parameter);
                final ResultSet rows = select.executeQuery();
                return rows.next() ? rows.getString(1) : null;
            }
        });
    }

    @Override
    public void write(final String table, final long key, final String text) {
        change("INSERT INTO " + table + " (k, v) VALUES (?, ?) ON DUPLICATE KEY UPDATE v = ?", key, text);
    }

    @Override
    public void append(final String table, final long key, final String element) {
        change("INSERT INTO " + table + " (k, v) VALUES (?, ?) ON DUPLICATE KEY UPDATE v = CONCAT(v, ',', ?)", key, element);
    }

    private void change(final String statement, final long key, final String text) {
        work(() -> {
            try (PreparedStatement insert = connection.prepareStatement(statement)) {
                insert.setLong(1, key);
                insert.setString(2, text);
                insert.setString(3, text);
                insert.executeUpdate();
            }
        });
    }

    @Override
    public long insert(final String table, final String text) {
        return ask(() -> {
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO " + table + " (v) VALUES (?)",
                Statement.RETURN_GENERATED_KEYS)) {
                insert.setString(1, text);
                insert.executeUpdate();
                final ResultSet keys = insert.getGeneratedKeys();
                keys.next();
                return keys.getLong(1);
            }
        });
    }

    @Override
    public Map<Long, String> scan(final String table, final long first, final long last) {
        return ask(() -> {
            try (PreparedStatement select = connection.prepareStatement("SELECT k, v FROM " + table + " WHERE k BETWEEN ? AND ?")) {
                select.setLong(1, first);
                select.setLong(2, last);
                final Map<Long, String> found = new TreeMap<>();
                for (final ResultSet rows = select.executeQuery(); rows.next();) {
                    found.put(rows.getLong(1), rows.getString(2));
                }
                return found;
            }
        });
    }

    /** Whatever interrupts it, it may have happened. */
    @Override
    public void define(final String definition) {
        try (Statement statement = connection.createStatement()) {
            statement.execute(definition);
        } catch (final SQLException e) {
            if (DEFINED_ALREADY.contains(e.getErrorCode())) {
                return;
            }
            rollbackAfterError();
            throw new Refusal(hadNoEffect(e) ? Refusal.Outcome.FAILED : Refusal.Outcome.UNKNOWN, words(e));
        }
    }

    @Override
    public void commit() {
        try {
            connection.commit();
        } catch (final SQLException e) {
            if (!hadNoEffect(e)) {
                close();
                throw new Refusal(Refusal.Outcome.UNKNOWN, words(e));
            }
            rollbackAfterError();
            throw new Refusal(Refusal.Outcome.FAILED, words(e));
        }
    }

    @Override
    public void rollback() {
        work(connection::rollback);
    }

    private void rollbackAfterError() {
        try {
            connection.rollback();
        } catch (final SQLException e) {
            close(); // the server rolls back what a lost connection had open
        }
    }

    @Override
    public boolean isUsable() {
        return usable;
    }

    @Override
    public void close() {
        usable = false;
        try {
            connection.abort(Runnable::run);
        } catch (final SQLException e) {
            throw new IllegalStateException("a connection cannot be closed", e);
        }
    }

    private void work(final Action action) {
        ask(() -> {
            action.run();
            return null;
        });
    }

    /** COMMIT was not sent: whatever goes wrong, the transaction has no effect. */
    private <T> T ask(final Query<T> query) {
        try {
            return query.run();
        } catch (final SQLException e) {
            rollbackAfterError();
            throw new Refusal(e.getErrorCode() == NOT_READY ? Refusal.Outcome.CLOSED : Refusal.Outcome.FAILED, words(e));
        }
    }

    static boolean hadNoEffect(final SQLException e) {
        return ROLLED_BACK.contains(e.getErrorCode()) || REFUSED_BY_GUARD.matcher(String.valueOf(e.getMessage())).lookingAt();
    }

    private static String words(final SQLException e) {
        return e.getErrorCode() + " " + e.getMessage();
    }
}
