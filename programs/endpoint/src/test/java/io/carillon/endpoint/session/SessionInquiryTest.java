// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.endpoint.leftovers.Leftovers;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.state.SessionInquiry;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a server tells of a session that is to leave it. */
@Timeout(60)
final class SessionInquiryTest {
    @TempDir
    Path directory;

    /** What the second server gets when it becomes the writer after {@code statement}; the first one has these answers. */
    private List<String> moved(final String statement, final Map<String, MockAnswer> answers) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            answers.forEach((command, answer) -> bed.server(1).answers(command, answer));
            client.query(statement);
            bed.cluster.shows(2, 1, 3);
            SessionBed.await("the session has moved", () -> bed.place().equals("node2"));
            assertEquals("[1]", client.query("SELECT 1"));
            return bed.server(2).received().stream().skip(2).toList();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        INT UNSIGNED | 7    | binary     | CAST(7 AS UNSIGNED)
        INT          |      | binary     | CAST(NULL AS SIGNED)
        DECIMAL      | 1.50 | binary     | 1.50
        DOUBLE       | 0.1  | binary     | 0.1e0
        DOUBLE       | 1e40 | binary     | 1e40
        VARCHAR      | a    | latin1_bin | _latin1 X'61' COLLATE `latin1_bin`
        VARCHAR      |      | binary     | CONVERT(NULL USING binary) COLLATE `binary`
        """)
    @Tag("full")
    void aUserVariableKeepsItsType(final String type, final String value, final String collation, final String literal) throws Exception {
        final String digits = value == null ? null : HexFormat.of().formatHex(value.getBytes(StandardCharsets.US_ASCII));
        assertEquals(List.of("SET @`a``b` = " + literal, "SELECT 1"), moved("DELETE FROM with_trigger", Map.of(
            SessionInquiry.USER_VARIABLES, MockAnswer.row("a`b", type),
            SessionInquiry.values(List.of("a`b")), MockAnswer.row(value == null ? "1" : "0", digits, collation))));
    }

    @Test
    void aKeyThatTheClientChoseIsNotTheLastGeneratedOne() throws Exception {
        assertEquals(List.of("SET last_insert_id=3", "SELECT 1"), moved("INSERT INTO t VALUES (7)", Map.of(
            "INSERT INTO t VALUES (7)", MockAnswer.ok(1, 7), Leftovers.QUERY, MockAnswer.row("0", "3", "0"))));
    }

    @Test
    void aSessionThatSetAGlobalVariableKeepsItsOwnValue() throws Exception {
        assertEquals(List.of("SET @@session.time_zone='SYSTEM'", "SELECT 1"),
            moved("SET GLOBAL time_zone = '+01:00'", Map.of(SessionInquiry.OWN_VARIABLES, MockAnswer.row("TIME_ZONE", "SYSTEM"))));
    }

    /** As MariaDB Connector/J begins. The server reports nothing that is not on the new list. */
    @Test
    void aClientThatChoosesWhatIsTrackedKeepsItsVariables() throws Exception {
        final List<String> names = List.of("sql_mode", "session_track_system_variables", "character_set_client", "character_set_results",
            "collation_connection");
        assertEquals(List.of("SET @@session.sql_mode='ANSI', @@session.character_set_client='utf8mb4',"
            + " @@session.character_set_results='utf8mb4', @@session.collation_connection='utf8mb4_bin'", "SELECT 1"),
            moved("set sql_mode=CONCAT(@@sql_mode,',ANSI'),@@session_track_system_variables = CONCAT('a',',b'),NAMES utf8mb4",
                Map.of(SessionInquiry.systemValues(names), MockAnswer.row("ANSI", "a,b", "utf8mb4", "utf8mb4", "utf8mb4_bin"))));
    }

    @Test
    void severalStatementsInOneTextStayForbidden() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.send(CommandType.SET_OPTION, Unpooled.buffer().writeShortLE(1));
            assertEquals("ok", client.reply());
            bed.cluster.shows(2, 1, 3);
            bed.server(2).await("OPTION 1");
        }
    }

    @Test
    void aVariableWithoutAScopeIsAskedFor() throws Exception {
        assertEquals(List.of("SET @@session.time_zone='+01:00'", "SELECT 1"), moved("SET @a = 1, @@time_zone := '+01:00', @@global.x = 1",
            Map.of(SessionInquiry.systemValues(List.of("time_zone")), MockAnswer.row("+01:00"))));
    }

    @Test
    void aTemporaryTableOfAProcedureEndsTheSessionWhenTheWriterChanges() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            final CountDownLatch asked = new CountDownLatch(1);
            bed.define("PROCEDURE", "p", "CREATE TEMPORARY TABLE t SELECT 1");
            bed.server(1).answers(SessionInquiry.OBJECTS, MockAnswer.rows("1").then(to -> asked.countDown()));
            client.query("CALL p()");
            bed.cluster.shows(2, 1, 3);
            asked.await();
            assertEquals("error 1927 08S01", client.query("SELECT 1"));
        }
    }

    @Test
    void aMoveWaitsForValuesThatWereAskedFor() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(SessionInquiry.systemValues(List.of("sql_mode")), to -> {
                SessionBed.await("the move begins", () -> bed.sessions.list().getFirst().state().equals("changes its server"));
                MockAnswer.row("ANSI").give(to);
            });
            client.query("SET @@sql_mode = 'ANSI'");
            bed.cluster.shows(2, 1, 3);
            bed.server(2).await("SET @@session.sql_mode='ANSI'");
        }
    }

    @Test
    void aLockOfAProcedureIsNotLostInSilence() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.define("PROCEDURE", "p", "DO GET_LOCK('a', 1)");
            bed.server(1).answers(Relocation.RELEASE_LOCKS, MockAnswer.rows("1"));
            client.query("CALL p()");
            bed.cluster.shows(2, 1, 3);
            SessionBed.await("the session ends", () -> bed.links.channels.stream().noneMatch(Channel::isActive));
        }
    }
}
