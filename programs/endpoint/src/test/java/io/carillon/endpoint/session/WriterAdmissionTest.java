// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.protocol.CommandType;
import io.carillon.wsrep.WriterTerm.Phase;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions while the writer changes from the first server to the second. */
@Timeout(60)
final class WriterAdmissionTest {
    private static final String WRITE = "UPDATE t SET a = 1";
    private static final String OTHER_WRITE = "UPDATE t SET a = 2";
    private static final String READ = "SELECT a FROM t";
    private static final String REPEATABLE_READ = "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ";
    private static final String SERIALIZABLE = "SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE";
    private static final String ENDED = "error 1927 08S01";
    private static final MockAnswer READ_ONLY = to -> to.error(1290, "The server is running with the --read-only option");

    @TempDir
    Path directory;

    private static List<String> got(final SessionBed bed, final int server) {
        return bed.server(server).received().stream().filter(List.of("BEGIN", WRITE, OTHER_WRITE, "COMMIT")::contains).toList();
    }

    private static void awaitWriter(final SessionBed bed) {
        SessionBed.await("a session waits for the writer",
            () -> bed.sessions.list().stream().anyMatch(session -> session.state().equals(SessionPhase.AWAITING_WRITER.activity)));
    }

    @Test
    void anOpenTransactionFinishesBeforeAnotherBeginsAtTheNextWriter() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient first = bed.client(); SessionClient second = bed.client()) {
            first.query("BEGIN");
            bed.cluster.shows(2, 1, 3);
            second.send(OTHER_WRITE);
            awaitWriter(bed);
            assertEquals("ok", first.query(WRITE));
            assertEquals(List.of(), got(bed, 2));
            assertEquals("ok", first.query("COMMIT"));
            assertEquals("ok", second.reply());
            assertEquals(List.of("BEGIN", WRITE, "COMMIT"), got(bed, 1));
            assertEquals(List.of(OTHER_WRITE), got(bed, 2));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTransactionThatOutlastsItsTermIsReplayedAtTheNextWriter(final boolean hasTerms) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.cluster.hasTerms = hasTerms;
            bed.cluster.shows(1, 2, 3);
            client.query("BEGIN");
            client.query(WRITE);
            bed.cluster.begins(2, 1, 3);
            assertEquals("ok", client.query("COMMIT"));
            assertEquals(List.of("BEGIN", WRITE), got(bed, 1));
            assertEquals(List.of("BEGIN", WRITE, "COMMIT"), got(bed, 2));
        }
    }

    /** The second server has begun as the writer while {@code client} has a transaction with these statements at the first one. */
    private static void outlastsTerm(final SessionBed bed, final SessionClient client, final String statements, final boolean leaves)
        throws Exception {
        for (final String statement : statements.split("; ", -1)) {
            assertFalse(client.query(statement).startsWith("error"));
        }
        bed.cluster.shows(2, 1, 3);
        if (leaves) {
            SessionBed.await("the connection has left the term", () -> bed.cluster.seated() == 0);
        } else {
            for (int round = 0; round < 3; round++) { // the endpoint has looked at the closing term by then
                assertEquals("[1]", client.query("SELECT 1"));
            }
            assertEquals(1, bed.cluster.seated());
        }
        bed.cluster.begins(2, 1, 3);
    }

    private static SessionClient repeatableReader(final SessionBed bed) throws Exception {
        final SessionClient client = bed.client();
        bed.server(1).answers(REPEATABLE_READ, MockAnswer.sets("tx_isolation", "REPEATABLE-READ"));
        bed.server(1).answers(SERIALIZABLE, MockAnswer.sets("tx_isolation", "SERIALIZABLE"));
        client.query(REPEATABLE_READ);
        return client;
    }

    @ParameterizedTest
    @ValueSource(strings = {"BEGIN; " + READ, "BEGIN; SAVEPOINT a; USE b; " + READ + "; UNLOCK TABLES; SET @@sql_quote_show_create = 1"})
    void aTransactionThatOnlyReadsFinishesAtTheFormerWriter(final String statements) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = repeatableReader(bed)) {
            outlastsTerm(bed, client, statements, true);
            assertEquals("[1]", client.query(READ));
            assertEquals("ok", client.query("COMMIT"));
            assertEquals("ok", client.query(WRITE));
            assertEquals(List.of("BEGIN", "COMMIT"), got(bed, 1));
            assertEquals(List.of(WRITE), got(bed, 2));
        }
    }

    @Test
    void itIsReplayedAtTheWriterWhenItStaysIdle() throws Exception {
        try (SessionBed bed = new SessionBed(directory, 500); SessionClient client = repeatableReader(bed)) {
            outlastsTerm(bed, client, "BEGIN; " + READ, true);
            bed.server(2).await(READ);
            assertEquals("ok", client.query("COMMIT"));
            assertEquals(List.of("BEGIN", "COMMIT"), got(bed, 2));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {WRITE, READ + " FOR UPDATE", "SELECT IS_FREE_LOCK('a')", "SET GLOBAL a = 1", "CALL p()"})
    void itsFirstStatementThatMayWriteTakesItToTheWriter(final String statement) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = repeatableReader(bed)) {
            outlastsTerm(bed, client, "BEGIN; " + READ, true);
            assertFalse(client.query(statement).startsWith("error"));
            assertFalse(bed.server(1).received().contains(statement));
            assertTrue(bed.server(2).received().containsAll(List.of("BEGIN", READ, statement)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"BEGIN", "BEGIN; " + READ + " LOCK IN SHARE MODE; " + READ, "BEGIN; " + WRITE + "; " + READ,
        SERIALIZABLE + "; BEGIN; " + READ, "SELECT GET_LOCK('a', 1); BEGIN; " + READ})
    void aTransactionWithLocksOrWithoutASnapshotKeepsItsSeat(final String statements) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = repeatableReader(bed)) {
            outlastsTerm(bed, client, statements, false);
        }
    }

    @Test
    void aReplayAfterAFailureWaitsUntilTheNextWriterHasBegun() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query("BEGIN");
            bed.cluster.names(Phase.VACANT, 2, 3);
            SessionBed.await("the session has logged in", () -> bed.place().equals("node2"));
            bed.loop().submit(() -> { }).sync();
            assertEquals(List.of(), got(bed, 2));
            bed.cluster.begins(2, 3);
            assertEquals("ok", client.query("COMMIT"));
            assertEquals(List.of("BEGIN", "COMMIT"), got(bed, 2));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT GET_LOCK('a', 1)", "LOCK TABLES t WRITE", "CREATE TEMPORARY TABLE t (a INT)"})
    void aSessionThatCannotMoveEndsWithItsTerm(final String statement) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query(statement);
            bed.cluster.begins(2, 1, 3);
            assertEquals(ENDED, client.nextReply());
        }
    }

    @Test
    void aLockKeepsAClosingTermWaitingUntilItIsReleased() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient holder = bed.client(); SessionClient other = bed.client()) {
            holder.query("SELECT GET_LOCK('a', 1)");
            bed.cluster.shows(2, 1, 3);
            other.send(OTHER_WRITE);
            awaitWriter(bed);
            assertEquals("ok", holder.query(WRITE));
            assertEquals(1, bed.cluster.seated());
            holder.query("SELECT RELEASE_LOCK('a')");
            assertEquals("ok", other.reply());
            assertEquals("ok", holder.query(WRITE));
            assertEquals(List.of(OTHER_WRITE, WRITE), got(bed, 2));
        }
    }

    @Test
    void aViewWithTheSameWriterCostsALockHolderNothing() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query("SELECT GET_LOCK('a', 1)");
            bed.cluster.names(Phase.VACANT, 1, 2);
            assertEquals("ok", client.query(WRITE));
            bed.cluster.shows(1, 2);
            assertEquals("ok", client.query(OTHER_WRITE));
            assertEquals(List.of(WRITE, OTHER_WRITE), got(bed, 1));
        }
    }

    @Test
    void aStatementWaitsNoLongerThanHoldWhileAPingDoesNotWait() throws Exception {
        try (SessionBed bed = new SessionBed(directory, 100); SessionClient client = bed.client()) {
            bed.cluster.names(Phase.VACANT, 1, 2, 3);
            assertEquals("ok", client.command(CommandType.PING));
            assertEquals(ENDED, client.query(WRITE));
            assertEquals(List.of(), got(bed, 1));
        }
    }

    @Test
    void aPinnedReaderDoesNotWriteBesideTheWriter() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.cluster.self = 2;
            bed.cluster.shows(1, 2, 3);
            bed.server(1).answers("SET SESSION TRANSACTION READ ONLY", MockAnswer.sets("tx_read_only", "ON"));
            bed.server(2).answers("SET SESSION TRANSACTION READ WRITE", MockAnswer.sets("tx_read_only", "OFF"));
            for (final String statement : List.of("SET SESSION TRANSACTION READ ONLY", "HANDLER t OPEN",
                "SET SESSION TRANSACTION READ WRITE")) {
                assertEquals("ok", client.query(statement));
            }
            assertEquals(ENDED, client.query(WRITE));
            assertEquals(List.of(), got(bed, 2));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWriteThatAReadOnlyWriterRefusesGoesToTheNextOne(final boolean isInTransaction) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(WRITE, READ_ONLY);
            client.query(isInTransaction ? "BEGIN" : "SELECT 1");
            client.send(WRITE);
            SessionBed.await("the error is withheld", () -> bed.figure(SessionFigure.WAITING) == 1);
            bed.cluster.readOnly = List.of(1);
            bed.cluster.shows(2, 1, 3);
            assertEquals("ok", client.reply());
            assertTrue(got(bed, 2).contains(WRITE));
        }
    }

    @Test
    void whereAllAreReadOnlyTheClientGetsTheServersError() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.cluster.readOnly = List.of(1, 2, 3);
            bed.cluster.shows(1, 2, 3);
            bed.server(1).answers(WRITE, READ_ONLY);
            assertEquals("error 1290 HY000", client.query(WRITE));
            assertEquals("[1]", client.query("SELECT 1"));
            assertFalse(got(bed, 2).contains(WRITE));
        }
    }
}
