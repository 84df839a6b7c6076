// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import static io.carillon.endpoint.sql.SqlStatement.ANSI_QUOTES;
import static io.carillon.endpoint.sql.SqlStatement.AUTOCOMMIT;
import static io.carillon.endpoint.sql.SqlStatement.NO_BACKSLASH_ESCAPES;
import static io.carillon.endpoint.sql.SqlStatement.UTF8;
import static io.carillon.endpoint.sql.SqlStatement.scan;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Where strings, names and comments end, so that nothing hides in them and nothing is found there. */
final class SqlQuotingTest {
    @Test
    void backslashes() {
        final String escaped = "SELECT 'a\\' , GET_LOCK(1, 1), '";
        assertEquals("SELECTS", scan(escaped, 0));
        assertEquals("NAMED_LOCK", scan(escaped, NO_BACKSLASH_ESCAPES));
        assertEquals("NAMED_LOCK", scan("SELECT 'a\\\\' , GET_LOCK(1, 1), ''", 0));
        assertEquals("NAMED_LOCK", scan("SELECT `a\\` , GET_LOCK(1, 1), ``", 0));
        assertEquals("SELECTS", scan("SELECT 'a\\", 0));
    }

    @Test
    void doubledQuotes() {
        assertEquals("SELECTS", scan("SELECT 'a'', GET_LOCK(1, 1), '''", 0));
        assertEquals("SELECTS", scan("SELECT `a``, GET_LOCK(1, 1), ```", 0));
        assertEquals("NAMED_LOCK", scan("SELECT 'a''', GET_LOCK(1, 1), '''a'", 0));
    }

    @Test
    void ansiQuotes() {
        final String backslash = "SELECT \"a\\\" , GET_LOCK(1, 1), \"";
        assertEquals("SELECTS", scan(backslash, 0));
        assertEquals("NAMED_LOCK", scan(backslash, ANSI_QUOTES));
        assertEquals("CALLS", scan("SELECT \"own\" (1)", ANSI_QUOTES));
        assertEquals("NAMED_LOCK", scan("SELECT \"get_lock\" (1, 1)", ANSI_QUOTES));
        assertEquals("SETS_USER_VARIABLE SETS_LITERALS", scan("SET @a = \"b\"", 0));
        assertEquals("SETS_USER_VARIABLE", scan("SET @a = \"b\"", ANSI_QUOTES));
        assertEquals("", scan("SELECT * FROM \"information_schema\".\"tables\"", ANSI_QUOTES));
    }

    @Test
    void comments() {
        assertEquals("SELECTS", scan("SELECT 1 --' \n, GET_LOCK(1, 1), '", 0));
        assertEquals("NAMED_LOCK", scan("SELECT 1 --GET_LOCK(1, 1)", 0));
        assertEquals("SELECTS", scan("SELECT 1 -- GET_LOCK(1, 1)", 0));
        assertEquals("SELECTS", scan("SELECT 1 --\tGET_LOCK(1, 1)", 0));
        assertEquals("SELECTS", scan("SELECT 1 #GET_LOCK(1, 1)", 0));
        assertEquals("NAMED_LOCK", scan("SELECT 1 #'\n, GET_LOCK(1, 1)", 0));
        assertEquals("SELECTS", scan("SELECT 1 /* GET_LOCK(1, 1) */", 0));
        assertEquals("SELECTS", scan("SELECT 2*/* GET_LOCK(1, 1) */3", 0));
        assertEquals("NAMED_LOCK", scan("SELECT 1 /* /* */ , GET_LOCK(1, 1)", 0));
        assertEquals("SELECTS", scan("SELECT 1 /*/, GET_LOCK(1, 1) /**/", 0));
        assertEquals("SELECTS", scan("SELECT '/*', 1, '*/'", 0));
        assertEquals("NAMED_LOCK", scan("SELECT '/*', GET_LOCK(1, 1), '*/'", 0));
        assertEquals("SELECTS", scan("SELECT /*+ NO_MERGE(t) */ 1", 0));
    }

    @Test
    void commentsThatExecute() {
        assertEquals("", scan("/*!50000 DELETE */ FROM t", 0));
        assertEquals("IMPLICIT_COMMIT", scan("/*! DROP */ TABLE t", 0));
        assertEquals("SELECTS", scan("SELECT /*!40001 SQL_NO_CACHE */ * FROM t", 0));
        assertEquals("NAMED_LOCK", scan("SELECT 1 /*!, GET_LOCK(1, 1) */", 0));
        assertEquals("NAMED_LOCK", scan("SELECT 1 /*!50000, '*/', GET_LOCK(1, 1) */", 0));
        assertEquals("NAMED_LOCK", scan("SELECT /*!40000 1 /* ' */, GET_LOCK(1, 1) */", 0));
        assertEquals("SETS_SESSION", scan("/*!40101 SET NAMES utf8 */;", 0));
        assertEquals("MULTIPLE", scan("/*!40101 SELECT 1 */; SELECT 2", 0));
    }

    /** What only some servers execute counts as if all did; but nothing is certain. */
    @Test
    void commentsThatPerhapsExecute() {
        assertEquals("CALLS", scan("/*M!100100 DELETE */ FROM t", 0));
        assertEquals("IMPLICIT_COMMIT CALLS", scan("/*!80000 COMMIT */", 0));
        assertEquals("", scan("SELECT 1 /*!80000 FOR UPDATE */", 0));
        assertEquals("", scan("SELECT 1 /*M! FOR UPDATE */", 0));
        assertEquals("BEGIN", scan("START TRANSACTION /*!50700 READ ONLY */", 0));
        assertEquals("BEGIN BEGIN_READ_ONLY", scan("START TRANSACTION /*!50605 READ ONLY */", 0));
        assertEquals("NAMED_LOCK", scan("SELECT 1 /*!80000 , GET_LOCK(1, 1) */", 0));
        assertEquals("MULTIPLE CALLS", scan("SELECT 1 /*!80000 , ' */ , GET_LOCK(1, 1) -- '", 0));
        assertEquals("MULTIPLE CALLS", scan("SELECT 1 /*!80000 , '*/' */ , 1", 0));
        assertEquals("MULTIPLE CALLS", scan("SELECT 1 /*!80000 , 2", 0));
        assertEquals("MULTIPLE CALLS", scan("SELECT 1 /*!50000 , /*!50000 2 */ */", 0));
        assertEquals("SELECTS", scan("SELECT 1 /*M!999999 , ' /* */ */ , 2", 0));
    }

    @Test
    void noReplay() {
        assertEquals("NO_REPLAY SELECTS", scan("/* carillon: noreplay */ SELECT 1", 0));
        assertEquals("NO_REPLAY SELECTS", scan("SELECT 1 /*Carillon:NoReplay*/", 0));
        assertEquals("COMMIT NO_REPLAY", scan("COMMIT /* carillon:  noreplay, app=7 */", 0));
        assertEquals("NO_REPLAY", scan("/* carillon: noreplay */", 0));
        assertEquals("SELECTS", scan("/* carillon: noreplays */ SELECT 1", 0));
        assertEquals("SELECTS", scan("/* carillon */ SELECT 1 /* noreplay */", 0));
        assertEquals("SELECTS", scan("SELECT '/* carillon: noreplay */'", 0));
        assertEquals("SELECTS", scan("SELECT 1 /* carillon: norepl", 0));
    }

    /** The second byte of a character is a backslash or a backtick. */
    @Test
    void oldCharacterSets() {
        final Map<String, String> names = Map.of("gbk", "GBK", "big5", "Big5", "sjis", "Shift_JIS", "gb18030", "GB18030",
            "cp932", "windows-31j");
        names.forEach((name, javaName) -> {
            final Charset charset = Charset.forName(javaName);
            final int id = SqlScanner.charset(name);
            final String backslash = endsWith(0x5C, charset);
            final String backtick = endsWith(0x60, charset);
            final byte[] string = ("SELECT '" + backslash + "', GET_LOCK(1, 1), ''").getBytes(charset);
            assertEquals("NAMED_LOCK", scan(string, 0, id), name);
            assertEquals("SELECTS", scan(string, 0, UTF8), name);
            assertEquals("NAMED_LOCK", scan(("SELECT `" + backtick + "`, GET_LOCK(1, 1), `a`").getBytes(charset), 0, id), name);
            assertEquals("NAMED_LOCK", scan(("SELECT " + backtick + ", GET_LOCK(1, 1), `a`").getBytes(charset), 0, id), name);
            assertEquals("SELECTS", scan(("SELECT '\\" + backslash + "', GET_LOCK(1, 1), ''").getBytes(charset), 0, id), name);
        });
    }

    private static String endsWith(final int trail, final Charset charset) {
        for (int lead = 0xB0; lead < 0xF0; lead++) {
            final String character = new String(new byte[] {(byte) lead, (byte) trail}, charset);
            if (character.length() == 1 && character.charAt(0) != '\uFFFD' && character.getBytes(charset).length == 2) {
                return character;
            }
        }
        throw new AssertionError(charset + " has no character that ends with " + trail);
    }

    @Test
    void spaceOfOtherCharacterSets() {
        assertEquals("", scan("SELECT * FROM t\u00A0FOR\u00A0UPDATE".getBytes(StandardCharsets.ISO_8859_1), 0, 8));
        assertEquals("COMMIT", scan("\u00A0COMMIT\u00A0".getBytes(StandardCharsets.ISO_8859_1), 0, 8));
    }

    @Test
    void textsThatAreTooLong() {
        final String much = "INSERT INTO t VALUES ('" + "x".repeat(1 << 20) + "')";
        assertEquals("MULTIPLE CALLS INSERTS", scan(much, AUTOCOMMIT));
        assertEquals("MULTIPLE CALLS", scan("SELECT '" + "x".repeat(1 << 20) + "'", AUTOCOMMIT));
        assertEquals("TEMPORARY_TABLE MULTIPLE CALLS", scan("CREATE TEMPORARY TABLE t SELECT '" + "x".repeat(1 << 20) + "'", AUTOCOMMIT));
        assertEquals("INSERTS", scan("INSERT INTO t VALUES ('" + "x".repeat(1_000_000) + "')", AUTOCOMMIT));
    }
}
