// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection for one question: the client's text, the answer, the end. A client that does not ask, or does not take its answer, is
 * dropped after {@value #PATIENCE_S} seconds.
 *
 * <p><b>Threading:</b> the channel's event loop.
 */
final class QuestionHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(QuestionHandler.class);
    private static final int LENGTH_MAX = 8 << 10;
    private static final long PATIENCE_S = 5;

    private final UnaryOperator<String> answer;
    private final StringBuilder question = new StringBuilder();
    private @Nullable Future<?> deadline;
    private boolean answered;

    /** {@code answer} makes all that the client gets of its first line; or of the first part of a line that is too long. */
    QuestionHandler(final UnaryOperator<String> answer) {
        this.answer = answer;
    }

    @Override
    public void channelActive(final ChannelHandlerContext context) {
        deadline = context.executor().schedule(() -> context.close(), PATIENCE_S, TimeUnit.SECONDS);
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) {
        final ByteBuf in = (ByteBuf) message;
        if (!answered) { // else it is the rest of something too long
            question.append(in.toString(StandardCharsets.UTF_8).replace("\r", ""));
        }
        in.release();
        final int length = question.indexOf("\n");
        if (!answered && (length >= 0 || question.length() > LENGTH_MAX)) {
            answered = true;
            final String whole = question.substring(0, length >= 0 ? length : LENGTH_MAX);
            context.writeAndFlush(ByteBufUtil.writeUtf8(context.alloc(), answer.apply(whole))).addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        LOG.debug("a question to the endpoint", cause);
        context.close();
    }
}
