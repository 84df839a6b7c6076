// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damaged packets are read or refused in the way that callers expect, and leave no memory behind. */
final class DecoderFuzzTest {
    private static final int ROUNDS = 5000;

    private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(true);
    private final Random random = new Random(1);

    @AfterEach
    void allIsGivenBack() {
        assertEquals(0, memory.metric().usedDirectMemory() + memory.metric().usedHeapMemory());
    }

    private static byte[] bytes(final String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] payload(final ByteBuf packet) {
        final byte[] payload = ByteBufUtil.getBytes(packet.skipBytes(Packets.HEADER_LENGTH));
        packet.release();
        return payload;
    }

    private void fuzz(final byte[] right, final Consumer<byte[]> reader) {
        reader.accept(right);
        int refused = 0;
        for (int round = 0; round < ROUNDS; round++) {
            final byte[] damaged = Damage.of(right, random);
            try {
                reader.accept(damaged);
            } catch (final IndexOutOfBoundsException | MalformedPacketException e) {
                refused++;
            } catch (final RuntimeException | AssertionError e) {
                throw new AssertionError(HexFormat.of().formatHex(damaged), e);
            }
        }
        assertTrue(refused > 0 && refused < ROUNDS, refused + " were refused");
    }

    /** A server gets the name that the endpoint has judged. */
    @ParameterizedTest
    @ValueSource(ints = {0, Capability.SECURE_CONNECTION, Capability.PLUGIN_AUTH_LENENC})
    void logins(final int kind) {
        final LoginPacket right = new LoginPacket(kind | Capability.PROTOCOL_41 | Capability.CONNECT_WITH_DB | Capability.PLUGIN_AUTH,
            1 << 24, 45, 0, bytes("app"), bytes("proof"), bytes("shop"), "plugin", bytes("\4\1a\1b"));
        fuzz(payload(right.encode(memory, 1)), damaged -> {
            final LoginPacket read = LoginPacket.read(Unpooled.wrappedBuffer(damaged));
            final LoginPacket sent = LoginPacket.read(
                Unpooled.wrappedBuffer(payload(read.forServer(Capability.OFFERED).encode(memory, 1))));
            assertArrayEquals(read.user(), sent.user());
            assertArrayEquals(read.proof(), sent.proof());
            assertEquals(0, sent.capabilities() & Capability.NOT_PASSED_ON);
        });
    }

    @Test
    void greetings() {
        fuzz(bytes("\n11.8.2-MariaDB\0\7\0\0\0abcdefgh\0\376\367-\2\0\377\201\25\0\0\0\0\0\0\35\0\0\0ijklmnopqrst\0plugin\0"), damaged -> {
            final Greeting read = Greeting.read(Unpooled.wrappedBuffer(damaged));
            final ByteBuf packet = Unpooled.buffer().writeIntLE(damaged.length).writeBytes(damaged);
            Greeting.offer(packet, 0x12345678, 5);
            final Greeting offered = Greeting.read(packet.skipBytes(Packets.HEADER_LENGTH));
            assertArrayEquals(read.scramble(), offered.scramble());
            assertEquals(0x12345678, offered.capabilities());
            assertTrue(offered.isAtLeast(11, 6) || !read.version().startsWith("11.8"));
        });
    }

    @Test
    void oks() {
        fuzz(bytes("\0\1\2\2\100\0\0\4Rows\27\0\16\nautocommit\2ON\1\5\4shop"), damaged -> {
            final OkPacket read = new OkPacket();
            read.read(Unpooled.wrappedBuffer(damaged), 0, damaged.length);
            final byte[] encoded = payload(read.encode(memory, 1, new WantedChanges(true)));
            final OkPacket sent = new OkPacket();
            sent.read(Unpooled.wrappedBuffer(encoded), 0, encoded.length);
            assertEquals(read.toString(), sent.toString());
        });
    }

    @Test
    void errors() {
        fuzz(payload(new ErrorPacket(1213, "40001", "Deadlock").encode(memory, 1)), damaged -> {
            final ErrorPacket read = ErrorPacket.read(Unpooled.wrappedBuffer(damaged));
            assertEquals(read.code(), ErrorPacket.read(Unpooled.wrappedBuffer(payload(read.encode(memory, 1)))).code());
        });
    }

    /** Where a stream is cut changes nothing. */
    @Test
    void commands() {
        fuzz(bytes("\5\0\0\0\3DO 1\1\0\0\0F\3\0\0\2abc\0\0\0\3\1\0\0\0U\2\0\0\2pw\1\0\0\0\16"), damaged -> {
            final Heard whole = new Heard();
            final Heard pieces = new Heard();
            try {
                Damage.cut(damaged, random, piece -> pieces.reader.read(Unpooled.wrappedBuffer(piece)));
                whole.reader.read(Unpooled.wrappedBuffer(damaged));
            } finally {
                whole.reader.release();
                pieces.reader.release();
            }
            assertEquals(whole.text.toString(), pieces.text.toString());
        });
    }

    /** Asks for a file behind command F, and for a password behind U. */
    private final class Heard implements CommandReader.Commands {
        final CommandReader reader = new CommandReader(this, memory);
        final StringBuilder text = new StringBuilder();

        @Override
        public void command(final ByteBuf in, final int index, final int length, final boolean isFirst, final boolean isLast) {
            text.append(isFirst ? "command " : "");
            answer(in, index, length, isLast);
            final int type = isFirst && isLast && length > Packets.HEADER_LENGTH ? in.getByte(index + Packets.HEADER_LENGTH) : 0;
            if (type == 'F') {
                reader.awaitFile(1);
            } else if (type == 'U') {
                reader.awaitAnswer(1);
            }
        }

        @Override
        public void answer(final ByteBuf in, final int index, final int length, final boolean isLast) {
            text.append(ByteBufUtil.hexDump(in, index, length)).append(isLast ? "\n" : "");
        }
    }
}
