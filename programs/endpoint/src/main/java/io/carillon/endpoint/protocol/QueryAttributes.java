// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/**
 * The named values that a client of MySQL sends with a statement. Once a login has asked for them, each COM_QUERY has their list before
 * its text, even if the list is empty. An execution has them behind its parameters ({@link BoundValues}).
 */
public final class QueryAttributes {
    private static final int BEGINNING = Packets.HEADER_LENGTH + 1;
    /** No values, in one set. */
    private static final byte[] NONE = {0, 1};

    private QueryAttributes() {
    }

    /** The empty list. Callers do not change it. */
    public static byte[] none() {
        return NONE;
    }

    /** The list in a COM_QUERY, or in its first piece. Null: the list is malformed or does not end there, so the text cannot be found. */
    public static byte @Nullable [] read(final ByteBuf query) {
        if (query.readableBytes() >= BEGINNING + NONE.length && query.getShort(query.readerIndex() + BEGINNING) == 1) {
            return NONE;
        }
        final ByteBuf in = query.slice();
        try {
            final long count = Packets.readNumber(in.skipBytes(BEGINNING));
            return Packets.readNumber(in) == 1 && BoundValues.skipAttributes(in, count)
                ? ByteBufUtil.getBytes(in, BEGINNING, in.readerIndex() - BEGINNING) : null;
        } catch (final IndexOutOfBoundsException e) {
            return null;
        }
    }

    /** The whole COM_QUERY as it would be without its {@code attributes}. */
    public static byte[] without(final byte[] attributes, final ByteBuf query) {
        final byte[] packet = new byte[query.readableBytes() - attributes.length];
        Unpooled.wrappedBuffer(packet).setMediumLE(0, packet.length - Packets.HEADER_LENGTH)
            .setByte(Packets.HEADER_LENGTH, CommandType.QUERY);
        query.getBytes(query.readerIndex() + BEGINNING + attributes.length, packet, BEGINNING, packet.length - BEGINNING);
        return packet;
    }

    /** A whole COM_QUERY. {@code attributes} are null for a login that has not asked for them. */
    public static ByteBuf query(final byte @Nullable [] attributes, final byte[] text) {
        final ByteBuf out = Unpooled.buffer(BEGINNING + (attributes == null ? 0 : attributes.length) + text.length);
        final int start = Packets.begin(out, 0);
        out.writeByte(CommandType.QUERY);
        if (attributes != null) {
            out.writeBytes(attributes);
        }
        Packets.end(out.writeBytes(text), start);
        return out;
    }
}
