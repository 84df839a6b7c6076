// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "other_engines.h"

#include "guard/local_tables.h"
#include "mysql/node/node.h"
#include "mysql/server/errors.h"
#include "mysql/server/settings.h"
#include "mysql/statements/names.h"
#include "sql/statement.h"
#include "sql/template.h"
#include "sql/written_tables.h"

#include <string.h>

static _Thread_local bool is_opening;

bool other_engines_is_local(const char *database, const char *table) {
    struct provider *p = node_provider();
    return p && local_tables_locality(p, (struct object_name){database, table}) == LOCALITY_NAMED;
}

// The dump drops the table on all nodes, and its new table gets InnoDB.
void other_engines_refuse(const char *database, const char *table) {
    server_raise(ER_NOT_SUPPORTED_YET, "Table %s.%s is not InnoDB, so its rows stay on this node. Convert it on this node, unless "
                 "carillon.local_tables is to name it: mysqldump --set-gtid-purged=OFF %s %s >t.sql && mysql %s <t.sql", database, table,
                 database, table, database);
}

static bool is_open(const struct observed_caches *caches, const char *table) {
    bool is = false;
    for (unsigned i = 0; i < caches->table_count; i++) {
        is |= strcmp(caches->tables[i].name, table) == 0;
    }
    return is;
}

// The server tells the names of all open tables, but neither their databases nor which of them it only reads. A target that is not among
// them is a view, and may stand for any.
static bool allows_target(const struct observed_caches *caches, const char *database, const char *target) {
    const bool is_view = !is_open(caches, target);
    for (unsigned i = 0; i < caches->table_count; i++) {
        const struct observed_table *table = &caches->tables[i];
        if (table->engine != ENGINE_INNODB && (is_view || strcmp(table->name, target) == 0) &&
            !other_engines_is_local(database, table->name)) {
            other_engines_refuse(database, table->name);
            return false;
        }
    }
    return true;
}

// Each statement of a trigger or function is judged by itself, with its own text and database.
static bool allows_targets(THD *thread, const struct observed *observed) {
    char current[NAME_BYTES];
    if (!names_current_database(observed->thread_id, current)) {
        error_not_ready();
        return false;
    }
    const struct server_text query = server.query(thread);
    const struct bytes text = {(const uint8_t *)(query.at ? query.at : ""), query.length};
    struct text converted = {0};
    struct text targets = {0};
    const struct statement statement = names_readable(text, server.client_charset(thread), server_sql_mode(thread), &converted);
    const bool is_read = written_tables_add(&statement, current, &targets);
    names_fold(&targets);
    bool ok = (is_read && !targets.failed && !converted.failed) || allows_target(observed_caches(observed), current, "");
    for (const char *database = NULL, *table = NULL; ok && names_next(&targets, &database, &table);) {
        ok = server.find_temporary(thread, database, table) || allows_target(observed_caches(observed), database, table);
    }
    text_free(&converted);
    text_free(&targets);
    return ok;
}

bool other_engines_allow_write(THD *thread, const struct observed *observed) {
    const struct observed_caches *caches = observed_caches(observed);
    for (unsigned i = 0; i < caches->table_count; i++) {
        if (caches->tables[i].engine != ENGINE_INNODB) {
            return allows_targets(thread, observed);
        }
    }
    return true;
}

bool other_engines_allow_ddl(THD *thread) {
    if (node_has_older_peer()) {
        server_raise(ER_NOT_SUPPORTED_YET, "While a member has Carillon 1.0.0, DDL on a table that is not InnoDB is not replicated. Run "
                     "SET wsrep_on=OFF and then this statement on each node that has the table");
        return false;
    }
    *session_value(thread, SESSION_DEFINES_OTHER_ENGINE) = true;
    return true;
}

static void on_table(void *names, const char *const *fields) { names_add(names, fields[0], fields[1]); }

bool other_engines_open_memory_tables(struct sql *sql) {
    struct text names = {0};
    struct text query = {0};
    const bool ok = sql_select(sql, on_table, &names, "SELECT table_schema, table_name FROM information_schema.tables WHERE engine = "
                               "'MEMORY'");
    is_opening = true;
    for (const char *database = NULL, *table = NULL; names_next(&names, &database, &table);) {
        template_fill("SELECT 1 FROM %t LIMIT 0", database, table, &query);
        (void)sql_run_built(sql, &query); // the rollback fails it
    }
    is_opening = false;
    text_free(&query);
    text_free(&names);
    if (!ok) {
        node_fail("%s", sql->message);
    }
    return ok;
}

bool other_engines_is_opening(void) { return is_opening; }
