// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.TransactionJournal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a transaction that the group refused, at the same server, once that has what won. Where an answer is not the same again, the
 * client gets the error that it would have got without.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class Repetition implements TransactionReplay.Outcome {
    private final ClientSession session;
    private final Command refused;

    Repetition(final ClientSession session, final Command refused) {
        this.session = session;
        this.refused = refused;
    }

    void begin() {
        session.sessions().count(SessionFigure.CONFLICTS);
        final String obstacle = obstacle();
        if (obstacle != null) {
            giveUp(obstacle);
            return;
        }
        final int turn = session.hold(SessionPhase.REPLAYING);
        session.repeating(List.of(refused));
        session.programs().beforeReplay(refused, ofPrograms -> {
            if (!session.isTurn(turn)) {
                return;
            }
            if (ofPrograms == null && !hasLostItsLocks()) {
                new TransactionReplay(session, turn, this).afterConflict(refused.attempts);
            } else {
                giveUp(ofPrograms == null ? LockingReads.LOST : ofPrograms);
                session.resume();
            }
        });
    }

    private @Nullable String obstacle() {
        return !session.sessions().settings().replays() ? "replay is off"
            : session.server().open().stream().anyMatch(command -> command.internal == null) ? "commands were sent ahead"
            : refused.attempts >= TransactionReplay.ATTEMPTS_MAX ? refused.attempts + " conflicts in a row"
            : session.state().obstacleToReplay() != null ? session.state().obstacleToReplay()
            : refused.isDefinition() ? "DDL, which may have run nevertheless"
            : session.journal().obstacle() != null ? session.journal().obstacle()
            : TransactionJournal.obstacle(refused);
    }

    /** With several writers, row locks make no client of another node wait, so no client can rely on them beyond its rows. */
    private boolean hasLostItsLocks() {
        return session.sessions().settings().oneWriter() && LockingReads.wereAnswered(session);
    }

    @Override
    public void same() {
        session.replayed();
        session.sessions().log().replayed(session, List.of(refused), "after error " + refused.errorCode);
        new Preparation(session).prepareToRepeat(List.of(refused), () -> {
            session.repeating(List.of());
            session.sender().sendAgain(refused.again());
            session.resume();
        });
    }

    @Override
    public void differs(final String why) {
        giveUp(why);
        session.leftovers().answeredByEndpoint(true); // the replay has cleared the error from the server's list
        session.transactionEnded();
        session.resume();
    }

    private void giveUp(final String why) {
        session.sessions().log().lost(session, List.of(refused), "error " + refused.errorCode + ", " + why);
        session.sessions().count(SessionFigure.REPLAYS_GIVEN_UP);
        session.repeating(List.of());
        session.answerWithError(refused);
    }
}
