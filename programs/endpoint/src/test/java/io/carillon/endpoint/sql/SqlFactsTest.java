// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SqlFactsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        ASKS_FOUND_ROWS     | true  | SELECT FOUND_ROWS()
        ASKS_FOUND_ROWS     | false | SELECT SQL_CALC_FOUND_ROWS a FROM t LIMIT 1; SELECT FOUND_ROWS()
        ASKS_FOUND_ROWS     | true  | COMMIT; SELECT FOUND_ROWS()
        ASKS_ROW_COUNT      | true  | INSERT INTO t VALUES (ROW_COUNT())
        ASKS_ROW_COUNT      | false | UPDATE t SET a = 1; SELECT ROW_COUNT()
        ASKS_WARNINGS       | true  | SHOW COUNT(*) ERRORS
        ASKS_WARNINGS       | true  | GET DIAGNOSTICS @n = NUMBER
        ASKS_ROW_COUNT      | false | GET DIAGNOSTICS @n = NUMBER
        ASKS_ROW_COUNT      | true  | GET DIAGNOSTICS @n = NUMBER, @m = ROW_COUNT
        ASKS_WARNINGS       | true  | SELECT @@session.warning_count
        ASKS_LAST_INSERT_ID | true  | SELECT @@identity
        ASKS_LAST_INSERT_ID | false | UPDATE t SET a = LAST_INSERT_ID(a + 1)
        ASKS_LAST_INSERT_ID | false | INSERT INTO t VALUES (); SELECT LAST_INSERT_ID()
        ASKS_LAST_GTID      | true  | SELECT WSREP_LAST_WRITTEN_GTID()
        OPENS_TABLE         | true  | SELECT a FROM `t`
        OPENS_TABLE         | false | SELECT EXTRACT(YEAR FROM NOW()) FROM DUAL
        HAS_QUERY           | true  | UPDATE t, u SET a = b
        HAS_QUERY           | false | UPDATE t SET a = 1, b = 2
        SEVERAL_ROWS        | true  | INSERT INTO t (a, b) VALUES (1, 2), (3, 4)
        SEVERAL_ROWS        | true  | REPLACE t SELECT * FROM u
        SEVERAL_ROWS        | false | INSERT INTO t (a, b) VALUES (1, (2)) ON DUPLICATE KEY UPDATE a = 1, b = 2
        RETURNING           | true  | INSERT INTO t VALUES () RETURNING id
        WRITES_OR_LOCKS     | false | SELECT @@a, REPLACE(b, 'c', 'd'), t.update INTO @e, @f, @g FROM mysql.t
        WRITES_OR_LOCKS     | true  | WITH u AS (SELECT 1) DELETE FROM t
        WRITES_OR_LOCKS     | true  | SET @a = (SELECT a FROM t FOR SHARE)
        WRITES_OR_LOCKS     | true  | SELECT a FROM t LOCK IN SHARE MODE
        WRITES_OR_LOCKS     | true  | ANALYZE UPDATE t SET a = 1
        WRITES_OR_LOCKS     | true  | SELECT SETVAL(s, 7)
        """)
    void statementHasFact(final String fact, final boolean has, final String text) throws ReflectiveOperationException {
        final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        final long scanned = SqlScanner.scan(Unpooled.wrappedBuffer(bytes), 0, bytes.length, SqlStatement.AUTOCOMMIT, SqlStatement.UTF8);
        assertEquals(has, (scanned & SqlFacts.class.getField(fact).getLong(null)) != 0);
    }
}
