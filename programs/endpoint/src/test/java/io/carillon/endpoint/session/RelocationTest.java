// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.endpoint.leftovers.Leftovers;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ServerStatus;
import io.carillon.endpoint.state.SessionInquiry;
import io.carillon.endpoint.state.SessionState;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions that are moved while their server still answers. */
@Timeout(60)
final class RelocationTest {
    @TempDir
    Path directory;

    private static void movesTo(final SessionBed bed, final int number) {
        SessionBed.await("node" + number + " has the session", () -> bed.place().equals("node" + number));
    }

    @Test
    void takesAllAlong() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            final MockServer before = bed.server(1);
            before.answers("SET NAMES utf8mb4", MockAnswer.sets("character_set_client", "utf8mb4"));
            before.answers("SET character_set_results = NULL", MockAnswer.sets("character_set_results", ""));
            before.answers("SET sql_mode = 'ANSI', max_statement_time = 1.5", to -> {
                to.tellsVariable("sql_mode", "it's ANSI");
                to.tellsVariable("max_statement_time", "1.500000");
                to.ok(0, 0);
            });
            before.answers("INSERT INTO t VALUES (1)", MockAnswer.ok(1, 7));
            before.answers(Leftovers.QUERY, MockAnswer.row("0", "7", "0"));
            before.answers(SessionInquiry.USER_VARIABLES, MockAnswer.row("a", "INT"));
            before.answers(SessionInquiry.values(List.of("a")), MockAnswer.row("0", "35", "binary"));
            for (final String statement : List.of("SET NAMES utf8mb4", "SET character_set_results = NULL",
                "SET sql_mode = 'ANSI', max_statement_time = 1.5", "SET @a = (SELECT 5)")) {
                assertEquals("ok", client.query(statement));
            }
            client.send(CommandType.INIT_DB, Unpooled.copiedBuffer("shop", StandardCharsets.UTF_8));
            assertEquals("ok", client.reply());
            final int first = client.prepare("SELECT ?");
            final int second = client.prepare("UPDATE t SET a = ?, b = ?");
            assertEquals("[1]", client.execute(first, true, "x"));
            assertEquals("ok", client.execute(second, true, "x", "y"));
            assertEquals("ok rows 1 id 7", client.query("INSERT INTO t VALUES (1)"));
            bed.cluster.shows(2, 1, 3);
            movesTo(bed, 2);
            assertEquals("ok", client.execute(second, false, "1", "2"));
            assertEquals("[1]", client.execute(first, false, "3"));
            assertEquals("ok", client.execute(second, false, "4", "5"));
            assertEquals(List.of("login app shop", "track",
                "SET @@session.character_set_client='utf8mb4', @@session.character_set_results=NULL, @@session.sql_mode='it''s ANSI',"
                + " @@session.max_statement_time=1.500000", "SET @`a` = CAST(5 AS SIGNED)",
                "PREPARE UPDATE t SET a = ?, b = ?", "SET last_insert_id=7", "EXECUTE UPDATE t SET a = ?, b = ? [1, 2]",
                "PREPARE SELECT ?", "EXECUTE SELECT ? [3]", "EXECUTE UPDATE t SET a = ?, b = ? [4, 5]"), bed.server(2).received());
        }
    }

    @Test
    void aViewDuringTheMoveOpensNoFurtherConnection() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            final MockAnswer view = to -> bed.cluster.shows(2, 1, 3);
            bed.server(2).answers(SessionState.TRACK, view.then(MockAnswer.ok()));
            bed.server(2).answers("SET last_insert_id=7", view.then(MockAnswer.ok()));
            bed.server(1).answers(Leftovers.QUERY, MockAnswer.row("0", "7", "0"));
            assertEquals("ok", client.query("UPDATE t SET a = 1"));
            bed.cluster.shows(2, 1, 3);
            movesTo(bed, 2);
            assertEquals("ok", client.query("UPDATE t SET a = 2"));
            assertEquals(4, bed.links.channels.size(), "one at each server, one that read the account, and one that read the programs");
        }
    }

    @Test
    void aResetConnectionTakesNothingAlong() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("SET sql_mode = ''", MockAnswer.sets("sql_mode", ""));
            bed.server(1).answers("INSERT INTO t VALUES (1)", MockAnswer.ok(1, 7));
            client.query("SET sql_mode = ''");
            client.query("SET @a = 1");
            client.query("INSERT INTO t VALUES (1)");
            assertEquals("ok", client.command(CommandType.RESET_CONNECTION));
            bed.cluster.shows(2, 1, 3);
            movesTo(bed, 2);
            assertEquals(List.of("login app", "track"), bed.server(2).received());
        }
    }

    /** The answer at which it may go is the first one without what kept it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"CREATE TEMPORARY TABLE t (a INT) |", "SELECT GET_LOCK('a', 1) | SELECT RELEASE_LOCK('a')",
        "LOCK TABLES t WRITE | UNLOCK TABLES", "HANDLER t OPEN |", "PREPARE s FROM 'SELECT 1' |", "BEGIN | COMMIT"})
    @Tag("full")
    void staysWhileSomethingKeepsIt(final String statement, final String end) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query(statement);
            bed.cluster.shows(2, 1, 3);
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals(List.of("login app", "track", statement, "SELECT 1"), bed.server(1).received());
            if (end != null) {
                client.query(end);
                movesTo(bed, 2);
                assertEquals("[1]", client.query("SELECT 2"));
                assertEquals(List.of("login app", "track", "SELECT 2"), bed.server(2).received());
            }
        }
    }

    @Test
    void staysWhileRowsAreLeftAtTheServer() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("EXECUTE SELECT a FROM t", to -> {
                to.status(ServerStatus.CURSOR_EXISTS, 0);
                to.beginRows(1);
                to.endRows();
            });
            bed.server(1).answers("FETCH SELECT a FROM t", to -> {
                to.status(ServerStatus.LAST_ROW_SENT, ServerStatus.CURSOR_EXISTS);
                to.endRows();
            });
            final int statement = client.prepare("SELECT a FROM t");
            assertEquals("[]", client.execute(statement, true));
            bed.cluster.shows(2, 1, 3);
            assertEquals("[1]", client.query("SELECT 1"));
            client.send(CommandType.STMT_FETCH, Unpooled.buffer().writeIntLE(statement).writeIntLE(10));
            assertEquals("ok", client.endOfRows());
            movesTo(bed, 2);
            assertEquals("[1]", client.query("SELECT 2"));
            assertEquals(List.of("login app", "track", "SELECT 2"), bed.server(2).received());
        }
    }

    /** They are the execution's, and that is over. */
    @Test
    void valuesThatWereSentAheadKeepItUntilTheyAreUsed() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            final int statement = client.prepare("UPDATE t SET a = ?");
            client.send(CommandType.STMT_SEND_LONG_DATA, Unpooled.buffer().writeIntLE(statement).writeShortLE(0).writeByte('x'));
            bed.server(1).await("LONG DATA");
            bed.cluster.shows(2, 1, 3);
            assertEquals("ok", client.execute(statement, true, "x"));
            movesTo(bed, 2);
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals(List.of("login app", "track", "SELECT 1"), bed.server(2).received());
        }
    }

    /** Nobody but the client can log in by such a plugin. */
    @Test
    void staysAtOnceWhereItsLoginCannotBeRepeated() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connect()) {
            for (int number = 1; number <= 3; number++) {
                bed.server(number).plugins.put(SessionBed.USER, "ed25519");
            }
            assertEquals("ok", client.login(SessionBed.USER, SessionBed.PASSWORD, ""));
            assertEquals("[1]", client.query("SELECT 1"));
            bed.cluster.shows(2, 1, 3);
            assertEquals("[1]", client.query("SELECT 2"));
            assertEquals(1, bed.links.channels.size(), "connections to servers");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {MockServer.GREETING, MockServer.LOGIN})
    void aServerThatEndsDuringAMoveHasOneSuccessor(final String moment) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            assertEquals("[1]", client.query("SELECT 0"));
            bed.server(2).answers(moment, bed.death(1));
            bed.cluster.shows(2, 1, 3);
            SessionBed.await("the first server ends", () -> bed.cluster.view().members().size() == 2);
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals("[1]", client.query("SELECT 2"));
            assertEquals(List.of(List.of("login app", "track", "SELECT 1", "SELECT 2")), bed.server(2).connectionsWith("SELECT 1"));
            SessionBed.await("one connection is left", () -> bed.links.channels.stream().filter(Channel::isActive).count() == 1);
        }
    }

    /** A server counts wrong passwords against the account, and may block it. */
    @Test
    void aClientThatLeavesDuringAMoveCausesNoWrongPassword() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            final SessionClient client = bed.client();
            assertEquals("[1]", client.query("SELECT 0"));
            final MockAnswer leaves = to -> {
                client.close();
                SessionBed.await("the session ends", () -> bed.figure(SessionFigure.CLIENTS) == 0);
            };
            bed.server(2).answers(MockServer.GREETING, to -> { }, leaves); // the first connection reads the account
            bed.cluster.shows(2, 1, 3);
            SessionBed.await("the login is judged", () -> bed.server(2).received().contains("login app")
                && bed.links.channels.stream().noneMatch(Channel::isActive));
            assertEquals(0, bed.server(2).wrongPasswords.get());
        }
    }

    /** A pool's connection may be idle for hours, and a server that is to be stopped waits for it. */
    @Test
    void movesSoonAfterATransactionEndedWithoutBeingAskedForMore() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.query("BEGIN");
            bed.cluster.shows(2, 1, 3);
            client.query("COMMIT");
            movesTo(bed, 2);
            assertEquals(List.of("login app", "track"), bed.server(2).received());
        }
    }

    @Test
    void movesAfterARepetitionWhenTheViewChangedMeanwhile() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("UPDATE t SET a = 1", MockAnswer.error(1213));
            bed.server(1).answers("ROLLBACK", to -> {
                bed.cluster.shows(2, 1, 3);
                to.ok(0, 0);
            });
            assertEquals("ok", client.query("UPDATE t SET a = 1"));
            movesTo(bed, 2);
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals(List.of("login app", "track", "SELECT 1"), bed.server(2).received());
        }
    }
}
