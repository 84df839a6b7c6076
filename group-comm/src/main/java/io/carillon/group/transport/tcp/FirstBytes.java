// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport.tcp;

import io.carillon.group.transport.ChannelSecurity;
import io.carillon.group.transport.LinkFrames;
import io.carillon.group.transport.LinkHello;
import io.carillon.group.transport.LinkRefusal;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Looks at what whoever connected sends first, and makes room for TLS or, where that is allowed, for a connection in the clear. It is gone
 * afterwards.
 *
 * <p><b>Threading:</b> the loop's thread.
 */
final class FirstBytes extends ByteToMessageDecoder {
    /** What {@link Connection} hears of a peer that is not served. */
    record Unserved(LinkRefusal refusal, String detail) {
    }

    private static final int HELLO_BYTES = 8;

    private final ChannelSecurity security;

    FirstBytes(final ChannelSecurity security) {
        this.security = security;
    }

    @Override
    protected void decode(final ChannelHandlerContext context, final ByteBuf in, final List<Object> out) {
        if (in.readableBytes() < Integer.BYTES) {
            return;
        }
        final Optional<Consumer<Channel>> service = security.otherService(in.getInt(in.readerIndex()));
        if (service.isPresent()) {
            in.skipBytes(in.readableBytes()); // such a caller sends nothing more until it has an answer
            context.pipeline().remove(this);
            context.pipeline().get(Connection.class).passTo(service.get());
        } else if (LinkFrames.isTls(in.getUnsignedMediumLE(in.readerIndex()))) {
            context.pipeline().replace(this, "tls", security.newHandler(context.alloc(), false));
        } else if (security.takesClear()) {
            context.pipeline().remove(this);
        } else if (in.readableBytes() >= HELLO_BYTES) {
            final boolean node = LinkFrames.kind(in.getIntLE(in.readerIndex())) == LinkFrames.HELLO
                && in.getIntLE(in.readerIndex() + LinkFrames.HEADER_LENGTH) == LinkHello.MAGIC;
            in.skipBytes(in.readableBytes());
            context.fireUserEventTriggered(new Unserved(node ? LinkRefusal.CLEAR : LinkRefusal.GARBAGE, ""));
        }
    }
}
