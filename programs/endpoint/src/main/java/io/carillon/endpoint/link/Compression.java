// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.endpoint.protocol.Packets;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.FastThreadLocal;
import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * The compressed protocol between a client and the endpoint. The session and its servers see uncompressed packets only.
 *
 * <p>A frame has a header of seven bytes: the length of its body, its number, and the length of the body after zlib has inflated it, which
 * is 0 for a body that is not compressed. The frames of an answer continue the numbers of the frames that the client sent.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class Compression extends ChannelDuplexHandler {
    private static final int HEADER_LENGTH = 7;
    /** The size of the frames that the endpoint sends, and of the pieces in which it inflates the client's frames. */
    private static final int PIECE_MAX = 64 << 10;
    /** Servers do not compress shorter bodies either. */
    private static final int COMPRESSED_MIN = 50;
    /** A deflater takes 256 KiB and keeps nothing between frames, so the clients of an event loop share it. */
    private static final FastThreadLocal<Deflater> DEFLATER = new FastThreadLocal<>() {
        @Override
        protected Deflater initialValue() {
            return new Deflater(Deflater.BEST_SPEED);
        }

        @Override
        protected void onRemoval(final Deflater deflater) {
            deflater.end();
        }
    };

    private final Inflater inflater = new Inflater();
    private final PacketNumbers packetNumbers = new PacketNumbers();
    private ByteBuf received = Unpooled.EMPTY_BUFFER;
    private @Nullable ByteBuf unsent;
    private int nextFrameNumber;
    /** Bytes of the client's current frame that are not read yet. */
    private int bodyLeft;
    /** Bytes that the current frame still has to yield; 0 between frames. */
    private int plainLeft;
    private boolean isDeflated;
    private boolean isReading;

    // ---- from the client

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) throws DataFormatException {
        final ByteBuf in = (ByteBuf) message;
        try {
            if (received == Unpooled.EMPTY_BUFFER) {
                received = context.alloc().ioBuffer(in.readableBytes());
            }
            received.discardSomeReadBytes().writeBytes(in);
        } finally {
            in.release();
        }
        passReceived(context);
    }

    /** The session reads again after a pause. What was received before the pause comes first. */
    @Override
    public void read(final ChannelHandlerContext context) {
        if (!isReading && (received.isReadable() || plainLeft > 0)) {
            context.executor().execute(() -> {
                try {
                    passReceived(context);
                } catch (final DataFormatException e) {
                    context.fireExceptionCaught(e);
                }
            });
        }
        context.read();
    }

    /** A few bytes can inflate to a thousand times as many, so the session gets the chance to pause after each piece. */
    private void passReceived(final ChannelHandlerContext context) throws DataFormatException {
        isReading = true;
        try {
            while (context.channel().isOpen() && context.channel().config().isAutoRead() && (plainLeft > 0 || readHeader())) {
                final ByteBuf piece = isDeflated ? inflatePiece(context) : copyPiece(context);
                if (piece == null) {
                    break;
                }
                packetNumbers.renumberReceived(piece);
                context.fireChannelRead(piece);
                context.fireChannelReadComplete();
            }
        } finally {
            isReading = false;
            if (!received.isReadable()) {
                releaseReceived();
            }
        }
    }

    /** Begins the next frame that is not empty. False: its header has not arrived. */
    private boolean readHeader() {
        while (plainLeft == 0 && received.readableBytes() >= HEADER_LENGTH) {
            bodyLeft = received.readUnsignedMediumLE();
            nextFrameNumber = received.readUnsignedByte() + 1;
            final int inflatedLength = received.readUnsignedMediumLE();
            isDeflated = inflatedLength > 0;
            plainLeft = isDeflated ? inflatedLength : bodyLeft;
            inflater.reset();
        }
        return plainLeft > 0;
    }

    private @Nullable ByteBuf copyPiece(final ChannelHandlerContext context) {
        final int length = Math.min(plainLeft, received.readableBytes());
        plainLeft -= length;
        return length == 0 ? null : context.alloc().ioBuffer(length).writeBytes(received, length);
    }

    /** The last byte of a frame is held back until zlib has compared the checksum, so no damaged command is completed. */
    private @Nullable ByteBuf inflatePiece(final ChannelHandlerContext context) throws DataFormatException {
        final boolean isLast = plainLeft <= PIECE_MAX && bodyLeft <= received.readableBytes();
        if (!isLast && plainLeft == 1) {
            if (bodyLeft > PIECE_MAX) {
                throw new DataFormatException("a compressed frame is longer than its content");
            }
            return null;
        }
        final int length = isLast ? plainLeft : Math.min(plainLeft - 1, PIECE_MAX);
        final ByteBuf piece = context.alloc().ioBuffer(length + 1);
        try {
            final ByteBuffer input = received.nioBuffer(received.readerIndex(), Math.min(bodyLeft, received.readableBytes()));
            final int offered = input.remaining();
            inflater.setInput(input);
            // One more byte of room lets zlib reach the end of the stream, and reveals a frame that is longer than its header says.
            piece.writerIndex(inflater.inflate(piece.nioBuffer(0, isLast ? length + 1 : length)));
            received.skipBytes(offered - input.remaining());
            bodyLeft -= offered - input.remaining();
            plainLeft -= piece.readableBytes();
            final boolean isStuck = !piece.isReadable() && (bodyLeft == 0 || inflater.needsDictionary());
            if (isLast ? plainLeft != 0 || bodyLeft != 0 || !inflater.finished() : inflater.finished() || isStuck) {
                throw new DataFormatException("a compressed frame does not have the length that its header states");
            }
            return piece.isReadable() ? piece.retain() : null;
        } finally {
            piece.release();
        }
    }

    private void releaseReceived() {
        received.release();
        received = Unpooled.EMPTY_BUFFER;
    }

    // ---- to the client

    @Override
    public void write(final ChannelHandlerContext context, final Object message, final ChannelPromise promise) {
        final ByteBuf bytes = (ByteBuf) message;
        try {
            packetNumbers.noteSent(bytes);
            while (bytes.isReadable()) {
                final ByteBuf body = unsent == null ? context.alloc().ioBuffer() : unsent;
                unsent = body.writeBytes(bytes, Math.min(bytes.readableBytes(), PIECE_MAX - body.readableBytes()));
                if (body.readableBytes() == PIECE_MAX) {
                    writeFrame(context);
                }
            }
        } finally {
            bytes.release();
        }
        if (!promise.isVoid()) {
            // The writer may close the connection when the promise is kept, so its bytes must leave first.
            writeFrame(context);
            context.write(Unpooled.EMPTY_BUFFER, promise);
        }
    }

    @Override
    public void flush(final ChannelHandlerContext context) {
        writeFrame(context);
        context.flush();
    }

    private void writeFrame(final ChannelHandlerContext context) {
        final ByteBuf body = unsent;
        if (body == null) {
            return;
        }
        unsent = null;
        final int length = body.readableBytes();
        final ByteBuf frame = context.alloc().ioBuffer(HEADER_LENGTH + length).writeZero(HEADER_LENGTH);
        if (length >= COMPRESSED_MIN && deflate(body, frame)) {
            frame.setMediumLE(Packets.HEADER_LENGTH, length);
        } else {
            frame.writeBytes(body);
        }
        body.release();
        frame.setMediumLE(0, frame.readableBytes() - HEADER_LENGTH).setByte(Packets.SEQUENCE_OFFSET, nextFrameNumber++);
        context.write(frame, context.voidPromise());
    }

    /** Appends the deflated body to the frame. False: the body would not get shorter, and the frame is unchanged. */
    private static boolean deflate(final ByteBuf body, final ByteBuf frame) {
        final Deflater deflater = DEFLATER.get();
        deflater.setInput(body.nioBuffer());
        deflater.finish();
        final int length = deflater.deflate(frame.nioBuffer(HEADER_LENGTH, body.readableBytes() - 1));
        final boolean fits = deflater.finished();
        deflater.reset();
        if (fits) {
            frame.writerIndex(HEADER_LENGTH + length);
        }
        return fits;
    }

    @Override
    public void handlerRemoved(final ChannelHandlerContext context) {
        inflater.end();
        releaseReceived();
        if (unsent != null) {
            unsent.release();
            unsent = null;
        }
    }
}
