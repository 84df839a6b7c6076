// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Keys as MariaDB 10.11 gives them, and what people read. */
final class KeyValueTest {
    private static String value(final String hex) {
        final byte[] bytes = HexFormat.of().parseHex("ff" + hex);
        return KeyValue.of(bytes, 1, bytes.length - 1);
    }

    @Test
    void numbersTextsAndTheRest() {
        assertEquals("7", value("0007000000"));
        assertEquals("-3", value("00fdffffff"));
        assertEquals("258", value("0002010000"));
        assertEquals("index 1: 9", value("010009000000"), "of a column that may be NULL");
        assertEquals("'HELLO'", value("0048454c4c4f"));
        assertEquals("'BELL'", value("0000420045004c004c"), "in utf8mb4_general_ci");
        assertEquals("index 1: 'BE'", value("010000420045"));
        assertEquals("16896", value("0000420000"));
        assertEquals("16896", value("000042"));
        assertEquals("row 002c01000000000000585920202094d5", value("002c01000000000000585920202094d5"));
        assertEquals("row 658c9d6fbc323bf14300c77008c8b58b", value("658c9d6fbc323bf14300c77008c8b58b"), "without a key");
        assertEquals("", value(""));
    }
}
