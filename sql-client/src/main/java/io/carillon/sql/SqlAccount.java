// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.mariadb.jdbc.Configuration;
import org.mariadb.jdbc.Driver;

/** How a command logs in on every server. It is no record, so that no message can print the password by accident. */
public final class SqlAccount {
    /** As the {@code mysql} client's {@code --ssl-mode}. */
    public enum SslMode {
        DISABLED("disable"), PREFERRED("trust"), REQUIRED("trust"), VERIFY_CA("verify-ca"), VERIFY_IDENTITY("verify-full");

        private final String ofDriver;

        SslMode(final String ofDriver) {
            this.ofDriver = ofDriver;
        }
    }

    /** The driver lacks the authentication plugin, or the server has not loaded it. */
    private static final Set<Integer> PLUGIN_ERRORS = Set.of(1251, 1524);

    private final String user;
    private final String password;
    private final SslMode sslMode;
    private final @Nullable String sslCa;
    private final Duration timeout;

    public SqlAccount(final String user, final String password, final SslMode sslMode, final @Nullable String sslCa,
        final Duration timeout) {
        this.user = user;
        this.password = password;
        this.sslMode = sslMode;
        this.sslCa = sslCa;
        this.timeout = timeout;
    }

    /** How long a server may take to answer a trivial request. */
    Duration timeout() {
        return timeout;
    }

    public Connection connect(final ServerAddress address) throws SQLException {
        try {
            return connect(address, address.isSocket() ? SslMode.DISABLED : sslMode);
        } catch (final SQLException failure) {
            if (sslMode == SslMode.PREFERRED && String.valueOf(failure.getMessage()).contains("ssl not enabled in the server")) {
                return connect(address, SslMode.DISABLED);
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

    private Connection connect(final ServerAddress address, final SslMode mode) throws SQLException {
        final Properties options = new Properties();
        options.setProperty("user", user);
        options.setProperty("password", password);
        options.setProperty("sslMode", mode.ofDriver);
        options.setProperty("connectTimeout", Long.toString(timeout.toMillis()));
        options.setProperty("allowLocalInfile", "false");
        options.setProperty("permitRedirect", "false");
        options.setProperty("tinyInt1isBit", "false");
        if (sslCa != null && (mode == SslMode.VERIFY_CA || mode == SslMode.VERIFY_IDENTITY)) {
            options.setProperty("serverSslCert", sslCa);
        }
        try {
            return Driver.connect(address.isSocket() ? UnixSocketFactory.configuration(address.host(), options)
                : Configuration.parse("jdbc:mariadb://" + address + "/", options));
        } catch (final IllegalArgumentException | IndexOutOfBoundsException unreadable) {
            // The driver throws these for a greeting that is not a server's.
            throw new SQLException("what listens there is no SQL server. Name the server's port, not that of replication", unreadable);
        }
    }
}
