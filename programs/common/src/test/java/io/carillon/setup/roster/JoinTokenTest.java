// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.setup.roster.RosterMessages.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tokens as people paste them. */
final class JoinTokenTest {
    private static final int TEXTS = Integer.getInteger("carillon.fuzz.frames", 300_000) / 3;
    private static final JoinToken TOKEN = new JoinToken(-5, Role.ARBITRATOR, new ToySignatures(new Random(1)).random(32), List.of(
        new JoinToken.Contact(Rosters.place("db-1.example.org", 65_000), "ab".repeat(20)),
        new JoinToken.Contact(Rosters.place("fd00::2", 4567), "fb".repeat(20))));
    private static final String TEXT = TOKEN.text();

    static byte[] mangled(final byte[] valid, final Random random) {
        final byte[] bytes = Arrays.copyOf(valid, random.nextInt(5) == 0 ? 1 + random.nextInt(2 * valid.length) : valid.length);
        for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
            bytes[random.nextInt(bytes.length)] ^= (byte) (random.nextBoolean() ? random.nextInt() : 1 << random.nextInt(8));
        }
        return bytes;
    }

    @Test
    void blanksAndLineBreaksMayStandAnywhere() throws IOException {
        for (int at = 0; at <= TEXT.length(); at++) {
            for (final String blank : List.of(" ", "\r\n", "\\\n  ", "\t", "\u00a0", "\u200b")) {
                assertEquals(TOKEN, JoinToken.parse(TEXT.substring(0, at) + blank + TEXT.substring(at)));
            }
        }
        assertEquals(TOKEN, JoinToken.parse("n2# carillon join “" + TEXT + "”\n"));
        assertFalse(TEXT.contains("-"));
    }

    @Test
    void aTokenThatWasCutSaysSo() {
        for (int at = 1; at < TEXT.length(); at++) {
            for (final String part : List.of(TEXT.substring(0, at), TEXT.substring(at))) {
                assertTrue(assertThrows(IOException.class, () -> JoinToken.parse(part)).getMessage().contains("cut off"), part);
            }
        }
    }

    @Test
    @Tag("full")
    void mangledTextIsRefusedWithoutBeingRepeated() {
        final Random random = new Random(2);
        for (int nth = 0; nth < TEXTS; nth++) {
            try {
                assertEquals(TOKEN, JoinToken.parse(new String(mangled(TEXT.getBytes(), random), StandardCharsets.ISO_8859_1)));
            } catch (final IOException refused) {
                assertFalse(refused.getMessage().contains(TEXT.substring(30, 38)));
            }
        }
    }

    @Test
    @Tag("full")
    void mangledFieldsWithARightChecksumGiveAUsableTokenOrARefusal() {
        final Random random = new Random(3);
        final byte[] fields = Base64.getUrlDecoder().decode(TEXT.substring(13, TEXT.length() - 8).replace('.', '-'));
        for (int nth = 0; nth < TEXTS; nth++) {
            final String text = JoinToken.framed(mangled(fields, random));
            try {
                assertEquals(text, JoinToken.parse(text).text());
            } catch (final IOException refused) {
                assertTrue(refused.getMessage().contains("damaged"));
            }
        }
    }
}
