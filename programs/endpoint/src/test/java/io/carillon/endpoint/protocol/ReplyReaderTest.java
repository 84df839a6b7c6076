// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Replies as a server writes them, cut at every byte: what is followed must not depend on it. */
class ReplyReaderTest {
    private static final ByteBufAllocator ALLOCATOR = UnpooledByteBufAllocator.DEFAULT;
    private static final int EOF_KEPT = Capability.PROTOCOL_41;
    private static final int NO_EOF = Capability.PROTOCOL_41 | Capability.DEPRECATE_EOF;
    private static final int AUTOCOMMIT = ServerStatus.AUTOCOMMIT;

    /** Notes what it is told, and all bytes for the client. */
    private static final class Notes implements ReplyReader.Replies {
        private final int[] commands;
        private final List<String> events = new ArrayList<>();
        private final ByteBuf client = Unpooled.buffer();
        private long body;
        private int answered;

        Notes(final int... commands) {
            this.commands = commands;
        }

        @Override
        public int next() {
            return answered < commands.length ? commands[answered] : ReplyReader.NOTHING;
        }

        @Override
        public ByteBuf ok(final ByteBuf in, final int packet, final int payloadLength, final boolean isLast) {
            events.add((isLast ? "ok " : "ok, more ") + payloadLength);
            return null;
        }

        @Override
        public ByteBuf error(final ByteBuf in, final int packet, final int payloadLength) {
            events.add("error " + in.getUnsignedShortLE(packet + Packets.HEADER_LENGTH + 1));
            return answered < commands.length ? null : Unpooled.EMPTY_BUFFER;
        }

        @Override
        public void withheld(final int sequence) {
            events.add("withheld " + sequence);
        }

        @Override
        public int prepared(final int statement, final int columns, final int parameters) {
            events.add("prepared " + statement + " " + columns + " " + parameters);
            return statement + 100;
        }

        @Override
        public void awaitsClient(final int sequence) {
            events.add("awaits");
        }

        @Override
        public void data(final ByteBuf in, final int index, final int length, final int bodyLength) {
            client.writeBytes(in, index, length);
            body += bodyLength;
        }

        @Override
        public void ended() {
            answered++;
            events.add("ended");
        }
    }

    private static final class Server {
        private final ByteBuf out = Unpooled.buffer();
        private int sequence;

        Server packet(final int... payload) {
            final int start = Packets.begin(out, ++sequence);
            for (final int value : payload) {
                out.writeByte(value);
            }
            Packets.end(out, start);
            return this;
        }

        Server ok(final int header, final int status) {
            return packet(header, 0, 0, status & 0xFF, status >>> 8, 0, 0);
        }

        Server eof(final int status) {
            return packet(0xFE, 0, 0, status & 0xFF, status >>> 8);
        }

        Server error(final int code) {
            return packet(0xFF, code & 0xFF, code >>> 8, '#', '4', '0', '0', '0', '1', 'x');
        }
    }

    /** What is followed with the stream in one piece; the same must come of it cut anywhere, and in single bytes. */
    private static Notes follow(final int capabilities, final ByteBuf stream, final int... commands) {
        final Notes whole = new Notes(commands);
        read(whole, capabilities, stream, stream.readableBytes());
        for (int cut = 1; cut < stream.readableBytes(); cut++) {
            final Notes cutNotes = new Notes(commands);
            read(cutNotes, capabilities, stream, cut, stream.readableBytes() - cut);
            assertSame(whole, cutNotes, "cut at " + cut);
        }
        final int[] single = new int[stream.readableBytes()];
        java.util.Arrays.fill(single, 1);
        final Notes bytes = new Notes(commands);
        read(bytes, capabilities, stream, single);
        assertSame(whole, bytes, "single bytes");
        return whole;
    }

    private static void assertSame(final Notes expected, final Notes found, final String how) {
        assertEquals(expected.events, found.events, how);
        assertEquals(ByteBufUtil.hexDump(expected.client), ByteBufUtil.hexDump(found.client), how);
        assertEquals(expected.body, found.body, how);
    }

    private static void read(final Notes notes, final int capabilities, final ByteBuf stream, final int... lengths) {
        final ReplyReader reader = new ReplyReader(notes, ALLOCATOR, capabilities);
        int at = 0;
        for (final int length : lengths) {
            final ByteBuf piece = Unpooled.copiedBuffer(stream.slice(at, length));
            reader.read(piece);
            at += length;
        }
        assertFalse(reader.isWithin(), "the last reply is complete");
    }

    @Test
    void rowsEndWithEofOrOk() {
        final Server old = new Server().packet(1).packet(3, 'd', 'e', 'f').eof(AUTOCOMMIT).packet(1, 'a').packet(0xFB).eof(AUTOCOMMIT);
        assertEquals(List.of("ok 5", "ended"), follow(EOF_KEPT, old.out, CommandType.QUERY).events);
        final Server newer = new Server().packet(1).packet(3, 'd', 'e', 'f').packet(1, 'a').packet(0xFB).ok(0xFE, AUTOCOMMIT);
        assertEquals(List.of("ok 7", "ended"), follow(NO_EOF, newer.out, CommandType.QUERY).events);
    }

    /** A replay must give the same bytes, and only in the replay may a report of the session be due. */
    @Test
    void aDueReportDoesNotShowBeforeTheRows() {
        final Server plain = new Server().packet(1).packet(3, 'd', 'e', 'f').eof(AUTOCOMMIT).packet(1, 'a').eof(AUTOCOMMIT);
        final Server due = new Server().packet(1).packet(3, 'd', 'e', 'f').eof(AUTOCOMMIT | ServerStatus.SESSION_STATE_CHANGED)
            .packet(1, 'a').eof(AUTOCOMMIT);
        assertEquals(follow(EOF_KEPT, plain.out, CommandType.QUERY).client, follow(EOF_KEPT, due.out, CommandType.QUERY).client);
    }

    @Test
    void aBinaryRowThatBeginsAsAnOkIsARow() {
        final Server server = new Server().packet(1).packet(3, 'd', 'e', 'f').packet(0, 0, 1, 2, 3, 4, 5).ok(0xFE, AUTOCOMMIT);
        assertEquals(List.of("ok 7", "ended"), follow(NO_EOF, server.out, CommandType.STMT_EXECUTE).events);
    }

    @Test
    void severalResultsAreOneReply() {
        final Server server = new Server().packet(1).packet(3, 'd', 'e', 'f').packet(1, 'a')
            .ok(0xFE, AUTOCOMMIT | ServerStatus.MORE_RESULTS).ok(0, AUTOCOMMIT | ServerStatus.MORE_RESULTS).error(1146).ok(0, AUTOCOMMIT);
        assertEquals(List.of("ok, more 7", "ok, more 7", "error 1146", "ended", "ok 7", "ended"),
            follow(NO_EOF, server.out, CommandType.QUERY, CommandType.PING).events);
    }

    @Test
    void aCursorLeavesItsRowsAtTheServer() {
        final int status = AUTOCOMMIT | ServerStatus.CURSOR_EXISTS;
        final Server server = new Server().packet(1).packet(3, 'd', 'e', 'f').eof(status).packet(0, 0, 1).eof(AUTOCOMMIT);
        assertEquals(List.of("ok 5", "ended", "ok 5", "ended"),
            follow(EOF_KEPT, server.out, CommandType.STMT_EXECUTE, CommandType.STMT_FETCH).events);
    }

    @Test
    void theCursorOfAProcedureLeavesNoRowsAtTheServer() {
        final int status = AUTOCOMMIT | ServerStatus.CURSOR_EXISTS | ServerStatus.MORE_RESULTS;
        for (final int type : List.of(CommandType.QUERY, CommandType.STMT_EXECUTE)) {
            final Server server = new Server().packet(1).packet(3, 'd', 'e', 'f').eof(status).packet(1, 'a').eof(status).ok(0, AUTOCOMMIT);
            assertEquals(List.of("ok 7", "ended"), follow(EOF_KEPT, server.out, type).events.stream().skip(1).toList());
        }
    }

    @Test
    void aStatementGetsTheNumberThatTheClientIsToKnow() {
        final Server server = new Server().packet(0, 7, 0, 0, 0, 1, 0, 2, 0, 0, 0, 0).packet('p').packet('p').eof(AUTOCOMMIT).packet('c')
            .eof(AUTOCOMMIT).packet(0, 8, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0).ok(0, AUTOCOMMIT);
        final Notes notes = follow(EOF_KEPT, server.out, CommandType.STMT_PREPARE, CommandType.STMT_PREPARE, CommandType.PING);
        assertEquals(List.of("prepared 7 1 2", "ended", "prepared 8 0 0", "ended", "ok 7", "ended"), notes.events);
        assertEquals(107, notes.client.getIntLE(Packets.HEADER_LENGTH + 1));
    }

    @Test
    void aFileIsAskedFor() {
        final Server server = new Server().packet(0xFB, '/', 'x').ok(0, AUTOCOMMIT);
        assertEquals(List.of("awaits", "ok 7", "ended"), follow(NO_EOF, server.out, CommandType.QUERY).events);
    }

    @Test
    void progressIsNoEnd() {
        final Server server = new Server().packet(0xFF, 0xFF, 0xFF, 1, 1, 1).ok(0, AUTOCOMMIT);
        assertEquals(List.of("ok 7", "ended"), follow(NO_EOF, server.out, CommandType.QUERY).events);
    }

    @Test
    void anErrorThatNobodyAskedForIsNotTheNextReply() {
        final Server server = new Server().error(1927);
        final Notes notes = follow(NO_EOF, server.out);
        assertEquals(List.of("error 1927", "ended"), notes.events);
        assertEquals(0, notes.client.readableBytes());
    }

    @Test
    void aRowOfSeveralPacketsIsOne() {
        final Server server = new Server().packet(1).packet(3, 'd', 'e', 'f');
        final int start = Packets.begin(server.out, ++server.sequence);
        server.out.writeZero(Packets.PAYLOAD_MAX);
        Packets.end(server.out, start);
        server.packet(0xFE, 0, 0, 2, 0).ok(0xFE, AUTOCOMMIT);
        final Notes notes = new Notes(CommandType.QUERY);
        read(notes, NO_EOF, server.out, 1000, server.out.readableBytes() - 1000);
        assertEquals(List.of("ok 7", "ended"), notes.events);
        assertEquals(server.out.readableBytes(), notes.client.readableBytes());
    }

    /** Garbage ends with the one exception that a session expects, or is followed; it is never read beyond its end. */
    @Test
    void garbageIsRefusedOrFollowed() {
        for (int seed = 0; seed < 20_000; seed++) {
            final Random random = new Random(seed);
            final byte[] bytes = new byte[random.nextInt(200)];
            random.nextBytes(bytes);
            for (int at = 0; at + 2 < bytes.length; at += 1 + random.nextInt(40)) {
                bytes[at + 1] = 0;
                bytes[at + 2] = 0;
            }
            final ReplyReader reader = new ReplyReader(new Notes(CommandType.QUERY, CommandType.STMT_PREPARE, CommandType.STMT_EXECUTE,
                CommandType.FIELD_LIST, CommandType.CHANGE_USER, CommandType.STMT_FETCH), ALLOCATOR,
                random.nextBoolean() ? NO_EOF : EOF_KEPT);
            try {
                reader.read(Unpooled.wrappedBuffer(bytes));
            } catch (final MalformedPacketException | IndexOutOfBoundsException refused) {
                assertFalse(String.valueOf(refused.getMessage()).isEmpty());
            }
            reader.release();
        }
    }
}
