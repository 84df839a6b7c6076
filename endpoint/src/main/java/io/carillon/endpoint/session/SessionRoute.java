// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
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
 * When the writer changes, the session works on at the former one until its login at the next one is done.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class SessionRoute {
    /** A server that lags by more leaves the read to the writer. */
    private static final long LAG_MS = 50;
    /** By then nobody asks for what the last statement left at its server, such as warnings. Also the pause after a move that failed. */
    private static final long REST_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LOCKS = SqlTraits.NAMED_LOCK | SqlTraits.NAMED_UNLOCK;

    private final ClientSession session;
    private final ClientSessions sessions;
    private final boolean isOfReadPort;
    private final SpareConnection spare;
    /** Belongs to the server for reads. */
    private boolean isReading;
    private boolean hasRead;
    private boolean isMisplaced;
    /** The first command that waits has had its detour. */
    private boolean hasChosen;
    private boolean needsWriter;
    private boolean isLookDue;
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
    }

    SpareConnection spare() {
        return spare;
    }

    boolean isReading() {
        return isReading;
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

    /** What has to happen first, while {@code command} waits; null: it goes to {@code present}. */
    @Nullable Runnable detour(final Command command, final ServerConnection present) {
        if (hasChosen) {
            return null;
        }
        if (session.isInTransaction()) {
            return isReading && command.has(LOCKS) ? toWriterWithin(present) : null;
        }
        final boolean isNeutral = isNeutral(command);
        final boolean reads = isNeutral ? isReading : isDeclaredRead(command);
        final boolean staysAnyway = !isMisplaced && !sessions.settings().movesAlways() && (isNeutral || !reads && !isReading);
        if (staysAnyway || needsPresent(command) || !session.canMove(present)) {
            return null;
        }
        final ClusterView view = sessions.cluster().view();
        final ClusterMember reader = sessions.reader(view);
        if (!reads || reader == null || reader.equals(sessions.writer(view))) {
            return choose(false, command, present);
        }
        final long needed = Math.max(sessions.neededAt(reader), present.isAt(reader) ? -1 : session.seen());
        final CompletableFuture<Boolean> hasAll = sessions.cluster().released(needed, LAG_MS);
        return hasAll.isDone() ? choose(hasAll.resultNow(), command, present) : () -> chooseLater(hasAll, command, present);
    }

    /** The command that had its detour waits no more. */
    void taken() {
        hasChosen = false;
    }

    /** Drivers send these around each transaction, and any server will do. */
    private static boolean isNeutral(final Command command) {
        return !command.isStatement() && command.type != CommandType.STMT_PREPARE || command.has(SqlTraits.COMMIT | SqlTraits.ROLLBACK)
            || (command.traits & ~SqlTraits.IMPLICIT_COMMIT) == SqlTraits.SETS_SESSION && !command.mentions("global");
    }

    private boolean isDeclaredRead(final Command command) {
        if (command.has(LOCKS | SqlTraits.BEGIN_READ_ONLY)) {
            return !command.has(LOCKS);
        }
        final String next = session.state().characteristics();
        return (isOfReadPort || session.state().isReadOnly() || next.contains("READ ONLY")) && !next.contains("READ WRITE")
            && !(command.has(SqlTraits.BEGIN) && command.mentions("write"));
    }

    private static boolean needsPresent(final Command command) {
        return command.has(SqlTraits.LOOKS_BACK) || !CommandType.isAnswered(command.type) || command.type == CommandType.CHANGE_USER
            || command.type == CommandType.RESET_CONNECTION;
    }

    /** Named locks exclude each other on one server only, so the open transaction is repeated at the writer. */
    private @Nullable Runnable toWriterWithin(final ServerConnection present) {
        if (present.isAt(sessions.writer(sessions.cluster().view())) || !session.pinned().isEmpty()) {
            return null;
        }
        isReading = false;
        return () -> present.end("a named lock needs the writer");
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
        if (sessions.settings().movesAlways()) {
            forced = command.has(LOCKS) ? null
                : sessions.cluster().view().members().stream().filter(member -> !present.isAt(member)).findFirst().orElse(null);
        }
        final ClusterMember target = target(sessions.cluster().view());
        isMisplaced = !present.isAt(target);
        needsWriter = isMisplaced && command.has(LOCKS);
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

    private boolean mayTry() {
        return System.nanoTime() - movesFromNs >= 0 && denied != session.credentials();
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
        if (session.isEnded()) {
            return;
        }
        final ClusterView view = sessions.cluster().view();
        if (!spare.isAt(sessions.writer(view)) && !(hasRead && spare.isAt(sessions.reader(view)))) {
            spare.close();
        }
        final ServerConnection present = session.serverOrNull();
        final ClusterMember target = target(view);
        isMisplaced = present != null && target != null && !present.isAt(target);
        if (!isMisplaced || present == null || target == null) {
            return;
        }
        lookLater();
        if (!spare.isAt(target)) {
            if (!session.isPinnedWhileAlive() && !session.isHeld()) { // a move under way has taken the spare connection
                prepare(target);
            }
        } else if (session.canMove(present) && session.idleNs() >= REST_NS) {
            new Relocation(session, present).begin();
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
            session.end("a named lock needs the writer, which does not take the session: " + why);
        } else {
            sessions.log().stays(session, why);
            lookLater();
        }
    }
}
