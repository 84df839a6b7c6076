// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.Routing;
import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.sql.SqlTraits;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The writer has refused a statement because of {@code read_only}. The group hears of that setting a moment later, and names another
 * writer, which gets the statement. Where it names none, the client gets the server's error.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class ReadOnlyRefusal {
    /** Also stands for other options of the server, such as {@code secure_file_priv}. */
    static final int ERROR = 1290;
    /** In that error's message, whatever {@code lc_messages} is. */
    private static final Pattern OPTION = Pattern.compile("--(super-)?read-only");
    /** A server tells its sidecar four times a second how it is. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long LOOK_MS = 5;

    private final ClientSession session;
    private final Command refused;
    private final ServerConnection server;
    private final long untilNs = System.nanoTime() + PATIENCE_NS;
    private int turn;

    ReadOnlyRefusal(final ClientSession session, final Command refused) {
        this.session = session;
        this.refused = refused;
        server = session.server();
    }

    /** Tells whether {@code command}, answered with the packet {@code error}, may succeed at another server. */
    static boolean canBeHidden(final ClientSession session, final Command command, final ByteBuf error) {
        // A stored program, or an earlier statement of the same text, may have done something before the error.
        return command.errorCode == ERROR && OPTION.matcher(error.toString(StandardCharsets.ISO_8859_1)).find()
            && command.packet != null && !command.has(SqlTraits.CALLS | SqlTraits.MULTIPLE)
            && session.sessions().settings().oneWriter() && !session.route().isReading() && !session.isPinnedWhileAlive()
            && (!session.isInTransaction() || session.pinned().isEmpty())
            && Routing.hasWritableOther(session.sessions().cluster().view(), session.server().member.session());
    }

    void begin() {
        final Command again = refused.again();
        again.error = refused.error;
        session.repeating(List.of(again));
        if (server.open().stream().anyMatch(command -> command.internal == null)) {
            server.end("it is read-only"); // commands were sent ahead, and their answers must not overtake this one
            return;
        }
        turn = session.hold(SessionPhase.CHECKING_SERVER);
        look();
    }

    private void look() {
        if (!session.isTurn(turn)) {
            return;
        }
        final ClusterView view = session.sessions().cluster().view();
        final ClusterMember next = Routing.writer(view);
        if (next != null && !server.isAt(next) && !next.isReadOnly()) {
            goOn();
        } else if (!Routing.hasWritableOther(view, server.member.session()) || System.nanoTime() - untilNs >= 0) {
            session.repeating(List.of());
            session.answerWithError(refused);
            session.resume();
        } else {
            final ScheduledFuture<?> _ = session.loop().schedule(this::look, LOOK_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Outside a transaction the session moves as in a drain, which keeps more of it than a failover does. */
    private void goOn() {
        if (session.isInTransaction()) {
            server.end("it is read-only");
            return;
        }
        session.repeating(List.of());
        session.sendAgain(refused);
    }
}
