// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No value of a client's reaches the log. */
final class SessionLogTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', value = {"COMMIT | COMMIT", "UPDATE t1 SET pin = 1234 | UPDATE t1 SET pin ...",
        "SELECT 1234 | SELECT ...", "SELECT \"secret\" | SELECT ...", "SELECT x'53' | SELECT x ...", "SELECT .5 | SELECT . ...",
        "/* secret */ SELECT a | ...", "CREATE USER u IDENTIFIED BY 'secret' | CREATE USER u IDENTIFIED BY ..."})
    void aStatementIsShownUpToItsFirstValue(final String statement, final String shown) {
        assertEquals(shown, SessionLog.withoutLiterals(SessionClient.queryPacket(statement)));
    }
}
