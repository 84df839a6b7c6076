// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.sql.SqlName.Access;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SqlProgramTest {
    private static final int ROWS = ProgramEffects.LOCKING_READ | ProgramEffects.WRITES;

    /** Names of {@link ProgramEffects}; a question mark behind one means "after a failure only". */
    private static int effects(final String names) throws ReflectiveOperationException {
        int effects = 0;
        for (final String name : names == null ? new String[0] : names.split(" ")) {
            final int bit = ProgramEffects.class.getField(name.replace("?", "")).getInt(null);
            effects |= name.endsWith("?") ? ProgramEffects.onFailure(bit) : bit;
        }
        return effects;
    }

    private static SqlProgram stored(final String body, final String sqlMode) {
        return SqlProgram.stored("BEGIN " + body + "; END", "IN a DECIMAL(5, 2), OUT `b` INT", sqlMode, "d");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
                         | DECLARE x, y INT DEFAULT @v; SET x = 1, y = IF(a, 1, 2), B := @w; SELECT 1, @v INTO x, y
                         | DECLARE c CURSOR FOR SELECT 1; DECLARE EXIT HANDLER FOR SQLSTATE '23000', NOT FOUND SET a = 1; OPEN c
                         | l: WHILE CASE WHEN a THEN 1 END DO IF a THEN LEAVE l; ELSEIF b THEN DO 1; ELSE RETURN 1; END IF; END WHILE l
                         | REPEAT UPDATE t SET time_zone = 1; UNTIL a END REPEAT; CASE a WHEN 1 THEN DO 1; ELSE DO 2; END CASE
                         | FOR i IN 1..3 DO INSERT INTO t SET x = @v; END FOR; SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'SET @a = 1'
                         | EXECUTE IMMEDIATE 'DELETE FROM t WHERE i = ?' USING a
        RESTORED_SETTING | SET SESSION sql_mode = 'ANSI'
        USER_VARIABLE    | SET a = 1, @n = @n + 1
        USER_VARIABLE    | SELECT 1, 2 INTO a, @n FROM t
        USER_VARIABLE    | IF (@n := 1) THEN DO 1; END IF
        USER_VARIABLE    | DECLARE CONTINUE HANDLER FOR 1062 SET @n = 1
        USER_VARIABLE    | CALL p(@n)
        USER_VARIABLE    | EXECUTE IMMEDIATE 'SELECT ''a'' INTO\\n@n'
        SYSTEM_VARIABLE  | SET @@a = 1
        SYSTEM_VARIABLE  | IF a THEN SET b = 1, time_zone = '+01:00'; END IF
        UNLISTED         | SET @@session.timestamp = 5
        UNLISTED         | SET ROLE clerk
        UNLISTED         | SET TRANSACTION READ ONLY
        UNLISTED?        | SET TRANSACTION READ ONLY; START TRANSACTION; COMMIT
        UNLISTED         | FROBNICATE t
        UNKNOWN BUILDS_SQL | EXECUTE IMMEDIATE CONCAT('DO ', a)
        UNKNOWN BUILDS_SQL | EXECUTE IMMEDIATE 'DO ' '1'
        OBJECT           | CREATE TEMPORARY TABLE t SELECT 1
        OBJECT           | DROP TEMPORARY TABLE IF EXISTS t; CREATE TEMPORARY TABLE t (i INT)
        OBJECT           | CREATE TEMPORARY TABLE t (i INT); IF a THEN DROP TABLE t; END IF
        OBJECT           | IF a THEN CREATE TEMPORARY TABLE t (i INT); ELSE DROP TABLE t; END IF
        OBJECT           | PREPARE s FROM 'DO 1'; EXECUTE s
        OBJECT?          | PREPARE s FROM 'DO 1'; EXECUTE s; DEALLOCATE PREPARE s
        OBJECT?          | IF a THEN CREATE TEMPORARY TABLE t (i INT); END IF; l: LOOP LEAVE l; END LOOP; DROP TABLE IF EXISTS u, d.t
        OBJECT OBJECT?   | l: BEGIN CREATE TEMPORARY TABLE t (i INT); IF a THEN LEAVE l; END IF; DROP TABLE t; END
        OBJECT OBJECT?   | DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN END; CREATE TEMPORARY TABLE t (i INT); DROP TABLE t
        OBJECT OBJECT?   | DECLARE CONTINUE HANDLER FOR 1062 CREATE TEMPORARY TABLE t (i INT); DROP TABLE IF EXISTS t; CALL p()
        NAMED_LOCK       | SET a = GET_LOCK('l', 1)
        NAMED_LOCK?      | DO GET_LOCK('l', 1); UPDATE t SET i = 1; SELECT RELEASE_LOCK('l') INTO a
        NAMED_LOCK?      | IF GET_LOCK('l', 1) = 1 THEN DO RELEASE_LOCK('l'); END IF
        NAMED_LOCK RELEASES_LOCK | IF GET_LOCK('l', 1) AND a THEN DO RELEASE_LOCK('l'); END IF
        NAMED_LOCK RELEASES_LOCK | WHILE a DO DO GET_LOCK('l', 1); END WHILE; DO RELEASE_LOCK('l')
        NAMED_LOCK RELEASES_LOCK | DO GET_LOCK('l', 1); DO IF(a, RELEASE_LOCK('l'), 1)
        NAMED_LOCK RELEASES_LOCK | SELECT GET_LOCK('l', 1) FROM t; DO RELEASE_LOCK('l')
        DRAWS_SEQUENCE   | SET a = NEXT VALUE FOR s; SET b = LASTVAL(s)
        READS_LASTVAL    | SET b = LASTVAL(s)
        READS_INSERT_ID  | INSERT INTO t VALUES (); SET b = LAST_INSERT_ID()
        READS_INSERT_ID READS_INSERT_ID_FIRST | IF a THEN INSERT INTO t VALUES (); END IF; SET b = @@identity
                         | SELECT 1; DELETE FROM t; SET a = ROW_COUNT(), b = FOUND_ROWS(); GET DIAGNOSTICS a = NUMBER
        READS_ROW_COUNT  | INSERT INTO t VALUES (ROW_COUNT())
        READS_FOUND_ROWS | SELECT FOUND_ROWS()
        READS_DIAGNOSTICS | GET DIAGNOSTICS a = NUMBER
        """)
    void tellsWhatAProgramMayLeave(final String expected, final String body) throws ReflectiveOperationException {
        assertEquals(effects(expected) & ~ROWS, stored(body, "").effects() & ~ROWS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
                     | SELECT REPLACE(c, 'for update', INSERT(c, 1, 1, '')) INTO a FROM t; WITH w AS (SELECT 1) SELECT * FROM w; COMMIT
        LOCKING_READ | IF (SELECT c FROM t FOR UPDATE) THEN DO 1; END IF
        LOCKING_READ | DECLARE c CURSOR FOR SELECT 1 FROM t LOCK IN SHARE MODE
        LOCKING_READ | WITH w AS (SELECT 1) SELECT * FROM w, t FOR UPDATE
        LOCKING_READ | EXECUTE IMMEDIATE 'SELECT 1 FROM t FOR SHARE'
        LOCKING_READ | SET SESSION tx_isolation = 'SERIALIZABLE'
        WRITES       | WITH w AS (SELECT 1) DELETE FROM t
        WRITES       | DECLARE CONTINUE HANDLER FOR NOT FOUND INSERT INTO t VALUES (1)
        WRITES       | TRUNCATE t
        WRITES       | RETURN IS_USED_LOCK('l')
        """)
    void tellsWhetherAProgramMayWriteOrLock(final String expected, final String body) throws ReflectiveOperationException {
        assertEquals(effects(expected), stored(body, "").effects() & ROWS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
                        | DECLARE x INT := 1; BEGIN x := 2; :NEW.c := 1; IF x THEN p; ELSIF a THEN NULL; END IF; END
        SYSTEM_VARIABLE | DO 1; EXCEPTION WHEN OTHERS THEN time_zone := '+01:00'
        USER_VARIABLE   | WHILE a LOOP p(@n); END LOOP
        """)
    void readsTheSyntaxOfOracleMode(final String expected, final String body) throws ReflectiveOperationException {
        assertEquals(effects(expected), stored(body, "ANSI_QUOTES,ORACLE").effects());
    }

    @Test
    void findsNamesInDynamicSqlAndInCallsWithoutCall() {
        assertTrue(stored("EXECUTE IMMEDIATE 'DELETE FROM t'", "").names().contains(new SqlName("d", "t", Access.WRITTEN)));
        assertTrue(stored("e.p", "ORACLE").names().contains(new SqlName("e", "p", Access.CALLED)));
    }

    @Test
    void findsTheColumnsThatATriggerAssigns() {
        assertEquals(Set.of("id", "b", "c"),
            stored("SET NEW.`Id` = NEW.a; SELECT 1 INTO NEW.b; CALL p(new.c); SET a = NEW.d", "").assignedColumns());
    }

    @Test
    void readsAProgramUnderItsOwnSqlMode() {
        final String body = "DO 'a\\'; SET @n = 1; DO ''";
        assertEquals(0, stored(body + "'", "").effects());
        assertEquals(ProgramEffects.USER_VARIABLE, stored(body, "NO_BACKSLASH_ESCAPES").effects());
    }

    @Test
    void tellsADefinitionFromOtherDdl() {
        assertTrue(SqlProgram.isDefinition(SqlText.ofDefinition("CREATE OR REPLACE DEFINER = a@b PROCEDURE p() DO 1", "", "")));
        assertFalse(SqlProgram.isDefinition(SqlText.ofDefinition("CREATE TABLE event SELECT f()", "", "")));
    }

    /** Clients send texts that no server would accept. */
    @Test
    void endsOnAnyText() {
        final List<String> words = List.of(("begin end if then else when case loop while do for until declare handler continue sqlstate set"
            + " statement execute immediate prepare from drop table create temporary get_lock release_lock use insert into a @a @@ := ; , ."
            + " ( ) : < ' \" ` 'x' /*! */ nextval").split(" "));
        final Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            final String text = random.ints(random.nextInt(12), 0, words.size()).mapToObj(words::get).collect(Collectors.joining(" "));
            assertTrue(SqlProgram.sent(SqlText.ofDefinition(text, "", ""), random.nextBoolean()).effects() >= 0, text);
        }
        final String nested = "SET STATEMENT a = 1 FOR ".repeat(20_000) + "EXECUTE IMMEDIATE @a";
        assertTrue((SqlProgram.sent(SqlText.ofDefinition(nested, "", ""), false).effects() & ProgramEffects.UNREADABLE) != 0);
    }
}
