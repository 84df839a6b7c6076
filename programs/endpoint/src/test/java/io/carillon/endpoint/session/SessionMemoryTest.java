// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.command.StatementBudget;
import io.carillon.endpoint.protocol.CommandType;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients that take nothing, or give without end. */
@Timeout(60)
final class SessionMemoryTest {
    private static final int ROWS = 400;
    private static final String VALUE = "x".repeat(100_000);
    private static final long MEBIBYTE = 1 << 20;

    @TempDir
    Path directory;

    @Test
    void aClientThatDoesNotReadHoldsUpItsServer() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("SELECT a FROM t", to -> {
                to.beginRows(1);
                for (int row = 0; row < ROWS; row++) {
                    to.row(VALUE);
                    to.flush();
                }
                to.endRows();
            });
            client.send("SELECT a FROM t");
            SessionBed.await("the endpoint stops to read", () -> !bed.links.channels.getFirst().config().isAutoRead());
            assertTrue(bed.usedMemory() < 4 * MEBIBYTE, () -> bed.usedMemory() + " bytes");
            assertEquals(ROWS * (VALUE.length() + 2), client.reply().length());
            assertEquals("[1]", client.query("SELECT 1"));
        }
    }

    @Test
    void aClientWhoseCommandsWaitIsNotReadWithoutEnd() throws Exception {
        try (SessionBed bed = new SessionBed(directory, 5_000)) {
            final FutureTask<Void> sends;
            try (SessionClient client = bed.client()) {
                bed.server(1).stop();
                bed.cluster.shows();
                sends = new FutureTask<>(() -> {
                    final byte[] query = SessionClient.queryPacket("SELECT '" + VALUE + "'");
                    try {
                        for (int i = 0; i < ROWS; i++) {
                            client.write(query);
                        }
                    } catch (final IOException e) {
                        return null; // the client was closed while it waited
                    }
                    throw new AssertionError("all was taken");
                });
                new Thread(sends, "sender").start();
                SessionBed.await("the endpoint stops to read", () -> !bed.channels.getFirst().config().isAutoRead());
                assertTrue(bed.usedMemory() < 4 * MEBIBYTE, () -> bed.usedMemory() + " bytes");
            }
            sends.get();
        }
    }

    @Test
    @Tag("full")
    void preparedStatementsThatNobodyClosesHarmOnlyTheirSession() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient other = bed.client(); SessionClient leaks = bed.client()) {
            final int kept = leaks.prepare("SELECT 1");
            int unkept = 0;
            for (int i = 0; i < 2 * ROWS; i++) {
                unkept = leaks.prepare("SELECT '" + VALUE + "'");
            }
            assertEquals("[1]", leaks.execute(unkept, true));
            final int others = other.prepare("SELECT 1");
            bed.dies(1);
            SessionBed.await("the loss is noticed", () -> bed.sessions.list().stream().noneMatch(each -> "node1".equals(each.server())));
            assertEquals("[1]", other.execute(others, true));
            assertEquals("[1]", leaks.execute(kept, true));
            assertEquals(SessionClient.LOST, leaks.execute(unkept, true));
        }
    }

    /** A statement needs room even without its text. */
    @Test
    void preparedStatementsBeyondAllRoomAreRefusedUntilSomeAreClosed() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient other = bed.client(); SessionClient leaks = bed.client()) {
            bed.sessions.statementBudget().add(StatementBudget.BYTES_MAX - 100 * 512);
            bed.server(1).answers("PREPARE )", MockAnswer.error(1064), MockAnswer.error(1064));
            int prepared = 0;
            while (leaks.isPrepared("DO 1")) {
                prepared++;
            }
            assertEquals(100, prepared);
            leaks.sendTogether("SELECT 1");
            assertEquals("error 1461 42000", leaks.reply());
            assertEquals("error 1243 HY000", leaks.nextReply());
            assertEquals("[1]", other.execute(other.prepare("SELECT 1"), true));
            assertEquals("ok", leaks.command(CommandType.RESET_CONNECTION));
            assertEquals("[1]", leaks.execute(leaks.prepare("SELECT 1"), true));
        }
    }

    /** What ends a session may be followed by the beginning of something. */
    @Test
    void halfACommandIsNotKeptBehindTheEnd() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            final byte[] broken = SessionClient.packet(CommandType.CHANGE_USER, Unpooled.EMPTY_BUFFER);
            client.write(Unpooled.wrappedBuffer(broken, new byte[] {100, 0, 0, 0, CommandType.QUERY, 'S'}));
            assertEquals(SessionClient.LOST, client.nextReply());
        }
    }
}
