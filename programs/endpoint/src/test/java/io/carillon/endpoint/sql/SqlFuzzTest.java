// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.protocol.Packets;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever a client sends has some traits, soon, and they depend on its bytes alone. {@code -Dcarillon.fuzz.sql=N}: how many texts. */
final class SqlFuzzTest {
    private static final int TEXTS = Integer.getInteger("carillon.fuzz.sql", 200_000);
    private static final long SEED = Long.getLong("carillon.fuzz.seed", 20_261_221L);
    private static final int[] CHARSETS = {SqlStatement.UTF8, 1, 13, 28};

    /** Whatever may begin, end or hide something. */
    private static final String[] PIECES = {
        "'", "\"", "`", "\\", "/*", "*/", "/*!", "/*!50000 ", "/*!80000 ", "/*M!100000 ", "--", "-- ", "#", "\n", "\0", ";", "(", ")",
        "@", "@@", ":=", "=", ",", ".", " ", "\u00A0", "0", "1e5", "0x", "SELECT", "SET", "SET STATEMENT a=1 FOR ", "ANALYZE ",
        "EXPLAIN ANALYZE ", "WITH", "FOR", "UPDATE", "INTO", "COMMIT", "AND CHAIN", "KILL", "QUERY", "GET_LOCK", "autocommit", "CREATE",
        "TRIGGER", "carillon:", "noreplay", "é", "x", "_"};

    private static final String[] STATEMENTS = {
        "START TRANSACTION READ ONLY", "COMMIT AND CHAIN RELEASE", "ROLLBACK TO SAVEPOINT a", "SET @a = 'x', @b = -1.5",
        "SET SESSION autocommit=0, sql_mode='ANSI'", "SET ROLE r", "USE d", "LOCK TABLES t READ", "UNLOCK TABLES",
        "CREATE TEMPORARY TABLE t (a INT) SELECT own(1)", "CREATE TRIGGER t BEFORE INSERT ON u FOR EACH ROW BEGIN SET NEW.a = 1; END",
        "SELECT GET_LOCK('a', 1), @@identity, now() FROM t", "SELECT RELEASE_LOCK('a')", "HANDLER t OPEN", "PREPARE s FROM 'SELECT 1'",
        "XA START 'a'", "KILL QUERY 17", "KILL USER a@b", "LOAD DATA LOCAL INFILE 'f' INTO TABLE t (a, @b) SET c = own(@b)",
        "SHOW WARNINGS", "SHOW TABLES", "EXPLAIN FORMAT=JSON SELECT 1",
        "/* carillon: noreplay */ WITH c (a) AS (SELECT 1) SELECT * FROM c FOR UPDATE",
        "SELECT NEXTVAL(s)",
        "INSERT INTO t (a, `b`) VALUES (1, 'it''s \\' \"'), (2, LAST_INSERT_ID()) ON DUPLICATE KEY UPDATE a = VALUES(a)"};

    @Test
    void anyTextHasTraits() {
        final SplittableRandom random = new SplittableRandom(SEED);
        long seen = 0;
        for (int i = 0; i < TEXTS; i++) {
            final byte[] text = text(random);
            final int status = random.nextInt(1 << 16);
            final int charset = CHARSETS[random.nextInt(CHARSETS.length)];
            final long traits = SqlScanner.scan(Unpooled.wrappedBuffer(text), 0, text.length, status, charset);
            seen |= traits & ~SqlFacts.ALL;
            final ByteBuf within = Unpooled.buffer(text.length + 64);
            within.writeBytes("GET_LOCK('".getBytes(StandardCharsets.US_ASCII)).writeBytes(text).writeBytes("'*/ ); COMMIT `".getBytes(
                StandardCharsets.US_ASCII));
            assertEquals(traits, SqlScanner.scan(within, 10, text.length, status, charset), () -> "seed " + SEED
                + ", what is around matters: " + new String(text, StandardCharsets.ISO_8859_1));
            final byte[] packet = new byte[Packets.HEADER_LENGTH + 1 + text.length];
            System.arraycopy(text, 0, packet, Packets.HEADER_LENGTH + 1, text.length);
            for (final SqlEffect effect : new SqlEffects(packet, status, charset, () -> SqlEffect.UNKNOWN).all()) {
                assertTrue(new String(text, StandardCharsets.ISO_8859_1).contains(effect.schema()), effect::toString);
            }
            final SqlKill kill = SqlKill.parse(within, 10, text.length, status, charset);
            assertTrue(kill == null || kill.index() >= 10 && kill.index() + kill.length() <= 10 + text.length);
            assertTrue(kill == null || (traits & (SqlTraits.KILL | SqlTraits.MULTIPLE)) == SqlTraits.KILL, () -> "" + kill);
        }
        assertEquals(SqlStatement.bits().size(), Long.bitCount(seen), "never " + SqlTraits.toString(~seen));
    }

    private static byte[] text(final SplittableRandom random) {
        final int kind = random.nextInt(8);
        if (kind == 0) {
            final byte[] noise = new byte[random.nextInt(64)];
            random.nextBytes(noise);
            return noise;
        }
        if (kind < 5) {
            return mutated(STATEMENTS[random.nextInt(STATEMENTS.length)], random);
        }
        final StringBuilder text = new StringBuilder();
        for (int pieces = random.nextInt(16); pieces > 0; pieces--) {
            text.append(PIECES[random.nextInt(PIECES.length)]).append(random.nextBoolean() ? " " : "");
        }
        return text.toString().getBytes(random.nextBoolean() ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1);
    }

    /** With some of the pieces in it, and some of its bytes missing. */
    private static byte[] mutated(final String statement, final SplittableRandom random) {
        final StringBuilder text = new StringBuilder(statement);
        for (int changes = random.nextInt(4); changes > 0; changes--) {
            final int at = random.nextInt(text.length() + 1);
            text.replace(at, Math.min(text.length(), at + random.nextInt(3)), PIECES[random.nextInt(PIECES.length)]);
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** A text that has one piece again and again takes a few milliseconds; were the time quadratic, minutes. */
    @Test
    @Tag("full")
    void timeIsLinear() {
        final ThreadMXBean threads = ManagementFactory.getThreadMXBean(); // a busy machine adds no processor time
        for (final String first : PIECES) {
            for (final String second : new String[] {"", " ", "/*", "(", "*/", ";"}) {
                final byte[] text = (first + second).repeat((1 << 18) / (first + second).length()).getBytes(StandardCharsets.ISO_8859_1);
                final long begin = threads.getCurrentThreadCpuTime();
                SqlScanner.scan(Unpooled.wrappedBuffer(text), 0, text.length, 0, CHARSETS[3]);
                final long ms = (threads.getCurrentThreadCpuTime() - begin) / 1_000_000;
                assertTrue(ms < 2000, () -> first + second + " took " + ms + " ms");
            }
        }
    }
}
