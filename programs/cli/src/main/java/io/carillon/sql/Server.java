// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import static io.carillon.sql.Quoting.literal;

import io.carillon.sql.StepFailure.Kind;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One server and a command's session on it. One thread at a time runs queries; {@link #watch} is called beside that thread. */
public final class Server {
    private static final int READ_ONLY_VARIABLE = 1238;
    /**
     * Values are printed alike on all nodes, whatever their defaults are, and no conversion loses a byte of them. The driver would close
     * a session that tells it of that character set. The server closes the session, and with it the snapshot and the metadata locks, if
     * the command is stopped or waits long for another node.
     */
    private static final String SETTINGS = "SET SESSION session_track_system_variables = '', character_set_results = binary, "
        + "time_zone = '+00:00', wait_timeout = 10, sql_select_limit = 18446744073709551615, sql_big_selects = 1, "
        + "sql_quote_show_create = 1, sql_auto_is_null = 0, completion_type = 0, ";
    private static final String MARIADB_SETTINGS = "lock_wait_timeout = 0, max_statement_time = 0, query_cache_type = OFF, "
        + "max_error_count = 65535, system_versioning_asof = DEFAULT";
    private static final String MYSQL_SETTINGS = "lock_wait_timeout = 1, max_execution_time = 0 "
        + "/*!80030 , show_gipk_in_create_table_and_information_schema = ON */";

    /** Takes the rows of {@link #forEachRow}. */
    public interface RowReader {
        void take(List<byte @Nullable []> values) throws StepFailure;
    }

    private final ServerAddress address;
    private final SqlAccount account;
    private final Map<String, String> defaultCollations = new HashMap<>();
    private String name;
    private String version = "";
    private String history = "";
    private String identity = "";
    private long sessionId;
    /** Whether the server has a variable for each option of the provider, as MariaDB 11 has; null before the first request. */
    private @Nullable Boolean hasVariableForRequests;
    private volatile @Nullable Connection session;
    private volatile boolean isSilent;

    public Server(final ServerAddress address, final SqlAccount account) {
        this(address, address.toString(), account);
    }

    /** {@code name} stands in messages until the server has said its own. */
    Server(final ServerAddress address, final String name, final SqlAccount account) {
        this.address = address;
        this.account = account;
        this.name = name;
    }

    public ServerAddress address() {
        return address;
    }

    /** The value of wsrep_node_name; the address before the first connection, or if two nodes have one name. */
    public String name() {
        return name;
    }

    public String version() {
        return version;
    }

    public boolean isMariaDb() {
        return version.contains("MariaDB");
    }

    /** Servers of one series, such as "MySQL 8.4", print equal definitions alike. */
    public String series() {
        return (isMariaDb() ? "MariaDB " : "MySQL ") + version.replaceFirst("^(\\d+\\.\\d+).*", "$1");
    }

    /** The UUID of the cluster, within which seqnos count. */
    public String history() {
        return history;
    }

    /** What tells this server from the others, by whichever address it is reached. */
    public String identity() {
        return identity;
    }

    /** The collation that a definition means if it names only the character set. */
    public String defaultCollation(final String characterSet) {
        return defaultCollations.getOrDefault(characterSet, characterSet);
    }

    /** The value of CONNECTION_ID(). */
    public long sessionId() {
        return sessionId;
    }

    /** Opens a further session on this very server. Fails if the server was restarted, or is no ready node. */
    public Server anotherSession() throws StepFailure {
        final Server other = new Server(address, account);
        other.name = name;
        other.version = version;
        other.history = history;
        other.identity = identity;
        other.defaultCollations.putAll(defaultCollations);
        other.connect();
        return other;
    }

    /** From now on a query of this session fails if the server does not answer within the account's timeout. */
    public void limitWaitForAnswers() throws StepFailure {
        try {
            Objects.requireNonNull(session).setNetworkTimeout(Runnable::run, (int) account.timeout().toMillis());
        } catch (final SQLException failure) {
            throw new StepFailure(this, failure);
        }
    }

    /** Gives a connected server another name in messages and reports. */
    public void rename(final String other) {
        name = other;
    }

    void nameByAddress() {
        name = address.toString();
    }

    /** Leaves the node with a session that has no transaction, connecting if need be. Fails if the server is no ready node. */
    public void reset() throws StepFailure {
        endTransaction();
        if (isSilent) {
            throw new StepFailure(Kind.DISTURBED, this, "the server did not answer for " + account.timeout().toSeconds() + " s");
        }
        if (session == null) {
            connect();
        }
        status();
    }

    private void connect() throws StepFailure {
        try {
            session = account.connect(address);
            final String connected = query("SELECT VERSION() AS version").getFirst().text("version");
            final boolean isFirst = version.isEmpty();
            version = isFirst ? connected : version;
            run(SETTINGS + (isMariaDb() ? MARIADB_SETTINGS : MYSQL_SETTINGS));
            run("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
            if (query("SHOW GLOBAL VARIABLES LIKE 'wsrep_node_name'").isEmpty()) {
                throw new StepFailure(Kind.REJECTED, this, "the server is no node of a cluster");
            }
            run("SET SESSION wsrep_sync_wait = 0");
            final ResultRow about = query("SELECT CONNECTION_ID() AS id, IF(@@wsrep_node_name = '', @@hostname, @@wsrep_node_name) AS name")
                .getFirst();
            final Map<String, String> status = status();
            final String server = String.valueOf(status.get("wsrep_gcomm_uuid"));
            sessionId = about.number("id");
            if (isFirst) {
                name = about.text("name");
                identity = server;
                query("SHOW CHARACTER SET").forEach(row -> defaultCollations.put(row.text("charset"), row.text("default collation")));
                history = String.valueOf(status.get("wsrep_cluster_state_uuid"));
            } else if (!identity.equals(server)) {
                throw new StepFailure(Kind.REJECTED, this, "the server was restarted, or another one answers at " + address);
            }
        } catch (final SQLException failure) {
            throw new StepFailure(this, failure);
        } catch (final StepFailure failure) {
            disconnect();
            throw failure;
        }
    }

    /** The status variables that commands need. Fails unless the server is a ready node, with the history that it had at first. */
    public Map<String, String> status() throws StepFailure {
        final Map<String, String> status = new HashMap<>();
        for (final ResultRow row : query("SHOW GLOBAL STATUS WHERE variable_name IN ('wsrep_ready', 'wsrep_cluster_status', 'wsrep_hold', "
            + "'wsrep_cluster_state_uuid', 'wsrep_gcomm_uuid', 'wsrep_last_committed', 'wsrep_incoming_addresses', "
            + "'wsrep_cluster_size', 'wsrep_open_ddl')")) {
            status.put(row.text("variable_name").toLowerCase(Locale.ROOT), row.text("value"));
        }
        if (!"ON".equals(status.get("wsrep_ready")) || !"Primary".equals(status.get("wsrep_cluster_status"))) {
            throw new StepFailure(Kind.DISTURBED, this, "the server is not a ready node of a primary view (wsrep_ready is "
                + status.get("wsrep_ready") + ", wsrep_cluster_status is " + status.get("wsrep_cluster_status") + ")");
        }
        if (!history.isEmpty() && !history.equals(status.get("wsrep_cluster_state_uuid"))) {
            throw new StepFailure(Kind.DISTURBED, this, "the server has entered another cluster");
        }
        return status;
    }

    /** Ends the snapshot and gives back its locks. Closing a broken session has the same effect, so this cannot fail. */
    public void endTransaction() {
        try {
            run("ROLLBACK");
        } catch (final StepFailure broken) {
            disconnect();
        }
    }

    /** Waits until the node has committed everything that any node had committed before this call. No transaction may be open. */
    public void catchUp() throws StepFailure {
        run("SET SESSION wsrep_sync_wait = 1");
        try {
            run("SELECT COUNT(*) FROM mysql.plugin"); // MySQL's plugin waits only before a statement that reads a table
        } catch (final StepFailure failure) {
            throw new StepFailure(Kind.BEHIND, this, "the node does not catch up with the others (" + failure.reason() + ")");
        } finally {
            run("SET SESSION wsrep_sync_wait = 0");
        }
    }

    /** The same through a second session, since a server does not wait within a transaction. */
    public void catchUpBesideTransaction() throws StepFailure {
        try (Connection second = account.connect(address)) {
            ResultRows.of(second, "SET SESSION wsrep_sync_wait = 1");
            ResultRows.of(second, "SELECT COUNT(*) FROM mysql.plugin");
        } catch (final SQLException failure) {
            throw new StepFailure(this, failure);
        }
    }

    /** From now on this session changes only its own server, and writes no binary log. */
    public void workAlone() throws StepFailure {
        try {
            run("SET SESSION wsrep_on = OFF, sql_log_bin = 0");
        } catch (final StepFailure failure) {
            if (isMariaDb() || failure.errorCode() != READ_ONLY_VARIABLE) {
                throw failure;
            }
            run("SET SESSION sql_log_bin = 0"); // the plugin of release 1.0.0 has only this switch
        }
    }

    /** Runs a statement whose result is of no interest. */
    public void run(final String sql) throws StepFailure {
        query(sql);
    }

    /** Never reconnects: a new session would read outside of the snapshot. */
    public List<ResultRow> query(final String sql) throws StepFailure {
        final Connection connection = session;
        if (connection == null) {
            throw new StepFailure(Kind.DISTURBED, this, "the connection is lost");
        }
        try {
            return ResultRows.of(connection, sql);
        } catch (final SQLException failure) {
            throw new StepFailure(this, failure);
        }
    }

    /** Reads a result of any size. Each row is its values as the server has sent them, with null for NULL. */
    public void forEachRow(final String sql, final RowReader reader) throws StepFailure {
        final Connection connection = session;
        if (connection == null) {
            throw new StepFailure(Kind.DISTURBED, this, "the connection is lost");
        }
        try {
            ResultRows.stream(connection, sql, reader);
        } catch (final SQLException failure) {
            throw new StepFailure(this, failure);
        }
    }

    /** The value of one of Carillon's options; empty if the option is not listed, and so has its default. */
    public Optional<String> providerOption(final String option) throws StepFailure {
        final String options = query("SELECT @@wsrep_provider_options AS options").getFirst().text("options");
        return Pattern.compile("(?:^|(?<!\\\\);)\\s*" + Pattern.quote(option) + "\\s*=((?:\\\\;|[^;])*+)").matcher(options).results()
            .map(found -> found.group(1).replace("\\;", ";").strip()).reduce((earlier, later) -> later);
    }

    /** Sends a request to the provider (docs/internals/check.md). It must have no quote, backslash or semicolon. */
    public void tellProvider(final String request) throws StepFailure {
        if (hasVariableForRequests == null) {
            hasVariableForRequests = !query("SHOW GLOBAL VARIABLES LIKE 'wsrep_provider_carillon_hold'").isEmpty();
        }
        run(hasVariableForRequests ? "SET GLOBAL wsrep_provider_carillon_hold = '" + request + "'"
            : "SET GLOBAL wsrep_provider_options = 'carillon.hold=" + request + "'");
    }

    /**
     * Looks after a slow query through a second session. It kills the query if DDL or a backup's FLUSH waits for {@code table}, because
     * the clients of the table would queue behind that statement. If the server does not answer, the query's connection is closed.
     */
    void watch(final @Nullable String table) {
        try (Connection second = account.connect(address)) {
            second.setNetworkTimeout(Runnable::run, (int) account.timeout().toMillis());
            ResultRows.of(second, "SET SESSION wsrep_sync_wait = 0");
            if (table != null && !ResultRows.of(second, "SELECT id FROM information_schema.processlist WHERE id <> " + sessionId
                + " AND (state = 'Waiting for table flush' OR state = 'Waiting for table metadata lock' AND (INSTR(info, " + literal(table)
                + ") OR info LIKE 'DROP%'))").isEmpty()) {
                ResultRows.of(second, "KILL QUERY " + sessionId);
            }
        } catch (final SQLException failure) {
            // A server that sends an error, such as "too many connections", is alive. The next look may succeed.
            if (failure.getErrorCode() <= 0) {
                isSilent = true;
                disconnect();
            }
        }
    }

    /** Closes the session, also while another thread waits in it. */
    public void disconnect() {
        final Connection connection = session;
        session = null;
        try {
            if (connection != null) {
                connection.abort(Runnable::run);
            }
        } catch (final SQLException failure) {
            throw new IllegalStateException("the connection to " + name + " cannot be closed", failure);
        }
    }
}
