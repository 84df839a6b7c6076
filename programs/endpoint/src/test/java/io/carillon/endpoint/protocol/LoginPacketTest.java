// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Greetings and logins, as clients of different kinds write them. */
class LoginPacketTest {
    private static byte[] bytes(final String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void everyKindOfLoginIsReadAndWritten() {
        final int[] kinds = {Capability.SECURE_CONNECTION, Capability.SECURE_CONNECTION | Capability.PLUGIN_AUTH,
            Capability.PLUGIN_AUTH_LENENC | Capability.PLUGIN_AUTH, 0};
        for (final int kind : kinds) {
            for (final String database : new String[] {"", "shop"}) {
                final int capabilities = Capability.PROTOCOL_41 | kind | (database.isEmpty() ? 0 : Capability.CONNECT_WITH_DB);
                final String plugin = (kind & Capability.PLUGIN_AUTH) != 0 ? "mysql_native_password" : "";
                final LoginPacket login = new LoginPacket(capabilities, 1 << 24, 45, 5, bytes("jürgen"), bytes("proof"),
                    bytes(database), plugin, plugin.isEmpty() ? new byte[0] : bytes("attributes"));
                final ByteBuf packet = login.encode(UnpooledByteBufAllocator.DEFAULT, 1);
                assertEquals(packet.readableBytes() - Packets.HEADER_LENGTH, Packets.payloadLength(packet, 0));
                final LoginPacket read = LoginPacket.read(packet.skipBytes(Packets.HEADER_LENGTH));
                assertEquals("jürgen", read.userName());
                assertEquals(capabilities, read.capabilities());
                assertEquals(5, read.extendedCapabilities());
                assertEquals(plugin, read.plugin());
                assertArrayEquals(login.proof(), read.proof());
                assertArrayEquals(login.database(), read.database());
                assertArrayEquals(login.attributes(), read.attributes());
            }
        }
    }

    /** A server of 10.11 fails batches of a session that an 11.8 server had granted results for each row (extended bit 5). */
    @Test
    void aLoginKeepsOnlyCapabilitiesThatEveryServerHas() {
        final LoginPacket greedy = new LoginPacket(-1, 1 << 24, 45, -1, bytes("app"), bytes(""), bytes(""), "", bytes(""))
            .forServer(Capability.OFFERED & ~Capability.QUERY_ATTRIBUTES);
        assertEquals(0x01FFFFDF, greedy.capabilities());
        assertEquals(0x0D, greedy.extendedCapabilities());
    }

    @Test
    void aGreetingOffersWhatTheEndpointCanKeep() {
        final ByteBuf packet = Unpooled.buffer();
        final int start = Packets.begin(packet, 0);
        packet.writeByte(Greeting.PROTOCOL).writeBytes(bytes("5.5.5-10.11.19-MariaDB")).writeByte(0).writeIntLE(77)
            .writeBytes(bytes("12345678")).writeByte(0).writeShortLE(0xF7FE).writeByte(45).writeShortLE(2).writeShortLE(0x81FF)
            .writeByte(21).writeZero(6).writeIntLE(0x1D).writeBytes(bytes("901234567890")).writeByte(0)
            .writeBytes(bytes("mysql_native_password")).writeByte(0);
        Packets.end(packet, start);
        Greeting.offer(packet, 0x12345678, 0x0D);
        final Greeting greeting = Greeting.read(packet.skipBytes(Packets.HEADER_LENGTH));
        assertEquals("5.5.5-10.11.19-MariaDB", greeting.version());
        assertEquals(77, greeting.connection());
        assertEquals("12345678901234567890", new String(greeting.scramble(), StandardCharsets.UTF_8));
        assertEquals(0x12345678, greeting.capabilities());
        assertEquals(0x0D, greeting.extendedCapabilities());
        assertEquals(45, greeting.charset());
    }
}
