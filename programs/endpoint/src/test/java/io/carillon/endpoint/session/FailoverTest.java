// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.cluster.WriteSetFates.WriteSetFate;
import io.carillon.endpoint.login.SystemQueries;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ServerStatus;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers that end, at each moment of a session. */
@Timeout(60)
final class FailoverTest {
    private static final String WRITE = "UPDATE t SET a = 1";
    private static final String READ = "SELECT a FROM t";

    /** What the log says of an interrupted commit. */
    enum Fate { COMMITTED, REFUSED, NONE, ANOTHERS, UNKNOWN }

    /** After a procedure, which may have generated a key that is not known. */
    private static final String NO_KEY = "SET last_insert_id=0";

    @TempDir
    Path directory;

    private static List<String> login(final String... then) {
        final List<String> all = new ArrayList<>(List.of("login app", "track"));
        all.addAll(List.of(then));
        return all;
    }

    private static void tells(final SessionBed bed, final SessionClient client, final Fate fate) {
        switch (fate) {
            case COMMITTED -> bed.cluster.tells(1, new WriteSetFate(client.id, 50, true, true));
            case REFUSED -> bed.cluster.tells(1, new WriteSetFate(client.id, 50, false, true));
            case NONE -> bed.cluster.tells(1, new WriteSetFate(client.id, bed.cluster.certified(), true, true)); // what it wrote before
            case ANOTHERS -> bed.cluster.tells(1, new WriteSetFate(client.id + 1, 50, true, true));
            case UNKNOWN -> { }
        }
    }

    @Test
    void anIdleSessionGoesOn() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.dies(1);
            SessionBed.await("the loss is noticed", () -> bed.place().isEmpty());
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals(login("SELECT 1"), bed.server(2).received());
            assertEquals(List.of(), bed.cluster.asked);
        }
    }

    @Test
    void anOpenTransactionIsRepeated() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(READ, MockAnswer.rows("x", "y"));
            bed.server(2).answers(READ, MockAnswer.rows("x", "y"));
            client.query("BEGIN");
            client.query(WRITE);
            assertEquals("[x, y]", client.query(READ));
            bed.cluster.tells(1); // the COMMIT may still go to the server that is gone
            bed.dies(1);
            assertEquals("ok", client.query("COMMIT"));
            assertEquals(login("BEGIN", WRITE, READ, "COMMIT"), bed.server(2).received());
        }
    }

    @Test
    void anOpenTransactionThatReadsSomethingElseIsAConflict() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(2).answers(READ, MockAnswer.rows("another"));
            bed.server(2).answers(SnapshotGuard.ISOLATION, MockAnswer.row("tx_isolation", "REPEATABLE-READ"));
            client.query("BEGIN");
            client.query(READ);
            bed.dies(1);
            assertEquals(SessionClient.CONFLICT, client.query(WRITE));
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals(login("BEGIN", READ, SnapshotGuard.ISOLATION, "ROLLBACK", "SELECT 1"), bed.server(2).received());
        }
    }

    @ParameterizedTest
    @CsvSource({"REPEATABLE-READ, " + READ + " FOR UPDATE SKIP LOCKED", "READ-COMMITTED, " + READ + " LOCK IN SHARE MODE",
        "REPEATABLE-READ, SELECT a FROM locking", "SERIALIZABLE, " + READ})
    void aClientLearnsThatTheLocksOfItsReadAreLost(final String level, final String read) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.define("VIEW", "locking", READ + " for update");
            bed.server(1).answers("SET tx_isolation = @level", MockAnswer.sets("tx_isolation", level));
            bed.server(1).answers("COMMIT", bed.death(1));
            bed.cluster.tells(1);
            client.query("SET tx_isolation = @level");
            client.query("BEGIN");
            assertEquals("[1]", client.query(read));
            assertEquals(SessionClient.CONFLICT, client.query("COMMIT"));
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals(List.of(), bed.server(2).connectionsWith("BEGIN"));
        }
    }

    @Test
    void aLockingReadWithoutAnAnswerIsRepeated() throws Exception {
        final String read = READ + " FOR UPDATE";
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(read, bed.death(1));
            client.query("BEGIN");
            assertEquals("[1]", client.query(read));
            assertEquals(login("BEGIN", read), bed.server(2).received());
        }
    }

    @Test
    void aWriteSetThatFailedAndWasSentAgainIsCommitted() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("COMMIT", bed.death(1));
            bed.cluster.tells(1, new WriteSetFate(client.id, 48, false, true), new WriteSetFate(client.id, 49, false, true),
                new WriteSetFate(client.id, 50, true, true));
            client.query("BEGIN");
            client.query(READ + " FOR UPDATE");
            client.query(WRITE);
            assertEquals("ok", client.query("COMMIT"));
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals(login("SELECT 1"), bed.server(2).received());
        }
    }

    /** Its server has rolled it back by ending. */
    @ParameterizedTest
    @CsvSource({"ROLLBACK, ok", "COMMIT, " + SessionClient.CONFLICT})
    void anUnrepeatableTransactionCanBeRolledBack(final String end, final String answer) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query("BEGIN");
            client.query("CALL p()");
            bed.dies(1);
            SessionBed.await("another server takes over", () -> "node2".equals(bed.place()));
            assertEquals(answer, client.query(end));
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals("ok".equals(answer) ? login(NO_KEY, end, "SELECT 1") : login(NO_KEY, "SELECT 1"), bed.server(2).received());
        }
    }

    @Test
    void anUnansweredRollbackNeedsNoTransaction() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("ROLLBACK", bed.death(1));
            client.query("BEGIN");
            client.query(WRITE);
            assertEquals("ok", client.query("ROLLBACK"));
            assertEquals(login("ROLLBACK"), bed.server(2).received());
        }
    }

    @Test
    void anUnansweredReadIsRepeated() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(READ, bed.death(1));
            assertEquals("[1]", client.query(READ));
            assertEquals(login(READ), bed.server(2).received());
        }
    }

    /** The client cannot be told an error among rows. */
    @ParameterizedTest
    @CsvSource({"'a,b,c', '[a, b, c]'", "'a,c,b', '[a, b] closed'", "a, '[a, b] closed'", "'', '[a, b] closed'"})
    void rowsGoOnWhereTheyBrokeOff(final String again, final String seen) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(READ, to -> {
                to.beginRows(1);
                to.row("a");
                to.row("b");
                bed.deathBehindRows(1).give(to);
            });
            bed.server(2).answers(READ, MockAnswer.rows(again.isEmpty() ? new String[0] : again.split(",")));
            assertEquals(seen, client.query(READ));
            assertEquals(login(READ), bed.server(2).received());
        }
    }

    @Test
    void rowsOfAStatementThatMayWriteDoNotGoOn() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("CALL p()", to -> {
                to.beginRows(1);
                to.row("a");
                bed.deathBehindRows(1).give(to);
            });
            assertEquals("[a] closed", client.query("CALL p()"));
            assertEquals(List.of(), bed.server(2).received());
        }
    }

    @ParameterizedTest
    @CsvSource({"COMMITTED, ok, false", "REFUSED, ok, true", "NONE, ok, true", "ANOTHERS, ok, true",
        "UNKNOWN, " + SessionClient.IN_DOUBT + ", false"})
    void theLogTellsOfAnInterruptedCommit(final Fate fate, final String answer, final boolean isRepeated) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            tells(bed, client, fate);
            bed.server(1).answers("COMMIT", bed.death(1));
            client.query("BEGIN");
            client.query(WRITE);
            assertEquals(answer, client.query("COMMIT"));
            if (fate == Fate.UNKNOWN) {
                assertTrue(client.message.contains("cannot be told"), client.message);
                assertEquals(SessionClient.CLOSED, client.reply());
                assertEquals(List.of(), bed.server(2).received());
                return;
            }
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals(isRepeated ? login("BEGIN", WRITE, "COMMIT", "SELECT 1") : login("SELECT 1"), bed.server(2).received());
            assertEquals(MockCluster.SETTLED, bed.links.awaitedBefore("SELECT 1"), "the other server must have all that was committed");
        }
    }

    @ParameterizedTest
    @CsvSource({"COMMITTED, false", "NONE, true"})
    void anIsolationLevelForOneTransactionEndsWithItsInterruptedCommit(final Fate fate, final boolean isRepeated) throws Exception {
        final String level = "SET TRANSACTION ISOLATION LEVEL READ COMMITTED";
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            tells(bed, client, fate);
            bed.server(1).answers(level, to -> {
                to.tellsCharacteristics(level + ";");
                to.ok(0, 0);
            });
            bed.server(1).answers("COMMIT", bed.death(1));
            for (final String statement : List.of(level, "BEGIN", WRITE, "COMMIT", "BEGIN")) {
                assertEquals("ok", client.query(statement), statement);
            }
            assertEquals(isRepeated ? login(level, "BEGIN", WRITE, "COMMIT", "BEGIN") : login("BEGIN"), bed.server(2).received());
        }
    }

    @ParameterizedTest
    @CsvSource({"COMMITTED, " + SessionClient.IN_DOUBT + ", committed as write set 50", "REFUSED, ok, ''", "NONE, ok, ''",
        "UNKNOWN, " + SessionClient.IN_DOUBT + ", cannot be told"})
    void theLogTellsOfAnInterruptedWrite(final Fate fate, final String answer, final String message) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            tells(bed, client, fate);
            bed.server(1).answers(WRITE, bed.death(1));
            assertEquals(answer, client.query(WRITE));
            assertTrue(client.message.contains(message), client.message);
            assertEquals("ok".equals(answer) ? login(WRITE) : List.of(), bed.server(2).received());
        }
    }

    /** A server that ends says so even of what it has just committed; one that the cluster has left behind does nothing. */
    @ParameterizedTest
    @CsvSource({"1053, false", "1077, false", "1047, true", "1180, true", "1180, false", "3100, true"})
    void aServerThatEndsMayHaveCommitted(final int error, final boolean isRepeated) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            tells(bed, client, isRepeated ? Fate.NONE : Fate.COMMITTED);
            bed.server(1).answers(SystemQueries.IS_READY, MockConnection::fallSilent);
            bed.server(1).answers("COMMIT", MockAnswer.error(error).then(bed.death(1)));
            client.query("BEGIN");
            client.query(WRITE);
            assertEquals("ok", client.query("COMMIT"));
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals(isRepeated ? login("BEGIN", WRITE, "COMMIT", "SELECT 1") : login("SELECT 1"), bed.server(2).received());
        }
    }

    @Test
    void anErrorThatNobodyAskedForIsNoAnswer() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(SystemQueries.IS_READY, MockConnection::fallSilent);
            bed.server(1).answers("SELECT 1", MockAnswer.rows("1").then(MockAnswer.error(1053)).then(bed.deathBehindRows(1)));
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals("[1]", client.query("SELECT 2"));
            assertEquals(login("SELECT 2"), bed.server(2).received());
        }
    }

    @Test
    void aPingShowsALostTransactionAsOpenUntilItsClientHasGotTheError() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query("BEGIN");
            client.query("/* carillon: noreplay */ " + WRITE);
            bed.dies(1);
            SessionBed.await("the session is at the next server", () -> "node2".equals(bed.place()));
            assertEquals("ok", client.command(CommandType.PING));
            assertEquals(ServerStatus.IN_TRANSACTION, client.status & ServerStatus.IN_TRANSACTION);
            assertEquals("error 1213 40001", client.query("COMMIT"));
            assertEquals("ok", client.command(CommandType.PING));
            assertEquals(0, client.status & ServerStatus.IN_TRANSACTION);
        }
    }

    @Test
    void aServerThatEndsDuringARepetitionIsReplaced() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("COMMIT", MockAnswer.error(1213));
            bed.server(1).answers("ROLLBACK", bed.death(1));
            client.query("BEGIN");
            client.query(WRITE);
            assertEquals("ok", client.query("COMMIT"));
            assertEquals(login("BEGIN", WRITE, "COMMIT"), bed.server(2).received());
            assertEquals(List.of(), bed.cluster.asked, "a refused commit is none");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {MockServer.LOGIN, "BEGIN", WRITE, "COMMIT"})
    void aSecondServerMayEndToo(final String moment) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.cluster.tells(1);
            bed.cluster.tells(2);
            bed.server(1).answers("COMMIT", bed.death(1));
            bed.server(2).answers(moment, bed.death(2));
            client.query("BEGIN");
            client.query(WRITE);
            assertEquals("ok", client.query("COMMIT"));
            assertEquals(login("BEGIN", WRITE, "COMMIT"), bed.server(3).received());
        }
    }

    /** It takes connections, as a stopped process does. */
    @Test
    @Tag("full")
    void aSilentServerIsGivenUp() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(2).answers(MockServer.GREETING, MockConnection::fallSilent);
            bed.dies(1);
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals(login("SELECT 1"), bed.server(2).received());
        }
    }

    /** Each command that was sent ahead has its answer. */
    @Test
    void commandsThatWereSentAheadAreAnsweredInOrder() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("SELECT 1", bed.death(1));
            bed.server(2).answers("SELECT 2", MockAnswer.rows("2"));
            client.write(SessionClient.queryPacket("SELECT 1"));
            client.write(SessionClient.queryPacket("SELECT 2"));
            client.write(SessionClient.queryPacket("SELECT 3"));
            assertEquals("[1]", client.nextReply());
            assertEquals("[2]", client.nextReply());
            assertEquals("[1]", client.nextReply());
            assertEquals(login("SELECT 1", "SELECT 2", "SELECT 3"), bed.server(2).received());
        }
    }

    @Test
    void whatWasSentBehindALostTransactionIsAnswered() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.cluster.tells(1);
            bed.server(1).answers(WRITE, bed.death(1));
            client.query("BEGIN");
            client.query("CALL p()");
            client.write(Unpooled.wrappedBuffer(SessionClient.queryPacket(WRITE), SessionClient.queryPacket("COMMIT")));
            assertEquals(SessionClient.CONFLICT, client.nextReply());
            assertEquals("ok", client.nextReply());
            assertEquals(login(NO_KEY, "COMMIT"), bed.server(2).received());
        }
    }

    @Test
    void whatWasPreparedAndExecutedAtOnceGoesOn() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.prepare("SELECT 1");
            bed.cluster.tells(1);
            bed.server(1).answers("EXECUTE UPDATE t SET a = ? [x]", bed.death(1));
            RepetitionTest.prepareAndExecute(client, "UPDATE t SET a = ?");
            final List<String> received = bed.server(2).received();
            assertEquals("EXECUTE UPDATE t SET a = ? [x]", received.getLast());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE TEMPORARY TABLE t (a INT)", "SELECT GET_LOCK('a', 1)", "LOCK TABLES t WRITE", "SET @a = (SELECT 1)",
        "PREPARE s FROM 'SELECT 1'"})
    void whatNoOtherServerHasEndsWithItsServer(final String statement) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query(statement);
            bed.dies(1);
            assertEquals(SessionClient.LOST, client.query("SELECT 1"));
            assertEquals(SessionClient.CLOSED, client.reply());
            assertEquals(List.of(), bed.server(2).received());
        }
    }

    @Test
    void literalsOfUserVariablesAreSetAgain() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query("SET @a = 'ä'");
            bed.cluster.tells(1);
            bed.dies(1);
            assertEquals("[1]", client.query("SELECT @a"));
            assertEquals(login("SET @a = 'ä'", "SELECT @a"), bed.server(2).received());
        }
    }

    /** Another text would be set on the other server. */
    @Test
    void literalsInAnotherCharacterSetAreNot() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.send(CommandType.QUERY, Unpooled.copiedBuffer("SET @a = 'ä'", StandardCharsets.ISO_8859_1));
            assertEquals("ok", client.reply());
            bed.dies(1);
            assertEquals(SessionClient.LOST, client.query("SELECT @a"));
        }
    }

    /** Whoever could not log in again is not brought in by the endpoint either. */
    @ParameterizedTest
    @ValueSource(strings = {"changed", ""})
    void anotherPasswordEndsTheSession(final String password) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            for (int number = 2; number <= 3; number++) {
                if (password.isEmpty()) {
                    bed.server(number).passwords.remove(SessionBed.USER);
                } else {
                    bed.server(number).passwords.put(SessionBed.USER, password);
                }
            }
            bed.dies(1);
            assertEquals(SessionClient.LOST, client.query("SELECT 1"));
            assertTrue(client.message.contains("the account or its password has changed"), client.message);
            assertEquals(SessionClient.CLOSED, client.reply());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1047, 1180, 1927, 3100})
    void anErrorOfAServerThatWorksIsTheClients(final int error) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(WRITE, MockAnswer.error(error));
            assertTrue(client.query(WRITE).contains(Integer.toString(error)));
            assertEquals(login(WRITE), bed.server(1).received());
        }
    }

    @Test
    void aServerThatHasNotHeardOfItsLostMajorityIsNotBelieved() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.cluster.tells(1);
            final MockAnswer majorityIsLost = to -> bed.cluster.shows();
            bed.server(1).answers(WRITE, majorityIsLost.then(MockAnswer.error(1180)));
            client.send(WRITE);
            SessionBed.await("the log is asked", () -> !bed.cluster.asked.isEmpty());
            bed.cluster.shows(2, 3);
            assertEquals("ok", client.reply());
        }
    }

    /** As KILL and wait_timeout do. */
    @Test
    void aSessionThatAWorkingServerClosesStaysClosed() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query("BEGIN");
            bed.server(1).disconnect();
            assertEquals(SessionClient.CLOSED, client.reply());
            assertEquals(login("BEGIN"), bed.server(1).received());
        }
    }

    @Test
    void aBrokenLinkLeadsBackToTheSameServer() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.links.areCut = true;
            bed.cluster.tells(1);
            bed.server(1).answers(WRITE, MockAnswer.closes());
            assertEquals("ok", client.query(WRITE));
            assertEquals(login(WRITE, "login app", "track", WRITE), bed.server(1).received());
        }
    }

    @Test
    void aServerThatStandsStillDuringAReplayIsLeft() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(2).answers(WRITE, MockConnection::fallSilent);
            client.query("BEGIN");
            client.query(WRITE);
            bed.dies(1);
            bed.server(2).await(WRITE);
            bed.cluster.shows(3);
            assertEquals("ok", client.query("COMMIT"));
            assertEquals(login("BEGIN", WRITE, "COMMIT"), bed.server(3).received());
        }
    }

    @Test
    void aWriteSetOfAnEarlierStatementInABatchIsNotTheCommits() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            tells(bed, client, Fate.COMMITTED);
            bed.server(1).answers("DELETE FROM t", to -> {
                bed.cluster.certified.set(50);
                to.ok(0, 0);
            });
            bed.server(1).answers("COMMIT", bed.death(1));
            final List<String> batch = List.of("DELETE FROM t", "BEGIN", WRITE, "COMMIT");
            client.write(Unpooled.wrappedBuffer(batch.stream().map(SessionClient::queryPacket).toArray(byte[][]::new)));
            for (final String statement : batch) {
                assertEquals("ok", client.nextReply(), statement);
            }
            assertEquals(login("BEGIN", WRITE, "COMMIT"), bed.server(2).received());
        }
    }

    @Test
    void whatAFailedDefinitionCommittedIsNotRepeated() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("CREATE TABLE t (a INT)", to -> {
                to.status(0, ServerStatus.IN_TRANSACTION);
                to.error(1050);
            });
            bed.server(1).answers(READ, bed.death(1));
            client.query("BEGIN");
            client.query(WRITE);
            client.query("CREATE TABLE t (a INT)");
            assertEquals("[1]", client.query(READ));
            assertEquals(login(READ), bed.server(2).received());
        }
    }

    /** The log has definitions that fail, too. */
    @Test
    void anOrderedDefinitionIsNotCalledASuccess() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            tells(bed, client, Fate.COMMITTED);
            bed.server(1).answers("CREATE TABLE t (a INT)", bed.death(1));
            assertEquals(SessionClient.IN_DOUBT, client.query("CREATE TABLE t (a INT)"));
        }
    }
}
