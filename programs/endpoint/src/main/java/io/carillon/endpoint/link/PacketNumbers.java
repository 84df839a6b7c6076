// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.endpoint.protocol.Packets;
import io.netty.buffer.ByteBuf;

/**
 * Gives a compressing client's packets the sequence numbers that they would have without compression. A server checks only the numbers of
 * the frames, and drivers differ in how they number the packets within. The endpoint's server gets no frames, and checks the packets.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class PacketNumbers {
    /** Finds the headers in a stream of packets that arrives in arbitrary pieces. */
    private static final class Headers {
        int payloadLength;
        private int headerBytes;
        private int payloadLeft;

        /** The index of the next sequence number at or after {@code from}; -1: the piece has no further one. */
        int nextNumber(final ByteBuf piece, final int from) {
            int index = from + Math.min(payloadLeft, piece.writerIndex() - from);
            payloadLeft -= index - from;
            for (; index < piece.writerIndex(); index++) {
                if (headerBytes == Packets.SEQUENCE_OFFSET) {
                    headerBytes = 0;
                    payloadLeft = payloadLength;
                    return index;
                }
                payloadLength = (headerBytes == 0 ? 0 : payloadLength) | piece.getUnsignedByte(index) << Byte.SIZE * headerBytes;
                headerBytes++;
            }
            return -1;
        }
    }

    private final Headers received = new Headers();
    private final Headers sent = new Headers();
    private int lastSent;
    private int lastReceived;
    /** The client's last packet had the greatest length, so the next packet continues it. */
    private boolean isContinued;
    /** The client sends a password or a file, and has neither ended the file nor been answered. */
    private boolean isAnswering;

    /** Takes note of bytes on their way to the client. */
    void noteSent(final ByteBuf piece) {
        for (int index = sent.nextNumber(piece, piece.readerIndex()); index >= 0; index = sent.nextNumber(piece, index + 1)) {
            lastSent = piece.getUnsignedByte(index);
            isAnswering = false;
        }
    }

    /** Corrects the numbers in bytes of the client's. */
    void renumberReceived(final ByteBuf piece) {
        for (int index = received.nextNumber(piece, piece.readerIndex()); index >= 0; index = received.nextNumber(piece, index + 1)) {
            if (isContinued || isAnswering) {
                lastReceived++;
            } else {
                isAnswering = piece.getByte(index) != 0; // every driver begins a command with 0
                lastReceived = isAnswering ? lastSent + 1 : 0;
            }
            piece.setByte(index, lastReceived);
            isAnswering &= isContinued || received.payloadLength > 0;
            isContinued = received.payloadLength == Packets.PAYLOAD_MAX;
        }
    }
}
