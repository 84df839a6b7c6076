// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.endpoint.cluster.PeerFeeds;
import io.carillon.wsrep.ClusterMember;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Streams to the own server by its socket, and to others and their sidecars through the endpoints beside them.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class MemberLinks implements ServerLinks, PeerFeeds {
    private static final int PORT_MAX = 65_535;

    private final LocalServer server;
    private final @Nullable PeerTls tls;
    private final PeerStream.Limits limits;
    private final @Nullable String serverUser;
    private final Map<EventLoop, LinkReserve> reserves = new ConcurrentHashMap<>();

    /** Beside a server, and without TLS, for tests and demonstrations: reaches other endpoints at loopback addresses only. */
    public MemberLinks(final LocalServer server) {
        this(server, null, PeerStream.Limits.DEFAULT);
    }

    /** {@code serverUser} is null beside a server; else it is the system user as whom the members' endpoints must run. */
    public MemberLinks(final LocalServer server, final @Nullable PeerTls tls, final @Nullable String serverUser) {
        this(server, tls, PeerStream.Limits.DEFAULT, serverUser);
    }

    MemberLinks(final LocalServer server, final @Nullable PeerTls tls, final PeerStream.Limits limits) {
        this(server, tls, limits, null);
    }

    private MemberLinks(final LocalServer server, final @Nullable PeerTls tls, final PeerStream.Limits limits,
        final @Nullable String serverUser) {
        NativeLibraries.check();
        this.serverUser = serverUser;
        this.server = server;
        this.tls = tls;
        this.limits = limits;
    }

    @Override
    public Future<ServerLink> open(final ClusterMember member, final Vouching vouching, final EventLoop loop,
        final ChannelInboundHandler handler) {
        final PeerStream.Purpose purpose = vouching == Vouching.BY_ENDPOINT ? PeerStream.Purpose.VOUCHED_LOGIN : PeerStream.Purpose.SERVER;
        final Promise<ServerLink> opened = loop.newPromise();
        final PeerLink ready = loop.inEventLoop() && !member.isSelf() ? reserve(loop).take(member.endpoint()) : null;
        if (member.isSelf()) {
            server.connect(vouching, loop, handler, opened);
        } else if (member.endpoint().isEmpty()) {
            opened.setFailure(new ConnectException("no endpoint runs beside the server of '" + member.name() + "'"));
        } else if (ready != null) {
            ready.use(purpose, handler, opened);
        } else {
            resolve(member.endpoint(), loop, opened,
                address -> PeerLink.open(purpose, address, tls, loop, handler, opened, limits, serverUser));
        }
        return opened;
    }

    @Override
    public Future<PeerFeeds.Stream> open(final String hostAndPort, final EventLoop loop, final ChannelHandler handler) {
        final Promise<PeerFeeds.Stream> opened = loop.newPromise();
        resolve(hostAndPort, loop, opened,
            address -> PeerLink.open(PeerStream.Purpose.FEED, address, tls, loop, handler, opened, limits, serverUser));
        return opened;
    }

    @Override
    public Future<List<String>> ask(final String hostAndPort, final EventLoop loop, final String question) {
        final Promise<List<String>> answer = loop.newPromise();
        resolve(hostAndPort, loop, answer, address -> PeerLink.connect(new PeerQuestion(question, answer, limits), address, tls, loop));
        return answer;
    }

    /** On {@code loop}: adds a link to its {@link LinkReserve} for each other member that lacks one. */
    public void refill(final EventLoop loop, final List<ClusterMember> members) {
        final LinkReserve reserve = reserve(loop);
        final List<String> others = members.stream().filter(member -> !member.isSelf() && !member.endpoint().isEmpty())
            .map(ClusterMember::endpoint).toList();
        for (final String endpoint : reserve.keepOnly(others)) {
            // What fails here fails again for the session that needs it, which tells why.
            resolve(endpoint, loop, loop.newPromise(),
                address -> reserve.add(endpoint, PeerLink.reserve(address, tls, loop, limits, serverUser)));
        }
    }

    LinkReserve reserve(final EventLoop loop) {
        return reserves.computeIfAbsent(loop, any -> new LinkReserve());
    }

    /** Gives {@code then} the address on {@code loop}. Names are looked up on a thread of their own, since that may take seconds. */
    private void resolve(final String text, final EventLoop loop, final Promise<?> opened, final Consumer<InetSocketAddress> then) {
        final int colon = text.lastIndexOf(':');
        final int port = colon < 0 ? -1 : port(text.substring(colon + 1));
        if (port < 0) {
            opened.setFailure(new ConnectException("an endpoint gives its address as '" + text + "', which is not HOST:PORT"));
            return;
        }
        final String host = text.substring(0, colon).replaceAll("^\\[|\\]$", "");
        final InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        if (literal != null) {
            connect(new InetSocketAddress(literal, port), opened, then);
            return;
        }
        Thread.ofVirtual().name("resolve-" + host).start(() -> {
            try {
                final InetSocketAddress found = new InetSocketAddress(InetAddress.getByName(host), port);
                loop.execute(() -> connect(found, opened, then));
            } catch (final UnknownHostException e) {
                opened.tryFailure(new ConnectException("no connection through the endpoint at " + text + ": no address is known for"
                    + " that name"));
            }
        });
    }

    private void connect(final InetSocketAddress address, final Promise<?> opened, final Consumer<InetSocketAddress> then) {
        if (tls == null && !address.getAddress().isLoopbackAddress()) {
            opened.tryFailure(new ConnectException("no connection through the endpoint at " + NetUtil.toSocketAddressString(address)
                + ": without certificates only endpoints on this machine are called"));
        } else {
            then.accept(address);
        }
    }

    /** -1 if it is none. */
    private static int port(final String text) {
        try {
            final int port = Integer.parseInt(text);
            return port > 0 && port <= PORT_MAX ? port : -1;
        } catch (final NumberFormatException e) {
            return -1;
        }
    }
}
