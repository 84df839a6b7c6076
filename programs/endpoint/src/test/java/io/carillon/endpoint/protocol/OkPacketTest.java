// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a server reports of its session, and what each client is told of it. */
class OkPacketTest {
    private static final int CHANGED = ServerStatus.AUTOCOMMIT | ServerStatus.SESSION_STATE_CHANGED;

    private static ByteBuf ok(final String info, final ByteBuf changes) {
        final ByteBuf out = Unpooled.buffer();
        out.writeByte(0);
        Packets.writeNumber(out, 300);
        Packets.writeNumber(out, 70_000);
        out.writeShortLE(changes.isReadable() ? CHANGED : ServerStatus.AUTOCOMMIT).writeShortLE(1);
        if (!info.isEmpty() || changes.isReadable()) {
            Packets.writeText(out, info);
        }
        if (changes.isReadable()) {
            Packets.writeNumber(out, changes.readableBytes());
            out.writeBytes(changes);
        }
        return out;
    }

    private static void variable(final ByteBuf out, final String name, final String value) {
        final ByteBuf entry = Unpooled.buffer();
        Packets.writeText(entry, name);
        Packets.writeText(entry, value);
        out.writeByte(0);
        Packets.writeNumber(out, entry.readableBytes());
        out.writeBytes(entry);
    }

    private static ByteBuf changes() {
        final ByteBuf out = Unpooled.buffer();
        variable(out, "autocommit", "OFF");
        variable(out, "sql_mode", "ANSI");
        out.writeByte(1).writeByte(5).writeByte(4).writeBytes("shop".getBytes(StandardCharsets.UTF_8));
        out.writeByte(2).writeByte(2).writeByte(1).writeByte('1');
        out.writeByte(5).writeByte(9).writeByte(8).writeBytes("T___W___".getBytes(StandardCharsets.UTF_8));
        return out;
    }

    private static OkPacket read(final ByteBuf payload) {
        final OkPacket ok = new OkPacket();
        ok.read(payload, payload.readerIndex(), payload.readableBytes());
        return ok;
    }

    private static List<String> told(final OkPacket ok) {
        final List<String> told = new ArrayList<>();
        ok.tell(new SessionChanges() {
            @Override
            public void variable(final String name, final String value) {
                told.add(name + "=" + value);
            }

            @Override
            public void schema(final String name) {
                told.add("schema " + name);
            }

            @Override
            public void unnamed() {
                told.add("unnamed");
            }

            @Override
            public void transaction(final String letters) {
                told.add(letters);
            }

            @Override
            public void characteristics(final String statements) {
                told.add(statements);
            }
        });
        return told;
    }

    private static OkPacket encoded(final OkPacket ok, final WantedChanges wanted) {
        final ByteBuf packet = ok.encode(UnpooledByteBufAllocator.DEFAULT, 9, wanted);
        assertEquals(9, packet.getUnsignedByte(Packets.SEQUENCE_OFFSET));
        assertEquals(packet.readableBytes() - Packets.HEADER_LENGTH, Packets.payloadLength(packet, 0));
        packet.skipBytes(Packets.HEADER_LENGTH);
        return read(packet.slice());
    }

    @Test
    void readsTheReportsOfASchemaWithWideCharacters() {
        final byte[] payload = {0, 0, 0, 2, 0x40, 0, 0, 0, 0, 12, 1, 3, 2, 'd', '1', 4, 5, 4, 0, 'X', 0, 'A'};
        final OkPacket ok = new OkPacket();
        ok.read(Unpooled.wrappedBuffer(payload), 0, payload.length);
        assertEquals(List.of("schema d1", "XA"), told(ok));
    }

    @Test
    void everyChangeIsTold() {
        final OkPacket ok = read(ok("", changes()));
        assertEquals(300, ok.affectedRows());
        assertEquals(70_000, ok.insertId());
        assertEquals(List.of("autocommit=OFF", "sql_mode=ANSI", "schema shop", "unnamed", "T___W___"), told(ok));
        assertFalse(ok.isPlain());
    }

    @Test
    void aClientGetsWhatItAskedFor() {
        final WantedChanges wanted = new WantedChanges(true);
        assertEquals(List.of("autocommit=OFF", "schema shop"), told(encoded(read(ok("Rows", changes())), wanted)));
        assertTrue(wanted.set(WantedChanges.VARIABLES, "SQL_MODE, time_zone"));
        assertTrue(wanted.set(WantedChanges.SCHEMA, "OFF"));
        assertTrue(wanted.set(WantedChanges.TRANSACTION, "STATE"));
        assertEquals(List.of("sql_mode=ANSI", "T___W___"), told(encoded(read(ok("", changes())), wanted)));
        assertTrue(wanted.set(WantedChanges.VARIABLES, "*"));
        assertEquals(List.of("autocommit=OFF", "sql_mode=ANSI", "T___W___"), told(encoded(read(ok("", changes())), wanted)));
        assertFalse(wanted.set("sql_mode", "ANSI"));
    }

    @Test
    void aClientThatTracksNothingGetsThePlainForm() {
        final OkPacket ok = read(ok("Rows matched: 1", changes()));
        final ByteBuf packet = ok.encode(UnpooledByteBufAllocator.DEFAULT, 1, new WantedChanges(false));
        final ByteBuf payload = packet.skipBytes(Packets.HEADER_LENGTH + 1);
        assertEquals(300, Packets.readNumber(payload));
        assertEquals(70_000, Packets.readNumber(payload));
        assertEquals(ServerStatus.AUTOCOMMIT, payload.readUnsignedShortLE());
        assertEquals(1, payload.readUnsignedShortLE());
        assertEquals("Rows matched: 1", Packets.readText(payload));
        assertFalse(payload.isReadable());
        assertTrue(read(ok("", Unpooled.EMPTY_BUFFER)).isPlain());
        assertTrue(read(ok("Rows", Unpooled.EMPTY_BUFFER)).isPlain());
    }
}
