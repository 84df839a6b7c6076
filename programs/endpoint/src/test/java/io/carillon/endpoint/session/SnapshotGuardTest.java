// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.wsrep.TableChanges;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that fix their snapshot at seqno 10, and are replayed at seqno 20 on the second server. */
@Timeout(60)
final class SnapshotGuardTest {
    private static final String FIRST = "SELECT v FROM a";
    private static final String CHANGED = "SELECT v FROM b";

    @TempDir
    Path directory;

    /** Table b changes at seqno 15. */
    private static void commitToB(final SessionBed bed) {
        final TableChanges.Table table = new TableChanges.Table();
        table.changed = new TableChanges.Seqnos(15, 15);
        bed.cluster.changes = CompletableFuture.completedFuture(new TableChanges(0, 100, Map.of(TableChanges.key("", "b"), table)));
        bed.cluster.certified.set(20);
        for (int server = 2; server <= 3; server++) { // unless the test has given another answer first
            bed.server(server).answers(SnapshotGuard.ISOLATION, MockAnswer.row("tx_isolation", "REPEATABLE-READ"));
        }
    }

    private static void failOver(final SessionBed bed, final int server) throws IOException {
        bed.dies(server);
        SessionBed.await("the transaction is replayed",
            () -> ("node" + (server + 1)).equals(bed.place()) && bed.figure(SessionFigure.WAITING) == 0);
    }

    private static void replay(final SessionBed bed, final SessionClient client, final String... statements) throws IOException {
        for (final String statement : statements) {
            client.query(statement);
        }
        commitToB(bed);
        failOver(bed, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {CHANGED, "SELECT 1 FROM a JOIN B", "SELECT (SELECT v FROM b) FROM a FOR UPDATE", "SET @x = (SELECT v FROM b)",
        "SELECT v FROM of_b", "SELECT v FROM of_b FOR UPDATE", "SELECT reads_b()", "INSERT INTO triggered VALUES (1)",
        "CHECKSUM TABLE a, b", "EXECUTE prepared", "EXECUTE IMMEDIATE @text"})
    void aReadOfAChangedTableIsAConflict(final String read) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            for (final MockServer server : List.of(bed.server(1), bed.server(2))) {
                server.programs.add("VIEW", "of_b", CHANGED);
                server.programs.add("FUNCTION", "reads_b", "RETURN (SELECT v FROM of_b)");
                server.programs.add("BEFORE INSERT", "triggered", "SET NEW.v = reads_b()");
            }
            replay(bed, client, "BEGIN", FIRST);
            assertEquals("[1]", client.query(FIRST));
            assertEquals(SessionClient.CONFLICT, client.query(read));
            assertEquals("ROLLBACK AND NO CHAIN NO RELEASE", bed.server(2).received().getLast());
            assertFalse(bed.server(2).received().contains(read));
            assertEquals("[1]", client.query(CHANGED), "the transaction is over");
            assertEquals(List.of("10-20"), bed.cluster.askedChanges);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UPDATE b SET v = 1", "INSERT INTO b VALUES (1)", CHANGED + " FOR UPDATE", CHANGED + " LOCK IN SHARE MODE",
        "SELECT 1", "SHOW COLUMNS FROM b", "COMMIT"})
    void aStatementThatReadsNoSnapshotAsksNothing(final String statement) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            replay(bed, client, "BEGIN", FIRST);
            client.query(statement);
            assertEquals(statement, bed.server(2).received().getLast());
            assertEquals(List.of(), bed.cluster.askedChanges);
        }
    }

    @Test
    void aTransactionThatHasNotReadHasNoSnapshotToKeep() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            replay(bed, client, "BEGIN", "SELECT 1", "UPDATE a SET v = 1");
            assertEquals("[1]", client.query(CHANGED));
            assertEquals(List.of(), bed.cluster.askedChanges);
        }
    }

    @Test
    void readCommittedHasNoSnapshotToKeep() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(2).answers(SnapshotGuard.ISOLATION, MockAnswer.row("tx_isolation", "READ-COMMITTED"));
            replay(bed, client, "BEGIN", FIRST);
            assertEquals("[1]", client.query(CHANGED));
            assertEquals("[1]", client.query(CHANGED));
        }
    }

    @ParameterizedTest
    @CsvSource({"READ-COMMITTED, SELECT 1, true", "REPEATABLE-READ, SELECT 1, false", "SERIALIZABLE, SELECT 1, false",
        "READ-COMMITTED, SELECT v FROM a FOR UPDATE, false", "READ-COMMITTED, UPDATE a SET v = 1, false"})
    void onlyCommittedReadsMayFindOtherRows(final String level, final String second, final boolean goesOn) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(2).answers(SnapshotGuard.ISOLATION, MockAnswer.row("tx_isolation", level));
            bed.server(2).answers(CHANGED, MockAnswer.rows("2"));
            replay(bed, client, "BEGIN", CHANGED, second);
            assertEquals(goesOn ? "ok" : SessionClient.CONFLICT, client.query("COMMIT"));
        }
    }

    /** The server has rolled the transaction back, and only the endpoint's own query was told. */
    @Test
    void aConflictDuringTheCheckReachesTheClient() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(2).answers(SnapshotGuard.ISOLATION, to -> to.error(ErrorPacket.DEADLOCK));
            replay(bed, client, "BEGIN", FIRST);
            assertEquals(SessionClient.CONFLICT, client.query(CHANGED));
        }
    }

    @Test
    void everyTableHasChangedIfNoSidecarTells() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            replay(bed, client, "BEGIN", FIRST);
            bed.cluster.changes = CompletableFuture.completedFuture(TableChanges.UNKNOWN);
            assertEquals(SessionClient.CONFLICT, client.query(FIRST));
        }
    }

    @Test
    void aSecondReplayCountsFromTheFirstSnapshot() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            replay(bed, client, "BEGIN", FIRST);
            bed.cluster.certified.set(30);
            failOver(bed, 2);
            assertEquals(SessionClient.CONFLICT, client.query(CHANGED));
            assertEquals(List.of("10-30"), bed.cluster.askedChanges);
        }
    }

    @Test
    void aReadThatTheFailureHasInterruptedIsChecked() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(CHANGED, to -> {
                commitToB(bed);
                bed.death(1).give(to);
            });
            client.query("BEGIN");
            client.query(FIRST);
            assertEquals(SessionClient.CONFLICT, client.query(CHANGED));
            assertFalse(bed.server(2).received().contains(CHANGED));
        }
    }

    @Test
    void aServerThatFailsDuringTheCheckLeavesTheReadToTheNextCheck() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(2).answers(SnapshotGuard.ISOLATION, bed.death(2));
            replay(bed, client, "BEGIN", FIRST);
            assertEquals(SessionClient.CONFLICT, client.query(CHANGED));
            assertFalse(bed.server(3).received().contains(CHANGED));
        }
    }

    @ParameterizedTest
    @CsvSource({FIRST + ", '[x, y]'", CHANGED + ", [x] closed"})
    void rowsThatBrokeOffGoOnOnlyIfTheirTablesAreUnchanged(final String read, final String seen) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(read, to -> {
                to.beginRows(1);
                to.row("x");
                commitToB(bed);
                bed.deathBehindRows(1).give(to);
            });
            bed.server(2).answers(read, MockAnswer.rows("x", "y"));
            assertEquals(seen, client.query(read));
            assertEquals(List.of("10-20"), bed.cluster.askedChanges);
        }
    }
}
