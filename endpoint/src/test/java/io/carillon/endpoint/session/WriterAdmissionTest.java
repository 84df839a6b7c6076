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
