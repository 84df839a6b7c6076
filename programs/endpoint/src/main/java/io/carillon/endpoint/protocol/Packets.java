// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** The layout that all packets share: length (24 bits), sequence number, payload; and numbers and texts within. */
public final class Packets {
    public static final int HEADER_LENGTH = 4;
    /** A payload of this length goes on in the next packet. */
    public static final int PAYLOAD_MAX = 0xFFFFFF;
    public static final int SEQUENCE_OFFSET = 3;

    private Packets() {
    }

    /** Length of the payload whose header is at {@code index}. */
    public static int payloadLength(final ByteBuf in, final int index) {
        return in.getUnsignedMediumLE(index);
    }

    /** Begins a packet; its start, for {@link #end}. */
    public static int begin(final ByteBuf out, final int sequence) {
        final int start = out.writerIndex();
        out.writeMediumLE(0).writeByte(sequence);
        return start;
    }

    /** The payload is complete. */
    public static void end(final ByteBuf out, final int start) {
        out.setMediumLE(start, out.writerIndex() - start - HEADER_LENGTH);
    }

    /** A whole packet. */
    public static ByteBuf of(final ByteBufAllocator allocator, final int sequence, final byte[] payload) {
        return allocator.buffer(HEADER_LENGTH + payload.length).writeMediumLE(payload.length).writeByte(sequence).writeBytes(payload);
    }

    /** A whole command that has nothing but a short text. */
    public static byte[] command(final int type, final String text) {
        return command(type, text.getBytes(StandardCharsets.UTF_8));
    }

    /** The same with a text in any character set. */
    public static byte[] command(final int type, final byte[] bytes) {
        return ByteBuffer.allocate(HEADER_LENGTH + 1 + bytes.length).order(ByteOrder.LITTLE_ENDIAN).putInt(1 + bytes.length)
            .put((byte) type).put(bytes).array();
    }

    /** Reads a number of one to nine bytes. A NULL, and what is none, is -1. */
    public static long readNumber(final ByteBuf in) {
        final int first = in.readUnsignedByte();
        return switch (first) {
            case 0xFC -> in.readUnsignedShortLE();
            case 0xFD -> in.readUnsignedMediumLE();
            case 0xFE -> in.readLongLE();
            case 0xFB, 0xFF -> -1;
            default -> first;
        };
    }

    /** Writes such a number. */
    public static void writeNumber(final ByteBuf out, final long value) {
        if (value >= 0 && value < 0xFB) {
            out.writeByte((int) value);
        } else if (value >= 0 && value <= 0xFFFF) {
            out.writeByte(0xFC).writeShortLE((int) value);
        } else if (value >= 0 && value <= 0xFFFFFF) {
            out.writeByte(0xFD).writeMediumLE((int) value);
        } else {
            out.writeByte(0xFE).writeLongLE(value);
        }
    }

    /** Reads a text behind its length. */
    public static String readText(final ByteBuf in) {
        return in.readCharSequence(length(in), StandardCharsets.UTF_8).toString();
    }

    /** Reads bytes behind their length. */
    public static byte[] readBytes(final ByteBuf in) {
        final byte[] bytes = new byte[length(in)];
        in.readBytes(bytes);
        return bytes;
    }

    /** Reads the length of what follows, which must be there. */
    static int length(final ByteBuf in) {
        final long length = readNumber(in);
        if (length < 0 || length > in.readableBytes()) {
            throw new IndexOutOfBoundsException("a text of " + length + " bytes in " + in.readableBytes());
        }
        return (int) length;
    }

    public static void writeBytes(final ByteBuf out, final byte[] bytes) {
        writeNumber(out, bytes.length);
        out.writeBytes(bytes);
    }

    public static void writeText(final ByteBuf out, final String text) {
        writeBytes(out, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads a text that ends with a zero byte, or with the packet. */
    public static byte[] readToZero(final ByteBuf in) {
        final int length = in.bytesBefore((byte) 0);
        final byte[] bytes = new byte[length < 0 ? in.readableBytes() : length];
        in.readBytes(bytes);
        if (length >= 0) {
            in.skipBytes(1);
        }
        return bytes;
    }
}
