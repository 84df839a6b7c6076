// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class CompatibilityTest {
    private static final String ACCEPTED = "accepted";
    private static final String PRIMARY = "PRIMARY KEY (`id`)";
    private static final String FOREIGN = "KEY `f` (`a`), CONSTRAINT `c` FOREIGN KEY (`a`) REFERENCES `p` (`id`)";

    private static TableShape table(final String keys) throws Refused {
        return TableShape.parse("CREATE TABLE `t(` (`id` int, `a` int, `b` int COMMENT 'VIRTUAL', `child` int, "
            + "`v` int GENERATED ALWAYS AS (`a` + 1) VIRTUAL, " + keys + ") ENGINE=InnoDB");
    }

    private static String verdict(final boolean isMariaDb, final String before, final String after) {
        try {
            new Compatibility(Set.of("CHILD"), isMariaDb).require(table(before), table(after), before.equals(after));
            return ACCEPTED;
        } catch (final Refused refusal) {
            return refusal.getMessage();
        }
    }

    private static void assertRefused(final String reason, final String before, final String after) {
        assertTrue(verdict(true, before, after).contains(reason), verdict(true, before, after));
    }

    @Test
    void plainIndexesAndRebuildsAreAccepted() {
        final String kept = PRIMARY + ", " + FOREIGN;
        assertEquals(ACCEPTED, verdict(true, kept + ", KEY `i` (`b`)", kept + ", KEY `j` (`b`,`a`)"));
        assertEquals(ACCEPTED, verdict(true, "KEY `i` (`b`)", "KEY `i` (`b`)"));
    }

    @Test
    void anIndexBeforeThatOfAForeignKeyStaysWhereIndexesAreNumbered() {
        final String before = PRIMARY + ", KEY `i` (`b`), " + FOREIGN;
        assertRefused("f would get another number", before, PRIMARY + ", " + FOREIGN);
        assertEquals(ACCEPTED, verdict(false, before, PRIMARY + ", " + FOREIGN));
    }

    @Test
    void uniqueKeysKeepTheirOrder() {
        assertRefused("another number", PRIMARY + ", UNIQUE KEY `u` (`a`), UNIQUE KEY `w` (`b`)",
            PRIMARY + ", UNIQUE KEY `w` (`b`), UNIQUE KEY `u` (`a`)");
        assertRefused("u is UNIQUE", PRIMARY + ", UNIQUE KEY `u` (`a`)", PRIMARY);
    }

    @Test
    void indexesThatMayServeAForeignKeyAreRefused() {
        assertRefused("may serve a foreign key", PRIMARY + ", " + FOREIGN, PRIMARY + ", " + FOREIGN + ", KEY `i` (`a`,`b`)");
        assertRefused("may serve a foreign key", PRIMARY + ", KEY `i` (`child`)", PRIMARY);
    }

    @Test
    void indexesOfTablesWithoutPrimaryKeyAreRefused() {
        assertRefused("no primary key", "UNIQUE KEY `u` (`a`)", "UNIQUE KEY `u` (`a`), KEY `i` (`b`)");
    }

    @Test
    void computedIndexesAreNeitherChangedNorRebuilt() {
        assertRefused("virtual column", PRIMARY, PRIMARY + ", KEY `i` (`b`,`v`)");
        assertRefused("an expression", PRIMARY + ", KEY `i` (((`a` + 1)))", PRIMARY);
        assertRefused("anew", PRIMARY + ", KEY `i` (`v`)", PRIMARY + ", KEY `i` (`v`)");
    }

    @Test
    void theOptionsOfPartitionsAreNotThoseOfTheTable() throws Refused {
        final TableShape shape = TableShape.parse("CREATE TABLE `t` (\n  `a\nKEY` int\n) ENGINE=InnoDB ROW_FORMAT=COMPACT COMMENT='a, )'\n"
            + "/*!50100 PARTITION BY HASH (`a`) (PARTITION p COMMENT = 'b') */");
        assertEquals(Map.of("ROW_FORMAT", "COMPACT", "COMMENT", "'a, )'"), shape.options());
        assertEquals(List.of("`a\nKEY` int", "ENGINE=InnoDB /*!50100 PARTITION BY HASH (`a`) (PARTITION p COMMENT = 'b') */"),
            shape.rest());
    }
}
