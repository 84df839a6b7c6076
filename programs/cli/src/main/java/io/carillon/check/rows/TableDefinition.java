// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import static io.carillon.sql.Quoting.literal;

import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What SHOW CREATE says of a table or a sequence, without the AUTO_INCREMENT counter, which each node has for itself.
 *
 * @param text the statement.
 * @param engine as the server spells it; SEQUENCE for a sequence.
 */
public record TableDefinition(String text, String engine) {
    static final String SEQUENCE = "SEQUENCE";
    static final String INNODB = "InnoDB";

    /** Unknown database, unknown table. */
    private static final Set<Integer> MISSING = Set.of(1049, 1146);
    /** The line of the table's options. A line break in a comment or a default is printed as an escape, so none can imitate it. */
    private static final Pattern OPTIONS = Pattern.compile("(?md)^(\\) (?:/\\*!.*?\\*/ )*?ENGINE=(\\w+))(?: AUTO_INCREMENT=\\d+)?(.*)");
    private static final Pattern COLUMN = Pattern.compile("\n  ((?:`[^`]*+`)++) [a-z]");
    /** MySQL adds this clause at any ALTER TABLE of a table that lies there, also at one by which a single node completes a copy. */
    private static final String SYSTEM_TABLESPACE = "\n) /*!50100 TABLESPACE `innodb_system` */";

    /** Empty if the node has no such table. */
    public static Optional<TableDefinition> read(final Server node, final TableName table) throws StepFailure {
        try {
            final ResultRow row = node.query("SHOW CREATE TABLE " + table.quoted()).getFirst();
            if (row.values().containsKey("create view")) {
                return Optional.empty();
            }
            final TableDefinition definition = parse(node.isMariaDb() ? row.text("create table")
                : ColumnCollations.normalize(row.text("create table"), node::defaultCollation));
            return Optional.of(!definition.engine().equals(SEQUENCE) ? definition
                : new TableDefinition(node.query("SHOW CREATE SEQUENCE " + table.quoted()).getFirst().text("create table"), SEQUENCE));
        } catch (final StepFailure failure) {
            return missing(failure);
        }
    }

    /** The same with the exact constants and the row format. First takes a metadata lock, which lasts until the transaction ends. */
    static Optional<TableDefinition> lockAndRead(final Server node, final TableName table) throws StepFailure {
        try {
            // Commits wait for this statement, so it must not wait long itself. MariaDB's sessions have lock_wait_timeout = 0 instead.
            node.run("SELECT " + (node.isMariaDb() ? "" : "/*+ MAX_EXECUTION_TIME(50) */ ") + "1 FROM " + table.quoted() + " LIMIT 0");
        } catch (final StepFailure failure) {
            return missing(failure);
        }
        final TableDefinition printed = read(node, table).orElse(null);
        return printed == null ? Optional.empty()
            : Optional.of(new TableDefinition(printed.text.replace(SYSTEM_TABLESPACE, "\n)")
                + StoredConstants.read(node, table, printed.text)
                + (printed.engine.equals(INNODB) ? rowFormat(node, table) : ""), printed.engine));
    }

    /** It decides which rows and indexes fit. A table whose definition names none keeps the default of its last rebuild. */
    private static String rowFormat(final Server node, final TableName table) throws StepFailure {
        return node.query("SELECT row_format AS format FROM information_schema.tables WHERE table_schema = " + literal(table.database())
                + " AND table_name = " + literal(table.name())).stream()
            .map(row -> "\n-- stored with ROW_FORMAT=" + row.text("format").toUpperCase(Locale.ROOT)).findFirst().orElse("");
    }

    /** The quoted names of the columns. */
    List<String> columns() {
        return COLUMN.matcher(text).results().map(column -> column.group(1)).toList();
    }

    boolean isVersioned() {
        final Matcher options = OPTIONS.matcher(text);
        return options.find() && options.group(3).replaceFirst(" COMMENT='.*'", "").contains(" WITH SYSTEM VERSIONING");
    }

    private static Optional<TableDefinition> missing(final StepFailure failure) throws StepFailure {
        if (MISSING.contains(failure.errorCode())) {
            return Optional.empty();
        }
        throw failure;
    }

    static TableDefinition parse(final String statement) {
        final Matcher options = OPTIONS.matcher(statement);
        if (!options.find()) {
            return new TableDefinition(statement, "unknown");
        }
        final boolean isSequence = options.group(3).replaceFirst(" COMMENT='.*'", "").matches(".* SEQUENCE=1\\b.*");
        final String engine = isSequence ? SEQUENCE : options.group(2);
        return new TableDefinition(options.replaceFirst("$1$3"), engine);
    }
}
