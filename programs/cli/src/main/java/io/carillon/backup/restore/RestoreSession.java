// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.base.StoredCatalog;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.check.alter.NotedChange;
import io.carillon.check.alter.Refused;
import io.carillon.sql.ClientTls;
import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.ServerAddress;
import io.carillon.sql.SqlAccount;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The restore's own SQL on its server. The data's passwords are unknown, so the server makes a temporary account when it starts. */
final class RestoreSession {
    static final String USER = "carillon.restore";
    private static final String UNREPLICATED = "SET wsrep_on = OFF, sql_log_bin = 0";
    private static final String ACCOUNT = "'" + USER + "'@'localhost'";

    /** It has each kind of character that a password policy may ask for. */
    private final String password = "Aa1-" + UUID.randomUUID();
    private final Path socket;
    private final boolean isMySql;
    private final Server session;

    RestoreSession(final Path socket, final boolean isMySql) {
        this.socket = socket;
        this.isMySql = isMySql;
        session = another();
    }

    private SqlAccount account() {
        return new SqlAccount(USER, password, new ClientTls(ClientTls.Mode.DISABLED, null, null, null), Duration.ofMinutes(1));
    }

    /** A session that is not connected yet. */
    Server another() {
        return new Server(ServerAddress.ofSocket(socket), account());
    }

    String initialStatements() {
        return String.join(";\n", UNREPLICATED, "SET sql_mode = ''", "DROP USER IF EXISTS " + ACCOUNT,
            "CREATE USER " + ACCOUNT + " IDENTIFIED BY '" + password + "'", "GRANT ALL ON *.* TO " + ACCOUNT, "");
    }

    /** The session stays open, since a write set may replace all accounts. */
    void connect() throws IOException {
        try {
            session.reset();
        } catch (final StepFailure failure) {
            throw new IOException("the restore cannot log in at its server: " + failure.reason(), failure);
        }
        query(UNREPLICATED + ", wait_timeout = 31536000, lock_wait_timeout = 31536000");
    }

    void requireEqual(final StoredCatalog catalog) throws IOException {
        catalog.requireEqual(session);
    }

    void flushRedoLog() throws IOException {
        query("FLUSH LOCAL ENGINE LOGS");
    }

    /** A table whose rows do not commit together with the position. MySQL's nodes replicate no such rows. */
    Optional<String> tableWithoutTransactions() throws IOException {
        return isMySql ? Optional.empty() : names("SELECT CONCAT(table_schema, '.', table_name) AS name FROM information_schema.tables "
            + "WHERE engine IN ('MyISAM', 'Aria') AND table_schema NOT IN ('mysql', 'sys', 'information_schema')").stream().findFirst();
    }

    /** The events that ran on other nodes than the base's, or were made after the base. */
    List<String> idleEvents() throws IOException {
        return names("SELECT CONCAT(event_schema, '.', event_name) AS name FROM information_schema.events "
            + "WHERE status NOT IN ('ENABLED', 'DISABLED') ORDER BY 1");
    }

    void alter(final FeedRecord.Altered note) throws Refused, StepFailure {
        NotedChange.apply(session, note.database(), note.statement());
    }

    void dropAccount() throws IOException {
        query("DROP USER IF EXISTS " + ACCOUNT);
    }

    void disconnect() {
        session.disconnect();
    }

    private List<String> names(final String sql) throws IOException {
        return query(sql).stream().map(row -> row.text("name")).toList();
    }

    private List<ResultRow> query(final String sql) throws IOException {
        try {
            return session.query(sql);
        } catch (final StepFailure failure) {
            throw new IOException("the restore's server has failed in " + sql + ": " + failure.reason(), failure);
        }
    }
}
