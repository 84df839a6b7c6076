// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.feed;

import io.carillon.group.transport.EngineLoop;
import io.carillon.group.transport.LoopTimer;
import io.carillon.mysql.ipc.UnixSocketFile;
import io.carillon.mysql.ipc.UnixSocketTransport;
import io.carillon.replicator.AddressQuestion;
import io.carillon.replicator.OutcomeAnswer;
import io.carillon.replicator.WriteSetOutcomes;
import io.carillon.replicator.message.Control;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.SessionGroup;
import io.carillon.wsrep.SharedPositions;
import io.carillon.wsrep.TableChanges;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.LineBasedFrameDecoder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells endpoints of the cluster, on a Unix socket in the state directory: each change of the view as soon as the engine publishes it, and
 * what they ask.
 *
 * <p><b>Threading:</b> {@link #start} and {@link #close} from any thread, {@link #passEnds} on the engine's, everything else on a thread
 * of its own.
 */
public final class FeedServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FeedServer.class);
    /** The socket's name in the state directory. */
    public static final String NAME = "endpoint.sock";
    /** Each pod of an application may have an endpoint without a server. */
    private static final int CLIENTS_MAX = 2048;
    private static final int LINE_LENGTH_MAX = 4096;
    /** Between two looks whether the engine hangs, which cannot tell. */
    private static final long LOOK_NS = 500_000_000L;
    /** After that the usual reports of the server, ten a second, are soon enough. */
    private static final long TERM_WAIT_NS = 10_000_000_000L;

    private final EngineLoop loop = EngineLoop.start("carillon-feed");
    private final Path path;
    private final FeedSource source;
    private final SharedPositions positions;
    private final ReleasedWaits waits;
    private final LoopTimer waitsEnd = loop.timer(this::lookAtWaits);
    private final LoopTimer looks = loop.timer(this::look);
    private final Set<FeedClient> clients = new LinkedHashSet<>();
    private @Nullable Channel listening;
    /** The engine's thread has it: what was handed to this one. */
    private @Nullable ClusterView handed;
    private long handedSeqno = -1;
    private @Nullable ClusterView shown;
    private byte[] viewLine = {};
    private @Nullable String trouble;
    private byte[] troubleLine = {};
    private String address = "";
    private int served;
    private @Nullable FeedClient sessionsSource;
    private volatile @Nullable List<SessionGroup> sessions;

    private FeedServer(final Path path, final SharedPositions positions, final FeedSource source) {
        this.path = path;
        this.source = source;
        this.positions = positions;
        waits = new ReleasedWaits(positions, source::wantReleased);
    }

    /** Listens in {@code stateDirectory}. Throws {@link IOException} saying why that cannot be. */
    public static FeedServer start(final Path stateDirectory, final SharedPositions positions, final FeedSource source)
        throws IOException {
        final FeedServer server = new FeedServer(stateDirectory.toAbsolutePath().normalize().resolve(NAME), positions, source);
        try {
            server.listen();
            return server;
        } catch (final IOException e) {
            server.loop.close();
            throw e;
        }
    }

    private void listen() throws IOException {
        final UnixSocketTransport transport = UnixSocketTransport.of(loop.eventLoop());
        final ServerBootstrap bootstrap = new ServerBootstrap().group(loop.eventLoop()).channel(transport.serverChannel())
            .childOption(ChannelOption.ALLOCATOR, loop.allocator())
            .childHandler(new ChannelInitializer<>() {
                @Override
                protected void initChannel(final Channel accepted) {
                    accepted.pipeline().addLast(new LineBasedFrameDecoder(LINE_LENGTH_MAX), new FeedClient(FeedServer.this));
                }
            });
        try (AdminSocket socket = AdminSocket.reach(path)) {
            listening = UnixSocketFile.bind(socket.address(), temporary -> {
                final ChannelFuture bound = bootstrap.bind(transport.address(temporary)).awaitUninterruptibly();
                if (!bound.isSuccess()) {
                    throw new IOException("cannot listen on the socket " + path + ": " + bound.cause().getMessage(), bound.cause());
                }
                return bound.channel();
            });
        }
    }

    // ---- the engine's thread

    /**
     * A pass of the engine ends. Costs three comparisons where nothing is new. The node's term begins when its server has committed
     * {@code awaitedByTerm}; -1: no term waits.
     */
    public void passEnds(final long awaitedByTerm) {
        if (awaitedByTerm != handedSeqno) {
            handedSeqno = awaitedByTerm;
            // Only for the server's prompt report, which the engine reads itself.
            execute(() -> released(awaitedByTerm, TERM_WAIT_NS, isReleased -> { }));
        }
        final ClusterView view = source.view();
        if (view != handed) {
            handed = view;
            execute(this::look);
        }
        if (waits.isDue()) {
            execute(this::lookAtWaits);
        }
    }

    /** What {@link FeedSource#trouble} says has changed. */
    public void troubleChanged() {
        execute(this::look);
    }

    private void execute(final Runnable task) {
        try {
            loop.execute(task);
        } catch (final RejectedExecutionException e) {
            LOG.debug("the feed is closed", e);
        }
    }

    // ---- the feed's thread

    /** Tells what has changed. Makes nothing while nobody listens. */
    private void look() {
        if (clients.isEmpty()) {
            return;
        }
        final ClusterView view = source.view();
        if (view != shown) {
            shown = view;
            viewLine = FeedLines.view(view, certified());
            clients.forEach(client -> client.view(viewLine));
        }
        final String why = source.trouble();
        if (troubleLine.length == 0 || !Objects.equals(why, trouble)) {
            trouble = why;
            troubleLine = FeedLines.trouble(why);
            clients.forEach(client -> client.trouble(troubleLine));
        }
        looks.deadline(loop.nowNs() + LOOK_NS);
    }

    private void lookAtWaits() {
        waitsEnd.deadline(waits.look(loop.nowNs()));
    }

    /** False: there are too many. */
    boolean opened(final FeedClient client) {
        if (clients.size() >= CLIENTS_MAX) {
            LOG.info("More than {} processes are connected to {}: another one was refused", CLIENTS_MAX, path);
            return false;
        }
        if (viewLine.length > 0) {
            client.view(viewLine);
            client.trouble(troubleLine);
        }
        clients.add(client);
        look();
        return true;
    }

    void sessions(final FeedClient from, final List<SessionGroup> groups) {
        sessionsSource = from;
        sessions = groups;
    }

    /** The sessions of this node's endpoint; null if none is connected. From any thread. */
    public @Nullable List<SessionGroup> sessions() {
        return sessions;
    }

    void closed(final FeedClient client) {
        if (client == sessionsSource) {
            sessions = null;
        }
        if (clients.remove(client)) {
            serves();
        }
    }

    /** What an endpoint says of itself has changed. */
    void serves() {
        String newAddress = "";
        int newServed = 0;
        for (final FeedClient client : clients) {
            newAddress = client.address().isEmpty() ? newAddress : client.address();
            newServed += client.served();
        }
        if (!newAddress.equals(address) || newServed != served) {
            address = newAddress;
            served = newServed;
            source.serves(address, served);
        }
    }

    void released(final long seqno, final long withinNs, final Consumer<Boolean> answer) {
        waits.add(seqno, loop.nowNs() + withinNs, answer);
        lookAtWaits();
    }

    /** {@code answer} runs when the engine has been heard of. */
    void alive(final Runnable answer) {
        source.alive(() -> execute(answer));
    }

    void fates(final Control.Fence fence, final long after, final long withinNs, final OutcomeAnswer answer) {
        source.outcomes(fence, after, withinNs, new OutcomeAnswer() {
            @Override
            public void told(final WriteSetOutcomes outcomes) {
                execute(() -> answer.told(outcomes));
            }

            @Override
            public void unknown(final String why) {
                execute(() -> answer.unknown(why));
            }
        });
    }

    /** {@code answer} gets the line for the asker. */
    void addresses(final AddressQuestion question, final Consumer<byte[]> answer) {
        source.addresses(question, new AddressQuestion.Answer() {
            @Override
            public void assigned(final List<Long> assignedNs) {
                execute(() -> answer.accept(FeedLines.assigned(question.number(), assignedNs)));
            }

            @Override
            public void refused(final String why) {
                execute(() -> answer.accept(FeedLines.failure(question.number(), why)));
            }
        });
    }

    void addressesGone() {
        source.addressesGone();
    }

    long certified() {
        return positions.certified();
    }

    UUID history() {
        return source.view().history();
    }

    void changes(final UUID history, final long after, final long until, final long withinNs, final Consumer<TableChanges> answer) {
        new ChangeSearch(source, loop.eventLoop(), history, after, until, answer).begin(withinNs);
    }

    /** Ends all connections, and removes the socket. */
    @Override
    public void close() {
        UnixSocketFile.remove(path);
        execute(() -> {
            if (listening != null) {
                listening.close();
            }
            List.copyOf(clients).forEach(FeedClient::end);
        });
        loop.close();
    }
}
