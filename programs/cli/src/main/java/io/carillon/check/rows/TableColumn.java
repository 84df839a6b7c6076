// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import io.carillon.sql.Quoting;
import java.util.Set;

/**
 * A column whose values are stored.
 *
 * @param name as the table spells it.
 * @param type what matters of its data type.
 */
record TableColumn(String name, Type type) {
    /** The data types, by how a value becomes bytes without losing a bit. */
    enum Type {
        /** Integers, DECIMAL and YEAR. */
        NUMBER,
        /** Dates, times, and MariaDB's UUID and INET types: the server reads back what it prints. */
        PRINTED,
        /** CHAR, VARCHAR, BINARY and VARBINARY. */
        STRING,
        /** A FLOAT is printed with six digits, and a DOUBLE(M,D) with D decimals. A product is a DOUBLE, and is printed exactly. */
        FLOATING,
        /** ENUM, SET and BIT. Two members can have one text, and the text of a number can differ although the definitions print alike. */
        ENUMERATED,
        /** TEXT, BLOB, JSON, geometries and all unknown types. A value can exceed max_allowed_packet, so it is hashed by itself. */
        LARGE;

        private static final Set<String> NUMBERS = Set.of("tinyint", "smallint", "mediumint", "int", "bigint", "decimal", "year");

        static Type of(final String dataType) {
            return switch (dataType) {
                case "date", "time", "datetime", "timestamp", "uuid", "inet4", "inet6" -> PRINTED;
                case "char", "varchar", "binary", "varbinary" -> STRING;
                case "float", "double" -> FLOATING;
                case "enum", "set", "bit" -> ENUMERATED;
                default -> NUMBERS.contains(dataType) ? NUMBER : LARGE;
            };
        }
    }

    /** Arguments of CONCAT that tell any two values apart, NULL included, and that show where the value ends. */
    String encoded() {
        final String column = Quoting.identifier(name);
        return switch (type) {
            case NUMBER, PRINTED -> delimited(column);
            case FLOATING -> delimited(column + " * 1e0");
            case ENUMERATED -> delimited("CAST(" + column + " AS UNSIGNED)") + ", " + counted("CAST(" + column + " AS BINARY)");
            case STRING -> counted("CAST(" + column + " AS BINARY)");
            case LARGE -> "IF(" + column + " IS NULL, 'N', SHA2(" + column + ", 256)), ','";
        };
    }

    private static String counted(final String bytes) {
        return "IFNULL(LENGTH(" + bytes + "), 'N'), ':', IFNULL(" + bytes + ", '')";
    }

    private static String delimited(final String value) {
        return "IFNULL(CAST(" + value + " AS BINARY), 'N'), ','";
    }
}
