// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.Routing;
import io.carillon.endpoint.cluster.WriteSetFates;
import io.carillon.endpoint.cluster.WriteSetFates.WriteSetFate;
import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.sql.SqlTraits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Goes on at another server when a session's own is gone. Whether an interrupted commit happened, the log tells: so nothing is lost, and
 * nothing done twice.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class Failover implements ServerChange.Outcome, TransactionReplay.Outcome {
    private final ClientSession session;
    private final @Nullable ServerConnection gone;
    private final List<Command> unanswered;
    private int turn;

    /** {@code gone} null: the session has been without a server since its last answer. */
    Failover(final ClientSession session, final @Nullable ServerConnection gone, final List<Command> unanswered) {
        this.session = session;
        this.gone = gone;
        this.unanswered = new ArrayList<>(unanswered);
    }

    void begin() {
        session.repeating(unanswered);
        turn = session.hold(SessionPhase.FAILING_OVER);
        if (gone == null || !gone.isKilled() || isLost(gone)) {
            look();
            return;
        }
        // A server that works on has meant this session, by a KILL or a timeout: that is not undone.
        session.sessions().queries().wasMeantToEnd(gone, session.loop(), wasMeant -> {
            if (session.isTurn(turn) && wasMeant) {
                session.endAsServerDid(unanswered.isEmpty() ? null : unanswered.getFirst().error);
            } else if (session.isTurn(turn)) {
                look();
            }
        });
    }

    private boolean isLost(final ServerConnection server) {
        return Routing.isLost(session.sessions().cluster().view(), server.member.session());
    }

    private void look() {
        if (gone != null && unanswered.isEmpty() && !session.isInTransaction()) {
            session.resume(); // another server is found when the client next wants something
            return;
        }
        final String pinned = session.pinned();
        if (!pinned.isEmpty()) {
            session.end("its server is gone, and with it what no other one has: " + pinned);
            return;
        }
        if (!unanswered.stream().allMatch(Command::isContinuable)) {
            session.breakOff("its server is gone in the middle of an answer");
            return;
        }
        final Command uncertain = unanswered.stream().filter(command -> command.sentTo == gone && session.mayHaveCommitted(command))
            .findFirst().orElse(null);
        if (gone == null || uncertain == null) {
            change();
            return;
        }
        session.sessions().count(SessionFigure.COMMITS_LOOKED_UP);
        final long connection = Integer.toUnsignedLong(gone.id);
        session.sessions().cluster().fates(gone.member.session(), connection, uncertain.sentAfter).whenComplete((fates, failure) ->
            session.loop().execute(() -> {
                if (session.isEnded()) {
                    return;
                }
                if (fates == null) {
                    session.end("its server is gone, and whether the last statement was committed cannot be told: " + failure.getMessage());
                } else {
                    decide(gone, uncertain, fates);
                }
            }));
    }

    private void decide(final ServerConnection lost, final Command uncertain, final WriteSetFates fates) {
        session.saw(fates.settled());
        final List<WriteSetFate> its = fates.all().stream()
            .filter(fate -> fate.connection() == Integer.toUnsignedLong(lost.id) && fate.isEnd() && fate.commits()
                && fate.seqno() > uncertain.sentAfter)
            .toList();
        uncertain.isRefused = its.isEmpty();
        uncertain.committedAs = its.isEmpty() ? -1 : its.getLast().seqno();
        if (its.isEmpty() || its.size() == 1 && lostInsert() != null) {
            change();
        } else if (unanswered.size() == 1 && uncertain.has(SqlTraits.COMMIT) && !uncertain.has(SqlTraits.CHAIN | SqlTraits.RELEASE)
            && !session.state().commitDoesMore()) {
            answerOk();
            change();
        } else if (uncertain.has(SqlTraits.BEGIN | SqlTraits.COMMIT | SqlTraits.IMPLICIT_COMMIT) && !uncertain.isDefinition()
            && session.isInTransaction()) {
            session.transactionEnded(); // the command does the rest of its work at the next server
            change();
        } else {
            endWithoutAnswer(uncertain);
        }
    }

    private @Nullable LostInsert lostInsert() {
        return unanswered.size() == 1 ? LostInsert.of(session, unanswered.getFirst()) : null;
    }

    private void answerOk() {
        session.answerOk(unanswered.removeFirst());
    }

    private void endWithoutAnswer(final Command committed) {
        session.end("its server is gone; the last statement was committed as write set " + committed.committedAs
            + ", but how it was answered is not known");
    }

    private void change() {
        if (!unanswered.isEmpty() && unanswered.getFirst().isStatement() && unanswered.getFirst().has(SqlTraits.ROLLBACK)) {
            session.transactionEnded(); // which was all that the client wanted
        } else if (session.journal().obstacle() != null) {
            rolledBack("it cannot be replayed because of " + session.journal().obstacle());
        }
        final List<String> statements = List.copyOf(session.state().literals());
        new ServerChange(session, turn, gone == null ? null : gone.member.session(), statements, session.seen(), this).begin();
    }

    /** The client is told as of a conflict, which every application must expect. */
    private void rolledBack(final String why) {
        session.sessions().log().lost(session, unanswered, "its server is gone, " + why);
        session.transactionEnded();
        final ErrorPacket error = new ErrorPacket(ErrorPacket.DEADLOCK, "40001",
            "Deadlock found when trying to get lock; try restarting transaction");
        if (unanswered.isEmpty()) {
            session.owe(error, false);
        } else if (unanswered.getFirst().given > 0) {
            session.breakOff("its server is gone in the middle of an answer");
        } else {
            unanswered.forEach(command -> session.owe(error, true)); // an execution fails with its preparation
            unanswered.clear();
        }
    }

    @Override
    public void ready(final ServerConnection server) {
        session.changed(server);
        session.programs().afterFailure(server, unanswered, loss -> {
            if (session.isTurn(turn) && loss == null) {
                answerCommitted(server, () -> session.route().admission().whenAdmitted(turn, this::replay));
            } else if (session.isTurn(turn)) {
                session.end(loss);
            }
        });
    }

    /** An insert that is committed must not run again. Runs {@code then} once none is left among the unanswered commands. */
    private void answerCommitted(final ServerConnection server, final Runnable then) {
        final Command insert = unanswered.stream().filter(command -> command.committedAs >= 0 && command.has(SqlTraits.INSERTS))
            .findFirst().orElse(null);
        final LostInsert lost = lostInsert();
        if (insert == null) {
            then.run();
        } else if (lost == null) {
            endWithoutAnswer(insert);
        } else {
            lost.findKey(server, key -> {
                if (session.isTurn(turn) && key.isPresent()) {
                    insert.affectedRows = 1;
                    insert.insertId = key.getAsLong();
                    session.sessions().log().answeredInsert(session, insert.committedAs);
                    answerOk();
                    then.run();
                } else if (session.isTurn(turn)) {
                    endWithoutAnswer(insert);
                }
            });
        }
    }

    private void replay() {
        if (session.journal().isEmpty()) {
            goOn();
        } else if (LockingReads.wereAnswered(session)) {
            differs(LockingReads.LOST);
        } else {
            new TransactionReplay(session, turn, this).afterFailover();
        }
    }

    @Override
    public void failed(final String why) {
        session.end("its server is gone, and no other one takes it over: " + why);
    }

    @Override
    public void same() {
        session.sessions().log().replayed(session, unanswered, "at " + session.server().member.name());
        goOn();
    }

    @Override
    public void differs(final String why) {
        rolledBack(why);
        goOn();
    }

    private void goOn() {
        new Preparation(session).prepareToRepeat(unanswered, () -> {
            session.repeating(List.of());
            for (final Command command : unanswered) {
                if (!session.isEnded()) {
                    final Command again = command.again();
                    session.sender().sendAgain(again);
                    session.snapshot().repeated(command, again);
                }
            }
            session.resume();
        });
    }
}
