// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ServerStatus;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that log in, or try to. */
@Timeout(60)
final class ClientLoginTest {
    private static final String DENIED = "error 1045 28000";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"mysql", "MySQL", "'mysql'"})
    void refusesTheNameThatServersTakeFromTheEndpoint(final String name) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connect()) {
            assertEquals(DENIED, client.login(name, "", ""));
            assertEquals(SessionClient.CLOSED, client.reply());
            assertEquals(List.of(), bed.server(1).received());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mysql", "'mysql'"})
    void refusesToBecomeThatUserLater(final String name) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            assertEquals(DENIED, client.changeUser(name, ""));
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals(List.of("login app", "track", "SELECT 1"), bed.server(1).received());
        }
    }

    /** Nobody could read the name in it. */
    @Test
    void refusesAChangeOfUsersThatIsTooLongToBeOne() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.write(new byte[] {0, 0, 0x20, 0, CommandType.CHANGE_USER, 'm', 'y', 's', 'q', 'l', 0});
            assertEquals(SessionClient.LOST, client.nextReply());
            assertEquals(List.of("login app", "track"), bed.server(1).received());
        }
    }

    @Test
    void aChangedUserIsTheOneThatMoves() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            for (int number = 1; number <= 2; number++) {
                bed.server(number).passwords.put("other", "its own");
            }
            assertEquals(DENIED, client.changeUser("other", "wrong"));
            assertEquals("ok", client.changeUser("other", "its own"));
            assertEquals("[1]", client.query("SELECT 1"));
            bed.dies(1);
            assertEquals("[1]", client.query("SELECT 2"));
            assertEquals(List.of("login other", "track", "SELECT 2"), bed.server(2).received());
            // The scramble of the client's login is none of this server's.
            assertEquals("ok", client.changeUser(SessionBed.USER, SessionBed.PASSWORD));
        }
    }

    @Test
    void passesOnWhatTheServerSaysOfAPassword() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connect()) {
            assertEquals(DENIED, client.login(SessionBed.USER, "wrong", ""));
            assertEquals("as the test says", client.message);
        }
    }

    @Test
    void readsPacketsInAnyPieces() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connect()) {
            bed.server(1).writesBytes = true;
            assertEquals("", client.greeting());
            for (final byte one : client.loginPacket(SessionBed.USER, SessionBed.PASSWORD, "test")) {
                client.write(new byte[] {one});
            }
            assertEquals("ok", client.judged(SessionBed.PASSWORD));
            assertEquals("[1]", client.query("SELECT 1"));
            assertEquals(List.of("login app test", "track", "SELECT 1"), bed.server(1).received());
        }
    }

    /** They would misread what newer ones are told. */
    @Test
    void clientsOfOldGetPacketsOfOld() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connect()) {
            bed.server(1).answers("SET sql_mode = ''", MockAnswer.sets("sql_mode", ""));
            assertEquals("ok", client.login(SessionClient.OLD));
            assertEquals("ok", client.query("SET sql_mode = ''"));
            assertEquals(0, client.status & ServerStatus.SESSION_STATE_CHANGED);
            assertEquals("[1]", client.query("SELECT 1"));
        }
    }

    @ParameterizedTest(name = "{index}")
    @ValueSource(strings = {"GET / HTTP/1.1\r\n\r\n", "\u00ff\u00ff\u00ff\u0001", "\1\0\0\1x", "\40\0\0\1aaaabbbbcccc"})
    void refusesWhatIsNoLogin(final String garbage) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connect()) {
            assertEquals("", client.greeting());
            client.write(Arrays.copyOf(garbage.getBytes(StandardCharsets.ISO_8859_1), 64));
            client.nextReplyIsOutOfOrder();
            assertEquals("error 1043 08S01", client.reply());
            assertEquals(SessionClient.CLOSED, client.reply());
            assertEquals(List.of(), bed.server(1).received());
        }
    }

    /** The first packet of a connection has the number 0, whatever it is. */
    @Test
    void passesOnThatAServerTakesNobody() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            bed.server(1).answers(MockServer.GREETING, MockAnswer.error(1040)); // a client is greeted as it connects
            try (SessionClient client = bed.connect()) {
                assertEquals("error 1040", client.greeting());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {MockServer.GREETING, MockServer.LOGIN})
    void aServerThatEndsInTheMiddleOfALoginIsReplaced(final String moment) throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            bed.server(1).answers(moment, bed.death(1));
            try (SessionClient client = bed.connect()) {
                assertEquals("ok", client.login(SessionBed.USER, SessionBed.PASSWORD, "test"));
                assertEquals("[1]", client.query("SELECT 1"));
                assertEquals(List.of("login app test", "track", "SELECT 1"), bed.server(2).received());
            }
        }
    }

    /** The client answers the greeting of a server that is gone. */
    @Test
    void aServerThatEndsBehindItsGreetingIsReplaced() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connect()) {
            assertEquals("", client.greeting());
            bed.dies(1);
            SessionBed.await("the endpoint turns to another server", () -> bed.links.channels.size() == 2);
            assertEquals("ok", client.answerGreeting(SessionBed.USER, SessionBed.PASSWORD, ""));
            assertEquals("[1]", client.query("SELECT 1"));
            bed.dies(2);
            assertEquals("[1]", client.query("SELECT 2"), "the second login gave the secret for a third");
        }
    }
}
