// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.undo;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.backup.changes.NamedTables;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.check.rows.TableName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LaterStatementsTest {
    private static final TableName OWN = new TableName("shop", "t`s");
    private static final TableName DATABASE = new TableName("shop", "");
    private static final Set<TableName> OTHER = Set.of(DATABASE, new TableName("shop", "other"));

    private final LaterStatements statements = new LaterStatements(List.of(OWN));

    @Test
    void refusesWhatMayHaveChangedTheTable() throws UndoRefusal {
        statements.requireHarmless(1, "/*!40000 ALTER TABLE other DISABLE KEYS */", OTHER);
        statements.requireHarmless(1, "ANALYZE TABLE `t``s`", Set.of(OWN));
        Map.of("TRUNCATE `T``S`", Set.of(new TableName("SHOP", "T`S")), "CREATE OR REPLACE TABLE `t``s` (a INT)", Set.of(OWN),
            "CREATE OR REPLACE DATABASE shop", Set.of(DATABASE), "DROP TABLE unnamed", Set.<TableName>of(), "DELETE FROM other", OTHER)
            .forEach((text, named) -> assertThrows(UndoRefusal.class, () -> statements.requireHarmless(1, text, named), text));
    }

    @Test
    void knowsTheTableOfCarillonAlter() {
        assertTrue(statements.mayConcern(NamedTables.of(new FeedRecord.Altered(1, "", "ALTER TABLE `shop`.`t``s` FORCE"))));
        assertFalse(statements.mayConcern(NamedTables.of(new FeedRecord.Altered(1, "shop", "ALTER TABLE other FORCE"))));
    }
}
