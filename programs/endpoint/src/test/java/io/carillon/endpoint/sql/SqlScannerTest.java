// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import static io.carillon.endpoint.sql.SqlStatement.assertScanned;
import static io.carillon.endpoint.sql.SqlStatement.scan;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Field;
import org.junit.jupiter.api.Test;

final class SqlScannerTest {
    @Test
    void allBitsHaveTheirNames() throws IllegalAccessException {
        long all = 0;
        for (final Field bit : SqlStatement.bits()) {
            assertEquals(bit.getName(), SqlTraits.toString(bit.getLong(null)));
            all += bit.getLong(null);
        }
        assertEquals((1L << SqlStatement.bits().size()) - 1, all);
    }

    @Test
    void transactions() {
        assertScanned("""
            BEGIN                                           | BEGIN
            BEGIN                                           | BEGIN WORK
            BEGIN                                           | START TRANSACTION
            BEGIN                                           | START TRANSACTION WITH CONSISTENT SNAPSHOT
            BEGIN                                           | START TRANSACTION READ WRITE
            BEGIN BEGIN_READ_ONLY                           | START TRANSACTION READ ONLY
            BEGIN BEGIN_READ_ONLY                           | START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY
            COMMIT                                          | COMMIT
            COMMIT                                          | COMMIT WORK
            COMMIT CHAIN                                    | COMMIT AND CHAIN
            COMMIT CHAIN                                    | COMMIT WORK AND CHAIN NO RELEASE
            COMMIT                                          | COMMIT AND NO CHAIN
            COMMIT RELEASE                                  | COMMIT RELEASE
            COMMIT RELEASE                                  | COMMIT WORK AND NO CHAIN RELEASE
            COMMIT                                          | COMMIT NO RELEASE
            ROLLBACK                                        | ROLLBACK
            ROLLBACK                                        | ROLLBACK WORK
            ROLLBACK CHAIN                                  | ROLLBACK AND CHAIN
            ROLLBACK RELEASE                                | ROLLBACK RELEASE
                                                            | ROLLBACK TO SAVEPOINT a
                                                            | ROLLBACK TO a
                                                            | ROLLBACK WORK TO SAVEPOINT `b c`
                                                            | SAVEPOINT a
                                                            | RELEASE SAVEPOINT a
            XA                                              | XA START 'a'
            XA                                              | XA BEGIN 'a','b',1
            XA                                              | XA END 'a'
            XA                                              | XA PREPARE 'a'
            XA                                              | XA COMMIT 'a' ONE PHASE
            XA                                              | XA ROLLBACK 'a'
            XA                                              | XA RECOVER""");
    }

    @Test
    void whatCommitsByItself() {
        assertScanned("""
            IMPLICIT_COMMIT                                 | CREATE TABLE t (id INT PRIMARY KEY, KEY k (id)) ENGINE=InnoDB
            IMPLICIT_COMMIT                                 | CREATE OR REPLACE TABLE t LIKE u
            IMPLICIT_COMMIT                                 | CREATE TABLE IF NOT EXISTS t AS SELECT a, count(*) FROM u GROUP BY a
            IMPLICIT_COMMIT                                 | CREATE UNIQUE INDEX i ON t (a, b)
            IMPLICIT_COMMIT                                 | CREATE DATABASE d CHARACTER SET utf8mb4
            IMPLICIT_COMMIT                                 | CREATE SEQUENCE s START WITH 100 INCREMENT BY 0
            IMPLICIT_COMMIT                                 | CREATE DEFINER=`root`@`localhost` SQL SECURITY DEFINER VIEW v AS SELECT 1
            IMPLICIT_COMMIT                                 | CREATE OR REPLACE VIEW v (a, b) AS SELECT 1, 2
            IMPLICIT_COMMIT                                 | CREATE TRIGGER t BEFORE INSERT ON u FOR EACH ROW SET NEW.a = own(1)
            IMPLICIT_COMMIT                                 | CREATE DEFINER=`a`@`%` PROCEDURE p() SELECT GET_LOCK('a', 1)
            IMPLICIT_COMMIT                                 | CREATE FUNCTION f(a INT) RETURNS INT RETURN a + 1
            IMPLICIT_COMMIT                                 | CREATE FUNCTION f RETURNS INTEGER SONAME 'f.so'
            IMPLICIT_COMMIT                                 | CREATE EVENT e ON SCHEDULE EVERY 1 HOUR DO DELETE FROM t
            IMPLICIT_COMMIT                                 | CREATE USER a@'%' IDENTIFIED BY 'x'
            IMPLICIT_COMMIT                                 | CREATE ROLE r
            IMPLICIT_COMMIT                                 | CREATE SERVER s FOREIGN DATA WRAPPER mysql OPTIONS (HOST '127.0.0.1')
            IMPLICIT_COMMIT                                 | ALTER TABLE t ADD COLUMN c INT, ADD INDEX i (c)
            IMPLICIT_COMMIT                                 | ALTER ONLINE IGNORE TABLE t DROP PARTITION p0
            IMPLICIT_COMMIT                                 | ALTER DATABASE d COLLATE utf8mb4_bin
            IMPLICIT_COMMIT                                 | ALTER USER a IDENTIFIED BY 'x'
            IMPLICIT_COMMIT                                 | ALTER EVENT e DISABLE
            IMPLICIT_COMMIT                                 | ALTER SEQUENCE s RESTART
            IMPLICIT_COMMIT                                 | DROP TABLE IF EXISTS t, u
            IMPLICIT_COMMIT                                 | DROP INDEX i ON t
            IMPLICIT_COMMIT                                 | DROP DATABASE d
            IMPLICIT_COMMIT                                 | DROP PROCEDURE IF EXISTS p
            IMPLICIT_COMMIT                                 | RENAME TABLE a TO b, c TO d
            IMPLICIT_COMMIT                                 | RENAME USER a TO b
            IMPLICIT_COMMIT                                 | TRUNCATE t
            IMPLICIT_COMMIT                                 | TRUNCATE TABLE t
            IMPLICIT_COMMIT                                 | GRANT SELECT (a), INSERT, UPDATE (b) ON d.* TO 'a'@'10.%' WITH GRANT OPTION
            IMPLICIT_COMMIT                                 | REVOKE ALL PRIVILEGES, GRANT OPTION FROM a
            IMPLICIT_COMMIT                                 | ANALYZE TABLE t
            IMPLICIT_COMMIT                                 | ANALYZE LOCAL TABLE t PERSISTENT FOR COLUMNS (a, b) INDEXES (i)
            IMPLICIT_COMMIT                                 | OPTIMIZE TABLE t
            IMPLICIT_COMMIT                                 | REPAIR TABLE t QUICK
            IMPLICIT_COMMIT                                 | CHECK TABLE t FOR UPGRADE
            IMPLICIT_COMMIT                                 | CACHE INDEX t IN hot
            IMPLICIT_COMMIT                                 | LOAD INDEX INTO CACHE t
            IMPLICIT_COMMIT                                 | FLUSH PRIVILEGES
            IMPLICIT_COMMIT                                 | FLUSH NO_WRITE_TO_BINLOG STATUS
            IMPLICIT_COMMIT                                 | RESET QUERY CACHE
            IMPLICIT_COMMIT                                 | CHANGE MASTER TO MASTER_HOST='h', IGNORE_SERVER_IDS=(1,2)
            IMPLICIT_COMMIT                                 | START SLAVE
            IMPLICIT_COMMIT                                 | STOP ALL SLAVES
            IMPLICIT_COMMIT                                 | INSTALL SONAME 'x'
            IMPLICIT_COMMIT                                 | SHUTDOWN
            SETS_SESSION IMPLICIT_COMMIT                    | SET PASSWORD = PASSWORD('x')
            SETS_SESSION IMPLICIT_COMMIT                    | SET PASSWORD FOR a@b = PASSWORD('x')
            SETS_ROLE IMPLICIT_COMMIT                       | SET DEFAULT ROLE r FOR a
            SETS_SESSION IMPLICIT_COMMIT                    | SET autocommit=1
            SETS_SESSION IMPLICIT_COMMIT                    | SET SESSION autocommit = ON
            SETS_SESSION IMPLICIT_COMMIT                    | SET @@session.autocommit:=TRUE
            SETS_SESSION IMPLICIT_COMMIT                    | SET sql_mode='', autocommit=@a
            SETS_SESSION                                    | SET autocommit=0
            SETS_SESSION                                    | SET @@autocommit=OFF, time_zone='+00:00'
            SETS_SESSION                                    | SET SESSION autocommit=FALSE
            TABLE_LOCK IMPLICIT_COMMIT                      | LOCK TABLES t WRITE, u AS v READ LOCAL
            TABLE_LOCK IMPLICIT_COMMIT                      | LOCK TABLE t WAIT 5 READ
            TABLE_UNLOCK IMPLICIT_COMMIT                    | UNLOCK TABLES
            TABLE_LOCK IMPLICIT_COMMIT                      | FLUSH TABLES WITH READ LOCK
            TABLE_LOCK IMPLICIT_COMMIT                      | FLUSH LOCAL TABLES t, u WITH READ LOCK
            TABLE_LOCK IMPLICIT_COMMIT                      | FLUSH TABLES t FOR EXPORT
            TABLE_LOCK                                      | BACKUP STAGE START
            TABLE_LOCK                                      | BACKUP STAGE BLOCK_COMMIT
            TABLE_UNLOCK                                    | BACKUP STAGE END
            TABLE_LOCK                                      | BACKUP LOCK t
            TABLE_UNLOCK                                    | BACKUP UNLOCK
            TEMPORARY_TABLE                                 | CREATE TEMPORARY TABLE t (a INT, b VARCHAR(10))
            TEMPORARY_TABLE                                 | CREATE OR REPLACE TEMPORARY TABLE t SELECT * FROM u
            TEMPORARY_TABLE                                 | CREATE TEMPORARY SEQUENCE s
            TEMPORARY_TABLE                                 | DROP TEMPORARY TABLE IF EXISTS t""");
    }

    @Test
    void whatASessionKeeps() {
        assertScanned("""
            SETS_USER_VARIABLE SETS_LITERALS                | SET @a = 1
            SETS_USER_VARIABLE SETS_LITERALS                | SET @a := -1.5
            SETS_USER_VARIABLE SETS_LITERALS                | SET @a = .5, @b = 5.
            SETS_USER_VARIABLE SETS_LITERALS                | SET @a = 'it''s; @x := 1', @`b c` = "x"
            SETS_USER_VARIABLE SETS_LITERALS                | SET @'a' = NULL, @"b" = TRUE, @c.d$e = false
            SETS_USER_VARIABLE SETS_LITERALS                | SET @b = x'4D', @c = b'01', @d = N'x', @e = _utf8'y'
            SETS_USER_VARIABLE SETS_LITERALS                | SET @a = 'x' 'y'
            SETS_USER_VARIABLE                              | SET @a = 1 + 1
            SETS_USER_VARIABLE                              | SET @a = @b
            SETS_USER_VARIABLE                              | SET @a = 1, @b = @a
            SETS_USER_VARIABLE                              | SET @a = DATE '2026-01-01'
            SETS_USER_VARIABLE                              | SET @a = ?
            SETS_USER_VARIABLE                              | SET @a = CONCAT('a', 'b')
            SETS_USER_VARIABLE                              | SET @a = (SELECT max(id) FROM t)
            SETS_USER_VARIABLE TIMES                        | SET @a = now()
            SETS_USER_VARIABLE LAST_INSERT_ID               | SET @a = LAST_INSERT_ID()
            SETS_USER_VARIABLE LOOKS_BACK                   | SET @a = ROW_COUNT()
            SETS_USER_VARIABLE CALLS                        | SET @a = own(1)
            SETS_USER_VARIABLE SETS_SESSION                 | SET @a = 1, sql_mode = ''
            SETS_USER_VARIABLE SETS_SESSION                 | SET sql_mode = '', @a = 1
            SETS_USER_VARIABLE                              | SELECT @n := @n + 1 FROM t
            SETS_USER_VARIABLE                              | SELECT @`n` := 1
            SETS_USER_VARIABLE                              | SELECT a, b INTO @a, @b FROM t
            SETS_USER_VARIABLE                              | SELECT a FROM t INTO @a
            SETS_USER_VARIABLE                              | UPDATE t SET a = (@r := @r + 1) ORDER BY b
            SETS_USER_VARIABLE INSERTS                      | INSERT INTO t SELECT @r := @r + 1 FROM u
            SETS_USER_VARIABLE                              | DELETE FROM t WHERE (@a := id) > 5
            SETS_USER_VARIABLE SERVER_FILE                  | LOAD DATA INFILE 'f' INTO TABLE t (a, @b) SET c = @b
            SETS_USER_VARIABLE CALLS                        | CALL p(1, @out)
            SETS_USER_VARIABLE LOOKS_BACK                   | GET DIAGNOSTICS CONDITION 1 @state = RETURNED_SQLSTATE
            SETS_USER_VARIABLE CALLS                        | DO @a := 1
                                                            | UPDATE t SET a := 1
                                                            | UPDATE t SET a = @a
                                                            | SELECT @a
            SETS_SESSION                                    | SET NAMES utf8mb4 COLLATE utf8mb4_bin
            SETS_SESSION                                    | SET CHARACTER SET utf8
            SETS_SESSION                                    | SET TRANSACTION ISOLATION LEVEL READ COMMITTED
            SETS_SESSION                                    | SET SESSION TRANSACTION READ ONLY
            SETS_SESSION                                    | SET GLOBAL max_connections = 100
            SETS_SESSION                                    | SET time_zone = '+00:00', @@session.sql_mode = CONCAT(@@sql_mode, ',ANSI')
            SETS_SESSION CALLS                              | SET SESSION AUTHORIZATION 'a'@'b'
            SETS_ROLE                                       | SET ROLE r
            SETS_ROLE                                       | SET ROLE NONE
            USE                                             | USE d
            USE                                             | USE `my db`
            NAMED_LOCK                                      | SELECT GET_LOCK('a', 10)
            NAMED_LOCK                                      | SELECT GET_LOCK ('a', 10)
            NAMED_LOCK                                      | SELECT `get_lock`('a', 10)
            NAMED_LOCK INSERTS                              | INSERT INTO t (a) VALUES (GET_LOCK('a', 10))
            NAMED_LOCK                                      | SELECT 1 FROM t WHERE 'a' = GET_LOCK('a', 10)
            NAMED_UNLOCK                                    | SELECT RELEASE_LOCK('a')
            NAMED_UNLOCK                                    | SELECT RELEASE_ALL_LOCKS()
            CALLS NAMED_LOCK                                | DO GET_LOCK('a', 10)
            CALLS                                           | DO RELEASE_LOCK('a')
            HANDLER                                         | HANDLER t OPEN
            HANDLER                                         | HANDLER t READ PRIMARY >= (1) LIMIT 5
            HANDLER                                         | HANDLER t CLOSE
            TEXT_PREPARE                                    | PREPARE s FROM 'SELECT GET_LOCK(?, 1)'
            TEXT_PREPARE CALLS                              | EXECUTE s
            TEXT_PREPARE CALLS SETS_USER_VARIABLE           | EXECUTE s USING @a
            TEXT_PREPARE                                    | DEALLOCATE PREPARE s
            TEXT_PREPARE                                    | DROP PREPARE s""");
    }

    @Test
    void otherStatements() {
        assertScanned("""
            CALLS                                           | CALL p
            CALLS                                           | CALL d.p(1, 'x')
            CALLS                                           | DO SLEEP(1)
            CALLS                                           | EXECUTE IMMEDIATE 'DROP TABLE t'
            CALLS                                           | BEGIN NOT ATOMIC SELECT 1
            CALLS                                           | IF 1 THEN SELECT 1
            CALLS                                           | BINLOG 'abc'
            CALLS                                           | gibberish
            CALLS                                           | 1
            KILL                                            | KILL 5
            KILL                                            | KILL QUERY 5
            KILL                                            | KILL USER a@b
            LOCAL_FILE                                      | LOAD DATA LOCAL INFILE 'f' INTO TABLE t FIELDS TERMINATED BY ','
            LOCAL_FILE                                      | LOAD DATA LOW_PRIORITY LOCAL INFILE 'f' REPLACE INTO TABLE t (a, b)
            LOCAL_FILE                                      | LOAD XML LOCAL INFILE 'f' INTO TABLE t
            SERVER_FILE                                     | LOAD DATA CONCURRENT INFILE 'local' INTO TABLE t
                                                            | CHECKSUM TABLE t
                                                            | SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'x'
            SHOWS                                           | SHOW TABLES
            SHOWS                                           | SHOW FULL COLUMNS FROM t LIKE 'errors'
            SHOWS                                           | SHOW COLUMNS FROM warnings
            SHOWS                                           | SHOW GLOBAL STATUS
            SHOWS                                           | SHOW SESSION VARIABLES WHERE Variable_name IN ('a', 'b')
            SHOWS                                           | SHOW CREATE TABLE t
            SHOWS                                           | SHOW FULL PROCESSLIST
            SHOWS                                           | DESCRIBE t
            SHOWS                                           | DESC t a
            SHOWS                                           | EXPLAIN SELECT * FROM t FOR UPDATE
            SHOWS                                           | EXPLAIN EXTENDED INSERT INTO t (a) VALUES (1)
            SHOWS                                           | EXPLAIN FORMAT=JSON UPDATE t SET a = 1
            SHOWS                                           | HELP 'select'
            LOOKS_BACK                                      | SHOW WARNINGS
            LOOKS_BACK                                      | SHOW WARNINGS LIMIT 5
            LOOKS_BACK                                      | SHOW COUNT(*) ERRORS
            LOOKS_BACK                                      | SHOW ERRORS
            LOOKS_BACK                                      | SHOW PROFILE CPU FOR QUERY 1
            LOOKS_BACK                                      | SHOW PROFILES
            LOOKS_BACK                                      | SHOW SESSION STATUS LIKE 'Last_query_cost'
            SELECTS                                         | ANALYZE SELECT * FROM t
            SELECTS                                         | ANALYZE FORMAT=JSON SELECT * FROM t
            SELECTS                                         | EXPLAIN ANALYZE SELECT * FROM t
                                                            | ANALYZE DELETE FROM t
                                                            | ANALYZE FORMAT=JSON UPDATE t SET a = 1
            NAMED_LOCK                                      | ANALYZE SELECT GET_LOCK('a', 1)""");
    }

    /** Texts that look like reads and are none, and the other way round. */
    @Test
    void reads() {
        assertScanned("""
            SELECTS                                         | SELECT 1
            SELECTS                                         | SELECT * FROM t WHERE a IN (1, 2) AND (b = 'FOR UPDATE' OR c LIKE '%into%')
            SELECTS                                         | (SELECT 1) UNION (SELECT 2)
            SELECTS                                         | ((SELECT 1))
            SELECTS                                         | WITH c AS (SELECT 1) SELECT * FROM c
            SELECTS                                         | WITH RECURSIVE c (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c) SELECT 1
            SELECTS                                         | VALUES (1), (2)
            SELECTS                                         | TABLE t
            SELECTS                                         | SELECT `for`, `update`, t.lock, t.into FROM t
            SELECTS                                         | SELECT REPLACE(a, 'x', 'y'), INSERT(a, 1, 1, 'z'), share FROM t
            SELECTS                                         | SELECT SUBSTRING(a FROM 1 FOR 2) FROM t USE INDEX FOR JOIN (i)
            SELECTS                                         | SELECT * FROM t FOR SYSTEM_TIME AS OF TIMESTAMP '2026-01-01 00:00:00'
            SELECTS                                         | SELECT row_number() OVER (PARTITION BY a ORDER BY b) FROM t
            SELECTS                                         | SELECT * FROM JSON_TABLE('[1]', '$[*]' COLUMNS (a INT PATH '$')) AS j
            SELECTS                                         | SELECT SQL_CALC_FOUND_ROWS a FROM t LIMIT 10
                                                            | SELECT * FROM t FOR UPDATE
                                                            | SELECT * FROM t FOR UPDATE SKIP LOCKED
                                                            | SELECT * FROM t FOR SHARE
                                                            | SELECT * FROM t LOCK IN SHARE MODE
                                                            | (SELECT * FROM t FOR UPDATE)
            SERVER_FILE                                     | SELECT 1 INTO OUTFILE '/tmp/x'
            SERVER_FILE                                     | SELECT a INTO DUMPFILE 'x' FROM t
            SERVER_FILE                                     | TABLE t INTO OUTFILE 'x'
                                                            | WITH c AS (SELECT 1) UPDATE t SET a = 1
                                                            | WITH c AS (SELECT 1) DELETE FROM t
                                                            | WITH c AS (SELECT 1) REPLACE t SELECT * FROM c
            SEQUENCE                                        | SELECT NEXTVAL(s)
            SEQUENCE                                        | SELECT NEXT VALUE FOR s
            SEQUENCE                                        | SELECT s.nextval
                                                            | SELECT SETVAL(s, 10)
                                                            | SELECT CONNECTION_ID()
                                                            | SELECT IS_FREE_LOCK('a')
                                                            | SELECT @@hostname
                                                            | SELECT * FROM information_schema.processlist
                                                            | SELECT * FROM `performance_schema` . threads
            CALLS                                           | SELECT own(1)
            CALLS                                           | SELECT `own` (1)
            CALLS                                           | SELECT d.now()
            CALLS INSERTS                                   | INSERT INTO t (a) VALUES (own(1))
            CALLS                                           | UPDATE t SET a = own(1)
            CALLS                                           | SELECT * FROM t WHERE own(a)
            LOOKS_BACK                                      | SELECT FOUND_ROWS()
            LOOKS_BACK                                      | SELECT ROW_COUNT()
            LOOKS_BACK SEQUENCE                             | SELECT LASTVAL(s)
            LOOKS_BACK                                      | SELECT trace FROM information_schema.optimizer_trace
            LOOKS_BACK SEQUENCE                             | SELECT PREVIOUS VALUE FOR s
            LOOKS_BACK                                      | SELECT @@warning_count
            LOOKS_BACK                                      | SELECT @@session.error_count, 1
            LOOKS_BACK                                      | SELECT @@SESSION . `warning_count`
            LAST_INSERT_ID                                  | SELECT LAST_INSERT_ID()
            LAST_INSERT_ID                                  | SELECT @@identity
            LAST_INSERT_ID                                  | UPDATE t SET id = LAST_INSERT_ID(id + 1)
            LAST_INSERT_ID INSERTS                          | INSERT INTO t (a) VALUES (LAST_INSERT_ID())
            SELECTS                                         | SELECT identity, t.warning_count FROM t
            SELECTS TIMES                                   | SELECT NOW()
            SELECTS TIMES                                   | SELECT SYSDATE(), a FROM t
            SELECTS TIMES                                   | SELECT * FROM t ORDER BY RAND()
            SELECTS TIMES                                   | SELECT UUID()
            SELECTS TIMES                                   | SELECT CURRENT_TIMESTAMP
            SELECTS TIMES                                   | SELECT UNIX_TIMESTAMP()
            SELECTS                                         | SELECT UNIX_TIMESTAMP(a) FROM t
            SELECTS                                         | SELECT now, rand FROM t
            TIMES                                           | UPDATE t SET a = now()
            TIMES INSERTS                                   | INSERT INTO t VALUES (1, UTC_TIMESTAMP)
            INSERTS                                         | INSERT INTO t (a, b) VALUES (1, 2) RETURNING a
            INSERTS                                         | INSERT INTO t VALUES (1) ON DUPLICATE KEY UPDATE a = VALUES(a)
            INSERTS                                         | INSERT d.t (a) SELECT a FROM u
            INSERTS                                         | INSERT INTO t (a) VALUES (1) AS new (x) ON DUPLICATE KEY UPDATE a = x
                                                            | DELETE FROM t WHERE a = 1 RETURNING *
            INSERTS                                         | REPLACE INTO t (a) VALUES (1) RETURNING a
            INSERTS                                         | REPLACE t SET a = 1
                                                            | DELETE a FROM a JOIN b USING (id)""");
    }

    @Test
    void wrapped() {
        assertScanned("""
            SELECTS                                         | SET STATEMENT max_statement_time=1 FOR SELECT * FROM t
                                                            | SET STATEMENT max_statement_time=1 FOR UPDATE t SET a = 1
                                                            | SET STATEMENT a=SUBSTRING('x' FROM 1 FOR 2), b=2 FOR SELECT 1 FOR UPDATE
            IMPLICIT_COMMIT                                 | SET STATEMENT a=1 FOR DROP TABLE t
            SELECTS                                         | SET STATEMENT a=1 FOR ANALYZE SELECT 1
            CALLS                                           | SET STATEMENT a=1
            CALLS                                           | SET STATEMENT a=own(1) FOR SELECT 1""");
    }

    @Test
    void severalStatements() {
        assertScanned("""
            MULTIPLE                                        | SELECT 1; SELECT 2
            MULTIPLE                                        | SELECT 1;SELECT 2
            MULTIPLE                                        | SELECT 1; /* nothing */
            MULTIPLE IMPLICIT_COMMIT                        | BEGIN; UPDATE t SET a = 1; COMMIT
            MULTIPLE NAMED_LOCK                             | SELECT 1; SELECT GET_LOCK('a', 1)
            MULTIPLE SETS_USER_VARIABLE                     | SET @a = 1; SELECT @a
            MULTIPLE TABLE_LOCK IMPLICIT_COMMIT             | UNLOCK TABLES; LOCK TABLES t READ
            MULTIPLE SETS_SESSION                           | SET NAMES utf8; SET sql_mode = ''
            MULTIPLE SETS_SESSION CALLS                     | SET sql_mode = 'ANSI_QUOTES'; SELECT "a"
            MULTIPLE CALLS IMPLICIT_COMMIT                  | CREATE PROCEDURE p() BEGIN SELECT 1; SELECT 2; END
            MULTIPLE CALLS                                  | BEGIN NOT ATOMIC SELECT 1; SELECT 2; END
            SELECTS                                         | SELECT ';'
            SELECTS                                         | SELECT `a;b` FROM t""");
    }

    @Test
    void emptyTexts() {
        for (final String empty : new String[] {"", " ", ";", "\n; ;", "/* nothing */", "-- nothing", "--", "#", "# x\n", "/*", "/**/",
            "/*/", "(", "/*M!999999\\- enable the sandbox mode */"}) {
            assertEquals("", scan(empty, SqlStatement.AUTOCOMMIT), empty);
        }
    }
}
