// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Unix connection at one end of a tunnel.
 *
 * <p><b>Threading:</b> the tunnels' thread.
 */
final class TunnelChannel extends SimpleChannelInboundHandler<ByteBuf> implements TunnelEnd.Connection {
    private static final Logger LOG = LoggerFactory.getLogger(TunnelChannel.class);

    private final TunnelEnd end;
    private @Nullable Channel channel;

    TunnelChannel(final Function<TunnelEnd.Connection, TunnelEnd> makeEnd) {
        end = makeEnd.apply(this);
    }

    TunnelEnd end() {
        return end;
    }

    @Override
    public void handlerAdded(final ChannelHandlerContext context) {
        channel = context.channel();
    }

    @Override
    protected void channelRead0(final ChannelHandlerContext context, final ByteBuf bytes) {
        end.write(ByteBufUtil.getBytes(bytes));
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        end.end();
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        LOG.debug("the connection of a tunnel has broken", cause);
        context.close();
    }

    @Override
    public boolean offer(final byte[] data) {
        if (data.length == 0) {
            return true;
        }
        if (channel == null || !channel.isWritable()) {
            return false;
        }
        channel.writeAndFlush(Unpooled.wrappedBuffer(data));
        return true;
    }

    @Override
    public void read(final boolean isWanted) {
        if (channel != null) {
            channel.config().setAutoRead(isWanted);
        }
    }

    @Override
    public void close() {
        if (channel != null) {
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }
}
