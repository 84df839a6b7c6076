// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.endpoint.keys.KeyStep;
import io.carillon.endpoint.protocol.CommandType;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server changes its step of keys before the endpoint's view shows another size. */
@Timeout(60)
final class KeyStepTest {
    private static final String IMPOSED = "SET STATEMENT auto_increment_increment=IF(@@wsrep_auto_increment_control, 3,"
        + " @@auto_increment_increment) FOR ";
    private static final String READ = "SELECT @@auto_increment_increment";
    private static final String INSERT = "INSERT INTO t VALUES (NULL), (NULL)";
    /** Words before this text would hold for its first statement only. */
    private static final String TWO_STATEMENTS = "DO 1; " + INSERT;

    @TempDir
    Path directory;

    /** The endpoint's own question for the step is answered when this returns. */
    private static void readsStep(final SessionClient client) throws Exception {
        client.query(READ);
        assertEquals("ok", client.command(CommandType.PING));
    }

    @Test
    void aStepThatWasReadIsImposedAlthoughTheViewIsTheSame() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query(INSERT);
            readsStep(client);
            client.query(INSERT);
            assertEquals(List.of("login app", "track", INSERT, IMPOSED + READ, IMPOSED + INSERT),
                bed.server(1).received().stream().filter(command -> !"PING".equals(command)).toList());
        }
    }

    @Test
    void aStepIsKeptIfTheServerExitsDirectlyAfterItWasRead() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(KeyStep.QUERY, bed.death(1));
            client.query(READ);
            SessionBed.await("the endpoint notices the exit", () -> bed.place().isEmpty());
            assertEquals("ok", client.query(INSERT));
            assertEquals(IMPOSED + INSERT, bed.server(2).received().getLast());
        }
    }

    @Test
    void aStepIsKeptIfTheServerExitsAfterItWasReadAndTheNextInsertWasSent() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.cluster.tells(1);
            final long sent = bed.figure(SessionFigure.BYTES_IN) + SessionClient.queryPacket(READ).length;
            bed.server(1).answers(KeyStep.QUERY, to -> {
                SessionBed.await("the endpoint has the insert", () -> bed.figure(SessionFigure.BYTES_IN) > sent);
                bed.death(1).give(to);
            });
            client.query(READ);
            assertEquals("ok", client.query(INSERT));
            assertEquals(IMPOSED + INSERT, bed.server(2).received().getLast());
        }
    }

    @Test
    void aServerWithAConstantStepGetsInsertsAsTheyWereWritten() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(KeyStep.QUERY, MockAnswer.row("1", "0"));
            readsStep(client);
            client.query(INSERT);
            assertEquals(INSERT, bed.server(1).received().getLast());
        }
    }

    @Test
    void anInsertWithoutAnImposedStepIsAnsweredOnlyIfTheServerStillHasTheStep() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            readsStep(client);
            bed.server(1).answers(TWO_STATEMENTS, MockAnswer.ok(2, 7), MockAnswer.ok(2, 13));
            assertEquals("ok rows 2 id 7", client.query(TWO_STATEMENTS));
            bed.server(1).answers(KeyStep.QUERY, MockAnswer.row("2", "1"));
            assertEquals(SessionClient.IN_DOUBT, client.query(TWO_STATEMENTS));
        }
    }

    @Test
    void aServerThatExitsBeforeItConfirmsTheStepEndsTheSession() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            readsStep(client);
            bed.server(1).answers(TWO_STATEMENTS, MockAnswer.ok(2, 7));
            bed.server(1).answers(KeyStep.QUERY, MockAnswer.closes());
            assertEquals(SessionClient.IN_DOUBT, client.query(TWO_STATEMENTS));
        }
    }
}
