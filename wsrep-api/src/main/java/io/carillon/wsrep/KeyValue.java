// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The last part of a row's key as people may know it again. MariaDB gives the number of the index, 0 for the primary key, a zero where the
 * column may be NULL, and the value: numbers little-endian, texts as they sort. A row without a key is known by a hash of 16 bytes.
 */
final class KeyValue {
    private static final int HASH_LENGTH = 16;

    private KeyValue() {
    }

    static String of(final byte[] bytes, final int offset, final int length) {
        if (length == 0 || length == HASH_LENGTH && !isText(bytes, offset + 1, length - 1)) {
            return length == 0 ? "" : "row " + HexFormat.of().formatHex(bytes, offset, offset + length);
        }
        final int index = bytes[offset] & 0xFF;
        int at = offset + 1;
        int left = length - 1;
        if (isOdd(left) && left > 1 && bytes[at] == 0) {
            at++;
            left--;
        }
        return (index == 0 ? "" : "index " + index + ": ") + value(bytes, at, left);
    }

    private static boolean isOdd(final int length) {
        return length % 2 == 1;
    }

    private static String value(final byte[] bytes, final int at, final int length) {
        if (isText(bytes, at, length)) {
            return "'" + new String(bytes, at, length, StandardCharsets.US_ASCII) + "'";
        }
        if (isWideText(bytes, at, length)) {
            return "'" + new String(bytes, at, length, StandardCharsets.UTF_16BE) + "'";
        }
        if (length > Long.BYTES || length == 0 || isOdd(length) && length > 1) {
            return HexFormat.of().formatHex(bytes, at, at + length);
        }
        long number = bytes[at + length - 1]; // with its sign
        for (int i = length - 2; i >= 0; i--) {
            number = number << Byte.SIZE | bytes[at + i] & 0xFF;
        }
        return Long.toString(number);
    }

    /** The collations utf8mb3_general_ci and utf8mb4_general_ci give each character two bytes. One such pair is rather a SMALLINT. */
    private static boolean isWideText(final byte[] bytes, final int at, final int length) {
        boolean isWide = length > Short.BYTES && !isOdd(length);
        for (int i = at; isWide && i < at + length; i += Short.BYTES) {
            isWide = bytes[i] == 0 && isText(bytes, i + 1, 1);
        }
        return isWide;
    }

    private static boolean isText(final byte[] bytes, final int at, final int length) {
        for (int i = at; i < at + length; i++) {
            if (bytes[i] < ' ' || bytes[i] == Byte.MAX_VALUE) {
                return false;
            }
        }
        return length > 0;
    }
}
