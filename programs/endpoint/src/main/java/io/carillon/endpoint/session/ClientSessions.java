// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.cluster.Routing;
import io.carillon.endpoint.command.ReplayBudget;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.command.StatementBudget;
import io.carillon.endpoint.link.PeerServer;
import io.carillon.endpoint.link.ProxyHeader;
import io.carillon.endpoint.link.ServerLinks;
import io.carillon.endpoint.login.AccountSecrets;
import io.carillon.endpoint.login.LoginQueue;
import io.carillon.endpoint.login.SaltedPasswords;
import io.carillon.endpoint.login.SystemQueries;
import io.carillon.endpoint.programs.ProgramCatalogs;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * All clients' sessions, and what they share.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class ClientSessions {
    private final SessionSettings settings;
    private final ClusterSource cluster;
    private final ServerLinks links;
    private final Supplier<@Nullable SslContext> tls;
    private final SystemQueries queries;
    private final AccountSecrets secrets;
    private final SaltedPasswords saltedPasswords;
    private final ProgramCatalogs programs;
    private final ClientLimits limits;
    private final SessionDirectory directory;
    private final AcknowledgedWrites writes = new AcknowledgedWrites();
    private final LoginQueue logins = new LoginQueue();
    private final LoneClient loneClient = new LoneClient();
    private final SessionLog log;
    private final ReplayBudget budget = new ReplayBudget();
    private final StatementBudget statementBudget = new StatementBudget();
    private final Set<ClientSession> open = ConcurrentHashMap.newKeySet();
    private final Map<SessionFigure, LongAdder> figures = new EnumMap<>(SessionFigure.class);
    private volatile boolean isDraining;

    /** {@code tls} gives the context for each new client; null: none is offered. */
    public ClientSessions(final SessionSettings settings, final ClusterSource cluster, final ServerLinks links,
        final Supplier<@Nullable SslContext> tls) {
        this(settings, cluster, links, tls, new SessionLog(LoggerFactory.getLogger(SessionLog.class)));
    }

    ClientSessions(final SessionSettings settings, final ClusterSource cluster, final ServerLinks links,
        final Supplier<@Nullable SslContext> tls, final SessionLog log) {
        this.settings = settings;
        this.log = log;
        this.cluster = cluster;
        this.links = links;
        this.tls = tls;
        limits = new ClientLimits(settings.connectionsMax());
        directory = new SessionDirectory(open, cluster, links);
        queries = new SystemQueries(cluster, links, settings.systemUser());
        secrets = new AccountSecrets(queries);
        saltedPasswords = new SaltedPasswords(queries);
        programs = new ProgramCatalogs(cluster, links, settings.systemUser());
        for (final SessionFigure figure : SessionFigure.values()) {
            figures.put(figure, new LongAdder());
        }
        cluster.onChange(() -> open.forEach(session -> session.loop().execute(session::look)));
    }

    /**
     * Begins a session on a channel that is active, on its event loop. {@code client} is the address that its user's grants are judged by;
     * {@code readsOnly}: it came to the port for reads.
     */
    public void begin(final Channel channel, final InetSocketAddress client, final boolean readsOnly) {
        if (isDraining || !limits.admit(channel)) {
            count(SessionFigure.LOGINS_REFUSED);
            channel.writeAndFlush(new ErrorPacket(ErrorPacket.TOO_MANY_CONNECTIONS, "", isDraining ? "This endpoint is stopping"
                : "Too many connections").encode(channel.alloc(), 0)).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        final ClientLogin login = new ClientLogin(this, channel, text(client), header(channel, client), readsOnly, tls.get());
        channel.pipeline().addLast("login", login);
        login.begin();
    }

    /** Tells a server where the client of {@code channel} is. */
    static byte[] header(final Channel channel, final SocketAddress client) {
        final ByteBuf proxy = ProxyHeader.text(channel.alloc(), channel.localAddress(), client);
        try {
            return ByteBufUtil.getBytes(proxy);
        } finally {
            proxy.release();
        }
    }

    /** The address for people. */
    static String text(final SocketAddress client) {
        return client instanceof final InetSocketAddress internet ? internet.getAddress().getHostAddress() + ":" + internet.getPort()
            : "a Unix socket";
    }

    /** Clients that are connected. */
    public List<SessionStatus> list() {
        final List<SessionStatus> all = new ArrayList<>();
        open.forEach(session -> all.add(session.status()));
        return all;
    }

    /** Its present value. */
    public long figure(final SessionFigure figure) {
        return switch (figure) {
            case CLIENTS -> open.size();
            case PINNED -> open.stream().filter(ClientSession::isPinned).count();
            default -> adder(figure).sum();
        };
    }

    /** No new clients; whoever is idle outside of a transaction is disconnected, others as soon as they are. */
    public void drain() {
        isDraining = true;
        open.forEach(session -> session.loop().execute(session::leaveWhenIdle));
    }

    /** Ends the session {@code id}; false: there is none. */
    public boolean kill(final long id) {
        for (final ClientSession session : open) {
            if (Integer.toUnsignedLong(session.id()) == id) {
                session.loop().execute(() -> session.end("an operator ended it"));
                return true;
            }
        }
        return false;
    }

    /** Answers the questions for sessions that come to {@code peers}. */
    public void answerAt(final PeerServer peers) {
        peers.answers(this::numbered);
        directory.answerFor(peers);
    }

    /** Tells another endpoint which sessions here have that number. */
    public List<String> numbered(final String number) {
        return directory.here(Long.parseLong(number)).stream().map(SessionNumber::line).toList();
    }

    /** Reads the account of one more user ahead of a failover, where there is another server. */
    public void findSecrets() {
        final ClusterView view = cluster.view();
        final ClusterMember member = reader(view);
        if (member != null && view.members().size() > 1) {
            open.stream().filter(session -> secrets.isNew(session.credentials())).findAny()
                .ifPresent(session -> secrets.readAhead(session.credentials(), member, session.loop()));
        }
    }

    /** Reads the stored programs ahead of a failover, if the cluster has written anything since the last time. */
    public void findPrograms(final EventLoop loop) {
        final ClusterMember member = reader(cluster.view());
        if (member != null) {
            programs.refresh(member, loop);
        }
    }

    public LoneClient loneClient() {
        return loneClient;
    }

    // ---- for the sessions

    SessionSettings settings() {
        return settings;
    }

    ClusterSource cluster() {
        return cluster;
    }

    ServerLinks links() {
        return links;
    }

    AccountSecrets secrets() {
        return secrets;
    }

    SaltedPasswords saltedPasswords() {
        return saltedPasswords;
    }

    ProgramCatalogs programs() {
        return programs;
    }

    SystemQueries queries() {
        return queries;
    }

    LoginQueue logins() {
        return logins;
    }

    SessionLog log() {
        return log;
    }

    /** {@code member}'s server has acknowledged a write of {@code seqno} at most. */
    void wrote(final ClusterMember member, final long seqno) {
        writes.add(cluster.view().history(), member.session(), seqno);
    }

    /** Seqno that {@code member}'s server must have committed to have all such writes; -1: none. */
    long neededAt(final ClusterMember member) {
        return writes.neededAt(cluster.view().history(), member.session());
    }

    /** The last seqno that is known here to be certified. Another node's server may have acknowledged more than the own sidecar has. */
    long certified() {
        return Math.max(cluster.certified(), writes.latest(cluster.view().history()));
    }

    ReplayBudget budget() {
        return budget;
    }

    StatementBudget statementBudget() {
        return statementBudget;
    }

    boolean isDraining() {
        return isDraining;
    }

    ClientLimits limits() {
        return limits;
    }

    SessionDirectory directory() {
        return directory;
    }

    /** Whose server takes a session that may write. */
    @Nullable ClusterMember writer(final ClusterView view) {
        return settings.oneWriter() ? Routing.writer(view) : Routing.reader(view);
    }

    /** Whose server takes a session that only reads: the own one, of which this endpoint knows how far it is, or else the writer. */
    @Nullable ClusterMember reader(final ClusterView view) {
        final ClusterMember reader = Routing.reader(view);
        return reader != null && reader.isSelf() ? reader : writer(view);
    }

    void opened(final ClientSession session) {
        open.add(session);
        describe(session, session.server());
        session.loop().execute(session::look);
    }

    /** {@code session} uses {@code server} from now on. */
    void describe(final ClientSession session, final ServerConnection server) {
        if (cluster.view().self() == null) {
            server.link().describe(SessionNumber.of(session.status(), server).line());
        }
    }

    void closed(final ClientSession session) {
        directory.ended(session);
        open.remove(session);
    }

    void waiting(final int more) {
        adder(SessionFigure.WAITING).add(more);
    }

    void count(final SessionFigure figure) {
        adder(figure).increment();
    }

    void count(final SessionFigure figure, final long many) {
        adder(figure).add(many);
    }

    private LongAdder adder(final SessionFigure figure) {
        final LongAdder adder = figures.get(figure);
        if (adder == null) {
            throw new IllegalStateException(figure.name());
        }
        return adder;
    }
}
