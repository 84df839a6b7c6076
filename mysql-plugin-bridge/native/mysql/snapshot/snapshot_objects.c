// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What a node changes on its server alone before and after a clone: read-only schemas, and the accounts of donations.
#include "snapshot.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define NAME(value) "'`', REPLACE(" value ", '`', '``'), '`'"

// Each field of a row is a statement, and is kept with its zero.
static void on_statements(void *context, const char *const *fields) {
    for (size_t i = 0; i < SQL_FIELDS_MAX && *fields[i]; i++) {
        text_add(context, fields[i], strlen(fields[i]) + 1);
    }
}

static bool fail(struct sql *sql, const char *what, int error) {
    sql->error = ER_UNKNOWN_ERROR;
    snprintf(sql->message, sizeof sql->message, "%s: %s", what, strerror(error));
    return false;
}

static bool run_locally(struct sql *sql, const struct text *statements) {
    if (statements->failed) {
        return fail(sql, "cannot list the server's objects", ENOMEM);
    }
    bool ok = sql_run(sql, "SET sql_log_bin = 0");
    for (size_t at = 0; ok && at < statements->length; at += strlen(statements->at + at) + 1) {
        ok = sql_run(sql, "%s", statements->at + at);
    }
    return ok && sql_run(sql, "SET sql_log_bin = 1") && sql_reset(sql);
}

bool snapshot_drop_accounts(struct sql *sql) {
    struct text statements = {0};
    const bool ok = sql_select(sql, on_statements, &statements, "SELECT CONCAT('DROP USER ', " NAME("user") ") FROM mysql.user "
                               "WHERE user LIKE '" SNAPSHOT_ACCOUNT "%%'") && run_locally(sql, &statements);
    text_free(&statements);
    return ok;
}

static bool list_read_only_schemas(struct sql *sql, int wanted, struct text *statements) {
    return sql_select(sql, on_statements, statements, "SELECT CONCAT('ALTER SCHEMA ', " NAME("schema_name") ", ' READ ONLY = %d') "
                      "FROM information_schema.schemata_extensions WHERE options LIKE '%%READ ONLY=1%%'", wanted);
}

bool snapshot_unlock_schemas(struct sql *sql, struct text *undo) {
    struct text statements = {0};
    const bool ok = list_read_only_schemas(sql, 1, undo) && list_read_only_schemas(sql, 0, &statements) && run_locally(sql, &statements);
    text_free(&statements);
    return ok;
}

bool snapshot_relock_schemas(struct sql *sql, const struct text *undo) { return run_locally(sql, undo); }

bool snapshot_drop_schemas(struct sql *sql) {
    struct text statements = {0};
    const bool ok = sql_select(sql, on_statements, &statements, "SELECT 'SET foreign_key_checks = 0', CONCAT('DROP SCHEMA ', "
                               NAME("schema_name") ") FROM information_schema.schemata "
                               "WHERE schema_name NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')") &&
                    run_locally(sql, &statements);
    text_free(&statements);
    return ok;
}
