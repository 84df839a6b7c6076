// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import io.carillon.endpoint.admin.ControlClient;
import io.carillon.endpoint.admin.ControlListener;
import io.carillon.endpoint.admin.EndpointControl;
import io.carillon.endpoint.admin.EndpointRoutes;
import io.carillon.endpoint.admin.EndpointStatus;
import io.carillon.endpoint.admin.SessionGroups;
import io.carillon.endpoint.cluster.ClusterFeed;
import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.cluster.PeerFeeds;
import io.carillon.endpoint.cluster.Routing;
import io.carillon.endpoint.link.ClientAddressReader;
import io.carillon.endpoint.link.FilePeerTls;
import io.carillon.endpoint.link.LocalServer;
import io.carillon.endpoint.link.MemberLinks;
import io.carillon.endpoint.link.PeerServer;
import io.carillon.endpoint.link.PeerTls;
import io.carillon.endpoint.link.RosterPeerTls;
import io.carillon.endpoint.link.SelfSignedCertificate;
import io.carillon.endpoint.process.EndpointSettings.PeerFiles;
import io.carillon.endpoint.process.EndpointSettings.PeerKeys;
import io.carillon.endpoint.process.EndpointSettings.PeerRoster;
import io.carillon.endpoint.session.ClientSessions;
import io.carillon.endpoint.session.Rehearsal;
import io.carillon.endpoint.session.SessionFigure;
import io.carillon.endpoint.session.SessionSettings;
import io.carillon.endpoint.session.SessionStatus;
import io.carillon.service.http.HttpAccess;
import io.carillon.service.http.HttpListener;
import io.carillon.service.http.HttpSecrets;
import io.carillon.service.process.ListenAddress;
import io.carillon.service.tls.TlsFiles;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.SessionGroup;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All parts of an endpoint, put together and listening.
 *
 * <p><b>Threading:</b> {@link #open} and {@link #close} from one thread, none of an event loop; everything else from any thread.
 */
final class RunningEndpoint implements EndpointControl, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningEndpoint.class);
    private static final int LOOPS_MIN = 2;
    private static final int LOOPS_MAX = 4;
    private static final String EVERYBODY = "rw-rw-rw-";
    private static final String OWNER = "rw-------";
    private static final long END_MS = 2000;
    private static final long LOOK_MS = 200;
    private static final long DRAINED_LOOK_NS = 10_000_000;

    /** The sidecar's ear. */
    @FunctionalInterface
    interface Announcement {
        /** Other endpoints reach this machine's server at {@code address}, empty: they cannot; so many clients use it. */
        void serves(String address, int clients);
    }

    private final EndpointSettings settings;
    private final ClusterSource cluster;
    private final Path state;
    /** Clients and servers; both legs of a session are on one. */
    private final EventLoopGroup loops;
    /** Questions of operators, and files that are read again: nothing that a client waits for. */
    private final EventLoopGroup aside = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("endpoint-admin"),
        EpollIoHandler.newFactory());
    private final Listeners forClients = new Listeners();
    private final Listeners forOperators = new Listeners();
    private final List<String> listens = new ArrayList<>();
    private final LocalServer server;
    private final @Nullable PeerTls peerTls;
    private final MemberLinks links;
    private final boolean oneWriter;
    private final @Nullable TlsFiles clientTls;
    private final ClientSessions sessions;
    private volatile @Nullable PeerServer peers;
    private volatile boolean draining;

    /** Reads the certificates; {@code state} is the state directory of the node. */
    RunningEndpoint(final EndpointSettings settings, final ClusterSource cluster, final Path state, final @Nullable PeerKeys certificates)
        throws IOException {
        this.settings = settings;
        this.cluster = cluster;
        this.state = state;
        server = new LocalServer(settings.server(), ClusterFeed.socket(state), cluster, LocalServer.RELEASE_MS);
        peerTls = switch (certificates) {
            case null -> null;
            case PeerFiles files -> new FilePeerTls(files.certificate(), files.key(), files.authority(), files.password(), aside.next());
            case PeerRoster roster -> new RosterPeerTls(roster.directory(), state, aside.next());
        };
        clientTls = settings.clientTls() == null ? null
            : new TlsFiles("ssl", settings.clientTls().certificate(), settings.clientTls().key(), aside.next());
        final SslContext selfSigned = clientTls == null && settings.offersTls() ? SelfSignedCertificate.newContext() : null;
        // Clients of an endpoint that reaches nobody would wait for the writer, unless that is here.
        oneWriter = settings.oneWriter() && (peerTls != null || isForThisMachine(settings.peers()) || !settings.hasServer());
        links = new MemberLinks(server, peerTls, settings.hasServer() ? null : settings.serverUser());
        sessions = new ClientSessions(new SessionSettings(oneWriter, settings.replays(), settings.holdMs(), settings.idleReadTimeoutMs(),
            settings.connectionsMax(), settings.serverUser(), Boolean.getBoolean("carillon.endpoint.moves_always")), cluster, links,
            clientTls == null ? () -> selfSigned : clientTls);
        final int processors = Runtime.getRuntime().availableProcessors();
        final BooleanSupplier polls = processors > 1 ? sessions.loneClient()::isAwaited : () -> false;
        loops = new MultiThreadIoEventLoopGroup(Math.clamp(processors, LOOPS_MIN, LOOPS_MAX), new DefaultThreadFactory("endpoint"),
            EpollIoHandler.newFactory(0, () -> new BriefPolling(polls, System::nanoTime)));
    }

    /** Listens: for other endpoints first, for clients last. Throws {@link IOException} that names the address that cannot be had. */
    void open() throws IOException {
        openPeers();
        if (peers != null) {
            sessions.answerAt(peers);
        }
        forOperators.unix(state.resolve(ControlClient.SOCKET), OWNER, aside, new ControlListener(this));
        openHttp();
        if (settings.listen() != null) {
            listens.add(text(forClients.tcp(EndpointOption.LISTEN, settings.listen(), loops, byNetwork(false))));
        }
        if (settings.listenReads() != null) {
            listens.add(text(forClients.tcp(EndpointOption.LISTEN_READS, settings.listenReads(), loops, byNetwork(true))) + " (reads)");
        }
        if (settings.listenSocket() != null) {
            forClients.unix(settings.listenSocket(), EVERYBODY, loops, onThisMachine());
            listens.add(settings.listenSocket().toString());
        }
    }

    private void openHttp() throws IOException {
        if (settings.metrics() != null) {
            forOperators.tcp(EndpointOption.METRICS, settings.metrics(), aside, new HttpListener(EndpointRoutes.metricsOnly(this),
                new HttpAccess(new HttpSecrets("", null, null, null), aside)));
        }
        if (settings.http() != null) {
            final HttpAccess access = new HttpAccess(settings.httpSecrets(), aside);
            access.load();
            forOperators.tcp(EndpointOption.HTTP, settings.http(), aside, new HttpListener(EndpointRoutes.all(this), access));
        }
    }

    private static boolean isForThisMachine(final @Nullable ListenAddress address) {
        return address != null && address.isLoopback();
    }

    private void openPeers() throws IOException {
        final ListenAddress address = settings.peers();
        if (address == null) {
            return;
        }
        if (peerTls != null) {
            peers = new PeerServer(address.socketAddress(), server, peerTls, loops);
        } else if (isForThisMachine(address)) {
            peers = new PeerServer(address.socketAddress(), server, loops);
        } else {
            LOG.warn("Clients of this endpoint use this machine's server only, and end with it: endpoints need certificates to reach each"
                + " other's servers. Encrypt the cluster (socket.ssl_cert), or set peer_cert, peer_key and peer_ca");
        }
    }

    /** Clients by TCP: where they are, a load balancer may say. */
    private ChannelHandler byNetwork(final boolean readsOnly) {
        return new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(final Channel accepted) {
                accepted.pipeline().addLast(new ClientAddressReader(settings.proxyNetworks(),
                    (channel, client) -> sessions.begin(channel, client, readsOnly)));
            }
        };
    }

    /** Clients by the Unix socket count as those of the loopback address. */
    private ChannelHandler onThisMachine() {
        return new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(final Channel accepted) {
                accepted.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelActive(final ChannelHandlerContext context) {
                        sessions.begin(context.channel(), new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), false);
                        context.pipeline().remove(this);
                    }
                });
            }
        };
    }

    private static String text(final InetSocketAddress address) {
        return (address.getAddress().isAnyLocalAddress() ? "" : NetUtil.toAddressString(address.getAddress())) + ":" + address.getPort();
    }

    /** Tells {@code sidecar} from now on how others reach this machine's server, and how many clients use it. */
    void announceTo(final Announcement sidecar) {
        // At a change of the view, too: whoever drains this server must not be told an old number.
        cluster.onChange(() -> {
            if (!aside.isShuttingDown()) {
                aside.execute(() -> announce(sidecar));
            }
        });
        aside.scheduleWithFixedDelay(() -> announce(sidecar), 0, LOOK_MS, TimeUnit.MILLISECONDS);
    }

    private void announce(final Announcement sidecar) {
        final ClusterMember self = cluster.view().self();
        final PeerServer listening = peers;
        final long here = self == null ? 0 : sessions.list().stream().filter(session -> session.server().equals(self.name())).count();
        sidecar.serves(advertised(self), (int) here + (listening == null ? 0 : listening.connections()));
    }

    /** Does ahead, a little at a time, what sessions would otherwise wait for when their server dies. */
    void prepareFailovers() {
        for (final EventExecutor loop : loops) {
            loop.scheduleWithFixedDelay(() -> links.refill((EventLoop) loop, cluster.view().members()), 0, 1, TimeUnit.SECONDS);
        }
        aside.scheduleWithFixedDelay(sessions::findSecrets, 1, 1, TimeUnit.SECONDS);
        aside.scheduleWithFixedDelay(() -> sessions.findPrograms(loops.next()), 0, 1, TimeUnit.SECONDS);
        aside.execute(this::rehearse);
    }

    /** As soon as this machine's server takes statements, and sessions have another one to move to. */
    private void rehearse() {
        final PeerServer listening = peers;
        if (listening == null) {
            return;
        }
        final ClusterView view = cluster.view();
        final ClusterMember reader = Routing.reader(view);
        if (reader == null || !reader.isSelf() || view.members().size() == 1) {
            aside.schedule(this::rehearse, LOOK_MS, TimeUnit.MILLISECONDS);
            return;
        }
        final InetSocketAddress bound = listening.address();
        final InetSocketAddress own = bound.getAddress().isAnyLocalAddress()
            ? new InetSocketAddress(InetAddress.getLoopbackAddress(), bound.getPort()) : bound;
        Rehearsal.begin(settings.serverUser(), cluster, links, NetUtil.toSocketAddressString(own), loops.next()).addListener(over -> {
            if (over.isSuccess()) {
                LOG.info("The endpoint has rehearsed {} moves of a session", over.getNow());
            } else {
                LOG.info("The first drain or failover holds clients for longer, since the endpoint could not rehearse it: {}",
                    over.cause().getMessage());
            }
        });
    }

    /** Address for other endpoints; empty where they cannot, or it is not known yet. */
    private String advertised(final @Nullable ClusterMember self) {
        final PeerServer listening = peers;
        if (listening == null) {
            return "";
        }
        if (settings.advertise() != null) {
            return settings.advertise().toString();
        }
        final InetSocketAddress address = listening.address();
        if (!address.getAddress().isAnyLocalAddress()) {
            return NetUtil.toSocketAddressString(address);
        }
        final String host = self == null ? "" : self.incoming().replaceFirst(":\\d*$", "");
        return host.isEmpty() ? "" : host + ":" + address.getPort();
    }

    /** Other members' sidecars, for when this machine's is away. */
    PeerFeeds peerFeeds() {
        return links;
    }

    /** For small tasks that no client waits for. */
    EventLoop aside() {
        return aside.next();
    }

    /** Where clients connect. */
    List<String> listens() {
        return List.copyOf(listens);
    }

    /** Reads certificates again, for new connections. */
    void reread() {
        if (clientTls != null) {
            clientTls.reread();
        }
        if (peerTls != null) {
            peerTls.reread();
        }
    }

    @Override
    public EndpointStatus status() {
        final ClusterView view = cluster.view();
        final ClusterMember self = view.self();
        final List<SessionStatus> clients = sessions.list();
        final List<EndpointStatus.MemberStatus> members = new ArrayList<>();
        String writer = oneWriter || self == null ? "" : self.name();
        for (final ClusterMember member : view.members()) {
            if (oneWriter && member.id().equals(view.writer())) {
                writer = member.name();
            }
            members.add(new EndpointStatus.MemberStatus(member.name(), member.comment(), member.endpoint(), member.isDraining(),
                clients.stream().filter(session -> session.server().equals(member.name())).count()));
        }
        final Map<String, Long> figures = new LinkedHashMap<>();
        for (final SessionFigure figure : SessionFigure.values()) {
            figures.put(figure.shownAs(), sessions.figure(figure));
        }
        return new EndpointStatus(EndpointProcess.version(), ProcessHandle.current().pid(), listens(), self == null ? "" : self.name(),
            self == null ? "" : self.comment(), view.isPrimary(), writer, draining, members, figures);
    }

    @Override
    public @Nullable String unready() {
        final ClusterView view = cluster.view();
        if (draining) {
            return "The endpoint is draining.";
        }
        if (!view.isPrimary()) {
            return "The endpoint reaches no node that has a majority.";
        }
        final ClusterMember server = oneWriter ? Routing.writer(view) : Routing.reader(view);
        return server == null ? "The endpoint reaches no server that takes clients." : null;
    }

    @Override
    public CompletableFuture<Void> ping() {
        final List<CompletableFuture<Void>> pings = new ArrayList<>();
        loops.forEach(loop -> pings.add(CompletableFuture.runAsync(() -> { }, loop)));
        return CompletableFuture.allOf(pings.toArray(new CompletableFuture<?>[0]));
    }

    /** Tells {@code sidecar} each second which sessions there are, for its live page. */
    void describeSessionsTo(final Consumer<List<SessionGroup>> sidecar) {
        aside.scheduleWithFixedDelay(() -> sidecar.accept(SessionGroups.of(sessions.list())), 0, 1, TimeUnit.SECONDS);
    }

    @Override
    public List<SessionStatus> sessions() {
        return sessions.list();
    }

    @Override
    public void drain() {
        if (!draining) {
            draining = true;
            LOG.info("The endpoint takes no new clients, and ends {} sessions after their transactions",
                sessions.figure(SessionFigure.CLIENTS));
            forClients.close();
            sessions.drain();
        }
    }

    @Override
    public boolean kill(final long id) {
        return sessions.kill(id);
    }

    /** Waits until no client is left, {@code ms} at most. */
    void awaitDrained(final long ms) {
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        while (sessions.figure(SessionFigure.CLIENTS) > 0 && System.nanoTime() - endNs < 0) {
            LockSupport.parkNanos(DRAINED_LOOK_NS);
        }
    }

    /** Ends whatever is connected. */
    @Override
    public void close() {
        forClients.close();
        forOperators.close();
        if (peers != null) {
            peers.close();
        }
        if (clientTls != null) {
            clientTls.close();
        }
        if (peerTls != null) {
            peerTls.close();
        }
        for (final EventLoopGroup group : List.of(loops, aside)) {
            group.shutdownGracefully(0, END_MS, TimeUnit.MILLISECONDS);
        }
        loops.terminationFuture().awaitUninterruptibly(END_MS);
        aside.terminationFuture().awaitUninterruptibly(END_MS);
    }
}
