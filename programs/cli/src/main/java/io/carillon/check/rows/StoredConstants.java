// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import io.carillon.sql.Quoting;
import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The constants of a table's definition that SHOW CREATE TABLE does not print exactly. It prints six digits of a FLOAT, and a question
 * mark for a character beyond utf8mb3 in a default or in a member of an ENUM or SET.
 */
public final class StoredConstants {
    private static final String LITERAL = "'(?:[^']++|'')*+'";
    private static final Pattern MEMBER = Pattern.compile(LITERAL);
    private static final Pattern MEMBERS_WITH_MARK = Pattern.compile("` (?:enum|set)\\((?:x?'(?:[^'?]++|'')*+',)*+'(?:[^'?]++|'')*+\\?");
    private static final Pattern CONSTANT_OF_MARIADB = Pattern.compile(LITERAL + "|[-+.\\de]+");

    private StoredConstants() {
    }

    /** Lines to be added to {@code statement}, which is the table's SHOW CREATE TABLE. */
    public static String read(final Server node, final TableName table, final String statement) throws StepFailure {
        if (!statement.contains("?") && !statement.contains("` float")) {
            return "";
        }
        final StringBuilder lines = new StringBuilder();
        for (final ResultRow row : node.query("SELECT column_name, data_type, column_type, column_default, extra "
            + "FROM information_schema.columns WHERE " + table.condition() + " ORDER BY ordinal_position")) {
            final String column = Quoting.identifier(row.text("column_name"));
            if (hasInexactDefault(node, row)) {
                final String exact = row.text("data_type").equals("float") ? "CONCAT(DEFAULT(t." + column + ") * 1e0)"
                    : hex("DEFAULT(t." + column + ")");
                lines.append("\n-- the default of ").append(column).append(" is ").append(withoutRows(node, table, exact));
            }
            if (node.isMariaDb() && row.text("column_type").contains("?")) {
                lines.append("\n-- the members of ").append(column).append(" that are printed with ? are ")
                    .append(members(node, table.quoted() + '.' + column, row));
            }
        }
        return lines.toString();
    }

    /** MySQL shows a member's bytes only in a row that has it. */
    public static boolean hidesMembers(final Server node, final String statement) {
        return !node.isMariaDb() && MEMBERS_WITH_MARK.matcher(statement).find();
    }

    /** An expression is printed exactly, and so is the default of a BLOB or TEXT, which is stored as one. */
    private static boolean hasInexactDefault(final Server node, final ResultRow column) {
        final String printed = column.text("column_default");
        final boolean isConstant = node.isMariaDb() ? CONSTANT_OF_MARIADB.matcher(printed).matches()
            : !printed.isEmpty() && !column.text("extra").contains("DEFAULT_GENERATED");
        return isConstant && switch (column.text("data_type")) {
            case "float" -> true;
            case "char", "varchar", "binary", "varbinary", "enum", "set" -> printed.contains("?");
            default -> false;
        };
    }

    /** DEFAULT() gives NULL in the row that an outer join makes up for an empty table, but not as an argument of JSON_TABLE. */
    private static String withoutRows(final Server node, final TableName table, final String expression) throws StepFailure {
        final String value = node.query("SELECT j.exact FROM " + table.quoted() + " t RIGHT JOIN (SELECT 1) one ON FALSE, JSON_TABLE("
            + "JSON_ARRAY(" + expression + "), '$[*]' COLUMNS (exact LONGTEXT PATH '$')) j").getFirst().text("exact");
        if (value.isEmpty()) {
            throw new StepFailure(StepFailure.Kind.REJECTED, node, "the server does not tell the exact value of " + expression);
        }
        return value;
    }

    private static String members(final Server node, final String column, final ResultRow about) throws StepFailure {
        final List<String> members = MEMBER.matcher(about.text("column_type")).results().map(MatchResult::group).toList();
        final StringBuilder assignments = new StringBuilder();
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).contains("?")) {
                final String number = about.text("data_type").equals("set") ? Long.toUnsignedString(1L << i) : Integer.toString(i + 1);
                assignments.append("SET member = ").append(number).append(", exact = CONCAT_WS(', ', exact, ").append(hex("member"))
                    .append("); ");
            }
        }
        return node.query("BEGIN NOT ATOMIC DECLARE member TYPE OF " + column + "; DECLARE exact LONGTEXT CHARSET ascii; " + assignments
            + "SELECT exact; END").getFirst().text("exact");
    }

    private static String hex(final String value) {
        return "CONCAT('0x', HEX(CAST(" + value + " AS BINARY)))";
    }
}
