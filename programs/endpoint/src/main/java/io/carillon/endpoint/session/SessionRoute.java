// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.Routing;
import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.PreparedStatement;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.login.Credentials;
import io.carillon.endpoint.login.ServerLogin;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.sql.SqlTraits;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides between two transactions which server a session uses: the writer, or for what is declared read-only the one beside this endpoint.
 * {@link WriterStatements} never run there. {@link WriterAdmission} says when the writer may be used. A session logs in at the next writer
 * while a drained one still works.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class SessionRoute {
    /** A server that lags by more leaves the read to the writer. It would else make the client wait until it has caught up. */
    private static final long LAG_MS = 50;
    /** By then nobody asks for what the last statement left at its server, such as warnings. Also the pause after a move that failed. */
    private static final long REST_NS = TimeUnit.SECONDS.toNanos(1);

    private final ClientSession session;
    private final ClientSessions sessions;
    private final boolean isOfReadPort;
    private final SpareConnection spare;
    private final WriterAdmission admission;
    /** Belongs to the server for reads. */
    private boolean isReading;
    private boolean hasRead;
    private boolean isMisplaced;
    /** The first command that waits has had its detour. */
    private boolean hasChosen;
    private boolean needsWriter;
    /** A transaction has left the server for reads in its midst. If that ends in error 1213, the client's retry must not do the same. */
    private boolean retriesAtWriter;
    private boolean isLookDue;
    /** The server for reads has not reached this in time. Until it has, the writer answers without that delay. -1: it was in time. */
    private long missedSeqno = -1;
    private long movesFromNs = System.nanoTime();
    /** Whose login another server has denied. */
    private @Nullable Credentials denied;
    /** Where {@link SessionSettings#movesAlways} sends it; null: there is no other server. */
    private @Nullable ClusterMember forced;

    SessionRoute(final ClientSession session, final ClientSessions sessions, final boolean isOfReadPort) {
        this.session = session;
        this.sessions = sessions;
        this.isOfReadPort = isOfReadPort;
        isReading = isOfReadPort;
        spare = new SpareConnection(session);
        admission = new WriterAdmission(session, sessions, this);
    }

    WriterAdmission admission() {
        return admission;
    }

    SpareConnection spare() {
        return spare;
    }

    boolean isReading() {
        return isReading;
    }

    boolean isOfReadPort() {
        return isOfReadPort;
    }

    /** Tells whether the command that waits must not run at the present server. */
    boolean needsWriter() {
        return needsWriter;
    }

    /** The member whose server the session belongs to; null: none takes it. */
    @Nullable ClusterMember target(final ClusterView view) {
        if (forced != null && view.members().contains(forced)) {
            return forced;
        }
        return isReading ? sessions.reader(view) : sessions.writer(view);
    }

    /** The same once the writer has changed, if a change has begun. */
    @Nullable ClusterMember nextTarget(final ClusterView view) {
        return forced == null && !isReading && sessions.settings().oneWriter() ? Routing.nextWriter(view) : target(view);
    }

    /** Tells whether a session that cannot move is still of use at {@code present}, which is not the writer. */
    boolean canReadAt(final ServerConnection present) {
        return isOfReadPort && present.member.isSelf();
    }

    /** What has to happen first, while {@code command} waits; null: it goes to {@code present}. */
    @Nullable Runnable detour(final Command command, final @Nullable PreparedStatement statement, final ServerConnection present) {
        final Runnable move = hasChosen ? null : move(command, statement, present);
        return move != null ? move : admission.detour(command, statement, present);
    }

    private @Nullable Runnable move(final Command command, final @Nullable PreparedStatement statement, final ServerConnection present) {
        if (session.isInTransaction()) {
            retriesAtWriter &= !command.has(SqlTraits.COMMIT);
            return isReading && WriterStatements.includes(session, command, statement) ? toWriterWithin(present) : null;
        }
        final boolean isNeutral = isNeutral(command) && !(isReading && WriterStatements.includes(session, command, statement));
        final boolean reads = isNeutral ? isReading
            : isDeclaredRead(command) && !retriesAtWriter && !WriterStatements.includes(session, command, statement);
        retriesAtWriter &= isNeutral || !command.isStatement();
        final boolean staysAnyway = !isMisplaced && !sessions.settings().movesAlways() && (isNeutral || !reads && !isReading);
        if (staysAnyway) {
            return null;
        }
        final ClusterView view = sessions.cluster().view();
        if (needsPresent(command) || !session.canMove(present)) {
            if (!isNeutral && !admission.onlyLooksBack(command)) {
                // What is not declared read-only must not run beside the writer, whatever keeps the session here.
                isReading = reads && (isReading || canReadAt(present) && !present.isAt(sessions.writer(view)));
            }
            return null;
        }
        final ClusterMember reader = sessions.reader(view);
        if (!reads || reader == null || reader.equals(sessions.writer(view))) {
            return choose(false, command, present);
        }
        final CompletableFuture<Boolean> hasAll = catchesUp(reader, present);
        return hasAll.isDone() ? choose(hasAll.resultNow(), command, present) : () -> chooseLater(hasAll, command, present);
    }

    /**
     * Whether {@code reader}, the server beside this endpoint, has in time what the next read must see. Only the server's own wait makes
     * the read fresh; a server without that wait still shows what this session saw, and what this endpoint's clients committed.
     */
    private CompletableFuture<Boolean> catchesUp(final ClusterMember reader, final ServerConnection present) {
        final long told = Math.max(sessions.neededAt(reader), present.isAt(reader) ? -1 : session.seen());
        final long needed = session.state().asksForStaleReads() ? told : Math.max(told, sessions.cluster().certified());
        if (missedSeqno >= 0 && !sessions.cluster().released(Math.min(missedSeqno, needed), 0).getNow(false)) {
            return CompletableFuture.completedFuture(false);
        }
        missedSeqno = needed;
        return sessions.cluster().released(needed, LAG_MS);
    }

    /** The command that had its detour waits no more. */
    void taken() {
        hasChosen = false;
    }

    /** Drivers send these around each transaction, and any server will do. */
    private static boolean isNeutral(final Command command) {
        return !command.isStatement() && command.type != CommandType.STMT_PREPARE || command.has(SqlTraits.COMMIT | SqlTraits.ROLLBACK)
            || (command.traits & ~SqlTraits.IMPLICIT_COMMIT) == SqlTraits.SETS_SESSION && !command.mentions("global")
                && !command.mentions("persist");
    }

    boolean isDeclaredRead(final Command command) {
        if (command.has(SqlTraits.BEGIN_READ_ONLY)) {
            return true;
        }
        final String next = session.state().characteristics();
        return (isOfReadPort || session.state().isReadOnly() || next.contains("READ ONLY")) && !next.contains("READ WRITE")
            && !(command.has(SqlTraits.BEGIN) && command.mentions("write"));
    }

    private static boolean needsPresent(final Command command) {
        return command.has(SqlTraits.LOOKS_BACK) || !CommandType.isAnswered(command.type) || command.type == CommandType.CHANGE_USER
            || command.type == CommandType.RESET_CONNECTION;
    }

    /** The next statement needs the writer, so the open transaction is repeated there. */
    private @Nullable Runnable toWriterWithin(final ServerConnection present) {
        isReading = false;
        if (present.isAt(sessions.writer(sessions.cluster().view())) || !session.pinned().isEmpty()) {
            return null;
        }
        retriesAtWriter = true;
        return () -> present.end("a statement that may write or lock needs the writer");
    }

    private void chooseLater(final CompletableFuture<Boolean> hasAll, final Command command, final ServerConnection present) {
        final int turn = session.hold(SessionPhase.AWAITING_READER);
        final CompletableFuture<?> _ = hasAll.thenAcceptAsync(reads -> {
            if (session.isTurn(turn)) {
                final Runnable move = choose(reads, command, present);
                if (move == null) {
                    hasChosen = true;
                    session.resume();
                } else {
                    move.run();
                }
            }
        }, session.loop());
    }

    private @Nullable Runnable choose(final boolean reads, final Command command, final ServerConnection present) {
        final boolean alternates = reads || isReading;
        isReading = reads;
        hasRead |= reads;
        missedSeqno = reads ? -1 : missedSeqno;
        if (sessions.settings().movesAlways()) {
            forced = command.has(WriterStatements.OF_WRITER) ? null
                : sessions.cluster().view().members().stream().filter(member -> !present.isAt(member)).findFirst().orElse(null);
        }
        final ClusterMember target = target(sessions.cluster().view());
        isMisplaced = !present.isAt(target);
        needsWriter = isMisplaced && command.has(WriterStatements.OF_WRITER);
        if (needsWriter || sessions.settings().movesAlways() || isMisplaced && mayTry() && (alternates || spare.isAt(target))) {
            return () -> {
                hasChosen = true;
                new Relocation(session, present).begin();
            };
        }
        if (isMisplaced && target != null) {
            prepare(target);
        }
        return null;
    }

    /** The command that waits cannot run at {@code present}. The session ends if the writer does not take it. */
    void moveToWriter(final ServerConnection present) {
        needsWriter = true;
        hasChosen = true;
        new Relocation(session, present).begin();
    }

    private boolean mayTry() {
        return System.nanoTime() - movesFromNs >= 0 && !wasDenied();
    }

    boolean wasDenied() {
        return denied == session.credentials();
    }

    private void prepare(final ClusterMember target) {
        if (mayTry()) {
            spare.open(target, trouble -> {
                if (!trouble.isEmpty()) {
                    stays(target.name() + ": " + trouble);
                }
                look();
            });
        }
    }

    /** The view has changed, or time has passed. */
    void look() {
        final ClusterView view = sessions.cluster().view();
        endDumpIfDrained(view);
        admission.look();
        if (session.isEnded()) {
            return;
        }
        final ClusterMember next = nextTarget(view);
        if (!spare.isAt(next) && !spare.isAt(sessions.writer(view)) && !(hasRead && spare.isAt(sessions.reader(view)))) {
            spare.close();
        }
        final ServerConnection present = session.serverOrNull();
        final ClusterMember target = target(view);
        isMisplaced = present != null && target != null && !present.isAt(target);
        if (present == null || next == null || present.isAt(next)) {
            return;
        }
        lookLater();
        if (!spare.isAt(next)) {
            if (!session.isPinnedWhileAlive() && !session.isHeld()) { // a move under way has taken the spare connection
                prepare(next);
            }
        } else if (spare.isAt(target) && session.canMove(present) && session.idleNs() >= REST_NS) {
            new Relocation(session, present).begin();
        }
    }

    /** A binlog dump never ends, and its positions belong to one server. The replica connects again, as after that server's restart. */
    private void endDumpIfDrained(final ClusterView view) {
        final ServerConnection present = session.serverOrNull();
        final ClusterMember target = target(view);
        if (present != null && target != null && !present.isAt(target)
            && present.open().stream().anyMatch(command -> CommandType.readsBinaryLog(command.type))
            && view.members().stream().anyMatch(member -> present.isAt(member) && member.isDraining())) {
            session.breakOff("it reads the binary log of a server that is drained");
        }
    }

    private void lookLater() {
        if (!isLookDue) {
            isLookDue = true;
            final ScheduledFuture<?> _ = session.loop().schedule(() -> {
                isLookDue = false;
                look();
            }, REST_NS, TimeUnit.NANOSECONDS);
        }
    }

    /** The session goes on at {@code to}; {@code from} is null where that is gone. */
    void changed(final @Nullable ServerConnection from, final ServerConnection to) {
        needsWriter = false;
        sessions.describe(session, to);
        if (from != null) {
            admission.leave(from);
        }
        final ClusterView view = sessions.cluster().view();
        final boolean comesBack = from != null && hasRead && !from.isAt(to.member)
            && (from.isAt(sessions.writer(view)) || from.isAt(sessions.reader(view)));
        // Options for the next transaction would stay behind, and apply to a later one.
        if (from != null && comesBack && session.state().characteristics().isEmpty()) {
            from.schema = session.state().schema();
            spare.keep(from);
        } else if (from != null) {
            from.leave();
        }
        if (!comesBack) {
            session.moved(to);
        }
        look();
    }

    /** No other server took the session. */
    void stays(final String why) {
        movesFromNs = System.nanoTime() + REST_NS;
        denied = ServerLogin.isDenied(why) ? session.credentials() : null;
        if (needsWriter) {
            session.end("its statement needs the writer, which does not take the session: " + why);
        } else {
            sessions.log().stays(session, why);
            lookLater();
        }
    }
}
