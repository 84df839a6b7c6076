// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.snapshot.ConsistentReads;
import io.carillon.endpoint.sql.SqlTraits;
import java.util.List;
import java.util.function.Consumer;

/**
 * Recognizes a transaction that has only read, without locks and under {@code READ COMMITTED}. Such a transaction has neither a snapshot
 * nor a row lock, so a single server would have let other clients change the rows that it has read. It can therefore go on at the next
 * server although its replay finds other rows.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class CommittedReads {
    private CommittedReads() {
    }

    /** Tells whether two answers to a query differ in nothing but their rows. Warnings would stay in the session, so there must be none. */
    static boolean differInRowsOnly(final Command told, final Command replayed) {
        return told.errorCode == 0 && replayed.errorCode == 0 && told.warnings == 0 && replayed.warnings == 0;
    }

    /** Tells {@code told} whether {@code commands}, which the session's server is replaying, are such a transaction. */
    static void recognize(final ClientSession session, final List<Command> commands, final Consumer<Boolean> told) {
        final String characteristics = session.state().characteristics();
        final ServerConnection server = session.server();
        if (!commands.stream().allMatch(command -> command.has(SqlTraits.BEGIN) || isPlainRead(session, command))) {
            told.accept(false);
        } else if (characteristics.contains("ISOLATION LEVEL")) {
            told.accept(characteristics.contains("READ COMMITTED"));
        } else {
            server.rows(SnapshotGuard.ISOLATION,
                rows -> told.accept(rows != null && !rows.isEmpty() && "READ-COMMITTED".equals(rows.getFirst().getLast())));
        }
    }

    /** A view may lock the rows that it reads, or call a function that writes. */
    private static boolean isPlainRead(final ClientSession session, final Command command) {
        final CommandSender sender = session.sender();
        return command.has(SqlTraits.SELECTS)
            && ConsistentReads.of(command, sender.sqlText(command), session.state().isOracleMode(), sender.catalog()).isDirect();
    }
}
