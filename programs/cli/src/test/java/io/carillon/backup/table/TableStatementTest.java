// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.check.rows.TableName;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TableStatementTest {
    @Test
    void leavesOutForeignKeysAndDirectories() throws IOException {
        final String first = "CONSTRAINT `a,\n` FOREIGN KEY (`a`, `b`) REFERENCES `p` (`a`, `b`) ON DELETE CASCADE";
        final String last = "CONSTRAINT `z` FOREIGN KEY (`a`) REFERENCES `other`.`p` (`a`)";
        assertEquals(new TableStatement("(\n  `a` int,\n  CONSTRAINT `c` CHECK (`a` > 0)\n) ENGINE=InnoDB", List.of(first, last)),
            TableStatement.parse("CREATE TABLE `t`` (` (\n  `a` int,\n  " + first + ",\n  CONSTRAINT `c` CHECK (`a` > 0),\n  " + last
                + "\n) ENGINE=InnoDB DATA DIRECTORY='/srv/it\\'s/'"));
    }

    @Test
    void keepsWhatOnlyLooksLikeThem() throws IOException {
        final String body = "(\n  `it's $1` int COMMENT ' DATA DIRECTORY=''/x'' \\\\',\n  ` DATA DIRECTORY='y'` int\n) ENGINE=InnoDB";
        assertEquals(new TableStatement(body, List.of()), TableStatement.parse("CREATE TABLE `t` " + body));
    }

    @Test
    void readsANameAsTyped() throws IOException {
        assertEquals(new TableName("my shop", "a.b`"), TypedNames.table("my shop.`a.b```").orElseThrow());
        assertEquals("`shop`.`a.b`", TypedNames.textOf(new TableName("shop", "a.b")));
        assertEquals("my shop.a", TypedNames.textOf(new TableName("my shop", "a")));
        assertEquals(Optional.empty(), TypedNames.table("orders"));
        assertEquals(Optional.empty(), TypedNames.table("a.b.c"));
    }
}
