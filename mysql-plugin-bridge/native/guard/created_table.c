// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "created_table.h"

#include "base/provider.h"
#include "mariadb/server_locks.h"
#include "table_facts.h"
#include "write_set/binlog.h"

#include <stdio.h>

static _Thread_local char database[NAME_BYTES];
static _Thread_local char name[NAME_BYTES]; // empty: the statement creates no table

// The catalog has the word NULL for that default, and NULL itself for none. A percent sign is doubled for catalog_read.
static const char ALTERATIONS[] =
    "SELECT GROUP_CONCAT('ALTER `', REPLACE(REPLACE(column_name, '`', '``'), '%%', '%%%%'), '` SET DEFAULT NULL') "
    "FROM information_schema.columns WHERE table_schema = %d AND table_name = %n AND is_nullable = 'YES' AND column_default IS NULL "
    "AND is_generated = 'NEVER'";

void created_table_note(struct object_name table) {
    snprintf(database, sizeof database, "%s", table.database);
    snprintf(name, sizeof name, "%s", table.name);
}

bool created_table_is_being_filled(void) { return *name && server_holds_any_table_lock(database, name); }

void created_table_complete(const struct provider *p) {
    if (!*name || server_holds_any_table_lock(database, name)) {
        return;
    }
    const struct object_name table = {database, name};
    struct text alterations = {0};
    if (table_facts_read_engine(table) == ENGINE_INNODB && catalog_read(table, ALTERATIONS, &alterations) && alterations.length > 0) {
        struct text statement = {0};
        struct text error = {0};
        text_format(&statement, "ALTER TABLE %%t WAIT 2 %s", alterations.at);
        if (statement.failed || !catalog_read(table, statement.at, &error)) {
            provider_log(p, WSREP_LOG_WARN, "A column of %s.%s has no default on this node, and the default NULL on the others: %s",
                         database, name, error.length > 0 ? error.at : "no memory");
        }
        text_free(&statement);
        text_free(&error);
    }
    text_free(&alterations);
    *name = 0;
}
