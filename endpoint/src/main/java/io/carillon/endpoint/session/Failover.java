// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.WriteSetFates;
import io.carillon.endpoint.cluster.WriteSetFates.WriteSetFate;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.SqlTraits;
import io.carillon.wsrep.ClusterMember;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Goes on at another server when a session's own is gone. Whether an interrupted commit happened, the log tells: so nothing is lost, and
 * nothing done twice.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class Failover implements ServerChange.Outcome, TransactionReplay.Outcome {
    private static final Logger LOG = LoggerFactory.getLogger(Failover.class);
    /** What a statement outside of a transaction does not write. */
    private static final int HARMLESS = SqlTraits.SELECTS | SqlTraits.SHOWS | SqlTraits.BEGIN | SqlTraits.ROLLBACK | SqlTraits.SETS_SESSION
        | SqlTraits.SETS_USER_VARIABLE | SqlTraits.USE | SqlTraits.COMMIT;
    /** What may commit in the middle of one. */
    private static final int COMMITS = SqlTraits.COMMIT | SqlTraits.IMPLICIT_COMMIT | SqlTraits.BEGIN | SqlTraits.CALLS | SqlTraits.MULTIPLE
        | SqlTraits.XA | SqlTraits.SETS_SESSION;

    private static final int LOOK_MS = 20;
    private static final int LEAVES_MS = 500;

    private final ClientSession session;
    private final @Nullable ServerConnection gone;
    private final List<Command> unanswered;
    private int turn;
    private int looks;

    /** {@code gone} null: the session has been without a server since its last answer. */
    Failover(final ClientSession session, final @Nullable ServerConnection gone, final List<Command> unanswered) {
        this.session = session;
        this.gone = gone;
        this.unanswered = new ArrayList<>(unanswered);
    }

    void begin() {
        session.repeating(unanswered);
        turn = session.hold("waits for another server");
        proceed();
    }

    /** A server that leaves the cluster kills sessions, too: the view tells soon. Whom somebody killed is not brought back. */
    private void proceed() {
        if (!session.isTurn(turn)) {
            return;
        }
        if (gone != null && gone.isKilled() && isStillTaken(gone)) {
            if (++looks > LEAVES_MS / LOOK_MS) {
                session.end("Connection was killed");
            } else {
                final ScheduledFuture<?> _ = session.loop().schedule(this::proceed, LOOK_MS, TimeUnit.MILLISECONDS);
            }
            return;
        }
        look();
    }

    private boolean isStillTaken(final ServerConnection killed) {
        final ClusterMember target = session.target(session.sessions().cluster().view());
        return target != null && target.session().equals(killed.member.session());
    }

    private void look() {
        final String pinned = session.pinned();
        if (!pinned.isEmpty()) {
            session.end("its server is gone, and with it what no other one has: " + pinned);
            return;
        }
        if (!unanswered.stream().allMatch(Command::isContinuable)) {
            session.breakOff("its server is gone in the middle of an answer");
            return;
        }
        final Command uncertain = unanswered.stream().filter(this::mayHaveCommitted).findFirst().orElse(null);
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

    private boolean mayHaveCommitted(final Command command) {
        if (!command.isStatement() || command.errorCode != 0 || command.isRefused || command.sentTo != gone) {
            return false;
        }
        return session.isInTransaction() || !session.isAutocommit() ? command.has(COMMITS) : !command.has(HARMLESS)
            || command.has(SqlTraits.CALLS | SqlTraits.MULTIPLE);
    }

    private void decide(final ServerConnection lost, final Command uncertain, final WriteSetFates fates) {
        session.saw(fates.settled());
        final List<WriteSetFate> its = fates.all().stream()
            .filter(fate -> fate.connection() == Integer.toUnsignedLong(lost.id) && fate.isEnd() && fate.commits()
                && fate.seqno() > uncertain.sentAfter)
            .toList();
        if (its.isEmpty()) {
            change();
        } else if (unanswered.size() == 1 && its.size() == 1 && !uncertain.has(SqlTraits.CALLS | SqlTraits.MULTIPLE | SqlTraits.CHAIN
            | SqlTraits.RELEASE) && uncertain.has(SqlTraits.COMMIT | SqlTraits.IMPLICIT_COMMIT)) {
            unanswered.clear();
            session.answerOk(uncertain);
            change();
        } else {
            session.end("its server is gone; the last statement was committed as write set " + its.getLast().seqno()
                + ", but how it was answered is not known");
        }
    }

    private void change() {
        if (!unanswered.isEmpty() && unanswered.getFirst().has(SqlTraits.ROLLBACK)) {
            session.rolledBack(); // which was all that the client wanted
        } else if (session.journal().obstacle() != null) {
            rolledBack("it cannot be repeated because of " + session.journal().obstacle());
        }
        final List<String> statements = new ArrayList<>(session.state().literals());
        if (session.insertId() != 0) {
            statements.add("SET last_insert_id=" + Long.toUnsignedString(session.insertId()));
        }
        new ServerChange(session, turn, gone == null ? null : gone.member.session(), statements, session.seen(), this).begin();
    }

    /** The client is told as of a conflict, which every application must expect. */
    private void rolledBack(final String why) {
        LOG.info("An open transaction of session {} is lost with its server: {}", Integer.toUnsignedString(session.id()), why);
        session.rolledBack();
        final boolean awaits = !unanswered.isEmpty();
        if (awaits) {
            unanswered.removeFirst(); // what was sent behind it runs, as after any conflict
        }
        session.owe(new ErrorPacket(ErrorPacket.DEADLOCK, "40001", "Deadlock found when trying to get lock; try restarting transaction"),
            awaits);
    }

    @Override
    public void ready(final ServerConnection server) {
        session.changed(server);
        if (session.journal().isEmpty()) {
            goOn();
        } else {
            new TransactionReplay(session, session.journal().commands(), this).begin();
        }
    }

    @Override
    public void failed(final String why) {
        session.end("its server is gone, and no other one takes it over: " + why);
    }

    @Override
    public void same() {
        goOn();
    }

    @Override
    public void differs(final int errorCode) {
        session.server().query("ROLLBACK", done -> { });
        rolledBack(errorCode == 0 ? "an answer was not the same again" : "error " + errorCode);
        goOn();
    }

    private void goOn() {
        new Preparation(session).prepareFor(unanswered, () -> {
            session.repeating(List.of());
            for (final Command command : unanswered) {
                if (!session.isEnded()) {
                    session.repeat(command.again());
                }
            }
            session.resume();
        });
    }
}
