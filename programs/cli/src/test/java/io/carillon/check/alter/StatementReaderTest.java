// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.check.rows.TableName;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StatementReaderTest {
    private static TableChange read(final String statement) throws Refused {
        return StatementReader.read(statement, "shop");
    }

    private static void assertRefused(final String reason, final String... statements) {
        for (final String statement : statements) {
            final String message = assertThrows(Refused.class, () -> read(statement), statement).getMessage();
            assertTrue(message.contains(reason), statement + ": " + message);
        }
    }

    @Test
    void allFormsOfOneChangeAreTheSameChange() throws Refused {
        final TableChange change = read("ALTER TABLE t ADD INDEX i (a, b(5) DESC)");
        assertEquals(change, read("create index if not exists `i` on shop.t (a,b(5) DESC) algorithm=inplace lock none;"));
        assertEquals(change.hash(), read("-- why\nalter /* ; */ table `shop` . t add key i (a, # b\n b(5) DESC), lock=none").hash());
        assertNotEquals(change.hash(), read("ALTER TABLE t ADD INDEX i (a)").hash());
        assertEquals(read("OPTIMIZE TABLE t"), read("ALTER TABLE t ENGINE=innodb"));
        assertEquals(read("DROP INDEX i ON t"), read("ALTER TABLE t DROP KEY i"));
    }

    @Test
    void namesAndStringsStayText() throws Refused {
        final TableChange change = read("ALTER TABLE `a``;b`.größe ADD INDEX `x``, DROP y` (`c)`) COMMENT 'it''s \\'; -- ', COMMENT \"#\"");
        assertEquals(new TableName("a`;b", "größe"), change.table());
        assertEquals(Optional.of("ALTER TABLE `a``;b`.`größe` ADD INDEX IF NOT EXISTS `x``, DROP y` (`c)`) COMMENT 'it''s \\'; -- ', "
            + "COMMENT=\"#\""), change.replicatedForm());
    }

    @Test
    void aNodeGetsOnlyTheClausesThatItLacks() throws Refused {
        final TableChange change = read("ALTER TABLE t ADD INDEX i (a), ADD INDEX j (b), DROP INDEX k, DROP INDEX l, FORCE");
        assertEquals("DROP INDEX `k`, ADD INDEX `j` (b), FORCE",
            change.clausesFor(TableShape.parse("CREATE TABLE `t` (`a` int, KEY `I` (`a`), KEY `k` (`a`)) ENGINE=InnoDB")));
    }

    @Test
    void theReplicatedFormRebuildsNothing() throws Refused {
        assertEquals(Optional.empty(), read("ALTER TABLE t FORCE, ROW_FORMAT=COMPRESSED KEY_BLOCK_SIZE=8").replicatedForm());
        assertEquals(Optional.of("ALTER TABLE `shop`.`t` DROP INDEX IF EXISTS `i`"),
            read("ALTER TABLE t DROP INDEX i, ROW_FORMAT=DYNAMIC").replicatedForm());
    }

    @Test
    void columnsAndConstraintsAreRefused() {
        assertRefused("a column cannot change", "ALTER TABLE t ADD c INT", "ALTER TABLE t ADD INDEX i (a), ADD COLUMN c INT",
            "ALTER TABLE t DROP c", "ALTER TABLE t MODIFY c BIGINT", "ALTER TABLE t CHANGE c d INT", "ALTER TABLE t RENAME COLUMN c TO d",
            "ALTER TABLE t ALTER c SET DEFAULT 1", "ALTER TABLE t ADD `index` INT");
        assertRefused("would accept different rows", "ALTER TABLE t ADD UNIQUE u (a)", "CREATE UNIQUE INDEX u ON t (a)",
            "ALTER TABLE t DROP PRIMARY KEY", "ALTER TABLE t ADD CONSTRAINT c CHECK (a > 0)", "ALTER TABLE t DROP FOREIGN KEY f");
        assertRefused("full-text", "ALTER TABLE t ADD FULLTEXT f (a)", "CREATE SPATIAL INDEX s ON t (a)");
        assertRefused("hidden column", "ALTER TABLE t ADD INDEX i (a, (b + 1))");
    }

    @Test
    void whatIsNotKnownIsRefused() {
        assertRefused("ordinary statement", "ALTER TABLE t RENAME TO u", "ALTER TABLE t ADD INDEX i (a) PARTITION BY HASH (a)",
            "ALTER TABLE t EXCHANGE PARTITION p WITH TABLE u", "ALTER TABLE t DROP PARTITION p", "ALTER TABLE t ENGINE=MyISAM",
            "ALTER TABLE t CONVERT TO CHARACTER SET latin1", "ALTER TABLE t FORCE AUTO_INCREMENT=7", "ALTER IGNORE TABLE t FORCE",
            "DROP TABLE t", "CREATE OR REPLACE INDEX i ON t (a)", "");
        assertRefused("versioned comment", "ALTER TABLE t FORCE /*!, DROP c */", "ALTER TABLE t ADD INDEX i (a /*M!100000 ), DROP (c */)");
        assertRefused("one statement", "ALTER TABLE t FORCE; DROP TABLE t");
        assertRefused("Leave out ALGORITHM", "ALTER TABLE t FORCE, ALGORITHM=COPY");
    }

    @Test
    void whatCouldNotBeResumedIsRefused() {
        assertRefused("has no name", "ALTER TABLE t ADD INDEX (a)", "ALTER TABLE t ADD INDEX USING BTREE (a)");
        assertRefused("twice", "ALTER TABLE t DROP INDEX i, ADD INDEX I (b)");
    }

    @Test
    void malformedStatementsAreRefused() {
        assertRefused("not closed", "ALTER TABLE `t FORCE", "ALTER TABLE t COMMENT 'a\\'", "ALTER TABLE t FORCE /* x");
        assertRefused("the statement needs", "ALTER TABLE", "ALTER TABLE t ADD INDEX i (a", "ALTER TABLE t ADD INDEX i ()",
            "ALTER TABLE t COMMENT = x", "ALTER TABLE \"t\" FORCE");
        assertRefused("several tables", "OPTIMIZE TABLE t, u");
        assertRefused("changes nothing", "ALTER TABLE t");
        assertRefused("UTF-8", "ALTER TABLE gr\uFFFDe FORCE");
        assertTrue(assertThrows(Refused.class, () -> StatementReader.read("OPTIMIZE TABLE t", null)).getMessage().contains("--database"));
    }
}
