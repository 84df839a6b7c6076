// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.Conflicts;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.login.ServerLogin;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.wsrep.ClusterMember;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Makes another server's session the same as a client's: finds the server, logs in, and sets what the client had set. A session that has no
 * server to stay at tries for as long as statements may wait.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class ServerChange {
    /** Told once how it went. */
    interface Outcome {
        void ready(ServerConnection server);

        void failed(String why);
    }

    private static final long LOOK_MS = 10;
    /** Between two attempts at the same server. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** For an attempt that is under way when the time is over. */
    private static final long LAST_ATTEMPT_NS = TimeUnit.SECONDS.toNanos(5);

    private final ClientSession session;
    private final int turn;
    private final @Nullable UUID suspect;
    private final List<String> userVariables;
    private final long afterSeqno;
    private final Outcome outcome;
    private final long untilNs;
    private final boolean canStay;
    private String lastFailure = "no server takes clients";
    /** The server of the last attempt, which is the only one that counts. */
    private @Nullable UUID tried;
    private int attempts;
    private boolean isTrying;
    private long failedNs;
    private @Nullable ScheduledFuture<?> looks;

    /**
     * {@code turn}: what {@link ClientSession#hold} gave; {@code suspect}: session of a server that has failed this client, null for none;
     * {@code userVariables}: statements that set them; nothing reaches the server before it has committed everything up to
     * {@code afterSeqno}.
     */
    ServerChange(final ClientSession session, final int turn, final @Nullable UUID suspect, final List<String> userVariables,
        final long afterSeqno, final Outcome outcome) {
        this.session = session;
        this.turn = turn;
        this.suspect = suspect;
        this.userVariables = userVariables;
        this.afterSeqno = afterSeqno;
        this.outcome = outcome;
        untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(session.sessions().settings().holdMs());
        canStay = session.serverOrNull() != null && !session.route().needsWriter();
    }

    void begin() {
        looks = session.loop().scheduleWithFixedDelay(this::look, LOOK_MS, LOOK_MS, TimeUnit.MILLISECONDS);
        look();
    }

    /** An attempt at a server that hangs is given up as soon as the view names another one. */
    private void look() {
        final ClusterMember member = session.route().target(session.sessions().cluster().view());
        final long nowNs = System.nanoTime();
        if (!session.isTurn(turn)) {
            stop();
        } else if (attempts == 0 && member != null) {
            attempt(member);
        } else if (nowNs - untilNs >= (isTrying ? LAST_ATTEMPT_NS : 0) || member == null && canStay) {
            fail(lastFailure);
        } else if (member != null && (!member.session().equals(tried) || !isTrying && nowNs - failedNs >= PAUSE_NS)) {
            attempt(member);
        }
    }

    private void attempt(final ClusterMember member) {
        final int attempt = ++attempts;
        isTrying = true;
        tried = member.session();
        session.abandonNext();
        if (!member.session().equals(suspect)) {
            connect(member, attempt);
            return;
        }
        session.sessions().queries().isReady(member, -1, session.loop(), isReady -> {
            if (counts(attempt) && isReady) {
                connect(member, attempt);
            } else if (counts(attempt)) {
                failedAt(member, "it takes no statements");
            }
        });
    }

    private boolean counts(final int attempt) {
        return attempt == attempts && isTrying && session.isTurn(turn);
    }

    private void connect(final ClusterMember member, final int attempt) {
        if (session.serverOrNull() == null) {
            session.programs().readAhead(member);
        }
        final ServerConnection spare = session.route().spare().take(member);
        if (spare != null) {
            restore(spare, attempt);
            return;
        }
        new SecondLogin(session, member, (server, trouble) -> {
            if (server != null && counts(attempt)) {
                restore(server, attempt);
            } else if (server != null) {
                server.leave();
            } else if (counts(attempt)) {
                failedAt(member, trouble);
            }
        }).begin();
    }

    private void restore(final ServerConnection server, final int attempt) {
        session.changingTo(server, why -> failedAt(server.member, why));
        server.await(afterSeqno);
        final byte[] option = session.state().option();
        if (option != null) {
            server.send(new Command(CommandType.SET_OPTION, null, 0, done -> { }), Unpooled.wrappedBuffer(option));
        }
        final List<String> statements = new ArrayList<>(session.state().restoring());
        statements.addAll(userVariables);
        for (final String statement : statements) {
            server.query(statement, done -> {
                if (counts(attempt)) {
                    restored(server, done.errorCode);
                }
            });
        }
    }

    private void restored(final ServerConnection server, final int errorCode) {
        if (server.link().isBehind()) {
            server.end("it lacks transactions that the session has seen");
        } else if (Conflicts.isUnavailable(errorCode)) {
            server.end("it answers with error " + errorCode);
        } else if (errorCode != 0) {
            fail(server.member.name() + " refuses a setting of the session with error " + errorCode);
        } else if (server.open().isEmpty()) {
            stop();
            outcome.ready(server);
        }
    }

    private void failedAt(final ClusterMember member, final String trouble) {
        lastFailure = member.name() + ": " + trouble;
        isTrying = false;
        failedNs = System.nanoTime();
        if (canStay || ServerLogin.isDenied(trouble)) {
            fail(lastFailure);
        }
    }

    private void fail(final String why) {
        stop();
        session.abandonNext();
        outcome.failed(why);
    }

    private void stop() {
        isTrying = false;
        if (looks != null) {
            looks.cancel(false);
        }
    }
}
