// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.Conflicts;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.sql.SqlTraits;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A server has answered with an error that may mean that it is out of the cluster. Its numbers also stand for an unknown command, a
 * transaction that is too large, and a KILL: where the server takes other statements, the error is the client's.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class ServerRefusal {
    /** In errors 1047 and 1180, whatever {@code lc_messages} is. */
    private static final List<String> OUT_OF_CLUSTER = List.of("WSREP has not yet prepared node", "Not connected to Primary Component",
        "It is not known whether the cluster has committed");

    private ServerRefusal() {
    }

    static void examine(final ClientSession session, final Command refused) {
        final ServerConnection server = session.server();
        final String why = "it answers with error " + refused.errorCode;
        final Command again = refused.again();
        again.isRefused = Conflicts.isUndone(refused.errorCode) && !refused.has(SqlTraits.CALLS | SqlTraits.MULTIPLE);
        again.error = refused.error;
        session.repeating(List.of(again));
        if (!server.open().isEmpty() || Conflicts.isShutdown(refused.errorCode) || saysItIsOut(refused)) {
            server.end(why);
            return;
        }
        final int turn = session.hold(SessionPhase.CHECKING_SERVER);
        session.sessions().queries().isReady(server.member, -1, session.loop(), isReady -> {
            if (session.isTurn(turn) && isReady) {
                session.repeating(List.of());
                session.answerWithError(refused);
                session.resume();
            } else if (session.isTurn(turn)) {
                server.end(why);
            }
        });
    }

    /** Such a server is not asked: it may be back by the time it answers, as the question waits for a sidecar that stands still. */
    private static boolean saysItIsOut(final Command refused) {
        final byte[] error = refused.error;
        return error != null && OUT_OF_CLUSTER.stream().anyMatch(new String(error, StandardCharsets.ISO_8859_1)::contains);
    }
}
