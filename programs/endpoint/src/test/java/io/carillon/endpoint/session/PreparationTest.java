// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.endpoint.protocol.CommandReader;
import io.carillon.endpoint.protocol.CommandType;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Statements that are prepared once more. */
@Timeout(60)
final class PreparationTest {
    private static final String READ = "SELECT a FROM t WHERE b = ?";
    private static final String WRITE = "UPDATE t SET a = ?";

    @TempDir
    Path directory;

    private static void assertEndsWith(final MockServer server, final String... expected) {
        final List<String> received = server.received();
        assertEquals(List.of(expected), received.subList(Math.max(0, received.size() - expected.length), received.size()));
    }

    @Test
    void aStatementKeepsItsSchema() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connect()) {
            assertEquals("ok", client.login(SessionBed.USER, SessionBed.PASSWORD, "shop"));
            final int statement = client.prepare(READ);
            client.query("USE other");
            bed.dies(1);
            assertEquals("[1]", client.execute(statement, true, "x"));
            assertEndsWith(bed.server(2), "USE shop", "PREPARE " + READ, "USE other", "EXECUTE " + READ + " [x]");
        }
    }

    @Test
    void aRefusalIsTheClientsError() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            final int statement = client.prepare(READ);
            bed.server(2).answers("PREPARE " + READ, MockAnswer.error(1146), MockAnswer.error(1054));
            bed.server(1).answers("EXECUTE " + READ + " [x]", bed.death(1));
            assertEquals("error 1146 HY000", client.execute(statement, true, "x"));
            assertEquals("error 1054 HY000", client.execute(statement, false, "y"));
            assertEquals("[1]", client.execute(statement, false, "z"));
        }
    }

    @Test
    void aClosedStatementIsReplayedAndClosedAgain() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            final int statement = client.prepare(WRITE);
            client.execute(statement, true, "before");
            bed.server(1).answers("COMMIT", MockAnswer.error(1213));
            client.query("BEGIN");
            client.execute(statement, false, "x");
            client.send(CommandType.STMT_CLOSE, Unpooled.buffer().writeIntLE(statement));
            assertEquals("ok", client.query("COMMIT"));
            assertEquals("error 1243 HY000", client.execute(statement, true, "y"));
            assertEndsWith(bed.server(1), "PREPARE " + WRITE, "BEGIN", "EXECUTE " + WRITE + " [x]", "COMMIT", "CLOSE " + WRITE,
                "EXECUTE ?");
        }
    }

    @Test
    void aLongExecutionGetsNumberAndTypes() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            final String value = "x".repeat(CommandReader.WHOLE_MAX);
            final int statement = client.prepare(WRITE);
            client.execute(statement, true, "x");
            bed.dies(1);
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals("ok", client.execute(statement, false, value));
            assertEndsWith(bed.server(2), "EXECUTE " + WRITE + " [" + value + "]");
        }
    }
}
