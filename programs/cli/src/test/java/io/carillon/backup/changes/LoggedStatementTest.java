// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.Test;

class LoggedStatementTest {
    @Test
    void showsNoPassword() {
        for (final String text : List.of("CREATE USER 'a\\' IDENTIFIED BY 'sesame'", "grant all on *.* to a identified by \"sesame\"",
            "/* sesame */ ALTER USER a /* sesame */ IDENTIFIED VIA ed25519 USING 'sesame'", "SET PASSWORD FOR a = 'sesame'",
            "/*!50000 CREATE USER a IDENTIFIED BY 'sesame' */", "CREATE SERVER s FOREIGN DATA WRAPPER m OPTIONS (PASSWORD 'sesame')",
            "CREATE TABLE t (a INT) COMMENT 'm://a:sesame@h/d'", "INSERT INTO t SELECT 'sesame' AS password", "BINLOG 'sesame'",
            "UPDATE t SET a = SHA2('sesame', 256)", "INSERT INTO mysql.user VALUES (0xsesame)",
            "INSERT INTO t SELECT 'sesame'" + " ".repeat(100_000) + "AS pwd")) {
            assertFalse(LoggedStatement.shown(text, false).contains("sesame"), text);
        }
        assertFalse(LoggedStatement.shown("INSERT INTO servers VALUES ('sesame')", true).contains("sesame"));
    }

    @Test
    void showsOtherStatementsAsOnePrintableLine() {
        assertEquals("DELETE FROM t WHERE a = '?[2J'", LoggedStatement.shown("-- why\nDELETE FROM t\n  WHERE a = '\033[2J'", false));
        assertEquals("DROP TABLE t", LoggedStatement.shown("SET STATEMENT /* as on the origin */ a = 1 FOR DROP TABLE t", false));
    }
}
