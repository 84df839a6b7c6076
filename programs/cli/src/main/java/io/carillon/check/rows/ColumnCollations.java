// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * MySQL remembers whether a column's collation was spelled out, and prints it accordingly. After CREATE TABLE ... SELECT the origin and
 * the other nodes differ in that, though their columns are the same.
 */
final class ColumnCollations {
    private static final Pattern OF_TABLE = Pattern.compile("(?md)^\\) .*? DEFAULT CHARSET=(\\w+)(?: COLLATE=(\\w+))?");
    /** A column's name and type, whose parentheses may list the quoted members of an ENUM, and then its character set and collation. */
    private static final Pattern OF_COLUMN = Pattern.compile("(?md)^(  (?:`[^`]*+`)++ \\w++(?:\\((?:[^()']++|'[^']*+')*+\\))?)"
        + "(?= CHARACTER SET | COLLATE )(?: CHARACTER SET (\\w+))?(?: COLLATE (\\w+))?");

    private ColumnCollations() {
    }

    /** Rewrites CREATE TABLE so that a column names its collation exactly if that is not the table's. */
    static String normalize(final String statement, final UnaryOperator<String> defaultCollation) {
        final Matcher table = OF_TABLE.matcher(statement);
        if (!table.find()) {
            return statement;
        }
        final String ofTable = table.group(2) != null ? table.group(2) : defaultCollation.apply(table.group(1));
        return OF_COLUMN.matcher(statement).replaceAll(column -> {
            final String collation = column.group(3) != null ? column.group(3) : defaultCollation.apply(column.group(2));
            return collation.equals(ofTable) ? "$1" : "$1 COLLATE " + collation;
        });
    }
}
