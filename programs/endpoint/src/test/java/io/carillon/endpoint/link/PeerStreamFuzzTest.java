// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.endpoint.protocol.Damage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A damaged stream of another endpoint is followed or given up with a reason, wherever it is cut. */
final class PeerStreamFuzzTest {
    private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(true);

    private static final class Heard extends PeerStream {
        final StringBuilder text = new StringBuilder();

        Heard() {
            super(Limits.DEFAULT, null);
        }

        @Override
        void onGreeted() {
            text.append("greeted");
        }

        @Override
        void onSeqno(final long seqno) {
            text.append(" seqno ").append(seqno).append(' ');
        }

        @Override
        void onData(final ByteBuf bytes) {
            text.append(ByteBufUtil.hexDump(bytes));
            bytes.release();
        }

        @Override
        void onNotice(final long kind, final String its) {
            text.append(" notice ").append(kind).append(' ').append(its);
        }

        @Override
        void onFailure(final String reason) {
            text.append(" failed: ").append(reason);
        }
    }

    private String heard(final List<byte[]> pieces) {
        final Heard heard = new Heard();
        final EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        channel.config().setAllocator(memory);
        channel.pipeline().addLast(heard).fireChannelActive();
        for (final byte[] piece : pieces) {
            if (channel.isOpen()) {
                channel.writeInbound(memory.buffer().writeBytes(piece));
            }
        }
        assertEquals(!channel.isOpen(), heard.text.toString().contains(" failed: it "), heard.text::toString);
        channel.finishAndReleaseAll();
        return heard.text.toString();
    }

    @Test
    void damagedStreams() {
        final byte[] right = ByteBufUtil.getBytes(Unpooled.buffer().writeBytes("CARILLON".getBytes(StandardCharsets.US_ASCII)).writeIntLE(3)
            .writeIntLE(1).writeIntLE(1).writeLongLE(PeerStream.WANTS).writeByte('S').writeIntLE(2).writeLongLE(7).writeShort(0x0102)
            .writeIntLE(1).writeLongLE(PeerStream.AT_ONCE).writeByte(3));
        assertEquals("greeted notice -6 S seqno 7 0102 seqno -1 03", heard(List.of(right)));
        final Random random = new Random(1);
        for (int round = 0; round < 3000; round++) {
            final byte[] damaged = Damage.of(right, random);
            final List<byte[]> pieces = new ArrayList<>();
            Damage.cut(damaged, random, pieces::add);
            assertEquals(heard(List.of(damaged)), heard(pieces), HexFormat.of().formatHex(damaged));
        }
        assertEquals(0, memory.metric().usedDirectMemory() + memory.metric().usedHeapMemory());
    }
}
