// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.carillon.endpoint.sql.SqlName.Access;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SqlNamesTest {
    private static SqlText text(final String sql) {
        return SqlText.ofDefinition(sql, "", "d");
    }

    /** A written name has an exclamation mark behind it, and a called name has parentheses. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        d.t                 | SELECT a, t.b, COUNT(*) FROM t WHERE c IN (x, y) ORDER BY a, b
        d.t e.u d.v         | SELECT * FROM t AS a JOIN `e`.`u` b ON a.i = b.i, v FOR UPDATE SKIP LOCKED
        d.t d.u d.v         | SELECT (SELECT 1 FROM t) FROM (u, (SELECT a, b FROM v) x)
        d.t d.u d.v         | SELECT * FROM t JOIN u USING (a, b), v
        d.t d.v             | SELECT * FROM t USE INDEX FOR ORDER BY (i), v
        d.OJ d.t d.u        | SELECT * FROM { OJ t LEFT JOIN u ON 1 }
        d.t                 | SELECT 1. FROM .t
        d.t                 | SELECT * FROM "t"
        d.t!                | INSERT INTO t (a, b) VALUES (1e5, NULL), (x'41', DEFAULT) ON DUPLICATE KEY UPDATE a = 1, b = 2
        d.t! d.u            | INSERT LOW_PRIORITY IGNORE t SELECT a, b FROM u
        d.value!            | INSERT INTO value VALUE (1)
        e.t! d.f()          | REPLACE e.t SET a = REPLACE(b, c, f(1)), d = 2
        d.t! d.u            | INSERT INTO t (SELECT a FROM u)
        d.t! d.u! d.v       | UPDATE t, u SET a = (SELECT 1 FROM v), b = 2
        d.t! d.u!           | DELETE t FROM t JOIN u WHERE 1
        d.t! d.u! d.v!      | DELETE FROM t USING (u, v)
        d.t!                | SET STATEMENT max_statement_time = 1 FOR UPDATE t SET a = 1
        d.DATA! d.t!        | LOAD DATA INFILE 'f' INTO TABLE t (a, b)
        d.p()               | CALL p
        d.e() e.p() d.f()   | CALL e.p(f(1))
        e.k()               | SELECT e.k.f()
        d.t e.t             | SELECT * FROM t; USE e; SELECT * FROM t
        d.t! d.u            | IF 1 THEN UPDATE t SET a = 1; SELECT a INTO b FROM u; END IF
                            | SELECT 'FROM t' /* FROM u */
        """)
    void findsTablesAndRoutines(final String expected, final String sql) {
        assertEquals(Objects.requireNonNullElse(expected, ""), SqlNames.of(text(sql)).stream()
            .filter(name -> name.access() != Access.BUILT_IN)
            .map(name -> name.schema() + "." + name.name()
                + (name.access() == Access.READ ? "" : name.access() == Access.CALLED ? "()" : "!"))
            .collect(Collectors.joining(" ")));
        final Set<Long> keys = new HashSet<>();
        SqlNames.keys(text(sql), keys::add);
        assertEquals(SqlNames.of(text(sql)).stream().map(SqlName::key).collect(Collectors.toSet()), keys);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        false | BEGIN
        false | BEGIN WORK; (SELECT prepare FROM execute); CALL p(); XA END 'a'
        true  | BEGIN NOT ATOMIC DO 1; END
        true  | DO 1; IF 1 THEN DO 2; END IF
        true  | help: LOOP LEAVE help; END LOOP
        true  | EXECUTE IMMEDIATE 'DO 1'
        true  | SET STATEMENT a = 1 FOR EXECUTE s
        true  | BINLOG 'abc'
        """)
    void tellsCodeFromPlainStatements(final boolean hasCode, final String sql) {
        assertEquals(hasCode, (SqlNames.keys(text(sql), key -> { }) & SqlNames.HAS_CODE) != 0);
    }

    @Test
    void aKeyDependsOnTheSchemaButNotOnCaseOrCharacterSet() {
        final Set<Long> keys = new HashSet<>();
        SqlNames.keys(new SqlText("DELETE FROM D.Bücher".getBytes(StandardCharsets.ISO_8859_1), 0, 0, 8, ""), keys::add);
        assertEquals(Set.of(new SqlName("d", "bücher", Access.WRITTEN).key()), keys);
        assertNotEquals(new SqlName("a", "b", Access.READ).key(), new SqlName("b", "a", Access.READ).key());
    }
}
