// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.undo;

import io.carillon.backup.undo.UndoRefusal.Reason;
import io.carillon.binlog.FramingEvents;
import io.carillon.binlog.RowChange;
import io.carillon.binlog.RowsEvent;
import io.carillon.sql.Quoting;
import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Sends the reversal to a server as BINLOG statements, in one ordinary transaction. No trigger fires for such rows. */
final class ReversalSession {
    private static final int STATEMENT_BYTES = 512 << 10;
    /** More than a table map and the headers of a statement take. */
    private static final int FRAME_BYTES = 64 << 10;
    /** With other values the server would fire triggers, overwrite or pass over rows, or not replicate them. */
    private static final Map<String, String> MARIADB_NEEDS =
        Map.of("slave_run_triggers_for_rbr", "NO", "slave_exec_mode", "STRICT", "slave_skip_errors", "OFF", "wsrep_on", "ON");
    private static final Map<String, String> MYSQL_NEEDS = Map.of("replica_skip_errors", "OFF", "sql_log_bin", "ON", "wsrep_on", "ON");
    /** A duplicate, a missing row, a foreign key, or a check. */
    private static final Set<Integer> CONSTRAINT_ERRORS = Set.of(1022, 1032, 1062, 1169, 1216, 1217, 1451, 1452, 1586, 3819, 4025);

    private final Server server;
    private final long longestRow;

    ReversalSession(final Server server) throws StepFailure {
        this.server = server;
        // Reading the log may take hours. Generated columns are computed with the settings that appliers have.
        server.run("SET SESSION wait_timeout = 86400, lock_wait_timeout = 50, innodb_lock_wait_timeout = 50, time_zone = DEFAULT");
        longestRow = server.query("SELECT @@max_allowed_packet AS bytes").getFirst().number("bytes") / 4 * 3 - FRAME_BYTES;
    }

    void requireSafeSettings() throws StepFailure, UndoRefusal {
        final Map<String, String> needs = server.isMariaDb() ? MARIADB_NEEDS : MYSQL_NEEDS;
        for (final ResultRow row : server.query(needs.keySet().stream().map(Quoting::literal)
            .collect(Collectors.joining(", ", "SHOW VARIABLES WHERE variable_name IN (", ")")))) {
            final String needed = needs.get(row.text("variable_name"));
            if (!row.text("value").equals(needed)) {
                throw new UndoRefusal(Reason.SETTING, server.name() + " has " + row.text("variable_name") + " = " + row.text("value")
                    + ", and an exact reversal needs " + needed);
            }
        }
    }

    void requireRoomFor(final List<RowChange> reversal) throws UndoRefusal {
        final int longest = reversal.stream().mapToInt(RowChange::length).max().orElse(0);
        if (longest > longestRow) {
            throw new UndoRefusal(Reason.SETTING, "a row is too long for a statement. Run SET GLOBAL max_allowed_packet = "
                + 2L * (longest + FRAME_BYTES) + " on " + server.name());
        }
    }

    /** Leaves the transaction open, with the locks of all its rows. */
    void apply(final List<RowChange> reversal, final Predicate<RowChange> checksForeignKeys) throws StepFailure, UndoRefusal {
        begin(reversal.stream().anyMatch(change -> change.table().hasGeneratedKey()));
        try {
            int start = 0;
            while (start < reversal.size()) {
                final List<RowChange> changes = reversal.subList(start, endOfStatement(reversal, start));
                send(RowsEvent.statementOf(changes, !server.isMariaDb(), checksForeignKeys.test(changes.getFirst())));
                start += changes.size();
            }
        } catch (final StepFailure failure) {
            if (CONSTRAINT_ERRORS.contains(failure.errorCode())) {
                throw new UndoRefusal(Reason.CONSTRAINT, "the former rows do not fit the present ones: " + failure.reason());
            }
            throw failure;
        }
    }

    private void begin(final boolean hasGeneratedKeys) throws StepFailure {
        // The timeout frees the locks if this process is stopped. Without autocommit no statement can commit by itself.
        server.run("SET SESSION wait_timeout = 60, binlog_format = ROW, binlog_row_image = FULL, autocommit = 0");
        if (server.isMariaDb()) {
            server.run("SET SESSION wsrep_trx_fragment_size = 0, binlog_annotate_row_events = OFF");
            send(FramingEvents.formatDescription());
        } else {
            server.run("SET SESSION rbr_exec_mode = STRICT, binlog_rows_query_log_events = OFF, binlog_row_value_options = '', "
                + "binlog_transaction_compression = OFF");
            send(FramingEvents.mySqlFormatDescription());
            server.run("SET gtid_next = AUTOMATIC"); // after a format description the next transaction would be anonymous
            if (hasGeneratedKeys) { // the server believes a table map about such a key only from this version on
                server.run("SET immediate_server_version = 80400");
            }
        }
        server.run("START TRANSACTION");
    }

    private int endOfStatement(final List<RowChange> reversal, final int start) {
        final RowChange first = reversal.get(start);
        long bytes = first.length();
        for (int end = start + 1; end < reversal.size(); end++) {
            final RowChange next = reversal.get(end);
            bytes += next.length();
            if (!next.table().equals(first.table()) || next.kind() != first.kind() || bytes > Math.min(STATEMENT_BYTES, longestRow)) {
                return end;
            }
        }
        return reversal.size();
    }

    private void send(final byte[] events) throws StepFailure {
        server.run("BINLOG '" + Base64.getEncoder().encodeToString(events) + "'");
    }
}
