// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.link.ServerLinks;
import io.carillon.endpoint.login.Credentials;
import io.carillon.endpoint.login.ServerLogin;
import io.carillon.endpoint.login.Sha2Password;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.protocol.ServerStatus;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.helpers.NOPLogger;

/**
 * Moves a session of the endpoint's own back and forth, once after the start. The first drain or failover would else load, link and
 * interpret all that code on the event loops, and hold clients several times as long as a later one does. The session writes nothing, uses
 * only the server beside this endpoint ({@link RehearsalCluster}), and shows in no figure, list or log.
 *
 * <p><b>Threading:</b> the event loop that it is given.
 */
public final class Rehearsal {
    /** The variable has the server asked before a move, as a write does. */
    private static final List<String> TRANSACTION = List.of("BEGIN", "SET @rehearsed = 1", "SELECT 1", "COMMIT");
    /** Half of them as in a drain, half as after a failure. */
    static final int MOVES = 24;
    /** Between two moves; together enough for the quick compiler. */
    private static final int STATEMENTS = 8 * TRANSACTION.size();
    /** Leaves room for those that are sent while a login for the next move is under way. */
    private static final int SENT_MAX = 20 * MOVES * STATEMENTS;
    private static final long LAG_MS = 5;
    private static final long HOLD_MS = 1000;
    private static final long LIMIT_S = 60;
    private static final byte[] NONE = {};

    private final RehearsalCluster cluster;
    private final ClientSessions sessions;
    private final EventLoop loop;
    private final Promise<Long> done;
    /** Stands for the client's. It is never connected, so nobody else can speak in this session, which has all privileges. */
    private final Channel channel = new EpollDomainSocketChannel();
    private int moves;
    private int sent;
    private int sentSinceMove;

    private Rehearsal(final String systemUser, final ClusterSource real, final ServerLinks links, final String peerAddress,
        final EventLoop loop) {
        cluster = new RehearsalCluster(real, peerAddress);
        sessions = new ClientSessions(new SessionSettings(true, true, HOLD_MS, 0, 1, systemUser, false), cluster, links, () -> null,
            new SessionLog(NOPLogger.NOP_LOGGER));
        this.loop = loop;
        done = loop.newPromise();
    }

    /** {@code peerAddress}: where this endpoint listens for others. Gives the number of moves; fails if the server does not take part. */
    public static Future<Long> begin(final String systemUser, final ClusterSource cluster, final ServerLinks links,
        final String peerAddress, final EventLoop loop) {
        final Rehearsal rehearsal = new Rehearsal(systemUser, cluster, links, peerAddress, loop);
        final Future<?> _ = loop.register(rehearsal.channel).addListener(registered -> rehearsal.logIn());
        return rehearsal.done;
    }

    private void logIn() {
        final Future<?> limit = loop.schedule(() -> end("it took more than " + LIMIT_S + " seconds"), LIMIT_S, TimeUnit.SECONDS);
        final Future<?> _ = done.addListener(over -> limit.cancel(false));
        ServerLogin.beginSystem(sessions.links(), cluster.writer(), loop, sessions.settings().systemUser(), this::begin);
    }

    private void begin(final @Nullable ServerConnection server, final String trouble) {
        if (server == null || done.isDone()) {
            Optional.ofNullable(server).ifPresent(ServerConnection::leave);
            end(trouble);
            return;
        }
        if (server.kind == ServerKind.MYSQL) {
            Sha2Password.prepare();
        }
        final Credentials credentials = Credentials.own(sessions.settings().systemUser(), server.kind);
        final ClientSession session = new ClientSession(sessions, channel, "the rehearsal", NONE, false, credentials, server, server.id,
            ServerStatus.AUTOCOMMIT);
        session.begin();
        channel.pipeline().addLast(new Answers(session), session);
        // A channel that was never active does not tell its handlers of its end.
        final Future<?> _ = done.addListener(over -> session.end("the rehearsal is over"));
        next(session);
    }

    /** The last statement is answered. */
    private void next(final ClientSession session) {
        final ServerConnection server = session.serverOrNull();
        if (done.isDone() || session.isEnded() || server == null) {
            end("its session has ended");
            return;
        }
        if (cluster.isDrained() || sent == SENT_MAX) {
            end(sent == SENT_MAX ? "its session does not move" : "the server is drained");
            return;
        }
        sentSinceMove = server.isAt(cluster.writer()) ? sentSinceMove + 1 : 0;
        if (sentSinceMove > STATEMENTS && moves == MOVES && !session.isInTransaction()) {
            done.setSuccess(sessions.figure(SessionFigure.MOVED));
            end("");
            return;
        }
        if (sentSinceMove > STATEMENTS && moves < MOVES && session.isInTransaction() == isFailure()) {
            move(session, server);
        }
        final byte[] command = Packets.command(CommandType.QUERY, TRANSACTION.get(sent++ % TRANSACTION.size()));
        channel.pipeline().fireChannelRead(channel.alloc().buffer(command.length).writeBytes(command)).fireChannelReadComplete();
    }

    /** Of the next move. Each kind is rehearsed in each direction: a failure within a transaction, a drain between two. */
    private boolean isFailure() {
        return moves / 2 % 2 == 1;
    }

    private void move(final ClientSession session, final ServerConnection from) {
        sentSinceMove = 0;
        cluster.changeWriter();
        // Another server would lag, which this one never does behind itself.
        final CompletableFuture<Boolean> _ = cluster.released(cluster.certified() + 1, LAG_MS);
        final boolean isFailure = isFailure();
        moves++;
        if (isFailure) {
            from.leave(); // in order, or the server would log an aborted connection
            session.lost(from, "the rehearsal ends it");
        }
    }

    private void end(final String trouble) {
        if (!done.isDone()) {
            done.setFailure(new IOException(trouble));
        }
        final Future<?> _ = channel.close();
    }

    /** Takes what the client would get. */
    private final class Answers extends ChannelOutboundHandlerAdapter {
        private final ClientSession session;
        private boolean hasAnswer;

        Answers(final ClientSession session) {
            this.session = session;
        }

        @Override
        public void write(final ChannelHandlerContext context, final Object bytes, final ChannelPromise written) {
            hasAnswer = true;
            ReferenceCountUtil.release(bytes);
            written.trySuccess();
        }

        @Override
        public void flush(final ChannelHandlerContext context) {
            final ServerConnection server = session.serverOrNull();
            if (hasAnswer && (server == null || server.isClosed() || !server.runsStatement())) {
                hasAnswer = false;
                loop.execute(() -> next(session));
            }
        }
    }
}
