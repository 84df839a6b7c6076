// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that the group refuses. */
@Timeout(60)
final class RepetitionTest {
    private static final String FIRST = "UPDATE t SET a = 1";
    private static final String REFUSED = "UPDATE t SET b = 1";
    private static final String INSERT = "INSERT INTO t VALUES (1)";
    /** One for each reason that a transaction has for not being repeated. */
    static final List<String> UNREPEATABLE = List.of("SET @a = (SELECT 1)", "SELECT @a := 1", "CREATE TEMPORARY TABLE t (a INT)",
        "SELECT GET_LOCK('a', 1)", "HANDLER t OPEN", "PREPARE s FROM 'SELECT 1'", "XA RECOVER", "SELECT 1; SELECT 2",
        "LOAD DATA LOCAL INFILE 'f' INTO TABLE t", "UPDATE t SET a = 2 /* carillon: noreplay */", "CALL p()", "SELECT f()",
        "SELECT '" + "x".repeat(2 << 20) + "'");

    @TempDir
    Path directory;

    private static List<String> received(final SessionBed bed) {
        final List<String> received = new ArrayList<>(bed.server(1).received());
        assertEquals(List.of("login app", "track"), received.subList(0, 2));
        return received.subList(2, received.size());
    }

    @ParameterizedTest
    @CsvSource({"1213, " + REFUSED, "1020, " + REFUSED, "1213, COMMIT"})
    void repeatsATransactionUnnoticed(final int error, final String refused) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(INSERT, MockAnswer.ok(1, 7), MockAnswer.ok(1, 7));
            bed.server(1).answers(refused, MockAnswer.error(error));
            assertEquals("ok", client.query("BEGIN"));
            assertEquals("ok", client.query(FIRST));
            assertEquals("ok rows 1 id 7", client.query(INSERT));
            assertEquals("ok", client.query(refused));
            assertEquals(List.of("BEGIN", FIRST, INSERT, refused, "ROLLBACK", "BEGIN", FIRST, "SET insert_id=7", INSERT,
                "SET insert_id=0", refused), received(bed));
            assertEquals(1, bed.figure(SessionFigure.REPLAYED));
        }
    }

    @Test
    void aConflictBetweenTwoStatementsOfAReplayBeginsItAnew() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(INSERT, MockAnswer.ok(1, 7), MockAnswer.ok(1, 7));
            bed.server(1).answers(REFUSED, MockAnswer.error(1213));
            bed.server(1).answers("SET insert_id=7", MockAnswer.error(1213));
            bed.server(1).answers(CommandSender.CONFLICT, MockAnswer.error(1213));
            assertEquals("ok", client.query("BEGIN"));
            assertEquals("ok rows 1 id 7", client.query(INSERT));
            assertEquals("ok", client.query(REFUSED));
            assertEquals(List.of("BEGIN", INSERT, REFUSED, "ROLLBACK", "BEGIN", "SET insert_id=7", CommandSender.CONFLICT,
                "SET insert_id=0", "ROLLBACK", "BEGIN", "SET insert_id=7", INSERT, "SET insert_id=0", REFUSED), received(bed));
        }
    }

    @Test
    void repeatsAStatementOutsideOfTransactions() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(REFUSED, MockAnswer.error(1213), MockAnswer.error(1213), MockAnswer.ok(3, 0));
            assertEquals("ok rows 3", client.query(REFUSED));
            assertEquals(List.of(REFUSED, "ROLLBACK", REFUSED, "ROLLBACK", REFUSED), received(bed));
        }
    }

    /** Servers also say so of what can never be committed. */
    @Test
    void doesNotRepeatForEver() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(REFUSED, Stream.generate(() -> MockAnswer.error(1213)).limit(100).toArray(MockAnswer[]::new));
            assertEquals(SessionClient.CONFLICT, client.query(REFUSED));
            assertEquals("[1]", client.query("SELECT 1"));
        }
    }

    static Stream<Arguments> differences() {
        return Stream.of(Arguments.of(MockAnswer.rows("1", "2"), MockAnswer.rows("1", "3")),
            Arguments.of(MockAnswer.rows("1"), MockAnswer.rows()),
            Arguments.of(MockAnswer.ok(1, 0), MockAnswer.ok(2, 0)),
            Arguments.of(MockAnswer.ok(1, 7), MockAnswer.ok(1, 8)),
            Arguments.of(MockAnswer.ok(), MockAnswer.error(1062)),
            Arguments.of(MockAnswer.error(1062), MockAnswer.error(1452)));
    }

    @ParameterizedTest
    @MethodSource("differences")
    void tellsTheClientWhereAnAnswerDiffers(final MockAnswer before, final MockAnswer after) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(FIRST, before, after);
            bed.server(1).answers(REFUSED, MockAnswer.error(1213));
            client.query("BEGIN");
            client.query(FIRST);
            assertEquals(SessionClient.CONFLICT, client.query(REFUSED));
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals(List.of("BEGIN", FIRST, REFUSED, "ROLLBACK", "BEGIN", FIRST, "ROLLBACK", "SELECT 1"), received(bed));
        }
    }

    @ParameterizedTest
    @FieldSource("UNREPEATABLE")
    void doesNotRepeatWhatItCannot(final String statement) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(REFUSED, MockAnswer.error(1213));
            bed.server(1).answers("ROLLBACK", MockAnswer.ok());
            client.query("BEGIN");
            client.query(statement);
            assertEquals(SessionClient.CONFLICT, client.query(REFUSED));
            bed.server(1).answers(statement, MockAnswer.error(1213));
            assertEquals(SessionClient.CONFLICT, client.query(statement));
            assertEquals(List.of("BEGIN", statement, REFUSED, statement), received(bed));
            assertEquals(2, bed.figure(SessionFigure.REPLAYS_GIVEN_UP));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT a FROM t FOR UPDATE", "SELECT a FROM t LOCK IN SHARE MODE", "SELECT a FROM t FOR SHARE OF t",
        "SELECT a FROM t WHERE a IN (SELECT a FROM u) FOR UPDATE SKIP LOCKED"})
    void aDeadlockAfterALockingReadIsTheClients(final String read) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(REFUSED, MockAnswer.error(1213));
            client.query("BEGIN");
            client.query(read);
            assertEquals(SessionClient.CONFLICT, client.query(REFUSED));
            assertEquals(List.of("BEGIN", read, REFUSED), received(bed));
        }
    }

    @ParameterizedTest
    @CsvSource({"1213, COMMIT", "1020, " + REFUSED})
    void soIsAnyOtherConflict(final int error, final String refused) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(refused, MockAnswer.error(error));
            client.query("BEGIN");
            client.query("SELECT a FROM t FOR UPDATE");
            assertEquals("error " + error, client.query(refused).replaceFirst(" [0-9A-Z]{5}$", ""));
            assertEquals(0, bed.figure(SessionFigure.REPLAYED));
        }
    }

    @ParameterizedTest
    @CsvSource({"SELECT a FROM t, 1213, COMMIT", "SELECT a FROM t WHERE a = 'FOR UPDATE', 1213, " + REFUSED})
    void repeatsAConflictAfterAPlainRead(final String read, final int error, final String refused) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(refused, MockAnswer.error(error));
            client.query("BEGIN");
            client.query(read);
            assertEquals("ok", client.query(refused));
            assertEquals(List.of("BEGIN", read, refused, "ROLLBACK", "BEGIN", read, refused), received(bed));
        }
    }

    @Test
    void doesNotKeepMoreThanAMebibyte() throws Exception {
        final String large = "SELECT '" + "x".repeat(600_000) + "'";
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(REFUSED, MockAnswer.error(1213));
            client.query("BEGIN");
            client.query(large);
            client.query(large);
            assertEquals(SessionClient.CONFLICT, client.query(REFUSED));
            assertEquals(List.of("BEGIN", large, large, REFUSED), received(bed));
        }
    }

    /** The first transaction was committed: nothing of it may happen again. */
    @ParameterizedTest
    @CsvSource({"BEGIN", "START TRANSACTION", "COMMIT AND CHAIN"})
    void repeatsNothingOfTheTransactionBefore(final String next) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(REFUSED, MockAnswer.error(1213));
            client.query("BEGIN");
            client.query(FIRST);
            client.query(next);
            client.query(INSERT);
            assertEquals("ok", client.query(REFUSED));
            assertEquals(List.of("BEGIN", FIRST, next, INSERT, REFUSED, "ROLLBACK", next, INSERT, REFUSED), received(bed));
        }
    }

    /** Rows that the client has cannot be taken back. */
    @Test
    void aConflictBehindRowsIsTheClients() throws Exception {
        final String wide = "a".repeat(1 << 20); // more than is read at once
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("SELECT a FROM t FOR UPDATE", to -> {
                to.beginRows(1);
                to.row(wide);
                to.error(1213);
            });
            client.query("BEGIN");
            assertEquals("[" + wide + "] " + SessionClient.CONFLICT, client.query("SELECT a FROM t FOR UPDATE"));
            assertEquals(List.of("BEGIN", "SELECT a FROM t FOR UPDATE"), received(bed));
        }
    }

    /** A server sends the definitions before it waits for the rows' locks. */
    @Test
    void aConflictBehindDefinitionsIsRepeated() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("SELECT a FROM t FOR UPDATE", to -> {
                to.beginRows(1);
                to.error(1213);
            });
            client.query("BEGIN");
            assertEquals("[1]", client.query("SELECT a FROM t FOR UPDATE"));
            assertEquals(List.of("BEGIN", "SELECT a FROM t FOR UPDATE", "ROLLBACK", "BEGIN", "SELECT a FROM t FOR UPDATE"), received(bed));
        }
    }

    /** Some drivers prepare and execute at once, by the number of the statement that was prepared last. */
    @Test
    void repeatsWhatWasPreparedAndExecutedAtOnce() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(REFUSED, MockAnswer.error(1213));
            client.prepare("SELECT 1");
            client.query("BEGIN");
            prepareAndExecute(client, "UPDATE t SET a = ?");
            client.prepare("SELECT 2");
            assertEquals("ok", client.query(REFUSED));
            final String executed = "EXECUTE UPDATE t SET a = ? [x]";
            assertEquals(List.of("PREPARE SELECT 1", "BEGIN", "PREPARE UPDATE t SET a = ?", executed, "PREPARE SELECT 2", REFUSED,
                "ROLLBACK", "BEGIN", executed, REFUSED), received(bed));
        }
    }

    /** The first statement would run in another session than it did, and might answer the same. */
    @ParameterizedTest
    @ValueSource(strings = {"USE other", "SET @a = 2", "SET time_zone = '+01:00'", "UPDATE t SET a = FOUND_ROWS()",
        "SELECT 1 INTO OUTFILE 'f'", "LOAD DATA INFILE 'f' INTO TABLE t", "SELECT RELEASE_LOCK('a')"})
    void doesNotRepeatInAnotherSessionState(final String statement) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(REFUSED, MockAnswer.error(1213));
            client.query("BEGIN");
            client.query(FIRST);
            client.query(statement);
            assertEquals(SessionClient.CONFLICT, client.query(REFUSED));
        }
    }

    @Test
    void preparingACommitEndsNoTransaction() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(REFUSED, MockAnswer.error(1213));
            client.query("BEGIN");
            client.query(FIRST);
            client.prepare("COMMIT");
            assertEquals("ok", client.query(REFUSED));
            assertEquals(List.of("BEGIN", FIRST, "PREPARE COMMIT", REFUSED, "ROLLBACK", "BEGIN", FIRST, REFUSED), received(bed));
        }
    }

    static void prepareAndExecute(final SessionClient client, final String statement) throws IOException {
        client.sendTogether(statement, "x");
        client.prepared();
        assertEquals("ok", client.nextReply());
    }
}
