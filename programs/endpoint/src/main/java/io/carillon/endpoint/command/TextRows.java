// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import io.carillon.endpoint.protocol.Packets;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A small result of a query of the endpoint's own: texts, as the text protocol has them. */
final class TextRows {
    private static final int LENGTH_MAX = 4 << 20;
    private static final int NULL = 0xFB;

    private final ByteBuf bytes = Unpooled.buffer(512, LENGTH_MAX);
    private boolean isTooLong;

    /** Takes a part of the result's body, definitions included. */
    void add(final ByteBuf in, final int index, final int length) {
        isTooLong |= length > bytes.maxWritableBytes();
        if (!isTooLong) {
            bytes.writeBytes(in, index, length);
        }
    }

    /** The body as the server sent it; null where it was too long. */
    byte @Nullable [] body() {
        return isTooLong ? null : ByteBufUtil.getBytes(bytes);
    }

    /** The rows; null: they were too long. {@code hasEof}: a packet separates them from the definitions. */
    @Nullable List<List<@Nullable String>> rows(final boolean hasEof) {
        if (isTooLong) {
            return null;
        }
        final ByteBuf in = bytes.duplicate();
        final int columns = (int) Packets.readNumber(packet(in));
        for (int skipped = 0; skipped < columns + (hasEof ? 1 : 0); skipped++) {
            packet(in);
        }
        final List<List<@Nullable String>> rows = new ArrayList<>();
        while (in.isReadable()) {
            final ByteBuf row = packet(in);
            final List<@Nullable String> values = new ArrayList<>(columns);
            for (int column = 0; column < columns; column++) {
                if (row.getUnsignedByte(row.readerIndex()) == NULL) {
                    row.skipBytes(1);
                    values.add(null);
                } else {
                    values.add(new String(Packets.readBytes(row), StandardCharsets.UTF_8));
                }
            }
            rows.add(values);
        }
        return rows;
    }

    /** The types of the columns; null: the result was too long. */
    @Nullable List<ColumnType> types() {
        final ByteBuf in = bytes.duplicate();
        return isTooLong ? null : Stream.generate(() -> ColumnType.of(packet(in))).limit(Packets.readNumber(packet(in))).toList();
    }

    private static ByteBuf packet(final ByteBuf in) {
        final int length = in.readMediumLE() & Packets.PAYLOAD_MAX;
        in.skipBytes(1);
        return in.readSlice(length);
    }
}
