// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.protocol.ServerStatus;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements that mean something else to MySQL than to MariaDB. */
final class MySqlTextsTest {
    private static final int MYSQL = SqlStatement.AUTOCOMMIT | ServerStatus.OF_MYSQL;

    @ParameterizedTest
    @ValueSource(strings = {"SELECT nextval('orders')", "SELECT nvl(a, 0) FROM t", "UPDATE t SET a = to_char(b)"})
    void aFunctionThatOnlyMariaDbHasIsAStoredOne(final String text) {
        assertTrue(SqlStatement.scan(text, MYSQL).contains("CALLS"));
        assertFalse(SqlStatement.scan(text, SqlStatement.AUTOCOMMIT).contains("CALLS"));
    }

    @Test
    void aCommentForMariaDbIsAComment() {
        assertEquals(SqlStatement.scan("SELECT 1", MYSQL), SqlStatement.scan("SELECT 1 /*M! , GET_LOCK('a', 0) */", MYSQL));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        true  | select row_count()                       | select CAST(7 AS SIGNED) AS `row_count()`
        true  | select 'é', ROW_COUNT( ) as n, 2         | select 'é', CAST(7 AS SIGNED) as n, 2
        true  | select row_count() into @n               | select CAST(7 AS SIGNED) into @n
        true  | select row_count() + 1                   |
        true  | select 1 + row_count()                   |
        true  | select greatest(1, row_count(), 2)       |
        true  | select 'row_count()' /* row_count() */   |
        false | insert into t values (row_count() + 1)   | insert into t values (CAST(7 AS SIGNED) + 1)
        false | update t set a = shop.row_count()        |
        false | update t set a = 1 /*!90000 + row_count() */ |""")
    void rowCountIsReplacedOnlyWhereNothingElseChanges(final boolean isQuery, final String text, final @Nullable String expected) {
        final byte[] replaced = SqlRowCount.withValue(new SqlText(text.getBytes(StandardCharsets.UTF_8), 0, MYSQL, SqlStatement.UTF8, ""),
            7, isQuery);
        assertEquals(expected, replaced == null ? null : new String(replaced, StandardCharsets.UTF_8));
    }
}
