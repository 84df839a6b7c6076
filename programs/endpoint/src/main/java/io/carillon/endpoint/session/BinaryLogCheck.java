// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.ServerKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a replica follow the binary log only by positions that mean the same on all nodes. Its next connection may lead to another server,
 * which would take any other position for one of its own, and leave out transactions.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class BinaryLogCheck {
    /** The flags follow the command's byte and a position. */
    private static final int FLAGS_AT = Packets.HEADER_LENGTH + 5;
    private static final int ENDS_WITH_LOG = 1;
    private static final String SETTINGS = "SELECT @@log_bin AND NOT (@@wsrep_gtid_mode AND @@log_slave_updates), "
        + "@slave_connect_state IS NULL LIMIT 1";
    private static final String OWN_FILES = "each node has its own files and positions in the binary log";
    private static final String OWN_GTIDS = "each node numbers its own GTIDs";

    private final ClientSession session;
    private @Nullable ServerConnection passed;

    BinaryLogCheck(final ClientSession session) {
        this.session = session;
    }

    /** What has to happen first, while {@code command} waits; null: it goes to {@code present}. */
    @Nullable Runnable detour(final Command command, final ServerConnection present) {
        if (command.type != CommandType.BINLOG_DUMP || present == passed || endsWithLog(command)) {
            return null;
        }
        return present.kind == ServerKind.MYSQL ? () -> refuse(OWN_FILES, "Use GTIDs (SOURCE_AUTO_POSITION = 1)") : () -> ask(present);
    }

    private static boolean endsWithLog(final Command command) {
        return command.packet != null && command.packet.length > FLAGS_AT && (command.packet[FLAGS_AT] & ENDS_WITH_LOG) != 0;
    }

    private void ask(final ServerConnection present) {
        final int turn = session.hold(SessionPhase.CHECKING_BINARY_LOG);
        present.rows(SETTINGS, rows -> {
            if (session.isTurn(turn)) {
                judge(rows == null ? null : rows.getFirst(), present);
            }
        });
    }

    private void judge(final @Nullable List<@Nullable String> settings, final ServerConnection present) {
        if (settings == null) {
            session.end("its server does not tell how it numbers GTIDs");
        } else if ("1".equals(settings.getFirst())) {
            refuse(OWN_GTIDS, "Set wsrep_gtid_mode and log_slave_updates on all nodes");
        } else if ("1".equals(settings.getLast())) {
            refuse(OWN_FILES, "Use GTIDs (MASTER_USE_GTID = slave_pos)");
        } else {
            passed = present;
            session.resume();
        }
    }

    private void refuse(final String reason, final String remedy) {
        session.end("it would follow the binary log, although " + reason, new ErrorPacket(ErrorPacket.CANNOT_READ_BINARY_LOG, "HY000",
            "A replica behind an endpoint could miss transactions, since " + reason + ". " + remedy + ", or connect to one server's port"));
    }
}
