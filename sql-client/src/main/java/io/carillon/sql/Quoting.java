// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

/** Names and texts as parts of a statement. The check's sessions have neither ANSI_QUOTES nor NO_BACKSLASH_ESCAPES. */
public final class Quoting {
    private Quoting() {
    }

    public static String identifier(final String name) {
        return '`' + name.replace("`", "``") + '`';
    }

    public static String literal(final String text) {
        return '\'' + text.replace("\\", "\\\\").replace("'", "''") + '\'';
    }
}
