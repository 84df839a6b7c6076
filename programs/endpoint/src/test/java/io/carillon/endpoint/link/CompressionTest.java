// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.DataFormatException;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The frames of a client that compresses, and the packets that its session gets and sends. */
final class CompressionTest {
    private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(true);
    private final ByteArrayOutputStream session = new ByteArrayOutputStream();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private boolean sessionPauses;

    @BeforeEach
    void connect() {
        channel.config().setAllocator(memory);
        channel.pipeline().addLast(new Compression(), new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(final ChannelHandlerContext context, final Object message) {
                session.writeBytes(ByteBufUtil.getBytes((ByteBuf) message));
                ((ByteBuf) message).release();
                context.channel().config().setAutoRead(!sessionPauses);
            }
        });
    }

    @AfterEach
    void allMemoryIsGivenBack() {
        channel.finishAndReleaseAll();
        assertEquals(0, memory.metric().usedDirectMemory() + memory.metric().usedHeapMemory());
    }

    /** Half of its payload can be compressed. */
    private static byte[] packet(final int number, final int length) {
        final byte[] noise = new byte[Math.min(length / 2, 100_000)];
        new Random(length).nextBytes(noise);
        return ByteBufUtil.getBytes(Unpooled.buffer().writeMediumLE(length).writeByte(number).writeBytes(noise)
            .writeZero(length - noise.length));
    }

    private static byte[] frame(final int number, final byte[] body, final int inflatedLength) {
        return ByteBufUtil.getBytes(Unpooled.buffer().writeMediumLE(body.length).writeByte(number).writeMediumLE(inflatedLength)
            .writeBytes(body));
    }

    private static byte[] deflated(final byte[] plain) throws IOException {
        final ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (DeflaterOutputStream out = new DeflaterOutputStream(body)) {
            out.write(plain);
        }
        return body.toByteArray();
    }

    private static byte[] joined(final byte[]... parts) {
        return ByteBufUtil.getBytes(Unpooled.wrappedBuffer(parts));
    }

    private void receive(final byte[] bytes) {
        channel.writeInbound(Unpooled.wrappedBuffer(bytes));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1000, 1 << 20})
    void framesAreReadInAnyPieces(final int size) throws IOException {
        final byte[] small = packet(0, 5);
        final byte[] large = packet(0, 150_000);
        final byte[] frames = joined(frame(0, small, 0), frame(1, new byte[0], 0), frame(0, deflated(large), large.length),
            frame(0, deflated(small), small.length));
        for (int from = 0; from < frames.length; from += size) {
            receive(Arrays.copyOfRange(frames, from, Math.min(from + size, frames.length)));
        }
        assertArrayEquals(joined(small, large, small), session.toByteArray());
    }

    @Test
    void theFramesOfAnAnswerContinueTheNumbersOfTheCommand() throws IOException {
        final byte[] command = packet(0, 20);
        receive(joined(frame(0, Arrays.copyOf(command, 2), 0), frame(1, Arrays.copyOfRange(command, 2, command.length), 0)));
        final byte[] answer = joined(packet(1, 1), packet(2, 400_000));
        channel.writeOutbound(Unpooled.wrappedBuffer(answer));
        final ByteArrayOutputStream client = new ByteArrayOutputStream();
        int number = 2;
        int length = 0;
        for (ByteBuf frame = channel.readOutbound(); frame != null; frame = channel.readOutbound()) {
            if (frame.isReadable()) {
                length += frame.readableBytes();
                assertEquals(frame.readableBytes() - 7, frame.readUnsignedMediumLE());
                assertEquals(number++, frame.readUnsignedByte());
                final boolean isDeflated = frame.readUnsignedMediumLE() > 0;
                final ByteArrayInputStream body = new ByteArrayInputStream(ByteBufUtil.getBytes(frame));
                (isDeflated ? new InflaterInputStream(body) : body).transferTo(client);
            }
            frame.release();
        }
        assertArrayEquals(answer, client.toByteArray());
        assertTrue(length < answer.length / 3, length + " bytes");
    }

    /** The driver numbers the file by frames, and the server expects it to follow the packets of the results before it. */
    @Test
    void aFileIsNumberedAsWithoutCompression() {
        receive(frame(0, packet(0, 30), 0));
        channel.writeOutbound(Unpooled.wrappedBuffer(joined(packet(1, 7), packet(2, 7), packet(3, 9))));
        session.reset();
        final ByteArrayOutputStream expected = new ByteArrayOutputStream();
        for (int i = 0; i <= 300; i++) {
            receive(frame(2 + i, packet(2 + i, i == 300 ? 0 : 10), 0));
            expected.writeBytes(packet(4 + i, i == 300 ? 0 : 10));
        }
        receive(frame(0, packet(0, 1), 0));
        assertArrayEquals(joined(expected.toByteArray(), packet(0, 1)), session.toByteArray());
    }

    @Test
    void aSessionThatPausesIsNotFlooded() throws IOException {
        final byte[] huge = packet(0, 8 << 20);
        sessionPauses = true;
        receive(frame(0, deflated(huge), huge.length));
        assertEquals(64 << 10, session.size());
        sessionPauses = false;
        channel.config().setAutoRead(true);
        channel.runPendingTasks();
        assertArrayEquals(huge, session.toByteArray());
    }

    @ParameterizedTest
    @ValueSource(strings = {"checksum", "longer", "shorter", "cut", "trailing"})
    void aDamagedFrameCompletesNoCommand(final String damage) throws IOException {
        final byte[] command = packet(0, 300);
        final byte[] body = deflated(command);
        body[body.length - 1] ^= (byte) (damage.equals("checksum") ? 1 : 0);
        final byte[] damaged = switch (damage) {
            case "longer" -> frame(0, body, command.length - 1);
            case "shorter" -> frame(0, body, command.length + 1);
            case "cut" -> frame(0, Arrays.copyOf(body, body.length - 2), command.length);
            case "trailing" -> frame(0, Arrays.copyOf(body, body.length + 2), command.length);
            default -> frame(0, body, command.length);
        };
        assertThrows(DataFormatException.class, () -> receive(damaged));
        assertEquals(0, session.size());
    }
}
