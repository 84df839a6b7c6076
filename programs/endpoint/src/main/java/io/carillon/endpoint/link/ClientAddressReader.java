// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol.AddressFamily;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out where a client is that may come through a load balancer. The first handler of its channel; removes itself.
 *
 * <p>Load balancers that speak the PROXY protocol send its header at once. A client without one sends nothing before the server has greeted
 * it, so there is no use in waiting for long. But a header may still come behind the greeting, and is told from a packet by the fourth
 * byte: that is the packet's number, and the first of a client has number 1. The session hears of it by {@link Correction}.
 *
 * <p><b>Threading:</b> the channel's event loop.
 */
public final class ClientAddressReader extends ChannelInboundHandlerAdapter {
    /** A user event, before the client's first packet: it is elsewhere than was said when its session began. */
    public record Correction(InetSocketAddress client) {
    }

    private static final Logger LOG = LoggerFactory.getLogger(ClientAddressReader.class);
    private static final RareLine REFUSALS = new RareLine();
    private static final long WAIT_MS = 50;
    private static final long WHOLE_MS = 5000;
    /** The first four bytes of version 1 and of version 2. */
    private static final int TEXT = 0x50524F58;
    private static final int BINARY = 0x0D0A0D0A;

    private final AddressRanges balancers;
    private final BiConsumer<Channel, InetSocketAddress> begin;
    private ByteBuf first = Unpooled.EMPTY_BUFFER;
    private @Nullable Future<?> timer;
    private boolean hasBegun;
    private boolean isHeader;

    /** {@code begin} starts the client's session. Headers are taken from {@code balancers} only. */
    public ClientAddressReader(final AddressRanges balancers, final BiConsumer<Channel, InetSocketAddress> begin) {
        this.balancers = balancers;
        this.begin = begin;
    }

    @Override
    public void channelActive(final ChannelHandlerContext context) {
        if (isBalancer(context)) {
            timer = context.executor().schedule(() -> giveUp(context), WAIT_MS, TimeUnit.MILLISECONDS);
        } else {
            begin(context, remote(context));
        }
    }

    private static InetSocketAddress remote(final ChannelHandlerContext context) {
        return (InetSocketAddress) context.channel().remoteAddress();
    }

    private boolean isBalancer(final ChannelHandlerContext context) {
        return balancers.contains(remote(context).getAddress());
    }

    private void giveUp(final ChannelHandlerContext context) {
        if (!first.isReadable() && !isHeader) {
            begin(context, remote(context));
        } else {
            timer = context.executor().schedule(() -> refuse(context, "its PROXY header has no end"), WHOLE_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void begin(final ChannelHandlerContext context, final InetSocketAddress client) {
        stopTimer();
        if (!hasBegun) {
            hasBegun = true;
            begin.accept(context.channel(), client);
        } else if (!client.equals(remote(context))) {
            context.fireUserEventTriggered(new Correction(client));
        }
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object read) throws Exception {
        if (read instanceof final HAProxyMessage header) {
            final InetSocketAddress client = client(context, header);
            header.release();
            begin(context, client);
            context.pipeline().remove(this); // the decoder passes on what follows
            return;
        }
        first = first.isReadable() ? Unpooled.wrappedBuffer(first, (ByteBuf) read) : (ByteBuf) read;
        if (first.readableBytes() < Integer.BYTES) {
            return;
        }
        final int start = first.getInt(first.readerIndex());
        if (start != TEXT && start != BINARY) {
            begin(context, remote(context));
            context.pipeline().remove(this); // which passes it on
        } else if (isBalancer(context)) {
            decode(context);
        } else {
            refuse(context, "it sends a PROXY header, and is not among the addresses from which one is taken");
        }
    }

    private void decode(final ChannelHandlerContext context) throws Exception {
        isHeader = true;
        final HAProxyMessageDecoder decoder = new HAProxyMessageDecoder();
        context.pipeline().addBefore(context.name(), null, decoder);
        final ByteBuf bytes = first;
        first = Unpooled.EMPTY_BUFFER;
        decoder.channelRead(context.pipeline().context(decoder), bytes);
    }

    /** A balancer's own connections, as to see whether the port is open, and those of other kinds keep the address that they have. */
    private static InetSocketAddress client(final ChannelHandlerContext context, final HAProxyMessage header) {
        final AddressFamily family = header.proxiedProtocol().addressFamily();
        if (header.command() == HAProxyCommand.LOCAL || family != AddressFamily.AF_IPv4 && family != AddressFamily.AF_IPv6) {
            return remote(context);
        }
        return new InetSocketAddress(NetUtil.createInetAddressFromIpAddressString(header.sourceAddress()), header.sourcePort());
    }

    private static void refuse(final ChannelHandlerContext context, final String reason) {
        if (REFUSALS.isDue()) {
            LOG.warn("A client's connection from {} is closed: {}{}", context.channel().remoteAddress(), reason, REFUSALS.others());
        }
        context.close();
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable failure) {
        if (isHeader) {
            refuse(context, "its PROXY header is damaged: " + FailureReason.of(failure));
        } else {
            context.fireExceptionCaught(failure);
        }
    }

    @Override
    public void handlerRemoved(final ChannelHandlerContext context) {
        stopTimer();
        final ByteBuf rest = first;
        first = Unpooled.EMPTY_BUFFER;
        if (!context.channel().isOpen()) {
            rest.release();
        } else if (rest.isReadable()) {
            context.fireChannelRead(rest);
            context.fireChannelReadComplete();
        }
    }
}
