// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Tells which table a name stands for on one node. RENAME TABLE can move a table that is not compared yet to a name that is, and an
 * exchange of partitions can move its rows there. InnoDB's ids stay with the data.
 */
final class TableIdentities {
    private static final String COUNTS = "SHOW GLOBAL STATUS WHERE variable_name IN ('Com_rename_table', 'Com_alter_table')";
    private static final String RUNNING = "SELECT info FROM information_schema.processlist WHERE id <> CONNECTION_ID() "
        + "AND (UPPER(info) LIKE '%RENAME%' OR UPPER(info) LIKE '%EXCHANGE%')";
    private static final Pattern MOVES_DATA = Pattern.compile("(?i)(?<!%)\\b(?:RENAME\\b|EXCHANGE\\s+PARTITION\\b)");
    private static final String OF_MARIADB = "SELECT name, table_id AS id FROM information_schema.innodb_sys_tables";
    /** MySQL's list of tables would wait for their metadata locks. */
    private static final String OF_MYSQL = "SELECT name, space AS id FROM information_schema.innodb_tablespaces";

    private final Server node;
    private final Map<String, String> ids = new HashMap<>();
    /** The server's counts of statements for which {@link #ids} hold; none if one of the counted statements was still running. */
    private Map<String, String> validFor = Map.of();
    private String renames = "";

    TableIdentities(final Server node) {
        this.node = node;
    }

    /** Reading all ids takes long on a server with many tables, so that happens only after a statement that can move data. */
    void refresh() throws StepFailure {
        final Map<String, String> counts = new HashMap<>();
        node.query(COUNTS).forEach(row -> counts.put(row.text("variable_name"), row.text("value")));
        if (!validFor.isEmpty() && counts.equals(validFor)) {
            return;
        }
        validFor = Map.of();
        final boolean isSettled = node.query(RUNNING).stream().noneMatch(row -> MOVES_DATA.matcher(row.text("info")).find());
        final List<ResultRow> rows = node.query(node.isMariaDb() ? OF_MARIADB : OF_MYSQL);
        ids.clear();
        rows.stream().sorted(Comparator.comparing(row -> row.text("name"))).forEach(row -> ids.merge(
            outline(node.isMariaDb() ? withoutEscapes(row.text("name")) : row.text("name")), row.text("id"), (a, b) -> a + ' ' + b));
        renames = counts.get("Com_rename_table") + (isSettled ? " renames" : " renames, of which one may still run");
        validFor = isSettled ? counts : Map.of();
    }

    /** As of the last refresh. A table without an id counts as another one after each RENAME TABLE. */
    String of(final TableName table) {
        return ids.getOrDefault(outline(table.database() + '/' + table.name()), renames);
    }

    /** MariaDB lists the names of files, in which other characters than letters and digits of ASCII are escaped. */
    static String withoutEscapes(final String fileName) {
        return fileName.replaceAll("@@@(?=/|#|$)", "").replaceAll("@(?:[0-9a-f]{4}|..)", "?");
    }

    /** The partitions of a table share an outline. So may tables with similar names, whose ids then change together. */
    static String outline(final String name) {
        return name.replaceFirst("(?si)#p#.*", "").replaceAll("\\W", "?").toLowerCase(Locale.ROOT);
    }
}
