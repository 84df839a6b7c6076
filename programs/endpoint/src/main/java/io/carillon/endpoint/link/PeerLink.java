// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.endpoint.cluster.PeerFeeds;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Promise;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to another member's server, or its sidecar, through the endpoint beside that.
 *
 * <p><b>Threading:</b> the channel's event loop.
 */
final class PeerLink extends PeerStream implements ServerLink, PeerFeeds.Stream {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    private static final RareLine ENDS = new RareLine();
    private static final int CONNECT_MS = 1000;

    private final InetSocketAddress address;
    /** Set by an endpoint without a server: the system user that it keeps clients from logging in as. */
    private final @Nullable String serverUser;
    private ChannelHandler handler;
    private Promise<? super PeerLink> opened;
    private boolean hasGreeted;
    private long awaited = AT_ONCE;
    private long certified = -1;
    private long term;
    private boolean isBehind;
    private boolean isClosedByServer;

    private PeerLink(final Purpose purpose, final InetSocketAddress address, final ChannelHandler handler,
        final Promise<? super PeerLink> opened, final Limits limits, final @Nullable String serverUser) {
        super(limits, purpose);
        this.serverUser = serverUser;
        this.address = address;
        this.handler = handler;
        this.opened = opened;
    }

    /** Connects to the endpoint at {@code address}, as {@link ServerLinks#open}; without TLS if {@code tls} is null. */
    static void open(final Purpose purpose, final InetSocketAddress address, final @Nullable PeerTls tls, final EventLoop loop,
        final ChannelHandler handler, final Promise<? super PeerLink> opened, final Limits limits, final @Nullable String serverUser) {
        connect(new PeerLink(purpose, address, handler, opened, limits, serverUser), address, tls, loop);
    }

    /** Gives {@code link} a connection to the endpoint at {@code address}, or tells it why there is none. */
    static void connect(final PeerStream link, final InetSocketAddress address, final @Nullable PeerTls tls, final EventLoop loop) {
        new Bootstrap().group(loop).channel(EpollSocketChannel.class)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MS).option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, MARKS)
            .option(ChannelOption.SO_LINGER, 0) // or a COMMIT on a link that was given up would arrive when the network is back
            .handler(new ChannelInitializer<Channel>() {
                @Override
                protected void initChannel(final Channel channel) {
                    if (tls != null) {
                        channel.pipeline().addLast(tls.newHandler(channel, true));
                    }
                    channel.pipeline().addLast(link);
                }
            })
            .connect(address).addListener((final ChannelFuture connected) -> {
                if (!connected.isSuccess()) {
                    link.onFailure(FailureReason.of(connected.cause()));
                }
            });
    }

    /** Connects for a {@link LinkReserve}. */
    static PeerLink reserve(final InetSocketAddress address, final @Nullable PeerTls tls, final EventLoop loop, final Limits limits,
        final @Nullable String serverUser) {
        final PeerLink link = new PeerLink(Purpose.RESERVE, address, new ChannelInboundHandlerAdapter(), loop.newPromise(), limits,
            serverUser);
        connect(link, address, tls, loop);
        return link;
    }

    boolean isInReserve() {
        return hasGreeted && !opened.isDone() && channel().isActive();
    }

    /** Tells whether it has ended before it was used. */
    boolean isGone() {
        return opened.cause() != null;
    }

    /** Makes one {@link #isInReserve} lead to the server, as {@link #open} does. */
    void use(final Purpose purpose, final ChannelHandler its, final Promise<? super PeerLink> told) {
        handler = its;
        opened = told;
        notice(WANTS, purpose.name());
    }

    private void refuse(final String reason) {
        if (!opened.isDone()) {
            opened.tryFailure(new ConnectException("no connection through the endpoint at " + NetUtil.toSocketAddressString(address) + ": "
                + reason));
        }
    }

    @Override
    void onGreeted() {
        hasGreeted = true;
    }

    @Override
    void onSeqno(final long seqno) {
        certified = seqno;
    }

    @Override
    void onData(final ByteBuf bytes) {
        channel().pipeline().context(this).fireChannelRead(bytes);
    }

    @Override
    void onNotice(final long kind, final String text) {
        if (kind == BEHIND) {
            isBehind = true;
        } else if (kind == CLOSED) {
            isClosedByServer = true;
        } else if (kind == REFUSED) {
            refuse(text);
            channel().close();
        } else if (kind == OPENED && serverUser != null && !serverUser.equals(text)) {
            // A client that gave the name of that endpoint's user would be let in without a password.
            refuse(text.isEmpty() ? "it takes no endpoints without a server: upgrade it to 1.0.0 first"
                : "it runs as user " + text + ", and server_user is " + serverUser + " here: set server_user = " + text);
            channel().close();
        } else if (kind == OPENED && !opened.isSuccess()) {
            channel().pipeline().addLast(handler);
            hold();
            if (opened.trySuccess(this)) {
                channel().eventLoop().execute(this::resume); // after those who wait for the link
            } else {
                channel().close();
            }
        }
    }

    @Override
    void onFailure(final String reason) {
        if (!opened.isDone()) {
            refuse(reason);
        } else if (ENDS.isDue()) {
            LOG.info("A connection through the endpoint at {} is lost: {}{}", NetUtil.toSocketAddressString(address), reason,
                ENDS.others());
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext inactive) throws Exception {
        refuse("it closed the connection");
        super.channelInactive(inactive);
    }

    @Override
    public void write(final ByteBuf bytes) {
        send(awaited, bytes);
        awaited = AT_ONCE;
    }

    @Override
    public void flush() {
        channel().flush();
    }

    @Override
    public void awaitReleased(final long seqno) {
        awaited = Math.max(awaited, seqno);
    }

    @Override
    public boolean isBehind() {
        return isBehind;
    }

    @Override
    public void joinTerm(final long number) {
        term = number;
        notice(JOINS, Long.toString(number));
    }

    @Override
    public void leaveTerm() {
        if (term != 0) {
            term = 0;
            notice(LEAVES, "");
        }
    }

    @Override
    public void describe(final String session) {
        if (serverUser != null) {
            notice(SESSION, session);
        }
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public boolean isClosedByServer() {
        return isClosedByServer;
    }

    @Override
    public long certified() {
        return certified;
    }

    @Override
    public void autoRead(final boolean on) {
        reads(on);
    }

    @Override
    public void close() {
        channel().close();
    }
}
