// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.snapshot;

import io.carillon.endpoint.command.ServerConnection;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the rest of a result whose rows broke off, until it is known that the second server's snapshot shows the same as the first
 * one's. That can be asked only when the second server has fixed its snapshot, which it has once it sends more than the client has.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class ContinuedRows extends ChannelInboundHandlerAdapter {
    private final Runnable reached;
    private final Deque<ByteBuf> held = new ArrayDeque<>();
    private long passes;
    private @Nullable ChannelHandlerContext context;

    private ContinuedRows(final long given, final Runnable reached) {
        passes = given;
        this.reached = reached;
    }

    /** Lets the next {@code given} bytes of {@code server} pass. Further bytes wait for {@link #pass}, and run {@code reached}. */
    public static ContinuedRows before(final ServerConnection server, final long given, final Runnable reached) {
        final ContinuedRows rows = new ContinuedRows(given, reached);
        final ChannelPipeline pipeline = server.link().channel().pipeline();
        pipeline.addBefore(pipeline.context(server).name(), null, rows);
        return rows;
    }

    @Override
    public void handlerAdded(final ChannelHandlerContext added) {
        context = added;
    }

    @Override
    public void channelRead(final ChannelHandlerContext from, final Object message) {
        final ByteBuf bytes = (ByteBuf) message;
        if (held.isEmpty() && bytes.readableBytes() <= passes) {
            passes -= bytes.readableBytes();
            from.fireChannelRead(bytes);
            return;
        }
        held.add(bytes);
        reached.run();
    }

    /** Hands over what was held back, and all that follows. */
    public void pass() {
        final ChannelHandlerContext its = context;
        if (its != null) {
            while (!held.isEmpty()) {
                its.fireChannelRead(held.remove());
            }
            its.fireChannelReadComplete();
            if (!its.isRemoved()) {
                its.pipeline().remove(this);
            }
        }
    }

    @Override
    public void handlerRemoved(final ChannelHandlerContext removed) {
        context = null;
        while (!held.isEmpty()) {
            held.remove().release();
        }
    }
}
