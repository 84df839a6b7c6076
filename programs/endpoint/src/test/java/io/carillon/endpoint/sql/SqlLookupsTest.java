// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SqlLookupsTest {
    /** For each table its alias and its lookups; "none" where the statement is not simple. */
    private static String read(final String sql, final String... parameters) {
        final SqlLookups read = SqlLookups.read(SqlText.ofDefinition(sql, "", "shop"), List.of(parameters));
        return read == null ? "none" : read.tables().stream().map(table -> table.alias() + read.of(table).stream()
            .map(lookup -> " " + lookup.column().name() + lookup.values()).collect(Collectors.joining())).collect(Collectors.joining("; "));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '~', textBlock = """
        SELECT * FROM t WHERE id = 5                                                      => t id[5]
        select a1_0.id from shop.t a1_0 where a1_0.ID=-5 and 7=a1_0.n order by 1 limit 1  => a1_0 id[-5] n[7]
        SELECT `t`.`id` FROM `t` WHERE (`t`.`a` = 1 AND (`t`.`b` > 2 OR c)) LIMIT 21      => t a[1]
        SELECT COUNT(*) FROM t AS x WHERE x.order IN (1, '2', -3) GROUP BY n              => x order[1, 2, -3]
        SELECT EXTRACT(DAY FROM d) FROM t WHERE d BETWEEN 1 AND 2 AND id = 3              => t id[3]
        SELECT 1 FROM o LEFT JOIN l ON o.id = l.o_id WHERE o.id = 5                       => o id[5]; l o_id[5]
        SELECT 1 FROM l INNER JOIN o ON (o.id = l.o_id) WHERE o.id = 5                    => l o_id[5]; o id[5]
        SELECT 1 FROM l, o WHERE o.id = l.o_id AND l.o_id = 5                             => l o_id[5]; o id[5]
        SELECT 1 FROM o LEFT OUTER JOIN c ON c.id = o.c_id WHERE o.id = 5                 => o id[5]; c
        SELECT 1 FROM t a JOIN t b ON LEFT(a.s, 1) = b.s WHERE a.id = 5                   => a id[5]; b
        SELECT 1 FROM o LEFT JOIN l ON o.id = 5 AND l.n = 6 AND l.n = o.n                 => o; l n[6]
        """)
    void conditionsThatEveryRowMustMeetAreLookups(final String sql, final String expected) {
        assertEquals(expected, read(sql));
    }

    @ParameterizedTest
    @ValueSource(strings = {"id = 5 OR n = 1", "id = 5 AND n = 1 OR k", "id = 5 AND n XOR k", "id = 5 AND n || k", "NOT id = 5",
        "NOT (id = 5 AND n = 1)", "(id = 5) IS FALSE", "(id = 5 AND n = 1) = (0)", "id = 5 + 1", "id + 1 = 5", "id = 5.5", "id = 0x05",
        "id = 5 = 0", "id >= 5", "id != 5", "id <=> 5", "id NOT IN (5)", "id IN (5, n)", "id IN (5) IS FALSE", "id IN (5) = (0)",
        "n BETWEEN 1 AND id = 5", "n BETWEEN k BETWEEN 1 AND 2 AND id = 5", "CASE WHEN n AND id = 5 AND k THEN 0 ELSE 1 END",
        "@a := n AND id = 5", "id = '5' '1'", "id = '5x'", "id = '9007199254740993'", "id = 18446744073709551615", "true = 1",
        "id = 5 AND n = 1.or k", "id = 5 AND window = 1 OR k", "u.id = 5"})
    void otherConditionsRuleOutNoRow(final String condition) {
        assertEquals("t", read("SELECT * FROM t WHERE " + condition));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT (SELECT MAX(n) FROM t) FROM t WHERE id = 5", "SELECT n FROM t WHERE id = 5 UNION SELECT n FROM t",
        "SELECT 1 FROM t RIGHT JOIN u ON t.id = 5", "SELECT 1 FROM t NATURAL JOIN u", "SELECT 1 FROM t JOIN u USING (id)",
        "SELECT 1 FROM t LEFT JOIN u JOIN v ON v.id = 5 ON t.n", "SELECT 1 FROM t LEFT JOIN (u JOIN v ON v.id = 5) ON t.n",
        "SELECT 1 FROM t FOR SYSTEM_TIME ALL WHERE id = 5", "SELECT 1 FROM t WHERE id = 5 /*!80000 OR 1 */", "SELECT 1 FROM a.t, b.t",
        "SELECT 1 FROM t WHERE id = 5 AND n = 1e0or 1", "SELECT 1 FROM t WHERE id = 5; SELECT 1", "DELETE FROM t WHERE id = 5", "SELECT 1"})
    void otherStatementsAreNotRead(final String sql) {
        assertEquals("none", read(sql));
    }

    @Test
    void parametersCountByTheirPlace() {
        assertEquals("t b[2]", read("SELECT ?, '?' FROM t WHERE a = ? AND b = ? AND c = ?", "1", "1.5", "2", "x"));
        assertEquals("t a[255, -1]", read("SELECT 1 FROM t WHERE a = ?", "255"), "its type may have a sign");
        assertEquals("t", read("SELECT 1 FROM t WHERE a = ? AND b = ?", "1"), "either of them is NULL");
    }
}
