// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "cascade_locks.h"

#include "annotation.h"
#include "sql/statement.h"

#include <string.h>

static const char DATABASE_FIELD[] = "cascade_database";
static const char TABLE_FIELD[] = "cascade_table";

void cascade_locks_annotate(const struct text *tables, struct text *fields) {
    fields->failed |= tables->failed;
    for (const char *database = NULL, *table = NULL; names_next(tables, &database, &table);) {
        annotation_add(fields, DATABASE_FIELD, database);
        annotation_add(fields, TABLE_FIELD, table);
    }
}

bool cascade_locks_are_named(const struct text *fields) { return annotation_value(fields, TABLE_FIELD) != NULL; }

// A table that is missing, as in a restore of some tables, needs no lock.
static bool lock(struct sql *sql, const char *database, const char *table) {
    struct text statement = {0};
    text_format(&statement, "SELECT 1 FROM ");
    text_quote(&statement, '`', database);
    text_format(&statement, ".");
    text_quote(&statement, '`', table);
    text_format(&statement, " LIMIT 0 FOR UPDATE");
    const bool ok = sql_run_built(sql, &statement) || sql->error == ER_NO_SUCH_TABLE || sql->error == ER_BAD_DB_ERROR;
    text_free(&statement);
    return ok;
}

bool cascade_locks_take(const struct text *fields, struct sql *sql) {
    const char *database = "";
    bool ok = true;
    for (const char *name = NULL, *value = NULL; ok && names_next(fields, &name, &value);) {
        database = strcmp(name, DATABASE_FIELD) == 0 ? value : database;
        ok = strcmp(name, TABLE_FIELD) != 0 || lock(sql, database, value);
    }
    return ok;
}
