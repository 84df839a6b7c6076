// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import static io.carillon.sql.Quoting.identifier;
import static io.carillon.sql.Quoting.literal;

import io.carillon.check.rows.TableDefinition;
import io.carillon.check.rows.TableName;
import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A node as the command asks it, through one session that changes nothing. Only the main thread uses it. */
final class ClusterNode {
    /** Begins each ALTER TABLE, so that a later command finds one that has outlived its client. */
    private static final String MARK = "/* carillon alter */ ";
    /** Sessions are idle while another node is changed. While DDL waits for a lock, the table's clients queue behind it. */
    private static final String PATIENCE = "SET SESSION wait_timeout = 2000000, lock_wait_timeout = 5, innodb_lock_wait_timeout = 5";
    /** Without a strict mode the server would ignore a row format, or accept one that some rows do not fit, and only warn. */
    private static final String STRICT = "SET SESSION sql_mode = 'STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION,ALLOW_INVALID_DATES', "
        + "innodb_strict_mode = ON, time_zone = DEFAULT";

    /** The status variable wsrep_leased_node. {@code drain} is none, lease or operator; {@code clients} is -1 until it is known. */
    record Routing(boolean isWriter, String drain, int clients, boolean isLogFull) {
        static Routing parse(final String status) {
            final String[] values = status.replaceAll("\\w+=", "").split(" ", -1);
            return new Routing(Boolean.parseBoolean(values[0]), values[1], Integer.parseInt(values[2]), Boolean.parseBoolean(values[3]));
        }

        boolean isDrained() {
            return !drain.equals("none");
        }
    }

    private final Server server;

    ClusterNode(final Server discovered) throws StepFailure {
        server = discovered.anotherSession();
        server.limitWaitForAnswers();
        server.run(PATIENCE);
    }

    Server server() {
        return server;
    }

    String name() {
        return server.name();
    }

    /** A session for DDL that is replicated as usual. */
    Server openSession() throws StepFailure {
        return openSession(server.isMariaDb() ? "wsrep_on = ON, wsrep_OSU_method = TOI" : "sql_log_bin = 1");
    }

    /** A session whose DDL stays on this node. If it {@code pauses}, MariaDB applies nothing meanwhile; an applier would abort the DDL. */
    Server openLocalSession(final boolean pauses) throws StepFailure {
        if (server.isMariaDb() && pauses) {
            return openSession("sql_log_bin = 0, wsrep_on = ON, wsrep_OSU_method = RSU");
        }
        final Server session = server.anotherSession();
        session.run(PATIENCE);
        session.run(STRICT);
        session.workAlone();
        return session;
    }

    private Server openSession(final String settings) throws StepFailure {
        final Server session = server.anotherSession();
        session.run(PATIENCE);
        session.run(STRICT + ", " + settings);
        return session;
    }

    /**
     * In place, so that no stored value is computed anew. MySQL's appliers write to the table meanwhile. On a paused MariaDB, a client
     * that had used the table could not commit, and would keep the statement from its last lock.
     */
    static String alterStatement(final Server server, final TableName table, final String clauses) {
        return MARK + "ALTER TABLE " + table.quoted() + " " + clauses + ", ALGORITHM=INPLACE, LOCK="
            + (server.isMariaDb() ? "EXCLUSIVE" : "NONE");
    }

    /** The state of the ALTER TABLE that this or an earlier command runs on the node. */
    Optional<String> runningStatement() throws StepFailure {
        return server.query("SELECT state FROM information_schema.processlist WHERE info LIKE " + literal(MARK + "%")).stream()
            .map(row -> row.text("state")).findAny();
    }

    TableShape shape(final TableName table) throws Refused, StepFailure {
        return shape(server, table);
    }

    static TableShape shape(final Server session, final TableName table) throws Refused, StepFailure {
        final TableDefinition definition = TableDefinition.read(session, table).orElseThrow(
            () -> new Refused(session.name() + " has no table " + table));
        if (!definition.engine().equals("InnoDB")) {
            throw Refused.incompatible("only tables of InnoDB can change node after node, and " + table + " is " + definition.engine());
        }
        return TableShape.parse(definition.text());
    }

    /** The first column of {@code table} to which each foreign key refers. */
    Set<String> referencedColumns(final TableName table) throws StepFailure {
        return server.query("SELECT referenced_column_name AS name FROM information_schema.key_column_usage WHERE ordinal_position = 1 AND "
            + "referenced_table_schema = " + literal(table.database()) + " AND referenced_table_name = " + literal(table.name())).stream()
            .map(row -> row.text("name")).collect(Collectors.toSet());
    }

    /** A view that may have an index hint for this index of {@code table}. The server prints names and hints in one way. */
    Optional<TableName> viewWithHint(final TableName table, final String index) throws StepFailure {
        final Pattern hint = Pattern.compile("(?iu)\\b(FORCE|USE|IGNORE) INDEX[A-Z ]*\\([^)]*" + Pattern.quote(identifier(index)));
        return server.query("SELECT table_schema AS base, table_name AS name, view_definition AS text FROM information_schema.views")
            .stream().filter(row -> row.text("text").contains(table.quoted()) && hint.matcher(row.text("text")).find())
            .map(row -> new TableName(row.text("base"), row.text("name"))).findFirst();
    }

    boolean foldsNames() throws StepFailure {
        return server.query("SELECT @@lower_case_table_names AS folds").getFirst().number("folds") != 0;
    }

    /** How many nodes wsrep_cluster_address names. */
    long listedNodes() throws StepFailure {
        final String address = server.query("SELECT @@wsrep_cluster_address AS address").getFirst().text("address");
        return Arrays.stream(address.replaceFirst("^\\w+://", "").replaceFirst("\\?.*", "").split(",")).map(String::strip)
            .filter(each -> !each.isEmpty()).distinct().count();
    }

    /** How many members have a server. An arbitrator has no address. */
    long serversInView() throws StepFailure {
        return Arrays.stream(status(server, "wsrep_incoming_addresses").split(",")).filter(each -> !each.isBlank()).count();
    }

    long clusterSize() throws StepFailure {
        return Long.parseLong(status(server, "wsrep_cluster_size"));
    }

    String state() throws StepFailure {
        return status(server, "wsrep_local_state_comment");
    }

    boolean isSynced() throws StepFailure {
        return state().equals("Synced");
    }

    /** A causal read does not wait for such a statement. */
    boolean runsLongDdl() throws StepFailure {
        return !status(server, "wsrep_open_ddl").isEmpty();
    }

    String lastCommitted() throws StepFailure {
        return status(server, "wsrep_last_committed");
    }

    /** Empty until the sidecar has heard of the lease, and while it does not answer. */
    Optional<Routing> routing() throws StepFailure {
        return Optional.of(status(server, "wsrep_leased_node")).filter(status -> !status.isEmpty()).map(Routing::parse);
    }

    /** Empty if the server has no such status variable. */
    static String status(final Server session, final String variable) throws StepFailure {
        final List<ResultRow> rows = session.query("SHOW GLOBAL STATUS LIKE " + literal(variable));
        return rows.isEmpty() ? "" : rows.getFirst().text("value");
    }
}
