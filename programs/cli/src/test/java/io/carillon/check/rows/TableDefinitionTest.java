// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

final class TableDefinitionTest {
    @Test
    void theCounterIsLeftOutButNotACommentThatLooksLikeIt() {
        final String statement = "CREATE TABLE `t` (\n  `a` int\n) /*!50100 TABLESPACE `s` */ ENGINE=InnoDB%s COMMENT='a AUTO_INCREMENT=7'";
        assertEquals(new TableDefinition(statement.formatted(""), "InnoDB"),
            TableDefinition.parse(statement.formatted(" AUTO_INCREMENT=5")));
    }

    @Test
    void aCommentMakesNoSequence() {
        assertEquals("InnoDB", TableDefinition.parse("CREATE TABLE `t` (\n) ENGINE=InnoDB COMMENT='a SEQUENCE=1'").engine());
        assertEquals("SEQUENCE", TableDefinition.parse("CREATE TABLE `t` (\n) ENGINE=InnoDB SEQUENCE=1 COMMENT='a'").engine());
    }

    @Test
    void columnsAreFoundWhateverTheirNames() {
        final String statement = "CREATE TABLE `t` (\n  `a``b` int,\n  `c\n  ``d`` int` text,\n  KEY `k` (`a``b`)\n) ENGINE=InnoDB";
        assertEquals(List.of("`a``b`", "`c\n  ``d`` int`"), TableDefinition.parse(statement).columns());
    }

    @Test
    void collationsAreEqualHoweverTheyAreSpelled() {
        assertEquals(column("char(1) CHARACTER SET latin1"), column("char(1) CHARACTER SET latin1 COLLATE latin1_default"));
        assertEquals(column("enum('a)','''') NOT NULL"), column("enum('a)','''') CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL"));
        assertNotEquals(column("text"), column("text CHARACTER SET utf8mb4"));
        assertNotEquals(column("text COMMENT ' COLLATE utf8mb4_bin'"), column("text COMMENT ''"));
    }

    private static String column(final String type) {
        return ColumnCollations.normalize("CREATE TABLE `t` (\n  `a``b` " + type + "\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 "
            + "COLLATE=utf8mb4_bin", characterSet -> characterSet + "_default");
    }
}
