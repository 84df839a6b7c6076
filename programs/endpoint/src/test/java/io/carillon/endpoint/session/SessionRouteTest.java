// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.endpoint.protocol.ServerStatus;
import io.carillon.wsrep.WriterTerm;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which server gets what. The endpoint stands beside the second, and the first is the writer. */
@Timeout(60)
final class SessionRouteTest {
    private static final String BEGIN_READ = "START TRANSACTION READ ONLY";
    private static final String WRITE = "UPDATE t SET a = 1";
    private static final String READ = "SELECT a FROM t";
    private static final String LOCK = "SELECT GET_LOCK('a', 1)";

    @TempDir
    Path directory;

    private SessionBed bed() throws Exception {
        final SessionBed bed = new SessionBed(directory);
        bed.cluster.self = 2;
        bed.cluster.shows(1, 2, 3);
        bed.server(2).answers(BEGIN_READ, SessionRouteTest::begins, SessionRouteTest::begins);
        bed.server(1).answers(BEGIN_READ, SessionRouteTest::begins);
        return bed;
    }

    private static void begins(final MockConnection to) {
        to.status(ServerStatus.IN_TRANSACTION, 0);
        to.ok(0, 0);
    }

    private static List<String> got(final SessionBed bed, final int server) {
        return bed.server(server).received().stream().filter(List.of("login app", BEGIN_READ, WRITE, READ, LOCK)::contains).toList();
    }

    @Test
    void readOnlyTransactionsAlternateWithWritesOnTwoConnections() throws Exception {
        try (SessionBed bed = bed(); SessionClient client = bed.client()) {
            for (final long seqno : new long[] {20, 30}) {
                bed.cluster.certified.set(seqno);
                client.query(WRITE);
                client.query(BEGIN_READ);
                assertEquals(seqno, bed.links.awaitedBefore(BEGIN_READ), "the reader must have the write");
                assertEquals("[1]", client.query(READ));
                client.query("COMMIT");
            }
            assertEquals(List.of("login app", WRITE, WRITE), got(bed, 1));
            assertEquals(List.of("login app", BEGIN_READ, READ, BEGIN_READ, READ), got(bed, 2));
            assertEquals(0, bed.figure(SessionFigure.MOVED));
        }
    }

    @Test
    void aReadOnlySessionReadsBesideTheEndpoint() throws Exception {
        try (SessionBed bed = bed(); SessionClient client = bed.client()) {
            bed.server(1).answers("SET SESSION TRANSACTION READ ONLY", MockAnswer.sets("tx_read_only", "ON"));
            bed.server(2).answers("SET SESSION TRANSACTION READ WRITE", MockAnswer.sets("tx_read_only", "OFF"));
            for (final String statement : List.of("SET SESSION TRANSACTION READ ONLY", READ, "SET SESSION TRANSACTION READ WRITE", WRITE)) {
                client.query(statement);
            }
            assertEquals(List.of("login app", WRITE), got(bed, 1));
            assertEquals(List.of("login app", READ), got(bed, 2));
        }
    }

    @Test
    void theWriterReadsForAServerThatLags() throws Exception {
        try (SessionBed bed = bed(); SessionClient client = bed.client()) {
            bed.cluster.released = new CompletableFuture<>();
            client.send(BEGIN_READ);
            SessionBed.await("the read waits", () -> bed.figure(SessionFigure.WAITING) == 1);
            bed.cluster.released.complete(false);
            assertEquals("ok", client.reply());
            assertEquals(List.of("login app", BEGIN_READ), got(bed, 1));
            assertEquals(List.of(), got(bed, 2));
        }
    }

    @ParameterizedTest
    @CsvSource({"7, node1", "0, node2"})
    void aServerThatLacksOtherEndpointsCommitsAnswersOnlyThoseWhoAskForStaleReads(final String wait, final String place) throws Exception {
        try (SessionBed bed = bed(); SessionClient client = bed.client()) {
            bed.server(1).answers("SET wsrep_sync_wait = " + wait, MockAnswer.sets("wsrep_sync_wait", wait));
            client.query("SET wsrep_sync_wait = " + wait);
            bed.cluster.appliedUpTo = bed.cluster.certified.getAndIncrement();
            client.query(BEGIN_READ);
            assertEquals(place, bed.place());
        }
    }

    @Test
    void aSessionWaitsOnlyOnceForAServerThatLags() throws Exception {
        try (SessionBed bed = bed(); SessionClient client = bed.client()) {
            bed.cluster.released = CompletableFuture.completedFuture(false);
            client.query(BEGIN_READ);
            client.query("COMMIT");
            bed.cluster.released = new CompletableFuture<>();
            assertEquals("ok", client.query(BEGIN_READ));
            assertEquals("node1", bed.place());
            client.query("COMMIT");
            bed.cluster.released.complete(true);
            client.query(BEGIN_READ);
            assertEquals("node2", bed.place());
        }
    }

    @Test
    void aNamedLockTakesItsTransactionToTheWriter() throws Exception {
        try (SessionBed bed = bed(); SessionClient client = bed.client()) {
            client.query(BEGIN_READ);
            client.query(READ);
            assertEquals("[1]", client.query(LOCK));
            assertEquals(List.of("login app", BEGIN_READ, READ, LOCK), got(bed, 1));
            assertEquals(List.of("login app", BEGIN_READ, READ), got(bed, 2));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        1 | SELECT a FROM t FOR UPDATE
        1 | SELECT a FROM t LOCK IN SHARE MODE
        1 | SET @a = (SELECT a FROM t FOR SHARE)
        1 | SET max_error_count = (SELECT a FROM t FOR UPDATE)
        1 | SELECT IS_FREE_LOCK('a')
        1 | LOCK TABLES t READ
        1 | INSERT INTO t VALUES (1)
        1 | LOAD DATA INFILE 'f' INTO TABLE t
        1 | TRUNCATE t
        1 | CREATE TEMPORARY TABLE u (a INT)
        1 | SELECT 1; DROP TABLE t
        1 | SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; START TRANSACTION; SELECT a FROM t
        1 | EXECUTE IMMEDIATE 'SELECT a FROM t FOR UPDATE'
        1 | EXECUTE IMMEDIATE @text
        1 | SELECT a FROM of_locking
        1 | SELECT takes()
        1 | CALL writes()
        1 | CALL with_cursor()
        1 | CALL newer()
        2 | SELECT a FROM t WHERE a = 'FOR UPDATE'
        2 | SELECT a FROM plain
        2 | CALL reports()
        2 | SELECT 1; SELECT 2
        2 | SHOW CREATE TABLE t
        2 | FLUSH TABLES WITH READ LOCK
        2 | UNLOCK TABLES
        """)
    void whatMayWriteOrLockRunsAtTheWriter(final int server, final String statement) throws Exception {
        try (SessionBed bed = bed(); SessionClient client = bed.client()) {
            bed.define("VIEW", "plain", READ);
            bed.define("VIEW", "locking", READ + " for update");
            bed.define("VIEW", "of_locking", "select a from locking");
            bed.define("FUNCTION", "takes", "RETURN (" + READ + " LOCK IN SHARE MODE)");
            bed.define("PROCEDURE", "writes", "BEGIN IF 1 THEN " + WRITE + "; END IF; END");
            bed.define("PROCEDURE", "with_cursor", "BEGIN DECLARE c CURSOR FOR " + READ + " FOR UPDATE; OPEN c; END");
            bed.define("PROCEDURE", "reports", "BEGIN SELECT a FROM plain; END");
            bed.sessions.findPrograms(bed.loop());
            SessionBed.await("the programs are read", () -> bed.sessions.programs().isCurrent());
            bed.server(1).answers("SET tx_read_only = 1", MockAnswer.sets("tx_read_only", "ON"));
            client.query("SET tx_read_only = 1");
            client.query(READ);
            assertEquals("node2", bed.place());
            client.query(statement);
            assertEquals(1, bed.server(server).connectionsWith(statement).size());
            assertEquals(List.of(), bed.server(3 - server).connectionsWith(statement));
        }
    }

    @Test
    void aSerializableTransactionReadsAtTheWriter() throws Exception {
        try (SessionBed bed = bed(); SessionClient client = bed.client()) {
            bed.server(1).answers("SET tx_isolation = 3", MockAnswer.sets("tx_isolation", "SERIALIZABLE"));
            for (final String statement : List.of("SET tx_isolation = 3", BEGIN_READ, READ)) {
                client.query(statement);
            }
            assertEquals(List.of("login app", BEGIN_READ, READ), got(bed, 1));
            assertEquals(List.of(), got(bed, 2));
        }
    }

    @Test
    void aTransactionThatFailsOnItsWayToTheWriterIsRetriedThere() throws Exception {
        try (SessionBed bed = bed(); SessionClient client = bed.client()) {
            bed.server(1).answers(BEGIN_READ, SessionRouteTest::begins);
            bed.server(1).answers(READ, MockAnswer.rows("another"));
            bed.server(1).answers(SnapshotGuard.ISOLATION, MockAnswer.row("tx_isolation", "REPEATABLE-READ"));
            client.query(BEGIN_READ);
            client.query(READ);
            assertEquals(SessionClient.CONFLICT, client.query(READ + " FOR SHARE"));
            client.query("ROLLBACK");
            client.query(BEGIN_READ);
            assertEquals("node1", bed.place());
            client.query("COMMIT");
            client.query(BEGIN_READ);
            assertEquals("node2", bed.place());
        }
    }

    @Test
    void aSessionWorksOnWhileTheNextWriterLogsItIn() throws Exception {
        try (SessionBed bed = bed(); SessionClient client = bed.client()) {
            final CompletableFuture<Boolean> greets = new CompletableFuture<>();
            bed.server(3).answers(MockServer.GREETING, to -> greets.join());
            bed.cluster.names(WriterTerm.Phase.OPEN, 3, 1, 2);
            SessionBed.await("the login begins", () -> bed.links.channels.size() > 1);
            assertEquals("ok", client.query(WRITE));
            greets.complete(true);
            bed.cluster.shows(3, 1, 2);
            SessionBed.await("the session moves", () -> "node3".equals(bed.place()));
            assertEquals(List.of("login app", WRITE), got(bed, 1));
        }
    }

    @Test
    void aServerNeedsOnlyWhatOthersAcknowledgedInThisHistory() {
        final UUID history = new UUID(7, 7);
        final AcknowledgedWrites writes = new AcknowledgedWrites();
        writes.add(history, MockCluster.session(1), 10);
        assertEquals(-1, writes.neededAt(history, MockCluster.session(1)));
        writes.add(history, MockCluster.session(2), 12);
        writes.add(history, MockCluster.session(2), 11);
        assertEquals(10, writes.neededAt(history, MockCluster.session(2)));
        assertEquals(12, writes.neededAt(history, MockCluster.session(1)));
        assertEquals(-1, writes.neededAt(new UUID(8, 8), MockCluster.session(1)));
    }
}
