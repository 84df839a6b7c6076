// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A text, and what the scanner has to say about it. */
record SqlStatement(String traits, String text) {
    static final int UTF8 = 45;
    static final int AUTOCOMMIT = 0x0002;
    static final int NO_BACKSLASH_ESCAPES = 0x0200;
    static final int ANSI_QUOTES = 0x8000;

    /** From lines like {@code SELECTS TIMES | SELECT now()}. */
    static List<SqlStatement> table(final String lines) {
        return lines.lines().map(line -> line.split("\\|", 2)).map(cells -> new SqlStatement(cells[0].strip(), cells[1].strip())).toList();
    }

    static String scan(final String text, final int status) {
        return scan(text.getBytes(StandardCharsets.UTF_8), status, UTF8);
    }

    static String scan(final byte[] text, final int status, final int charset) {
        final ByteBuf buffer = Unpooled.wrappedBuffer(new byte[] {3, '\''}, text, new byte[] {'\'', '*', '/'});
        return SqlTraits.toString(SqlScanner.scan(buffer, 2, text.length, status, charset));
    }

    /** All are told right, and so they are behind comments, in capital and small letters, and with odd white space. */
    static void assertScanned(final String lines) {
        final List<String> wrong = new ArrayList<>();
        for (final SqlStatement statement : table(lines)) {
            final String expected = statement.canonicalTraits();
            for (final String variant : statement.variants()) {
                final String found = scan(variant, AUTOCOMMIT);
                if (!found.equals(expected)) {
                    wrong.add("\n" + variant + "\n    is      " + found + "\n    must be " + expected);
                    break;
                }
            }
        }
        assertEquals("", String.join("", wrong));
    }

    /** In the order of their bits; fails for a name that is none. */
    private String canonicalTraits() {
        long bits = 0;
        for (final String name : traits.isEmpty() ? new String[0] : traits.split(" ")) {
            bits |= bit(name);
        }
        return SqlTraits.toString(bits);
    }

    private static long bit(final String name) {
        try {
            return SqlTraits.class.getField(name).getLong(null);
        } catch (final ReflectiveOperationException e) {
            throw new IllegalArgumentException(name + " is no trait", e);
        }
    }

    private List<String> variants() {
        final List<String> variants = new ArrayList<>(List.of(text, text.toUpperCase(Locale.ROOT), "/* a; b' */ " + text,
            "-- it's\n# 'x\n--\n\t" + text, text + " ; \n;"));
        if (!text.contains("/*M!")) {
            variants.add(text.toLowerCase(Locale.ROOT));
        }
        if (!text.endsWith(";")) {
            variants.add("/**/" + text + "/* ' */"); // behind a semicolon it would be another statement
        }
        if (!text.contains("/*") && !text.contains("-- ") && !text.contains("#") && !text.endsWith(";")) {
            variants.add(text.replace(" ", "\r\n\t "));
            variants.add(text.replace(" ", "/* x */"));
            variants.add(text.replace(" ", " -- x\n"));
            variants.add("/*!40100 " + text + "*/");
        }
        return variants;
    }

    /** All bits have a name, and no two the same. */
    static List<Field> bits() {
        return Stream.of(SqlTraits.class.getFields()).filter(field -> Modifier.isStatic(field.getModifiers()))
            .filter(field -> !field.getName().startsWith("ONLY_")).collect(Collectors.toList());
    }
}
