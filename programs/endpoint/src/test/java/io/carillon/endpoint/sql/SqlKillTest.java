// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.carillon.endpoint.sql.SqlKill.Target;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class SqlKillTest {
    @Test
    void numbers() {
        assertKill(Target.CONNECTION, false, "kill 5", "5");
        assertKill(Target.CONNECTION, false, "KILL 4294967296;", "4294967296");
        assertKill(Target.CONNECTION, false, "kill /* 6 */ 5;", "5");
        assertKill(Target.CONNECTION, false, "/* 6 */ KILL\n\tCONNECTION -- 7\n 12 # 8", "12");
        assertKill(Target.CONNECTION, false, "KILL HARD 5", "5");
        assertKill(Target.CONNECTION, true, "KILL SOFT CONNECTION 5", "5");
        assertKill(Target.CONNECTION, false, "KILL '5'", "5");
        assertKill(Target.QUERY, false, "KILL QUERY 17", "17");
        assertKill(Target.QUERY, false, "/*!40000 KILL QUERY*/ 17", "17");
        assertKill(Target.QUERY, true, "kill soft query 17 ; ", "17");
        assertKill(Target.QUERY_ID, false, "KILL QUERY ID 99", "99");
    }

    @Test
    void users() {
        assertKill(Target.USER, false, "KILL USER app", "");
        assertKill(Target.USER, true, "KILL SOFT CONNECTION USER 'app'@'10.%'", "");
        assertKill(Target.USER_QUERY, false, "KILL QUERY USER app@localhost", "");
    }

    @Test
    void anythingElse() {
        for (final String text : new String[] {
            "", "KILL", "KILL QUERY", "KILL -5", "KILL 5.5", "KILL 5 + 1", "KILL @id", "KILL ?", "KILL (5)",
            "KILL CONNECTION_ID()", "KILL 0x5", "KILL 5; SELECT 1", "KILL USER a; SELECT 1", "KILL 5 /*!80000 + 1 */",
            "KILL QUERY ID USER a", "KILL 99999999999999999999999", "SELECT 5", "EXPLAIN KILL 5", "KILL 'x'", "KILL ''",
            "KILLER 5"}) {
            final ByteBuf buffer = Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
            assertNull(SqlKill.parse(buffer, 0, buffer.readableBytes(), 0, SqlStatement.UTF8), text);
        }
    }

    private static void assertKill(final Target target, final boolean isSoft, final String text, final String number) {
        final ByteBuf buffer = Unpooled.copiedBuffer("123" + text + "456", StandardCharsets.UTF_8);
        final SqlKill kill = SqlKill.parse(buffer, 3, text.length(), 0, SqlStatement.UTF8);
        assertNotNull(kill, text);
        assertEquals(target, kill.target(), text);
        assertEquals(isSoft, kill.isSoft(), text);
        assertEquals(number, buffer.toString(kill.index(), kill.length(), StandardCharsets.UTF_8), text);
        assertEquals(number.isEmpty() ? 0 : Long.parseLong(number), kill.number(), text);
    }
}
