// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.Conflicts;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.sql.SqlTraits;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Gives a server the commands of the open transaction once more, one after the other, and compares each answer with what the client was
 * told. Begins anew where that meets a conflict.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class TransactionReplay {
    /** An error that comes so often is the client's. */
    static final int ATTEMPTS_MAX = 20;

    private static final int PAUSE_DOUBLINGS_MAX = 7;

    /** Told once how it went, unless the server is lost first. */
    interface Outcome {
        /** The transaction is open again, and the client cannot tell the difference. */
        void same();

        /** It is rolled back. */
        void differs(String why);
    }

    private final ClientSession session;
    private final int turn;
    private final ServerConnection server;
    private final List<Command> commands;
    private final String characteristics;
    private final Outcome outcome;
    private int attempts;

    /** {@code turn}: what {@link ClientSession#hold} gave. */
    TransactionReplay(final ClientSession session, final int turn, final Outcome outcome) {
        this.session = session;
        this.turn = turn;
        this.outcome = outcome;
        commands = List.copyOf(session.journal().commands());
        characteristics = session.state().characteristics();
        server = session.server();
    }

    /** On a connection that has no transaction open. */
    void begin() {
        new Preparation(session).prepareFor(commands, () -> next(0));
    }

    /** After a conflict, which follows {@code before} others. Pauses by chance keep rivals from meeting again. */
    void afterConflict(final int before) {
        attempts = before + 1;
        server.query("ROLLBACK", done -> { }); // after a lock conflict nothing is open any more, after a changed record it may be
        final int pauseMs = ThreadLocalRandom.current().nextInt(1 << Math.min(before, PAUSE_DOUBLINGS_MAX));
        final ScheduledFuture<?> _ = session.loop().schedule(() -> {
            if (session.isTurn(turn)) {
                server.await(Math.max(server.link().certified(), session.certified())); // or it loses against the same winner
                if (!characteristics.isEmpty()) {
                    server.query(characteristics, done -> { });
                }
                begin();
            }
        }, pauseMs, TimeUnit.MILLISECONDS);
    }

    private void next(final int nth) {
        if (!session.isTurn(turn)) {
            return;
        }
        if (nth == commands.size()) {
            outcome.same();
            return;
        }
        final Command before = commands.get(nth);
        final boolean keepsKey = keepsKey(before);
        if (keepsKey) {
            server.query("SET insert_id=" + Long.toUnsignedString(before.insertId), done -> { });
        }
        final ByteBuf bytes = new Preparation(session).forServer(before, server);
        if (bytes == null) {
            return;
        }
        server.send(new Command(before.type, null, before.traits, done -> compare(nth, done)), bytes);
        if (keepsKey) {
            server.query("SET insert_id=0", done -> { }); // a row that names its key leaves the number to the next one that does not
        }
        server.link().flush();
    }

    /** The key of a row that was rolled back is free, and the client was told it. Further rows get other keys on another server. */
    private boolean keepsKey(final Command command) {
        return command.has(SqlTraits.INSERTS) && command.insertId != 0 && command.errorCode == 0
            && (command.affectedRows <= 1 || command.sentTo == server);
    }

    private void compare(final int nth, final Command done) {
        if (commands.get(nth).isAnsweredLike(done)) {
            next(nth + 1);
        } else if (Conflicts.isUnavailable(done.errorCode)) {
            server.end("it answers with error " + done.errorCode);
        } else if (Conflicts.isConflict(done.errorCode) && attempts < ATTEMPTS_MAX) {
            afterConflict(attempts);
        } else {
            server.query("ROLLBACK", rolledBack -> { });
            outcome.differs("statement " + (nth + 1) + (done.errorCode == 0 ? " has another result" : " gets error " + done.errorCode));
        }
    }
}
