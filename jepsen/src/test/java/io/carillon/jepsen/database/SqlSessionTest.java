// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.database;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SqlSessionTest {
    @ParameterizedTest
    @CsvSource({"1180, (conn=7) Carillon refuses this: a reason, true", "1235, Carillon refuses this: a reason, true",
        "1213, (conn=7) Deadlock found, true", "1180, (conn=7) Got error 6 during COMMIT, false",
        "1927, (conn=7) The endpoint closes this session: Carillon refuses this:, false"})
    void onlyConflictsAndRefusalsAreKnownToHaveFailed(final int code, final String message, final boolean hadNoEffect) {
        assertEquals(hadNoEffect, SqlSession.hadNoEffect(new SQLException(message, "HY000", code)));
    }
}
