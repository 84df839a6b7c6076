// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.login.LoginGate;
import io.carillon.endpoint.login.SaltedPasswords;
import io.carillon.endpoint.state.Texts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each server stores another hash for one password, and the time at which the password was set tells whether it is the same. */
@Timeout(60)
final class SaltedPasswordsTest {
    private static final String USER = "signer";
    private static final String QUERY =
        SaltedPasswords.QUERY.formatted(Texts.hexadecimal(USER.getBytes(StandardCharsets.UTF_8), "utf8mb4"));
    private static final String PARSEC = "parsec USING 'P0:%1$.24s:%1$s'";
    private static final int NOW = 2000;
    private static final int SET_AT = 1000;

    @TempDir
    Path directory;

    private static String key(final int node) {
        return String.valueOf(node).repeat(40) + "a/b";
    }

    private static MockAnswer stored(final int node, final int setAt, final int now) {
        return MockAnswer.row("{\"authentication_string\":\"salt" + key(node) + "\"}", String.valueOf(setAt), String.valueOf(now));
    }

    /** {@code clause} is the account's definition after VIA, with a place for the node's key. */
    private static void account(final SessionBed bed, final int node, final String clause, final MockAnswer... stored) {
        final MockAnswer shown = MockAnswer.rows("CREATE USER `signer`@`%` IDENTIFIED VIA " + clause.formatted(key(node)));
        bed.server(node).plugins.put(USER, "parsec");
        bed.server(node).passwords.put(USER, ""); // the mock then takes the empty answer of a vouched login
        bed.server(node).answers(LoginGate.ACCOUNT, shown, shown);
        bed.server(node).answers(QUERY, stored);
    }

    /** What a session gets that has logged in at the first server, after that server's death. */
    private static String afterFailover(final SessionBed bed) throws IOException {
        try (SessionClient client = bed.connect()) {
            assertEquals("ok", client.login(USER, "", ""));
            assertEquals("[1]", client.query("SELECT 1"));
            bed.dies(1);
            return client.query("SELECT 1");
        }
    }

    private static void assertEnded(final String answer) {
        assertTrue(answer.startsWith("error 1927"), answer);
    }

    @ParameterizedTest
    @ValueSource(strings = {PARSEC, PARSEC + " OR caching_sha2_password USING '$A$005$it''s\\%1$.14s%1$s'",
        "ed25519 USING 'same' OR " + PARSEC})
    void aSessionMovesToAnotherHashOfTheSameTime(final String clause) throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            account(bed, 1, clause, stored(1, SET_AT, NOW));
            account(bed, 2, clause, stored(2, SET_AT, NOW));
            assertEquals("[1]", afterFailover(bed));
        }
    }

    @Test
    void aLaterPasswordEndsTheSession() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            account(bed, 1, PARSEC, stored(1, SET_AT, NOW));
            account(bed, 2, PARSEC, stored(2, SET_AT + 1, NOW));
            assertEnded(afterFailover(bed));
        }
    }

    @Test
    void aChangeThatLeavesThePasswordAloneKeepsTheSession() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            account(bed, 1, PARSEC, stored(1, SET_AT, NOW));
            account(bed, 2, PARSEC + " PASSWORD EXPIRE NEVER", stored(2, SET_AT, NOW));
            assertEquals("[1]", afterFailover(bed));
        }
    }

    @Test
    void aLoginInThePasswordsOwnSecondWaitsAndMoves() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            account(bed, 1, PARSEC, stored(1, SET_AT, SET_AT), stored(1, SET_AT, SET_AT + 1));
            account(bed, 2, PARSEC, stored(2, SET_AT, NOW));
            assertEquals("[1]", afterFailover(bed));
        }
    }

    @Test
    void aSecondPasswordInTheSameSecondEndsTheSession() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            account(bed, 1, PARSEC, stored(1, SET_AT, SET_AT), stored(7, SET_AT, SET_AT + 1));
            account(bed, 2, PARSEC, stored(2, SET_AT, NOW));
            assertEnded(afterFailover(bed));
        }
    }

    @Test
    void aLoginWaitsOnlyOnceForAClockThatStandsStill() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            account(bed, 1, PARSEC, stored(1, SET_AT, SET_AT), stored(1, SET_AT, SET_AT), stored(1, SET_AT, NOW));
            account(bed, 2, PARSEC, stored(2, SET_AT, NOW));
            assertEnded(afterFailover(bed));
        }
    }

    @Test
    void anUnknownTimeEndsTheSession() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            account(bed, 1, PARSEC, MockAnswer.error(1142));
            account(bed, 2, PARSEC, MockAnswer.error(1142), MockAnswer.error(1142));
            assertEnded(afterFailover(bed));
        }
    }

    @Test
    void aLoginGoesOnAtTheNextServerIfItsServerDiesBeforeItTellsTheTime() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connect()) {
            account(bed, 1, PARSEC, bed.death(1));
            account(bed, 2, PARSEC, stored(2, SET_AT, NOW));
            assertEquals("ok", client.login(USER, "", ""));
            assertEquals("[1]", client.query("SELECT 1"));
        }
    }
}
