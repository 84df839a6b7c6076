// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.ddl;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;

/**
 * Sends DDL statements, each in a session of its own, and notes what came of each.
 *
 * <p><b>Threading:</b> one thread at a time.
 */
final class DdlClient {
    private static final int NOTHING_TO_DROP = 1091;

    private final Changes changes;
    private final DdlLedger ledger;
    private final DdlJudge judge;
    private final PrintWriter log;
    private final DdlTally tally = new DdlTally();

    DdlClient(final Changes changes, final DdlLedger ledger, final DdlJudge judge, final PrintWriter log) {
        this.changes = changes;
        this.ledger = ledger;
        this.judge = judge;
        this.log = log;
    }

    /** Throws if the node takes no statements now; then no DDL was sent. */
    void sendNext(final int node, final Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            // A DROP that is sent in vain would keep its column from being judged.
            judge.checkDefinitions(node, statement);
            send(node, statement, changes.next());
        }
    }

    private void send(final int node, final Statement statement, final Change change) {
        final boolean wasPresent = ledger.isPresent(change.name());
        ledger.sending(change);
        note(node, change.sql());
        final long startNs = System.nanoTime();
        try {
            statement.execute(change.sql());
            ledger.done(change);
            tally.acknowledged(System.nanoTime() - startNs);
            note(node, "OK");
        } catch (final SQLException e) {
            tally.failed(e.getErrorCode());
            note(node, "error " + e.getErrorCode() + " " + e.getMessage());
            if (e.getErrorCode() == NOTHING_TO_DROP) {
                ledger.done(change);
                if (wasPresent) {
                    judge.lost(node, "'" + change.sql() + "' has found nothing to drop, although the ADD was acknowledged");
                }
            }
        }
    }

    /** By the time of day, as the servers' logs are. */
    private void note(final int node, final String words) {
        log.println(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " n" + (node + 1) + " " + words);
        log.flush();
    }

    DdlTally tally() {
        return tally;
    }
}
