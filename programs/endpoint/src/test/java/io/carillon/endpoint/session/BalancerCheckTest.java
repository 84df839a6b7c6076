// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.endpoint.protocol.CommandType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** HAProxy's {@code mysql-check} sends a login without a password and COM_QUIT at once, without waiting for the greeting. */
@Timeout(60)
final class BalancerCheckTest {
    @TempDir
    Path directory;

    private static String check(final SessionBed bed, final boolean isBefore41, final String user, final String password)
        throws Exception {
        final ByteBuf login = isBefore41 ? Unpooled.buffer().writeShortLE(0x8000).writeMediumLE(1 << 16)
            : Unpooled.buffer().writeIntLE(0x8200).writeIntLE(1 << 24).writeByte(33).writeZero(23);
        login.writeBytes((user + '\0' + password + '\0').getBytes(StandardCharsets.US_ASCII));
        try (SessionClient client = bed.connect()) {
            client.write(Unpooled.buffer().writeMediumLE(login.readableBytes()).writeByte(1).writeBytes(login)
                .writeBytes(SessionClient.packet(CommandType.QUIT, Unpooled.EMPTY_BUFFER)));
            assertEquals("", client.greeting());
            client.nextReplyIsOutOfOrder();
            final String answer = client.judged("");
            assertEquals(SessionClient.CLOSED, client.reply());
            return answer;
        }
    }

    @ParameterizedTest
    @CsvSource({"true, check, ok", "false, check, ok", "true, app, error 1045 28000", "false, app, error 1045 28000",
        "true, mysql, error 1045 28000"})
    void aCheckGetsTheVerdictOnItsUser(final boolean isBefore41, final String user, final String verdict) throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            bed.server(1).passwords.put("check", "");
            assertEquals(verdict, check(bed, isBefore41, user, ""));
        }
    }

    @Test
    void aPasswordFromBefore41IsRefused() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            assertEquals("error 1043 08S01", check(bed, true, SessionBed.USER, "scramble"));
            assertEquals(List.of(), bed.server(1).received());
        }
    }
}
