// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import io.carillon.endpoint.command.ColumnType;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads a session's user variables at its server, and writes the statement that gives them to another one with their types. */
final class UserVariables {
    private static final int INTEGER = 8;
    private static final int DOUBLE = 5;
    private static final int DECIMAL = 246;

    private UserVariables() {
    }

    /** A query without rows, whose columns have the types of these variables. MySQL lists no types. */
    static String typesQuery(final List<String> names) {
        return names.stream().map(name -> "@" + Texts.name(name)).collect(Collectors.joining(", ", "SELECT ", " LIMIT 0"));
    }

    /** The name under which MariaDB lists the type of such a column. */
    static String type(final ColumnType column) {
        return switch (column.code()) {
            case INTEGER -> column.isUnsigned() ? "INT UNSIGNED" : "INT";
            case DOUBLE -> "DOUBLE";
            case DECIMAL -> "DECIMAL";
            default -> "VARCHAR";
        };
    }

    /** {@code values} is the answer to {@link SessionInquiry#values}. Null where the digits of a value exceed max_allowed_packet. */
    static @Nullable String statement(final List<String> names, final List<String> types, final List<@Nullable String> values) {
        final StringJoiner assignments = new StringJoiner(", ", "SET ", "");
        for (int nth = 0; nth < names.size(); nth++) {
            final List<@Nullable String> its = values.subList(3 * nth, 3 * nth + 3);
            if ("0".equals(its.get(0)) && its.get(1) == null) {
                return null;
            }
            assignments.add("@" + Texts.name(names.get(nth)) + " = " + literal(types.get(nth), its.get(1), String.valueOf(its.get(2))));
        }
        return assignments.toString();
    }

    /** An expression of just that type and value; a NULL has a type, too. */
    private static String literal(final String type, final @Nullable String digits, final String collation) {
        final String number = digits == null ? "NULL" : new String(HexFormat.of().parseHex(digits), StandardCharsets.ISO_8859_1);
        return switch (type) {
            case "INT" -> "CAST(" + number + " AS SIGNED)";
            case "INT UNSIGNED" -> "CAST(" + number + " AS UNSIGNED)";
            case "DOUBLE" -> digits == null ? "CAST(NULL AS DOUBLE)" : number.contains("e") ? number : number + "e0";
            case "DECIMAL" -> number.contains(".") ? number : digits == null ? "CAST(NULL AS DECIMAL)" : number + ".";
            default -> {
                final String charset = collation.split("_", 2)[0];
                yield (digits == null ? "CONVERT(NULL USING " + charset + ")" : "_" + charset + " X'" + digits + "'") + " COLLATE "
                    + Texts.name(collation);
            }
        };
    }
}
