// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One side of a connection between two endpoints, which carries the bytes of one connection to a server, or to its sidecar. All numbers
 * are little endian.
 *
 * <p>Both sides begin with a greeting of 16 bytes: {@code CARILLON}, the newest version of this protocol that the sender speaks (i32), and
 * the oldest (i32). Both then speak the newest that both know. Whoever connects says behind his greeting what he {@link #WANTS}.
 *
 * <p>Frames follow: length (i32), seqno (i64) and so many bytes. From the server,
 * the seqno was certified there when the bytes were read. To the server, it is what is to be committed there before the server gets these
 * bytes and those after them; {@link #AT_ONCE}: nothing new. Seqnos below that are notices, whose bytes do not belong to the stream;
 * unknown ones are passed over, so that later versions can have more.
 *
 * <p>Each side sends something every {@code silentMs / 3}, and closes if it reads nothing for {@code silentMs}. It asks for no answer: a
 * peer whose server takes no more bytes reads nothing, and yet lives.
 *
 * <p><b>Threading:</b> the channel's event loop.
 */
abstract class PeerStream extends ByteToMessageDecoder {
    /** How much waits for a slow reader before the other leg is not read any more. */
    static final WriteBufferWaterMark MARKS = new WriteBufferWaterMark(64 << 10, 256 << 10);

    static final long AT_ONCE = -1;
    /** From the server: it got bytes before it had committed what they were to wait for. */
    static final long BEHIND = -2;
    /** Nothing but a sign of life. */
    static final long ALIVE = -3;
    /** From the server: its endpoint has a connection to it, as the system user whom the bytes name. */
    static final long OPENED = -4;
    /** From the server: its endpoint has none, and the bytes say why. */
    static final long REFUSED = -5;
    /** To the endpoint, first of all: the name of a {@link Purpose}. */
    static final long WANTS = -6;
    /** From the server, last of all: it has closed the connection. */
    static final long CLOSED = -7;
    /** For {@link Purpose#SESSIONS}: the question, and each line of the answer. An empty line ends that. */
    static final long LINE = -8;
    /** To the server: the connection joins the writer's term, whose number follows in decimal ({@link ServerLink#joinTerm}). */
    static final long JOINS = -9;
    /** To the server: the connection leaves the term. */
    static final long LEAVES = -10;
    /** From an endpoint without a server: the session that uses this connection ({@link ServerLink#describe}). */
    static final long SESSION = -11;

    /** What a connection is for. */
    enum Purpose {
        /** The member's server. */
        SERVER,
        /** The same, with {@link Vouching#BY_ENDPOINT}. */
        VOUCHED_LOGIN,
        /** Nothing yet: another {@link #WANTS} follows when it is needed. */
        RESERVE,
        /** What the member's sidecar tells endpoints. */
        FEED,
        /** One question about the sessions of the endpoint itself. */
        SESSIONS;

        static boolean leadsToServer(final @Nullable Purpose purpose) {
            return purpose == SERVER || purpose == VOUCHED_LOGIN;
        }
    }

    private static final int VERSION = 3;
    /** That of release 1.0.0. */
    private static final int OLDEST = 3;
    private static final byte[] MAGIC = "CARILLON".getBytes(StandardCharsets.US_ASCII);
    private static final int GREETING_LENGTH = 16;
    private static final int TLS_ALERT = 0x15;
    private static final int TLS_HANDSHAKE = 0x16;
    private static final int HEADER_LENGTH = 12;
    private static final int NOTICE_MAX = 1024;
    private static final int TICKS = 3;

    /**
     * Limits in time.
     *
     * @param greetMs for TLS and greeting together.
     * @param silentMs for a peer that sends nothing.
     */
    record Limits(long greetMs, long silentMs) {
        static final Limits DEFAULT = new Limits(3000, 5000);
    }

    private final Limits limits;
    private final @Nullable Purpose wanted;
    private @Nullable ChannelHandlerContext context;
    private @Nullable Future<?> timer;
    private boolean isGreeted;
    private boolean isHeld;
    private boolean isEnded;
    private boolean reads = true;
    private int left;
    private boolean hasRead;
    private boolean hasWritten;
    private int silentTicks;

    /** {@code wanted}: what the connection is for; null: the peer says that. */
    PeerStream(final Limits limits, final @Nullable Purpose wanted) {
        this.limits = limits;
        this.wanted = wanted;
    }

    /** The peer speaks this protocol, and tells next what it {@link #WANTS}, if it has connected. */
    abstract void onGreeted();

    /** Begins a frame of the stream. */
    abstract void onSeqno(long seqno);

    /** Bytes of the stream, to be released. */
    abstract void onData(ByteBuf bytes);

    abstract void onNotice(long kind, String text);

    /** The connection cannot go on, and is being closed; comes once, and not if the peer closed it. */
    abstract void onFailure(String reason);

    /** The connection, once there is one. */
    public final Channel channel() {
        return context().channel();
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context, "not connected");
    }

    /** Writes a frame of the stream without flushing; takes over {@code bytes}. */
    final void send(final long seqno, final ByteBuf bytes) {
        hasWritten = true;
        final ChannelHandlerContext to = context();
        final ByteBuf header = to.alloc().buffer(HEADER_LENGTH).writeIntLE(bytes.readableBytes()).writeLongLE(seqno);
        to.write(header, to.voidPromise());
        to.write(bytes, to.voidPromise());
    }

    /** Writes a notice and flushes; the future is that of its last byte. */
    final ChannelFuture notice(final long kind, final String text) {
        hasWritten = true;
        final ChannelHandlerContext to = context();
        final ByteBuf bytes = Unpooled.copiedBuffer(text.substring(0, Math.min(text.length(), NOTICE_MAX / 4)), StandardCharsets.UTF_8);
        return to.writeAndFlush(to.alloc().buffer(HEADER_LENGTH + bytes.readableBytes()).writeIntLE(bytes.readableBytes())
            .writeLongLE(kind).writeBytes(bytes));
    }

    /** Leaves frames unread until {@link #resume}. */
    final void hold() {
        isHeld = true;
        channel().config().setAutoRead(false);
    }

    final void resume() {
        isHeld = false;
        if (channel().isOpen()) {
            channel().config().setAutoRead(reads);
        }
        try {
            channelRead(context(), Unpooled.EMPTY_BUFFER); // decodes what is here already
        } catch (final Exception e) {
            exceptionCaught(context(), e);
        }
        context().fireChannelReadComplete();
    }

    /** Stops or resumes reading. */
    final void reads(final boolean on) {
        reads = on;
        if (!isHeld) {
            channel().config().setAutoRead(on);
        }
    }

    @Override
    protected void handlerRemoved0(final ChannelHandlerContext from) {
        stopTimer();
    }

    @Override
    public void channelActive(final ChannelHandlerContext active) {
        context = active;
        active.write(active.alloc().buffer(GREETING_LENGTH).writeBytes(MAGIC).writeIntLE(VERSION).writeIntLE(OLDEST),
            active.voidPromise());
        if (wanted == null) {
            active.flush();
        } else {
            notice(WANTS, wanted.name());
        }
        timer = active.executor().schedule(() -> fail("it did not greet within " + limits.greetMs + " ms"), limits.greetMs,
            TimeUnit.MILLISECONDS);
        active.fireChannelActive();
    }

    @Override
    public void channelInactive(final ChannelHandlerContext inactive) throws Exception {
        stopTimer();
        super.channelInactive(inactive);
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    @Override
    public void channelRead(final ChannelHandlerContext from, final Object bytes) throws Exception {
        hasRead = true;
        super.channelRead(from, bytes);
    }

    /** The decoder's own method would read on while reading is switched off, since frames do not pass it as its messages. */
    @Override
    public void channelReadComplete(final ChannelHandlerContext from) {
        discardSomeReadBytes();
        from.fireChannelReadComplete();
    }

    @Override
    protected final void decode(final ChannelHandlerContext from, final ByteBuf in, final List<Object> out) {
        if (isEnded) {
            in.skipBytes(in.readableBytes());
        } else if (isHeld) {
            return;
        } else if (!isGreeted) {
            readGreeting(in);
        } else if (left > 0) {
            final int length = Math.min(left, in.readableBytes());
            left -= length;
            onData(in.readRetainedSlice(length));
        } else if (in.readableBytes() >= HEADER_LENGTH) {
            readHeader(in);
        }
    }

    private void readGreeting(final ByteBuf in) {
        final int known = Math.min(in.readableBytes(), MAGIC.length);
        if (!ByteBufUtil.equals(in, in.readerIndex(), Unpooled.wrappedBuffer(MAGIC), 0, known)) {
            final int first = in.getByte(in.readerIndex());
            fail(first == TLS_ALERT || first == TLS_HANDSHAKE ? "it speaks TLS, and no certificates are configured here"
                : "it is no endpoint of Carillon");
        } else if (in.readableBytes() >= GREETING_LENGTH) {
            in.skipBytes(MAGIC.length);
            final int newest = in.readIntLE();
            final int itsOldest = in.readIntLE();
            if (newest < OLDEST || itsOldest > VERSION) {
                fail("it speaks versions " + itsOldest + " to " + newest + " of the protocol between endpoints, and this one speaks "
                    + OLDEST + " to " + VERSION + (newest < OLDEST ? "; upgrade it to 1.0.0 first" : "; upgrade the older of the two"));
                return;
            }
            isGreeted = true;
            stopTimer();
            final long tickMs = Math.max(1, limits.silentMs / TICKS);
            timer = context().executor().scheduleWithFixedDelay(this::tick, tickMs, tickMs, TimeUnit.MILLISECONDS);
            onGreeted();
        }
    }

    private void readHeader(final ByteBuf in) {
        final int length = in.getIntLE(in.readerIndex());
        final long seqno = in.getLongLE(in.readerIndex() + Integer.BYTES);
        if (length < 0 || seqno < AT_ONCE && length > NOTICE_MAX) {
            fail("it sent a frame of length " + length + " and kind " + seqno + ", which cannot be");
        } else if (seqno >= AT_ONCE) {
            in.skipBytes(HEADER_LENGTH);
            left = length;
            onSeqno(seqno);
        } else if (in.readableBytes() >= HEADER_LENGTH + length) {
            in.skipBytes(HEADER_LENGTH);
            onNotice(seqno, in.readCharSequence(length, StandardCharsets.UTF_8).toString());
        }
    }

    private void tick() {
        final Channel channel = channel();
        if (!hasWritten && channel.isWritable()) {
            notice(ALIVE, "");
        }
        hasWritten = false;
        // Who does not read hears nothing.
        silentTicks = hasRead || !channel.config().isAutoRead() ? 0 : silentTicks + 1;
        hasRead = false;
        if (silentTicks >= TICKS) {
            fail("it was silent for " + limits.silentMs + " ms");
        }
    }

    /** Gives the connection up. */
    final void fail(final String reason) {
        if (!isEnded) {
            isEnded = true;
            onFailure(reason);
            context().close();
        }
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext from, final Throwable failure) {
        fail(FailureReason.of(failure));
    }
}
