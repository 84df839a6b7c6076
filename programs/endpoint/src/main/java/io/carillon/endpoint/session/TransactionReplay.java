// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.Conflicts;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.sql.ProgramEffects;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlText;
import io.carillon.endpoint.sql.SqlTraits;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Gives a server the commands of the open transaction once more, one after the other, and compares each answer with what the client was
 * told. Begins anew where that meets a conflict. After a failover, {@link CommittedReads} may find other rows.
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
    private boolean isAfterFailover;
    /** The transaction is one of {@link CommittedReads}, and a query has found other rows than the client got. */
    private boolean hasOtherRows;

    /** {@code turn}: what {@link ClientSession#hold} gave. */
    TransactionReplay(final ClientSession session, final int turn, final Outcome outcome) {
        this.session = session;
        this.turn = turn;
        this.outcome = outcome;
        commands = List.copyOf(session.journal().commands());
        characteristics = session.state().characteristics();
        server = session.server();
    }

    /** At the session's next server, which has no transaction open. */
    void afterFailover() {
        isAfterFailover = true;
        begin();
    }

    private void begin() {
        final List<Command> all = new ArrayList<>(commands);
        all.addAll(session.repeating());
        if (!all.isEmpty()) {
            final boolean asksKey = all.stream().mapToLong(session.sender()::asksWithPrograms)
                .anyMatch(asks -> (asks & SqlFacts.ASKS_LAST_INSERT_ID) != 0);
            session.leftovers().rewind(all.getFirst(), asksKey, server);
        }
        new Preparation(session).prepareFor(commands, () -> next(0));
    }

    /** After a conflict, which follows {@code before} others. Pauses by chance keep rivals from meeting again. */
    void afterConflict(final int before) {
        attempts = before + 1;
        server.rollBack("ROLLBACK", () -> { }); // after a lock conflict nothing is open any more, after a changed record it may be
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
            session.leftovers().replayed(true);
            if (hasOtherRows) {
                session.leftovers().loseFoundRows();
            }
            session.snapshot().replayed(commands, turn, outcome::same, this::differs);
            return;
        }
        final Command told = commands.get(nth);
        final SqlText text = InsertReplay.isNeeded(told) ? session.sender().sqlText(told) : null;
        if (!InsertReplay.isNeeded(told)) {
            final Command replay = told.replay(done -> compare(nth, done));
            session.sender().whenRestored(replay, () -> session.sender().sendAgain(replay));
        } else if (text != null) {
            new InsertReplay(session, told, text, done -> compare(nth, done)).begin();
        } else {
            differs("the keys of statement " + (nth + 1) + " are not known");
        }
    }

    private void compare(final int nth, final Command done) {
        session.sender().answered(done);
        if (commands.get(nth).isAnsweredLike(done)) {
            next(nth + 1);
        } else if (Conflicts.isUnavailable(done.errorCode) && !Conflicts.isRefusalOfGuard(done.refusal)) {
            server.end("it answers with error " + done.errorCode);
        } else if (Conflicts.isConflict(done.errorCode) && attempts < ATTEMPTS_MAX) {
            afterConflict(attempts);
        } else if (isAfterFailover && CommittedReads.differInRowsOnly(commands.get(nth), done)) {
            foundOtherRows(nth);
        } else {
            differs("statement " + (nth + 1) + (done.errorCode == 0 ? " has another result" : " gets error " + done.errorCode));
        }
    }

    private void foundOtherRows(final int nth) {
        if (hasOtherRows) {
            next(nth + 1);
            return;
        }
        CommittedReads.recognize(session, commands, mayDiffer -> {
            if (session.isTurn(turn) && mayDiffer) {
                hasOtherRows = true;
                next(nth + 1);
            } else if (session.isTurn(turn)) {
                differs("statement " + (nth + 1) + " has another result");
            }
        });
    }

    private void differs(final String why) {
        server.rollBack("ROLLBACK", () -> { });
        session.leftovers().replayed(false);
        if (commands.stream().anyMatch(command -> command.has(SqlTraits.SEQUENCE))
            || (session.sender().catalog().anyEffects() & ProgramEffects.DRAWS_SEQUENCE) != 0) {
            session.state().sequences().overwritten();
        }
        outcome.differs(why);
    }
}
