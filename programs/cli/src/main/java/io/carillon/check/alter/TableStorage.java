// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import static io.carillon.sql.Quoting.literal;

import io.carillon.check.rows.TableName;
import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.List;

/**
 * How one node stores the table, which its definition does not show.
 *
 * @param formats that the table has; MariaDB's partitions can have different ones.
 * @param defaultFormat the node's innodb_default_row_format.
 * @param pageBytes the node's innodb_page_size.
 */
record TableStorage(List<RowFormat> formats, String defaultFormat, long pageBytes, RowSizes sizes) {
    static TableStorage read(final Server node, final TableName table, final TableShape shape) throws StepFailure {
        final String ofTable = " WHERE table_schema = " + literal(table.database()) + " AND table_name = " + literal(table.name());
        final ResultRow settings = node.query("SELECT @@innodb_default_row_format AS format, @@innodb_page_size AS page").getFirst();
        final long pageBytes = settings.number("page");
        final String formatsQuery = node.isMariaDb()
            ? "SELECT DISTINCT row_format AS format FROM information_schema.innodb_sys_tables WHERE BINARY SUBSTRING_INDEX(name, '#', 1) = "
                + "CONCAT(" + asInFileNames(table.database()) + ", '/', " + asInFileNames(table.name()) + ")"
            : "SELECT row_format AS format FROM information_schema.tables" + ofTable;
        final List<RowFormat> formats = node.query(formatsQuery).stream().map(row -> RowFormat.of(row.text("format"), shape, pageBytes))
            .toList();
        final List<RowSizes.Column> columns = node.query("SELECT column_name AS name, data_type AS type, "
            + "IFNULL(character_octet_length, 0) AS octets FROM information_schema.columns" + ofTable).stream()
            .map(row -> new RowSizes.Column(row.text("name"), row.text("type"), row.number("octets"))).toList();
        if (formats.isEmpty() || columns.isEmpty()) {
            throw new StepFailure(StepFailure.Kind.DISTURBED, node, "the server does not show the row format and the columns of " + table);
        }
        return new TableStorage(formats, settings.text("format"), pageBytes, new RowSizes(columns, pageBytes));
    }

    private static String asInFileNames(final String name) {
        return "BINARY CONVERT(" + literal(name) + " USING filename)";
    }

    RowFormat formatAfterRebuild(final TableShape target) {
        return RowFormat.afterRebuild(target, defaultFormat, pageBytes);
    }
}
