// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes the bytes of another member's endpoint onto the server here, or the sidecar, and back. Where one leg takes no more, the other is
 * not read.
 *
 * <p><b>Threading:</b> the channel's event loop, which both legs share.
 */
final class PeerRelay extends PeerStream {
    /** How long a leg that ended well waits until the other has taken the last bytes. */
    private static final long LAST_MS = 10_000;

    /** Set on a connection once the peer has said what it is for. */
    static final AttributeKey<Purpose> PURPOSE = AttributeKey.valueOf(PeerRelay.class, "purpose");
    /** Set on a connection of an endpoint without a server: see {@link ServerLink#describe}. */
    static final AttributeKey<String> GUEST = AttributeKey.valueOf(PeerRelay.class, "guest");

    private final LocalServer server;
    private final Function<String, List<String>> sessions;
    private final Runnable greeted;
    private final Consumer<String> refused;
    private @Nullable LocalLink link;
    private boolean isAsked;
    private boolean awaitsQuestion;

    /** {@code greeted} runs when the peer turned out to be one, {@code refused} gets the reason if it is closed. */
    PeerRelay(final LocalServer server, final Function<String, List<String>> sessions, final Limits limits, final Runnable greeted,
        final Consumer<String> refused) {
        super(limits, null);
        this.server = server;
        this.sessions = sessions;
        this.greeted = greeted;
        this.refused = refused;
    }

    @Override
    void onGreeted() {
        greeted.run();
    }

    private void connect(final Purpose purpose) {
        channel().attr(PURPOSE).set(purpose);
        if (purpose == Purpose.RESERVE) {
            return;
        }
        isAsked = true;
        if (purpose == Purpose.SESSIONS) {
            awaitsQuestion = true;
            return;
        }
        hold();
        final EventLoop loop = channel().eventLoop();
        final Promise<LocalLink> opened = loop.newPromise();
        opened.addListener((final Future<LocalLink> connected) -> {
            if (!connected.isSuccess()) {
                closeAfter(notice(REFUSED, String.valueOf(connected.cause().getMessage())));
            } else if (!channel().isActive()) {
                connected.getNow().close();
            } else {
                begin(connected.getNow());
            }
        });
        if (purpose == Purpose.FEED) {
            server.connectFeed(loop, new FromServer(), opened);
        } else {
            server.connect(purpose == Purpose.VOUCHED_LOGIN ? Vouching.BY_ENDPOINT : Vouching.NONE, loop, new FromServer(), opened);
        }
    }

    private void begin(final LocalLink opened) {
        link = opened;
        opened.whenBehind(() -> notice(BEHIND, ""));
        notice(OPENED, LocalServer.SYSTEM_USER);
        resume();
    }

    private LocalLink link() {
        return Objects.requireNonNull(link, "not connected to the server");
    }

    @Override
    void onSeqno(final long seqno) {
        if (link == null) {
            fail("it did not say what the connection is for");
        } else if (seqno > AT_ONCE) {
            link().awaitReleased(seqno);
        }
    }

    @Override
    void onData(final ByteBuf bytes) {
        link().write(bytes);
    }

    @Override
    void onNotice(final long kind, final String text) {
        if (awaitsQuestion && kind == LINE) {
            awaitsQuestion = false;
            sessions.apply(text).forEach(line -> notice(LINE, line));
            notice(LINE, "");
        }
        if (link != null && kind == JOINS) {
            link.joinTerm(Long.parseLong(text));
        } else if (link != null && kind == LEAVES) {
            link.leaveTerm();
        } else if (link != null && kind == SESSION) {
            channel().attr(GUEST).set(text);
        }
        if (isAsked || kind != WANTS) {
            return; // a sign of life, or of a later version
        }
        for (final Purpose purpose : Purpose.values()) {
            if (purpose.name().equals(text)) {
                connect(purpose);
                return;
            }
        }
        isAsked = true;
        closeAfter(notice(REFUSED, "this version of the endpoint has no '" + text + "'"));
    }

    @Override
    void onFailure(final String reason) {
        refused.accept(reason);
    }

    /** A peer whose client left in the middle of an answer is nothing to tell. */
    @Override
    public void exceptionCaught(final ChannelHandlerContext from, final Throwable failure) {
        if (channel().attr(PURPOSE).get() != null && failure instanceof IOException) {
            from.close();
        } else {
            super.exceptionCaught(from, failure);
        }
    }

    @Override
    public void channelReadComplete(final ChannelHandlerContext from) {
        if (link != null) {
            link.flush();
        }
        super.channelReadComplete(from);
    }

    @Override
    public void channelWritabilityChanged(final ChannelHandlerContext from) {
        if (link != null) {
            link.autoRead(channel().isWritable());
        }
        from.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(final ChannelHandlerContext inactive) throws Exception {
        super.channelInactive(inactive);
        if (link != null) {
            closeAfter(link.written());
        }
    }

    private static void closeAfter(final ChannelFuture last) {
        final Channel channel = last.channel();
        final Future<?> limit = channel.eventLoop().schedule(() -> channel.close(), LAST_MS, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> limit.cancel(false));
        last.addListener(ChannelFutureListener.CLOSE);
    }

    private final class FromServer extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(final ChannelHandlerContext from, final Object bytes) {
            send(link().certified(), (ByteBuf) bytes);
        }

        @Override
        public void channelReadComplete(final ChannelHandlerContext from) {
            channel().flush();
        }

        @Override
        public void channelWritabilityChanged(final ChannelHandlerContext from) {
            reads(from.channel().isWritable());
        }

        @Override
        public void channelInactive(final ChannelHandlerContext from) {
            if (channel().isActive()) {
                // When this is out, so is all before it. An endpoint that ends closes its connections to the server itself.
                closeAfter(notice(from.executor().isShuttingDown() || !link().isClosedByServer() ? ALIVE : CLOSED, ""));
            }
        }
    }
}
