// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.mariadb.jdbc.Configuration;
import org.mariadb.jdbc.client.impl.StandardClient;
import org.mariadb.jdbc.client.util.ClosableLock;

/** How a command logs in on every server. It is no record, so that no message can print the password by accident. */
public final class SqlAccount {
    /** The driver lacks the authentication plugin, or the server has not loaded it. */
    private static final Set<Integer> PLUGIN_ERRORS = Set.of(1251, 1524);
    /** No global sql_mode changes what the commands' statements mean. */
    private static final String FIRST_STATEMENT = "SET NAMES utf8mb4, autocommit = 1, " + SqlModes.assignment("ALLOW_INVALID_DATES");

    /** Access denied with a password and without one, and an account that is locked. */
    private static final Set<Integer> REFUSALS = Set.of(1045, 1698, 3118, 4151);
    private static final String ROOT = "root";

    private final String user;
    private final String password;
    private final ClientTls tls;
    private final Duration timeout;
    /** The tunnels whose servers admit only root. Each refused login leaves a warning in the server's log, so it is not repeated. */
    private final Set<ServerAddress> asRoot = ConcurrentHashMap.newKeySet();

    public SqlAccount(final String user, final String password, final ClientTls tls, final Duration timeout) {
        this.user = user;
        this.password = password;
        this.tls = tls;
        this.timeout = timeout;
    }

    /** How long a server may take to answer a trivial request. */
    Duration timeout() {
        return timeout;
    }

    /** The account for tunnels. A sidecar connects as the server's system user, whom the server admits without a password. */
    public static SqlAccount ofSystemUser(final String systemUser, final Duration timeout) {
        return new SqlAccount(systemUser, "", ClientTls.NONE, timeout);
    }

    public Connection connect(final ServerAddress address) throws SQLException {
        return address.isTunnel() ? connectThroughTunnel(address) : connectDirectly(address);
    }

    /** The plugin for MySQL admits a sidecar to any account, and root is the one that nearly every server has. */
    private Connection connectThroughTunnel(final ServerAddress address) throws SQLException {
        try {
            return connect(address, asRoot.contains(address) ? ROOT : user, ClientTls.NONE);
        } catch (final SQLException refused) {
            if (!isRefusal(refused)) {
                throw refused;
            }
        }
        try {
            final Connection connection = connect(address, ROOT, ClientTls.NONE);
            asRoot.add(address);
            return connection;
        } catch (final SQLException failure) {
            throw !isRefusal(failure) ? failure : new SQLException("the server refuses the account " + user + "@localhost. Create it as "
                + "check.md describes", failure.getSQLState(), failure);
        }
    }

    private static boolean isRefusal(final SQLException failure) {
        return REFUSALS.contains(failure.getErrorCode()) || PLUGIN_ERRORS.contains(failure.getErrorCode());
    }

    private Connection connectDirectly(final ServerAddress address) throws SQLException {
        try {
            return connect(address, user, address.isSocket() ? ClientTls.NONE : tls);
        } catch (final SQLException failure) {
            if (tls.mode() == ClientTls.Mode.PREFERRED && String.valueOf(failure.getMessage()).contains("ssl not enabled in the server")) {
                return connect(address, user, ClientTls.NONE);
            }
            if (address.isSocket() && failure.getCause() instanceof final IOException cause) {
                // These are the driver's words, with the path in place of its TCP address.
                throw new SQLException("Socket fail to connect to " + address + ": " + cause.getMessage(), failure.getSQLState(), failure);
            }
            if (PLUGIN_ERRORS.contains(failure.getErrorCode())) {
                // MySQL hides that a user is unknown behind an authentication plugin that it picks by the name.
                throw new SQLException("the user " + user + " may not exist. If it does, give it the default authentication plugin: "
                    + failure.getMessage(), failure);
            }
            throw failure;
        }
    }

    private Connection connect(final ServerAddress address, final String name, final ClientTls used) throws SQLException {
        final Properties options = new Properties();
        options.setProperty("user", name);
        options.setProperty("password", password);
        options.setProperty("connectTimeout", Long.toString(timeout.toMillis()));
        options.setProperty("allowLocalInfile", "false");
        options.setProperty("permitRedirect", "false");
        options.setProperty("tinyInt1isBit", "false");
        used.configure(options);
        try {
            return logIn(address.isSocket() ? UnixSocketFactory.configuration(address, options)
                : Configuration.parse("jdbc:mariadb://" + address + "/", options));
        } catch (final IllegalArgumentException | IndexOutOfBoundsException unreadable) {
            // The driver throws these for a greeting that is not a server's.
            throw new SQLException("what listens there is no SQL server. Name the server's port, not that of replication", unreadable);
        }
    }

    /** Leaves out the driver's own first statement, which fails under MariaDB's sql_mode EMPTY_STRING_IS_NULL. */
    private Connection logIn(final Configuration configuration) throws SQLException {
        final ClosableLock lock = new ClosableLock();
        final Connection connection = new org.mariadb.jdbc.Connection(configuration, lock,
            new StandardClient(configuration, configuration.addresses().getFirst(), lock, true));
        try (Statement statement = connection.createStatement()) {
            connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
            statement.execute(FIRST_STATEMENT);
            connection.setNetworkTimeout(Runnable::run, 0);
        } catch (final SQLException failure) {
            connection.close();
            throw failure;
        }
        return connection;
    }
}
