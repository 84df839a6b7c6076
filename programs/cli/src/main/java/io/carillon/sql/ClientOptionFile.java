// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads an option file as the {@code mysql} client does, so that the same file serves both. */
public final class ClientOptionFile {
    private static final Set<String> SECTIONS = Set.of("client", "client-server", "client-mariadb", "carillon-check");
    /** An option that is turned on by its name alone, and off by a prefix. */
    private static final Pattern SWITCH = Pattern.compile("(?:(skip-|disable-)|enable-)?(" + ClientTls.SSL + "|" + ClientTls.VERIFY_SERVER
        + ")");
    private static final String ESCAPED = "btnrs\\\"'";
    private static final String UNESCAPED = "\b\t\n\r \\\"'";

    private ClientOptionFile() {
    }

    /** The options of the sections for clients, with {@code -} in their names for {@code _}. Of two with one name the last counts. */
    public static Map<String, String> read(final Path file) throws IOException {
        return parse(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
    }

    static Map<String, String> parse(final String text) {
        final Map<String, String> options = new HashMap<>();
        boolean isForClients = false;
        for (final String whole : text.replaceFirst("^\uFEFF", "").lines().toList()) {
            final String line = withoutComment(whole).strip();
            final int equals = line.indexOf('=');
            if (line.startsWith("[") && line.endsWith("]")) {
                isForClients = SECTIONS.contains(line.substring(1, line.length() - 1).strip().toLowerCase(Locale.ROOT));
            } else if (isForClients && equals > 0 && !line.startsWith(";")) {
                options.put(name(line.substring(0, equals)), value(line.substring(equals + 1).strip()));
            } else if (isForClients) {
                final Matcher alone = SWITCH.matcher(name(line));
                if (alone.matches()) {
                    options.put(alone.group(2), alone.group(1) == null ? "1" : "0");
                }
            }
        }
        return options;
    }

    private static String name(final String typed) {
        return typed.strip().toLowerCase(Locale.ROOT).replace('_', '-').replaceFirst("^loose-", "");
    }

    private static String withoutComment(final String line) {
        char quote = 0;
        for (int i = 0; i < line.length(); i++) {
            final char c = line.charAt(i);
            if (quote == 0 && c == '#') {
                return line.substring(0, i);
            } else if (quote == 0 && (c == '"' || c == '\'')) {
                quote = c;
            } else if (quote != 0 && c == '\\') {
                i++;
            } else if (c == quote) {
                quote = 0;
            }
        }
        return line;
    }

    private static String value(final String typed) {
        final boolean isQuoted = typed.matches("\".*\"|'.*'");
        final String text = isQuoted ? typed.substring(1, typed.length() - 1) : typed;
        final StringBuilder value = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            final int escape = text.charAt(i) == '\\' && i + 1 < text.length() ? ESCAPED.indexOf(text.charAt(i + 1)) : -1;
            if (escape >= 0) {
                value.append(UNESCAPED.charAt(escape));
                i++;
            } else {
                value.append(text.charAt(i));
            }
        }
        return value.toString();
    }
}
