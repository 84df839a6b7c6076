// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;

/** Repeats, in a server that is being restored, a change that {@code carillon alter} has noted in the log. */
public final class NotedChange {
    private NotedChange() {
    }

    /**
     * Runs the clauses of {@code statement} that the table lacks, in a session of its own and without replication. A base may come from
     * a node that had the change already. The caller feeds the server nothing meanwhile.
     */
    public static void apply(final Server server, final String database, final String statement) throws Refused, StepFailure {
        final TableChange change = StatementReader.read(statement, database);
        final ClusterNode node = new ClusterNode(server);
        try {
            final String clauses = change.clausesFor(node.shape(change.table()));
            if (!clauses.isEmpty()) {
                run(node, ClusterNode.alterStatement(server, change.table(), clauses));
            }
        } finally {
            node.server().disconnect();
        }
    }

    private static void run(final ClusterNode node, final String statement) throws StepFailure {
        final Server session = node.openLocalSession(false);
        try {
            session.run("SET SESSION lock_wait_timeout = 31536000"); // The readers of a standby may hold the table.
            session.run(statement);
        } finally {
            session.disconnect();
        }
    }
}
