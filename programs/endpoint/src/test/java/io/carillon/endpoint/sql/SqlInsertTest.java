// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.Packets;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SqlInsertTest {
    private static SqlInsert insert(final String text) {
        return new SqlInsert(Packets.command(CommandType.QUERY, text), SqlStatement.AUTOCOMMIT, SqlStatement.UTF8);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        false | INSERT INTO t (a, b) VALUES ('x', 12), (NULL, -7)
        false | INSERT INTO t13 VALUES (DEFAULT, NOW(), _utf8mb4'x', 130, 1.13, ?)
        false | INSERT t SET a = 1, `b` = 'x' RETURNING id + 13
        false | INSERT INTO t VALUES (1) ON DUPLICATE KEY UPDATE a = a + 13
        true  | INSERT INTO t VALUES (13)
        true  | INSERT INTO t VALUES (' 13 apples')
        true  | INSERT INTO t VALUES ('1' '3')
        true  | INSERT INTO t VALUES ('1.3e1')
        true  | INSERT INTO t VALUES (12.7)
        true  | INSERT INTO t VALUES (0x0D)
        true  | INSERT INTO t VALUES (15 - 2)
        true  | INSERT INTO t VALUES (@id)
        true  | INSERT INTO t VALUES (own())
        true  | INSERT INTO t SELECT * FROM u
        true  | INSERT /*!80000 VALUES (13) */
        """)
    void insertMayNameTheKey13(final boolean mayName, final String text) {
        assertEquals(mayName, insert(text).mayName(13));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        replace into t values (?)                           | INSERT into t values (?)
        insert ignore t values ('on duplicate key update')  | insert ignore t values ('on duplicate key update')
        insert t set a=1 on duplicate key update t.`a b`=?  | insert t set a=1 on duplicate key update t.`a b`= \
        (SELECT 1 UNION SELECT 2),  t.`a b`=?
        """)
    void insertThatToleratesDuplicatesHasAFormThatOnlyInserts(final String text, final String expected) {
        assertTrue(insert(text).toleratesDuplicates());
        assertEquals(expected, new String(Objects.requireNonNull(insert(text).textThatOnlyInserts()), StandardCharsets.UTF_8));
    }
}
