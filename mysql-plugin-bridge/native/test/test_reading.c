// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Which statements wait until their node has what the others have committed.
#include "check.h"
#include "sql/reading.h"

#include <string.h>

static void expect(enum reading expected, const char *const *texts) {
    for (; *texts; texts++) {
        const enum reading found = statement_reading(&(struct statement){*texts, strlen(*texts), 0, 101119});
        if (found != expected) {
            fprintf(stderr, "%s: %d, not %d\n", *texts, found, expected);
        }
        CHECK(found == expected);
    }
}

#define EXPECT(reading, ...) expect(reading, (const char *const[]){__VA_ARGS__, NULL})

static void rows_and_definitions_are_data(void) {
    EXPECT(READS_DATA, "SELECT * FROM t", "select a from `d`.`t`", "/* hint */ (SELECT 1 FROM t)", "SELECT (SELECT a FROM t)",
        "SELECT * FROM (SELECT a FROM t) x", "WITH x AS (SELECT 1) SELECT * FROM x", "UPDATE t SET a = 1", "INSERT INTO t VALUES (1)",
        "DELETE FROM t", "CALL p()", "EXECUTE s", "USE d", "LOCK TABLES t WRITE", "SET @a = (SELECT a FROM t)", "SET ROLE r", "SHOW TABLES",
        "SHOW CREATE TABLE t", "SHOW GRANTS", "SELECT * FROM information_schema.tables", "SELECT 1 /*!50000 FROM t */",
        "SELECT * FROM information_schema.processlist JOIN t", "START TRANSACTION WITH CONSISTENT SNAPSHOT", "FLUSH TABLES WITH READ LOCK");
}

static void an_unknown_function_may_read(void) {
    EXPECT(READS_DATA, "SELECT f(1)", "DO d.f()", "SET @a = f()", "SELECT CONCAT('a', f())");
    EXPECT(READS_NOTHING, "SELECT VERSION(), NOW()", "DO RELEASE_LOCK('a')", "SELECT 'f(1) FROM t'", "SELECT 1 -- FROM t");
}

static void what_steers_or_watches_a_node_does_not_wait(void) {
    EXPECT(READS_NOTHING, "", "SELECT 1", "SELECT @@version", "SELECT 1 FROM DUAL", "COMMIT", "ROLLBACK", "BEGIN", "START TRANSACTION",
        "KILL 7", "SHUTDOWN", "UNLOCK TABLES", "SET NAMES utf8mb4", "SET GLOBAL wsrep_desync = ON", "SHOW STATUS LIKE 'wsrep%'",
        "SHOW OPEN TABLES WHERE In_use = 1",
        "SHOW PROCESSLIST", "FLUSH LOGS", "SELECT COUNT(*) FROM information_schema.PROCESSLIST", "SELECT * FROM performance_schema.threads",
        "SET STATEMENT wsrep_sync_wait = 0 FOR SELECT * FROM t");
}

static void ddl_has_its_turn_unless_it_copies_rows(void) {
    EXPECT(READS_IN_TURN, "CREATE TABLE t (a INT)", "ALTER TABLE t ADD b INT", "DROP DATABASE d", "GRANT SELECT ON *.* TO u",
        "CREATE VIEW v AS SELECT * FROM t");
    EXPECT(READS_DATA, "CREATE TABLE c AS SELECT * FROM t", "CREATE TEMPORARY TABLE c LIKE t", "OPTIMIZE TABLE t");
}

int main(void) {
    rows_and_definitions_are_data();
    an_unknown_function_may_read();
    what_steers_or_watches_a_node_does_not_wait();
    ddl_has_its_turn_unless_it_copies_rows();
    puts("reading: ok");
    return 0;
}
