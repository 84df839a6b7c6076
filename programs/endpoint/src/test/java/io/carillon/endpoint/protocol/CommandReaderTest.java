// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client's stream, cut anywhere. */
class CommandReaderTest {
    private static final class Notes implements CommandReader.Commands {
        private final List<String> events = new ArrayList<>();
        private final ByteBuf server = Unpooled.buffer();
        private CommandReader reader;

        @Override
        public void command(final ByteBuf in, final int index, final int length, final boolean isFirst, final boolean isLast) {
            server.writeBytes(in, index, length);
            if (isFirst) {
                events.add("command " + in.getUnsignedByte(index + Packets.HEADER_LENGTH));
                if (in.getUnsignedByte(index + Packets.HEADER_LENGTH) == 'F') {
                    reader.awaitFile(1);
                }
            }
            if (isLast) {
                events.add("complete");
            }
        }

        @Override
        public void answer(final ByteBuf in, final int index, final int length, final boolean isLast) {
            server.writeBytes(in, index, length);
            if (isLast) {
                events.add("answered");
            }
        }
    }

    private static ByteBuf packet(final int sequence, final int first, final int length) {
        final ByteBuf out = Unpooled.buffer();
        out.writeMediumLE(length).writeByte(sequence);
        if (length > 0) {
            out.writeByte(first).writeZero(length - 1);
        }
        return out;
    }

    private static Notes read(final ByteBuf stream, final int cut) {
        final Notes notes = new Notes();
        notes.reader = new CommandReader(notes, UnpooledByteBufAllocator.DEFAULT);
        notes.reader.read(Unpooled.copiedBuffer(stream.slice(0, cut)));
        notes.reader.read(Unpooled.copiedBuffer(stream.slice(cut, stream.readableBytes() - cut)));
        return notes;
    }

    @Test
    void commandsAndAFile() {
        final ByteBuf stream = Unpooled.wrappedBuffer(packet(0, 3, 10), packet(0, 'F', 4), packet(2, 9, 30), packet(3, 9, 0),
            packet(0, 14, 1));
        for (int cut = 0; cut <= stream.readableBytes(); cut++) {
            final Notes notes = read(stream, cut);
            assertEquals(List.of("command 3", "complete", "command 70", "complete", "answered", "command 14", "complete"), notes.events,
                "cut at " + cut);
            assertEquals(ByteBufUtil.hexDump(stream), ByteBufUtil.hexDump(notes.server));
        }
    }

    @Test
    void whatIsLongComesInPieces() {
        final ByteBuf stream = Unpooled.wrappedBuffer(packet(0, 3, Packets.PAYLOAD_MAX), packet(1, 0, 5), packet(0, 14, 1));
        for (final int cut : new int[] {3, 5, 100_000, Packets.PAYLOAD_MAX + 4, Packets.PAYLOAD_MAX + 6, Packets.PAYLOAD_MAX + 10}) {
            final Notes notes = read(stream, cut);
            assertEquals(List.of("command 3", "complete", "command 14", "complete"), notes.events, "cut at " + cut);
            assertEquals(stream.readableBytes(), notes.server.readableBytes());
        }
    }
}
