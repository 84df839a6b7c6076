// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.Routing;
import io.carillon.endpoint.cluster.TermRule;
import io.carillon.endpoint.cluster.TermRule.Verdict;
import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.PreparedStatement;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.sql.ProgramEffects;
import io.carillon.endpoint.sql.SqlTraits;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.WriterTerm;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link TermRule} to one session: its statements reach only the server whose term is open, and its connection leaves a closing
 * term as soon as it has nothing open but {@link SnapshotReads}.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class WriterAdmission {
    /** A session that cannot move keeps a closing term waiting while it pauses for less, since it may be about to finish. */
    private static final long ACTIVE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** Between two looks at a session that waits, or keeps others waiting. A change of the view and an answer are seen at once. */
    private static final long LOOK_MS = 50;
    private static final long LOCKS = SqlTraits.NAMED_LOCK | SqlTraits.TABLE_LOCK;

    private final ClientSession session;
    private final ClientSessions sessions;
    private final SessionRoute route;
    private final boolean isNeeded;
    private final SnapshotReads reads;
    private final BinaryLogCheck binaryLog;
    /** The catalog is being asked whether a program has left a named lock in the session. */
    private boolean isAskingForLocks;
    /** While this is the latest view, {@link #admitted} takes any command. So an ordinary statement costs two comparisons. */
    private @Nullable ClusterView admittedIn;
    private @Nullable ServerConnection admitted;
    private boolean mayHoldLock;
    /** The {@link ProgramEffects} of the session, once they have been read for the command that waits; else -1. */
    private int programEffects = -1;
    /** What goes on when the wait is over; null: the session does not wait. */
    private @Nullable Runnable waiter;
    private int waiterTurn;
    /** Since when the session has waited without being admitted; valid while {@link #hasWaited}. */
    private long waitsSinceNs;
    private boolean hasWaited;
    private boolean isLookDue;

    WriterAdmission(final ClientSession session, final ClientSessions sessions, final SessionRoute route) {
        this.session = session;
        this.sessions = sessions;
        this.route = route;
        reads = new SnapshotReads(session);
        binaryLog = new BinaryLogCheck(session);
        isNeeded = sessions.settings().oneWriter() && !sessions.settings().movesAlways();
    }

    /** What has to happen first, while {@code command} waits; null: it goes to {@code present}. */
    @Nullable Runnable detour(final Command command, final @Nullable PreparedStatement statement, final ServerConnection present) {
        if (CommandType.readsBinaryLog(command.type)) {
            leave(present); // it never ends, and writes nothing
            return binaryLog.detour(command, present);
        }
        final ClusterView view = sessions.cluster().view();
        final Runnable detour = view == admittedIn && present == admitted || !isNeeded || route.isReading()
            || reads.continuesWith(command, statement, present) ? null : detour(command, view, present);
        if (detour == null) {
            mayHoldLock |= command.has(LOCKS);
            programEffects = -1;
        }
        return detour;
    }

    private @Nullable Runnable detour(final Command command, final ClusterView view, final ServerConnection present) {
        return switch (command.type) {
            case CommandType.RESET_CONNECTION, CommandType.CHANGE_USER -> null;
            case CommandType.PING, CommandType.STATISTICS, CommandType.SET_OPTION, CommandType.STMT_RESET, CommandType.REGISTER_SLAVE ->
                admitLockHolder(view, present);
            default -> !session.isInTransaction() && onlyLooksBack(command) ? admitLockHolder(view, present) : admit(view, present);
        };
    }

    /**
     * Any server may answer the command that waits, unless the session has a lock there: its client would take the answer as a sign that
     * it still has the lock. No term waits for a lock that a trigger or function took, so another client may have it at the next writer.
     */
    private @Nullable Runnable admitLockHolder(final ClusterView view, final ServerConnection present) {
        final Verdict verdict = verdict(view, present, isBusy(present));
        if (verdict == Verdict.RUN || verdict == Verdict.JOIN) {
            return null;
        }
        if (!mayHoldLock && programEffects < 0) {
            return () -> readProgramEffects(present);
        }
        return mayHoldLock || (programEffects & ProgramEffects.NAMED_LOCK) != 0 ? admit(view, present) : null;
    }

    private void readProgramEffects(final ServerConnection present) {
        final int turn = session.hold(SessionPhase.AWAITING_WRITER);
        session.programs().beforeMove(present, effects -> session.loop().execute(() -> {
            if (session.isTurn(turn)) {
                programEffects = effects;
                session.resume();
            }
        }));
    }

    /** The server that ran the last statement may tell its warnings or counts, whoever is the writer by now. */
    boolean onlyLooksBack(final Command command) {
        return command.has(SqlTraits.LOOKS_BACK) && command.touchesNoTable();
    }

    private @Nullable Runnable admit(final ClusterView view, final ServerConnection present) {
        final boolean isBusy = isBusy(present);
        final Verdict verdict = verdict(view, present, isBusy);
        if (verdict == Verdict.RUN || verdict == Verdict.JOIN) {
            enter(view, present, verdict);
            return null;
        }
        if (verdict == Verdict.ABORT) {
            return () -> abort(present);
        }
        if (!isBusy) {
            leave(present);
        }
        final ClusterMember writer = Routing.writer(view);
        if (writer != null && !present.isAt(writer) && session.canMove(present)) {
            return () -> route.moveToWriter(present); // also before its term has begun, which shortens the pause
        }
        return verdict == Verdict.MOVE && writer != null && session.isPinnedWhileAlive() ? this::endPinned
            : () -> await(session.hold(SessionPhase.AWAITING_WRITER), session::resume);
    }

    private static Verdict verdict(final ClusterView view, final ServerConnection present, final boolean isBusy) {
        return TermRule.verdict(view, present.member.session(), present.link().term(), isBusy);
    }

    private void enter(final ClusterView view, final ServerConnection present, final Verdict verdict) {
        final WriterTerm.Phase phase = view.term().phase();
        if (verdict == Verdict.JOIN) {
            present.link().joinTerm(view.term().number());
        } else if (phase == WriterTerm.Phase.UNSUPPORTED && present != admitted) {
            present.await(sessions.cluster().certified()); // the nearest that is known here to the former writer's last commit
        }
        admitted = present;
        admittedIn = phase == WriterTerm.Phase.OPEN || phase == WriterTerm.Phase.UNSUPPORTED ? view : null;
        hasWaited = false;
    }

    /** The session uses {@code connection} no more, or has nothing open there. */
    void leave(final ServerConnection connection) {
        admittedIn = null;
        if (!connection.isClosed()) {
            connection.link().leaveTerm();
        }
    }

    /** Tells whether the session has something at {@code present} that the next writer must wait for. */
    private boolean isBusy(final ServerConnection present) {
        mayHoldLock &= session.state().pinnedWhileAlive() != null || runsCommand(present);
        if (session.isInTransaction() || mayHoldLock || session.statements().pinned() != null) {
            return true;
        }
        return present.link().term() != 0 && (runsCommand(present) || session.phase().continuesWork()
            || session.isPinnedWhileAlive() && session.idleNs() < ACTIVE_NS);
    }

    private static boolean runsCommand(final ServerConnection present) {
        return present.open().stream().anyMatch(command -> command.internal == null);
    }

    /** A session that has lost its server is held in {@code turn}, and logged in at another one: {@code then} runs once that may write. */
    void whenAdmitted(final int turn, final Runnable then) {
        if (!isNeeded || route.isReading()) {
            then.run();
            return;
        }
        final ServerConnection present = session.server();
        final ClusterView view = sessions.cluster().view();
        final ClusterMember writer = Routing.writer(view);
        final Verdict verdict = verdict(view, present, false);
        if (verdict == Verdict.RUN || verdict == Verdict.JOIN) {
            enter(view, present, verdict);
            then.run();
        } else if (writer != null && !present.isAt(writer)) {
            present.end("another server has become the writer");
        } else {
            await(turn, () -> whenAdmitted(turn, then));
        }
    }

    private void await(final int turn, final Runnable then) {
        final long holdMs = sessions.settings().holdMs();
        waitsSinceNs = hasWaited ? waitsSinceNs : System.nanoTime();
        hasWaited = true;
        if (System.nanoTime() - waitsSinceNs > TimeUnit.MILLISECONDS.toNanos(holdMs)) {
            session.end("no server has begun as the writer within " + holdMs + " ms (option hold)");
            return;
        }
        waiter = then;
        waiterTurn = turn;
        lookLater();
    }

    /** The session's state has all that follows from the server's answer to {@code command}. */
    void settled(final Command command) {
        // A dump releases its read lock before its long queries, during which isBusy could not tell that.
        mayHoldLock = mayHoldLock && (!command.isStatement() || session.state().pinnedWhileAlive() != null);
        if (session.isInTransaction() && isNeeded && !route.isReading()) {
            reads.answered(command);
        }
    }

    /** A command was answered. */
    void answered() {
        hasWaited = false;
        if (admittedIn != sessions.cluster().view() && isNeeded && !route.isReading()) {
            session.loop().execute(this::look); // not within the server's answer
        }
    }

    /** The view has changed, a command was answered, or time has passed. */
    void look() {
        final ServerConnection present = session.serverOrNull();
        if (session.isEnded() || present == null || present.isClosed() || !isNeeded) {
            return;
        }
        final Runnable waiting = waiter;
        waiter = null;
        if (waiting != null && session.isTurn(waiterTurn)) {
            waiting.run();
        } else if (present.link().term() != 0 || !route.isReading() && !session.isHeld() && !runsCommand(present)) {
            review(sessions.cluster().view(), present);
        }
    }

    private void review(final ClusterView view, final ServerConnection present) {
        final boolean isBusy = isBusy(present);
        final Verdict verdict = verdict(view, present, isBusy);
        // A client that has forgotten its transaction must not keep a drain waiting.
        if (reads.isFinishingAt(present)
            && (verdict != Verdict.ABORT || TimeUnit.NANOSECONDS.toMillis(session.idleNs()) < sessions.settings().idleReadTimeoutMs())) {
            return;
        }
        if (verdict == Verdict.ABORT) {
            abort(present);
        } else if (verdict == Verdict.JOIN && isBusy) {
            enter(view, present, verdict); // the transaction or lock is from before the group had terms
        } else if (!isBusy && (verdict == Verdict.WAIT || verdict == Verdict.MOVE)) {
            leave(present);
            // Ended now, a pool finds the connection closed before it gives it to the application.
            if (verdict == Verdict.MOVE && session.isPinnedWhileAlive() && !route.canReadAt(present) && !session.isHeld()) {
                endPinned();
            } else if (verdict == Verdict.MOVE && route.wasDenied() && !route.isReading() && session.canMove(present)) {
                route.moveToWriter(present); // the writer has all changes of accounts by now, so its refusal is final
            }
        } else if (present.link().term() != 0 && view.term().phase() == WriterTerm.Phase.CLOSING) {
            lookLater();
            leaveIfOnlyReading(present);
        }
    }

    /** The next writer does not wait for such a transaction, and the end of the term does not fence it. */
    private void leaveIfOnlyReading(final ServerConnection present) {
        if (isAskingForLocks || !isOnlyReading(present)) {
            return;
        }
        isAskingForLocks = true;
        final long transaction = session.journal().transaction();
        session.programs().beforeMove(present, effects -> session.loop().execute(() -> {
            isAskingForLocks = false;
            if ((effects & ProgramEffects.NAMED_LOCK) == 0 && transaction == session.journal().transaction() && isOnlyReading(present)) {
                leave(present);
                reads.finishAt(present);
            }
        }));
    }

    private boolean isOnlyReading(final ServerConnection present) {
        return session.phase() == SessionPhase.SERVING && present == session.serverOrNull() && !present.isClosed()
            && present.link().term() != 0 && !mayHoldLock && reads.canFinishAt(present);
    }

    /** The server rolls the transaction back, and {@link Failover} replays it at the writer. */
    private void abort(final ServerConnection present) {
        if (session.isPinnedWhileAlive() && !runsCommand(present)) {
            endPinned();
        } else {
            present.end("another server has become the writer");
        }
    }

    private void endPinned() {
        final String pinned = session.pinned();
        session.end("another server has become the writer, and cannot be given what the session has: "
            + (pinned.isEmpty() ? session.state().pinnedWhileAlive() : pinned));
    }

    private void lookLater() {
        if (!isLookDue) {
            isLookDue = true;
            final ScheduledFuture<?> _ = session.loop().schedule(() -> {
                isLookDue = false;
                look();
            }, LOOK_MS, TimeUnit.MILLISECONDS);
        }
    }
}
