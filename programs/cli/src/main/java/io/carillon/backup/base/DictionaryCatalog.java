// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The catalog of a MySQL server, as its data dictionary has it. Bases store it, so other queries need another name of the file. */
final class DictionaryCatalog {
    static final String STORED_AS = "carillon.catalog-1";

    /** No column is among these that depends on the node, on its settings, or on the rows. */
    private static final List<String> QUERIES = List.of(
        query("the database", "schemata", "schema_name", "", "default_collation_name"),
        query("the table or view", "columns", "table_schema", "table_name",
            "column_name, column_type, is_nullable, collation_name, generation_expression"),
        query("the indexes of", "statistics", "table_schema", "table_name", "index_name, seq_in_index, column_name, non_unique, sub_part"),
        query("the constraints of", "table_constraints", "table_schema", "table_name", "constraint_name, constraint_type"),
        query("the query of", "views", "table_schema", "table_name", "view_definition"),
        query("the trigger", "triggers", "trigger_schema", "trigger_name", "event_object_table, action_statement"),
        query("the routine", "routines", "routine_schema", "routine_name", "routine_type, routine_definition"),
        // A server that starts drops the events whose time is over.
        query("the event", "events WHERE on_completion = 'PRESERVE' OR COALESCE(ends, execute_at) IS NULL", "event_schema", "event_name",
            "event_definition"));

    private DictionaryCatalog() {
    }

    /** A server of a later patch release rewrites its own schemas. JSON's escapes keep tabs and line feeds out of a name. */
    private static String query(final String kind, final String view, final String schema, final String name, final String columns) {
        final String full = schema + (name.isEmpty() ? "" : ", '.', " + name);
        return "SELECT JSON_QUOTE(CONCAT('" + kind + " ', " + full + ")), HEX(BIT_XOR(CRC32(CAST(JSON_ARRAY(" + columns
            + ") AS CHAR)))) FROM (SELECT * FROM information_schema." + view + ") o WHERE " + schema
            + " NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') GROUP BY CAST(CONCAT(" + full + ") AS BINARY), 1";
    }

    static CopyCatalog of(final Server server) throws StepFailure {
        final CopyCatalog catalog = new CopyCatalog();
        for (final String query : QUERIES) {
            server.forEachRow(query, row -> {
                final String quoted = new String(row.getFirst(), StandardCharsets.UTF_8);
                catalog.add(quoted.substring(1, quoted.length() - 1), new String(row.getLast(), StandardCharsets.US_ASCII));
            });
        }
        return catalog;
    }
}
