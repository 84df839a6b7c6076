// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.cluster.WriteSetFates.WriteSetFate;
import io.carillon.endpoint.keys.KeyColumn;
import io.carillon.endpoint.sql.SqlName;
import io.carillon.wsrep.TableChanges;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A server dies between its commit and its answer. */
@Timeout(60)
final class LostInsertTest {
    private static final long SEQNO = 500;
    private static final String INSERT = "INSERT INTO shop.t VALUES (NULL)";
    private static final String COLUMNS = KeyColumn.query(new SqlName("shop", "t", SqlName.Access.WRITTEN));

    @TempDir
    Path directory;

    /** A table whose one column, an INT, got these values. */
    private static TableChanges.Table rows(final long... keys) {
        final TableChanges.Table table = new TableChanges.Table();
        table.columns.add(new TableChanges.Column(Integer.BYTES));
        for (final long key : keys) {
            table.columns.getFirst().values.put(key, new TableChanges.Seqnos(SEQNO, SEQNO));
        }
        return table;
    }

    private static String commitAndDie(final SessionBed bed, final SessionClient client, final String statement,
        final TableChanges.Table rows, final MockAnswer columns) throws Exception {
        bed.cluster.tells(1, new WriteSetFate(client.id, SEQNO, true, true));
        bed.cluster.changes = CompletableFuture.completedFuture(new TableChanges(0, Long.MAX_VALUE, Map.of("shop.t", rows)));
        bed.server(1).answers(statement, to -> {
            bed.cluster.certified.set(SEQNO);
            bed.death(1).give(to);
        });
        bed.server(2).answers(COLUMNS, columns);
        final String answer = client.query(statement);
        assertFalse(bed.server(2).received().contains(statement) || bed.server(3).received().contains(statement), "it has run again");
        return answer;
    }

    @ParameterizedTest
    @CsvSource({"41, 1, 0, ok rows 1 id 41", "41, 0, 0, ok rows 1", "4294967295, 1, 1, ok rows 1 id 4294967295",
        "4294967295, 1, 0, " + SessionClient.IN_DOUBT})
    void theWriteSetShowsTheKey(final long bits, final String isKey, final String isUnsigned, final String answer) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            assertEquals(answer, commitAndDie(bed, client, INSERT, rows(bits), MockAnswer.row(isKey, isUnsigned)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {INSERT + ", (NULL)", INSERT + " ON DUPLICATE KEY UPDATE id = 3", INSERT + " RETURNING id",
        "REPLACE INTO shop.t VALUES (41)", "INSERT IGNORE INTO shop.t VALUES (41)", "INSERT INTO shop.t SELECT 41",
        "INSERT INTO shop.t VALUES (@a := 41)", "INSERT INTO shop.t VALUES (LAST_INSERT_ID(41))", "INSERT INTO shop.a_view VALUES (NULL)"})
    void noOtherAnswerIsMadeUp(final String statement) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            assertEquals(SessionClient.IN_DOUBT, commitAndDie(bed, client, statement, rows(41), MockAnswer.row("1", "0")));
            assertTrue(client.message.contains("was committed as write set"), client.message);
        }
    }

    @ParameterizedTest
    @CsvSource({"DELETE FROM shop.t, Do not repeat it", "CALL shop.p(), only in part",
        "CREATE OR REPLACE TABLE shop.t SELECT 41, only in part"})
    void oneWriteSetDoesNotProveThatAllOfAStatementIsCommitted(final String statement, final String words) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            assertEquals(SessionClient.IN_DOUBT, commitAndDie(bed, client, statement, rows(41), MockAnswer.row("1", "0")));
            assertTrue(client.message.contains(words), client.message);
        }
    }

    /** One answer of the sidecar serves all sessions that have asked meanwhile. */
    @Test
    void changesOfOtherWriteSetsDoNotHideTheKey() throws Exception {
        final TableChanges.Table rows = rows(41);
        rows.unlisted = new TableChanges.Seqnos(SEQNO - 2, SEQNO - 2);
        rows.columns.getFirst().values.putAll(Map.of(7L, new TableChanges.Seqnos(SEQNO - 1, SEQNO + 2),
            42L, new TableChanges.Seqnos(SEQNO + 1, SEQNO + 1)));
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            assertEquals("ok rows 1 id 41", commitAndDie(bed, client, INSERT, rows, MockAnswer.row("1", "0")));
        }
    }

    @Test
    void aTableThatHasOtherColumnsByNowTellsNoKey() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            assertEquals(SessionClient.IN_DOUBT, commitAndDie(bed, client, INSERT, rows(41), MockAnswer.rows("1", "0")));
        }
    }

    @Test
    void theNextServerMayDieToo() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(3).answers(COLUMNS, MockAnswer.row("1", "0"));
            final String answer = commitAndDie(bed, client, INSERT, rows(41), bed.death(2));
            assertTrue("ok rows 1 id 41".equals(answer) || SessionClient.IN_DOUBT.equals(answer), answer);
        }
    }

    /** Laravel runs a statement again if its error has words of the system's about a lost connection. */
    @Test
    void anErrorAboutAWriteInDoubtQuotesNoReason() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(INSERT, bed.death(1));
            assertEquals(SessionClient.IN_DOUBT, client.query(INSERT));
            assertFalse(client.message.contains("nobody knows"), client.message);
        }
    }
}
