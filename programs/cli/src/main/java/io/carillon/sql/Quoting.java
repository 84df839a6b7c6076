// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Names and texts as parts of a statement. They mean the same with and without NO_BACKSLASH_ESCAPES. */
public final class Quoting {
    private Quoting() {
    }

    public static String identifier(final String name) {
        return '`' + name.replace("`", "``") + '`';
    }

    public static String literal(final String text) {
        return text.indexOf('\\') < 0 ? '\'' + text.replace("'", "''") + '\''
            : "_utf8mb4 X'" + HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)) + '\'';
    }
}
