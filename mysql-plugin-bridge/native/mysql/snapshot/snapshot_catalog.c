// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The catalog of a stock MySQL server, and the comparison of a clone with that of its donor: docs/internals/copies.md.
#include "base/copy_catalog.h"
#include "base/whole_file.h"
#include "mysql/node/node.h"
#include "snapshot.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char OF_DONOR[] = "carillon.donors-catalog";
static const char REJECTED[] = "carillon.rejected-snapshot";

// A server of a later patch release rewrites its own schemas when it starts on a clone.
#define SELECT_OBJECTS(kind, view, schema, name, columns)                                                                                  \
    "SELECT JSON_QUOTE(CONCAT('" kind " ', " schema ", " name ")), BIT_XOR(CRC32(CAST(JSON_ARRAY(" columns ") AS CHAR))) "                 \
    "FROM (SELECT * FROM information_schema." view ") o WHERE " schema " NOT IN ('mysql', 'sys', 'information_schema', "                   \
    "'performance_schema') GROUP BY CAST(CONCAT(" schema ", " name ") AS BINARY), 1"

// No column is among these that depends on the node, on its settings, or on the rows.
static const char *const QUERIES[] = {
    SELECT_OBJECTS("the database", "schemata", "schema_name", "''", "default_collation_name"),
    SELECT_OBJECTS("the table or view", "columns", "table_schema", "'.', table_name",
                   "column_name, column_type, is_nullable, collation_name, generation_expression"),
    SELECT_OBJECTS("the indexes of", "statistics", "table_schema", "'.', table_name",
                   "index_name, seq_in_index, column_name, non_unique, sub_part"),
    SELECT_OBJECTS("the constraints of", "table_constraints", "table_schema", "'.', table_name", "constraint_name, constraint_type"),
    SELECT_OBJECTS("the query of", "views", "table_schema", "'.', table_name", "view_definition"),
    SELECT_OBJECTS("the trigger", "triggers", "trigger_schema", "'.', trigger_name", "event_object_table, action_statement"),
    SELECT_OBJECTS("the routine", "routines", "routine_schema", "'.', routine_name", "routine_type, routine_definition"),
    // A server that starts drops the events whose time is over.
    SELECT_OBJECTS("the event", "events WHERE on_completion = 'PRESERVE' OR COALESCE(ends, execute_at) IS NULL", "event_schema",
                   "'.', event_name", "event_definition")};

// JSON's escapes keep tabs and line feeds out of the name, whose quotes are left out.
static void on_object(void *catalog, const char *const *fields) {
    text_format(catalog, "%.*s\t%s\n", (int)strlen(fields[0]) - 2, fields[0] + 1, fields[1]);
}

bool snapshot_add_catalog(struct sql *sql, struct text *catalog) {
    bool ok = sql_run(sql, "SET sql_select_limit = 18446744073709551615, sql_big_selects = 1, max_execution_time = 0 "
                           "/*!80030 , show_gipk_in_create_table_and_information_schema = ON */");
    for (size_t i = 0; ok && i < sizeof QUERIES / sizeof *QUERIES; i++) {
        ok = sql_select(sql, on_object, catalog, "%s", QUERIES[i]);
    }
    text_add(catalog, "", 0);
    if (ok && catalog->failed) {
        snprintf(sql->message, sizeof sql->message, "memory ran out");
    }
    return ok && !catalog->failed;
}

void snapshot_keep_catalog(const char *catalog) {
    if (!whole_file_replace(node_provider()->args.data_dir, OF_DONOR, catalog)) {
        server_log(WSREP_LOG_WARN, "Cannot write %s: %s. The snapshot may not be compared", OF_DONOR, strerror(errno));
    }
}

static bool read_file(const char *directory, const char *name, struct text *content) {
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/%s", directory, name);
    return whole_file_read(path, content);
}

static long count_rejected(const char *directory) {
    struct text number = {0};
    const long count = read_file(directory, REJECTED, &number) ? strtol(number.at, NULL, 10) : 0;
    text_free(&number);
    return count;
}

bool snapshot_was_rejected(const char *directory) { return count_rejected(directory) > 0; }

// The donor reads its catalog after the clone. So DDL in between also makes a difference, but not the next time, when DDL waits.
static bool reject(struct sql *sql, const char *directory, const char *why) {
    const long count = count_rejected(directory) + 1;
    char number[24];
    snprintf(number, sizeof number, "%ld\n", count);
    if (!whole_file_replace(directory, REJECTED, count >= COPY_ATTEMPTS ? NULL : number) || count >= COPY_ATTEMPTS) {
        snprintf(sql->message, sizeof sql->message, "its snapshot differs from the donor again: %.300s. Check the disks of both nodes, "
                 "and start the server again", why);
        return false;
    }
    server_log(WSREP_LOG_WARN, "The snapshot differs from its donor, or DDL has run there since: %s. This node takes another one", why);
    return true;
}

bool snapshot_compare(struct sql *sql, const char *directory, bool *counts) {
    struct text of_donor = {0};
    struct text own = {0};
    struct text why = {0};
    const bool has_catalog = read_file(directory, OF_DONOR, &of_donor);
    bool ok = !has_catalog || snapshot_add_catalog(sql, &own);
    *counts = ok && !(has_catalog && copy_catalog_differs(of_donor.at, own.at, &why));
    if (*counts) {
        if (has_catalog) {
            server_log(WSREP_LOG_INFO, "The snapshot equals the catalog of its donor");
        } else {
            server_log(WSREP_LOG_WARN, "The snapshot has no catalog of its donor, and is not compared. Run carillon check");
        }
        whole_file_replace(directory, OF_DONOR, NULL);
        whole_file_replace(directory, REJECTED, NULL);
    } else if (ok) {
        ok = reject(sql, directory, why.failed ? "memory ran out" : why.at);
    }
    text_free(&of_donor);
    text_free(&own);
    text_free(&why);
    return ok;
}
