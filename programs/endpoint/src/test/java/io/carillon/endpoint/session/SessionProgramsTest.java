// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.cluster.WriteSetFates.WriteSetFate;
import io.carillon.endpoint.programs.CatalogQueries;
import io.carillon.endpoint.protocol.CommandType;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sessions with state that their server does not report. */
@Timeout(60)
final class SessionProgramsTest {
    private static final String WRITE = "UPDATE t SET a = 1";
    private static final String ENDED = "error 1927";

    @TempDir
    Path directory;

    private static void losesItsServer(final SessionBed bed) throws Exception {
        bed.dies(1);
        SessionBed.await("the loss is noticed", () -> bed.place().isEmpty());
    }

    private static void assertEnded(final String reply) {
        assertTrue(reply.startsWith(ENDED), reply);
    }

    @ParameterizedTest
    @CsvSource({"t, SET NEW.a = @a, true", "t, SELECT 1 INTO @a, false", "other, SELECT 1 INTO @a, true"})
    void aSessionOutlivesItsServerUnlessATriggerMayHaveChangedIt(final String table, final String body, final boolean goesOn)
        throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.define("BEFORE UPDATE", table, body);
            client.query(WRITE);
            losesItsServer(bed);
            final String reply = client.query("SELECT 1");
            assertTrue(reply.startsWith(goesOn ? "[1]" : ENDED), reply);
        }
    }

    @Test
    void aCatalogThatCannotBeReadMeansAnError() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(CatalogQueries.COUNTERS, MockAnswer.error(1142));
            bed.server(2).answers(CatalogQueries.COUNTERS, MockAnswer.error(1142), MockAnswer.error(1142));
            bed.server(1).answers(WRITE, MockAnswer.error(1213));
            assertEquals(SessionClient.CONFLICT, client.query(WRITE));
            losesItsServer(bed);
            assertEnded(client.query("SELECT 1"));
        }
    }

    @Test
    void conflictsScanTheProgramsOnlyAfterDdl() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            for (int conflict = 0; conflict < 3; conflict++) {
                bed.cluster.certified.incrementAndGet();
                bed.server(1).answers(WRITE, MockAnswer.error(1213), MockAnswer.ok());
                assertEquals("ok", client.query(WRITE));
            }
            assertEquals(List.of(3, 1), List.of(bed.server(1).programs.checks.get(), bed.server(1).programs.scans.get()));
            bed.define("AFTER UPDATE", "t", "SET @n = @n + 1");
            bed.server(1).answers(WRITE, MockAnswer.error(1213));
            assertEquals(SessionClient.CONFLICT, client.query(WRITE));
            assertEquals(2, bed.server(1).programs.scans.get());
        }
    }

    @Test
    void aResetEndsWhatProgramsLeft() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query("BEGIN NOT ATOMIC DO GET_LOCK(@name, 1); END");
            client.command(CommandType.RESET_CONNECTION);
            losesItsServer(bed);
            assertEquals("[1]", client.query("SELECT 1"));
        }
    }

    @Test
    void anInterruptedQuestionForALastValueIsNotSentAgain() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query("INSERT INTO t () VALUES ()");
            bed.cluster.tells(1);
            bed.server(1).answers("SELECT LASTVAL(s)", bed.death(1));
            assertEnded(client.query("SELECT LASTVAL(s)"));
        }
    }

    @Test
    void aSessionWithAnotherUserNeverGetsAConnectionOfItsFirstUser() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query("SET SESSION AUTHORIZATION guest@localhost");
            client.command(CommandType.RESET_CONNECTION);
            bed.links.others = List.of(new SessionNumber(7, MockCluster.session(3), 9,
                SessionNumber.of(bed.sessions.list().getFirst(), null).owner()).line());
            client.query("KILL 7");
            assertTrue(bed.server(1).received().getLast().contains("MYSQL_ERRNO=1095"));
            assertEquals("SET SESSION AUTHORIZATION", bed.sessions.list().getFirst().pinnedBy());
            losesItsServer(bed);
            assertEnded(client.query("SELECT 1"));
            assertEquals(List.of(List.of(), List.of()), List.of(bed.server(2).received(), bed.server(3).received()));
        }
    }

    @Test
    void aChangeOfUserLetsSuchASessionMoveAgain() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query("SET SESSION AUTHORIZATION guest@localhost");
            assertEquals("ok", client.changeUser(SessionBed.USER, SessionBed.PASSWORD));
            assertEquals("[1]", client.query("SELECT 1"));
            assertFalse(bed.sessions.list().getFirst().pinnedBy().contains("AUTHORIZATION"));
        }
    }

    @Test
    void anInterruptedCommitStillBeginsTheNextTransactionUnderCompletionType() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("SET completion_type = 1", MockAnswer.sets("completion_type", "CHAIN"));
            bed.server(1).answers("COMMIT", bed.death(1));
            bed.cluster.tells(1, new WriteSetFate(client.id, 50, true, true));
            client.query("SET completion_type = 1");
            client.query("BEGIN");
            client.query(WRITE);
            assertEquals("ok", client.query("COMMIT"));
            assertTrue(bed.server(2).received().contains("COMMIT"));
            assertFalse(bed.server(2).received().contains(WRITE));
        }
    }
}
