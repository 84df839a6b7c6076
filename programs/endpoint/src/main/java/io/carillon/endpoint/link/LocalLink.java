// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.endpoint.cluster.ClusterSource;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to the endpoint's own server.
 *
 * <p><b>Threading:</b> the channel's event loop.
 */
final class LocalLink implements ServerLink {
    private static final Logger LOG = LoggerFactory.getLogger(LocalLink.class);
    /** Index of {@link ChannelOutboundBuffer#setUserDefinedWritability} for bytes that are held back. */
    private static final int HELD = 1;
    /** A buffer that is passed on is at most so many times as large as what it holds. */
    private static final int ROOM_MAX = 8;

    /** Bytes that are held back, or, without a promise, the seqno that what follows waits for. */
    private record Held(long seqno, ByteBuf bytes, @Nullable ChannelPromise written) {
    }

    private final Channel channel;
    private final ClusterSource cluster;
    private final long releaseMs;
    private final TermSeat seat;
    private final Deque<Held> held = new ArrayDeque<>();
    private long heldBytes;
    private boolean isWaiting;
    private boolean isBehind;
    private Runnable whenBehind = () -> { };
    private long certified = -1;
    private boolean hasBegun;
    private boolean reads = true;
    /** It was closed here, since its term is over. */
    private boolean isCut;

    LocalLink(final Channel channel, final ClusterSource cluster, final long releaseMs) {
        this.channel = channel;
        this.cluster = cluster;
        this.releaseMs = releaseMs;
        seat = new TermSeat(cluster);
    }

    /** The first handler of the channel. */
    ChannelInboundHandlerAdapter reads() {
        return new Reads();
    }

    /** Begins to read, unless its owner has said otherwise. */
    void begin() {
        hasBegun = true;
        channel.config().setAutoRead(reads);
    }

    /** {@code action} runs before bytes go to a server that {@link #isBehind}. */
    void whenBehind(final Runnable action) {
        whenBehind = action;
    }

    @Override
    public void write(final ByteBuf bytes) {
        write(bytes, channel.voidPromise());
    }

    private void write(final ByteBuf bytes, final ChannelPromise written) {
        if (cutIfFenced()) {
            discard(new Held(-1, bytes, written));
            return;
        }
        if (!isWaiting) {
            channel.write(bytes, written);
            return;
        }
        held.add(new Held(-1, bytes, written));
        heldBytes += bytes.readableBytes();
        if (heldBytes > PeerStream.MARKS.high()) {
            setWritable(false);
        }
    }

    @Override
    public void flush() {
        if (!isWaiting) {
            channel.flush();
        }
    }

    /** Completes when the server has been given all that was written. */
    ChannelFuture written() {
        final ChannelPromise written = channel.newPromise();
        write(Unpooled.EMPTY_BUFFER, written);
        flush();
        return written;
    }

    @Override
    public void awaitReleased(final long seqno) {
        if (seqno < 0) {
            return; // nothing is known to have been certified
        }
        held.add(new Held(seqno, Unpooled.EMPTY_BUFFER, null));
        if (!isWaiting) {
            proceed();
        }
    }

    /** Writes what was held back, as far as the server has come. */
    private void proceed() {
        isWaiting = false;
        while (!held.isEmpty()) {
            final Held next = held.remove();
            if (next.written != null) {
                heldBytes -= next.bytes.readableBytes();
                channel.write(next.bytes, next.written);
                continue;
            }
            final CompletableFuture<Boolean> released = cluster.released(next.seqno, releaseMs);
            if (!released.isDone()) {
                isWaiting = true;
                channel.flush();
                released.whenComplete((any, failure) -> channel.eventLoop().execute(() -> {
                    note(released);
                    proceed();
                }));
                return;
            }
            note(released);
        }
        setWritable(true);
        channel.flush();
    }

    private void note(final CompletableFuture<Boolean> released) {
        // It fails where nobody can tell, as without a sidecar: then the server may be behind, too.
        if (!isBehind && !(released.state() == Future.State.SUCCESS && released.resultNow())) {
            isBehind = true;
            whenBehind.run();
        }
    }

    private void setWritable(final boolean isWritable) {
        final ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        if (buffer != null) { // null once it is closed
            buffer.setUserDefinedWritability(HELD, isWritable);
        }
    }

    private void drop() {
        while (!held.isEmpty()) {
            discard(held.remove());
        }
        heldBytes = 0;
    }

    private static void discard(final Held unsent) {
        unsent.bytes.release();
        if (unsent.written != null && !unsent.written.isVoid()) {
            unsent.written.tryFailure(new ClosedChannelException());
        }
    }

    @Override
    public void joinTerm(final long number) {
        if (!channel.isOpen() || !seat.join(number)) {
            cut();
        }
    }

    @Override
    public void leaveTerm() {
        if (!cutIfFenced()) {
            seat.leave();
        }
    }

    @Override
    public long term() {
        return seat.term();
    }

    /** No statement reaches a former writer, and no answer leaves it, whatever the session's endpoint has heard of the cluster. */
    private boolean cutIfFenced() {
        if (seat.isFenced()) {
            cut();
        }
        return isCut;
    }

    private void cut() {
        isCut |= channel.isOpen();
        channel.close();
    }

    @Override
    public boolean isBehind() {
        return isBehind;
    }

    @Override
    public boolean isClosedByServer() {
        return !isCut;
    }

    @Override
    public long certified() {
        return certified;
    }

    @Override
    public void autoRead(final boolean on) {
        reads = on;
        if (hasBegun) {
            channel.config().setAutoRead(on);
        }
    }

    @Override
    public Channel channel() {
        return channel;
    }

    @Override
    public void close() {
        channel.close();
    }

    private final class Reads extends ChannelInboundHandlerAdapter {
        /** The sidecar notes a verdict before its server hears of it, so what is read after the server's bytes covers them. */
        @Override
        public void channelRead(final ChannelHandlerContext context, final Object bytes) {
            if (cutIfFenced()) {
                ((ByteBuf) bytes).release();
                return;
            }
            seat.read((ByteBuf) bytes);
            certified = cluster.certified();
            context.fireChannelRead(fitted((ByteBuf) bytes));
        }

        /** What waits for a slow client is limited by its bytes, so a few of them must not keep a large buffer. */
        private static ByteBuf fitted(final ByteBuf read) {
            if (read.readableBytes() >= read.capacity() / ROOM_MAX) {
                return read;
            }
            try {
                return read.alloc().ioBuffer(read.readableBytes()).writeBytes(read);
            } finally {
                read.release();
            }
        }

        @Override
        public void channelInactive(final ChannelHandlerContext context) {
            drop();
            seat.closed();
            context.fireChannelInactive();
        }

        /** The owner hears of the end. */
        @Override
        public void exceptionCaught(final ChannelHandlerContext context, final Throwable failure) {
            LOG.debug("Connection to the server at {}: {}", channel.remoteAddress(), FailureReason.of(failure));
            context.close();
        }
    }
}
