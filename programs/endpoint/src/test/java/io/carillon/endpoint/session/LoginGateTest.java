// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.endpoint.login.LoginGate;
import io.carillon.endpoint.protocol.Capability;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.Damage;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who must not get in, though a server would take him from the endpoint. */
@Timeout(60)
final class LoginGateTest {
    private static final MockAnswer BY_SOCKET = MockAnswer.rows("CREATE USER `app`@`%` IDENTIFIED VIA unix_socket USING 'mysql'");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"1231, error 3159 08004", "1193, ok", "1226, error 1226 HY000"})
    void clearTextNeedsTheServersConsent(final int error, final String answer) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connectByNetwork()) {
            bed.server(1).answers(LoginGate.TRANSPORT, MockAnswer.error(error));
            assertEquals(answer, client.login(SessionClient.MODERN | Capability.SSL), "the bit alone is no TLS");
        }
    }

    @Test
    void whatIsSentBehindALoginWaitsForItsAdmission() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connectByNetwork()) {
            assertEquals("", client.greeting());
            client.write(Unpooled.wrappedBuffer(client.loginPacket(SessionBed.USER, SessionBed.PASSWORD, ""),
                SessionClient.queryPacket("SELECT 1")));
            assertEquals("ok", client.judged(SessionBed.PASSWORD));
            assertEquals("[1]", client.nextReply());
            assertEquals(List.of("login app", LoginGate.TRANSPORT, "track", "SELECT 1"), bed.server(1).received());
        }
    }

    @Test
    void anAccountForASystemUserIsRefused() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            bed.server(1).version = "11.8.2-MariaDB";
            bed.server(1).answers(LoginGate.ACCOUNT, BY_SOCKET, MockAnswer.rows("CREATE USER `app`@`%`"), BY_SOCKET);
            try (SessionClient client = bed.connect()) {
                assertEquals("error 1045 28000", client.login(SessionClient.MODERN));
            }
            try (SessionClient client = bed.client()) {
                assertEquals("ok", client.changeUser(SessionBed.USER, SessionBed.PASSWORD));
                assertEquals(SessionClient.LOST, client.nextReply());
            }
        }
    }

    @Test
    void aSessionDoesNotGoOnAsAnotherAccountWithItsPassword() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            final MockAnswer twin = MockAnswer.rows("CREATE USER `app`@`10.0.0.%`");
            bed.server(2).answers(LoginGate.ACCOUNT, twin, twin);
            assertEquals("[1]", client.query("SELECT 1"));
            bed.dies(1);
            assertEquals(SessionClient.LOST, client.query("SELECT 1"));
        }
    }

    /** The endpoint could not see a change of users in packets that it cannot read. */
    @Test
    void compressionAndUnknownCapabilitiesAreNotPassedOn() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connect()) {
            assertEquals("ok", client.login(SessionClient.MODERN | Capability.COMPRESS | ~Capability.OFFERED
                | Capability.QUERY_ATTRIBUTES));
            assertEquals(SessionClient.MODERN, bed.server(1).capabilities);
        }
    }

    /** The server would take it for the password, and the endpoint the next command. */
    @Test
    void aCommandBehindAChangeOfUsersWaits() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.writeCommands(SessionClient.packet(CommandType.CHANGE_USER, Unpooled.copiedBuffer("app\0\0\0", StandardCharsets.UTF_8)),
                SessionClient.queryPacket("SELECT 1"));
            assertEquals("ok", client.judged(SessionBed.PASSWORD));
            assertEquals("[1]", client.nextReply());
        }
    }

    /** Its error has the number of a server that is out of the cluster. */
    @Test
    void anUnknownCommandWithAnotherBehindItMovesNothing() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers("PING", MockAnswer.error(1047));
            client.writeCommands(SessionClient.packet(CommandType.PING, Unpooled.EMPTY_BUFFER), SessionClient.queryPacket("SELECT 1"));
            assertEquals("error 1047 HY000", client.nextReply());
            assertEquals("[1]", client.nextReply());
            assertEquals(0, bed.figure(SessionFigure.MOVED));
        }
    }

    @Test
    void aPacketOutOfOrderEndsTheSession() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            client.write(new byte[] {1, 0, 0, 2, CommandType.PING});
            assertEquals(SessionClient.LOST, client.nextReply());
            assertEquals(List.of("login app", "track"), bed.server(1).received());
        }
    }

    @Test
    void connectionsCountBeforeTheirLogin() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            final List<SessionClient> silent = new ArrayList<>();
            for (int nth = 0; nth <= SessionBed.CONNECTIONS_MAX; nth++) {
                silent.add(bed.connect());
                assertEquals(nth < SessionBed.CONNECTIONS_MAX ? "" : "error 1040", silent.getLast().greeting());
            }
            for (final SessionClient client : silent) {
                client.readToEnd();
                client.close();
            }
            bed.client().close();
        }
    }

    @Test
    void aServerThatNeverGreetsIsLeftWithTheView() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            bed.server(1).answers(MockServer.GREETING, to -> {
                bed.cluster.shows(2, 3);
                to.fallSilent();
            });
            bed.client().close();
            assertEquals(List.of("login app", "track"), bed.server(2).received());
        }
    }

    /** The bed sees to it that no memory is left. */
    @Test
    void damagedLoginsLeaveNothingBehind() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient other = bed.client()) {
            final Random random = new Random(1);
            for (int round = 0; round < 100; round++) {
                try (SessionClient client = bed.connect()) {
                    assertEquals("", client.greeting());
                    client.write(Damage.of(client.loginPacket("nobody", "", "shop"), random));
                    client.readToEnd();
                }
            }
            assertEquals("[1]", other.query("SELECT 1"));
            assertEquals(1, bed.figure(SessionFigure.LOGINS));
        }
    }
}
