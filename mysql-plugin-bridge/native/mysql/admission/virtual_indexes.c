// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "virtual_indexes.h"

#include "mysql/commit/catalog.h"
#include "mysql/commit/dependence.h"
#include "mysql/commit/evaluation.h"
#include "mysql/server/errand.h"
#include "mysql/server/errors.h"
#include "mysql/statements/names.h"
#include "sql/written_tables.h"
#include "strict.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

struct indexed {
    char database[NAME_BYTES];
    char table[NAME_BYTES];
    unsigned variables;
    size_t owner; // the number of the table that has the index
};

static const char CANDIDATES[] = "SELECT table_schema, table_name FROM information_schema.columns WHERE extra LIKE 'VIRTUAL GENERATED%' "
                                 "UNION SELECT table_schema, table_name FROM information_schema.statistics WHERE column_name IS NULL";
// Each row has what a statement may name, and a table that it then writes to.
static const char CASCADES_AND_VIEWS[] =
    "SELECT unique_constraint_schema, referenced_table_name, constraint_schema, table_name FROM information_schema.referential_constraints "
    "WHERE delete_rule IN ('CASCADE', 'SET NULL') OR update_rule IN ('CASCADE', 'SET NULL') "
    "UNION ALL SELECT view_schema, view_name, table_schema, table_name FROM information_schema.view_table_usage";

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct text tables; // those with such an index, and the tables and views through which a write reaches one
static bool is_known;
static uint64_t as_of; // catalog_changes()

static size_t table_count(void) { return tables.length / sizeof(struct indexed); }

static struct indexed *table_at(size_t i) { return (struct indexed *)tables.at + i; }

static struct indexed *find(const char *database, const char *table) {
    for (size_t i = 0; i < table_count(); i++) {
        if (strcmp(table_at(i)->table, table) == 0 && strcmp(table_at(i)->database, database) == 0) {
            return table_at(i);
        }
    }
    return NULL;
}

static void add(const char *database, const char *table, unsigned variables, size_t owner) {
    struct indexed added = {.variables = variables, .owner = owner};
    snprintf(added.database, sizeof added.database, "%s", database);
    snprintf(added.table, sizeof added.table, "%s", table);
    text_add(&tables, &added, sizeof added);
}

static void on_candidate(void *context, const char *const *fields) {
    (void)context;
    add(fields[0], fields[1], 0, table_count());
}

static void on_cascade(void *has_grown, const char *const *fields) {
    const struct indexed *child = find(fields[2], fields[3]);
    struct indexed *parent = child ? find(fields[0], fields[1]) : NULL;
    const unsigned missing = child ? child->variables & ~(parent ? parent->variables : 0) : 0;
    if (parent && missing) {
        parent->variables |= missing;
        parent->owner = child->owner;
    } else if (missing) {
        add(fields[0], fields[1], missing, child->owner);
    }
    *(bool *)has_grown |= missing != 0;
}

static bool read_tables(struct sql *sql, void *context) {
    (void)context;
    text_free(&tables);
    bool ok = sql_select(sql, on_candidate, NULL, "%s", CANDIDATES);
    bool has_grown = false;
    for (size_t i = 0; ok && i < table_count(); i++) {
        struct dependence dependence;
        ok = dependence_read(sql, table_at(i)->database, table_at(i)->table, NULL, &dependence);
        table_at(i)->variables = dependence.of_indexes;
        has_grown |= dependence.of_indexes != 0;
    }
    while (ok && has_grown && !tables.failed) {
        has_grown = false;
        ok = sql_select(sql, on_cascade, &has_grown, "%s", CASCADES_AND_VIEWS);
    }
    return ok && !tables.failed;
}

// Under the lock. The server tells the names of all open tables, but neither their databases nor which of them it only reads.
static bool has_suspect(const struct evaluation *evaluation, const struct observed_caches *caches) {
    for (size_t i = 0; i < table_count(); i++) {
        for (unsigned j = 0; j < caches->table_count; j++) {
            if (strcasecmp(table_at(i)->table, caches->tables[j].name) == 0 &&
                evaluation_unlike_server(evaluation, table_at(i)->variables)) {
                return true;
            }
        }
    }
    return false;
}

// Under the lock. An empty database stands for any.
static bool allows(const struct evaluation *evaluation, const char *database, const char *table) {
    for (size_t i = 0; i < table_count(); i++) {
        const struct indexed *indexed = table_at(i);
        const bool is_meant = strcmp(indexed->table, table) == 0 && (!*database || strcmp(indexed->database, database) == 0);
        const char *own = is_meant ? evaluation_unlike_server(evaluation, indexed->variables) : NULL;
        if (own) {
            return strict_allows("This statement may write to %s.%s, whose index has a virtual value that may depend on %s. Another value "
                                 "than the global one would damage the index. Set that value, or index a STORED column. Make dumps with "
                                 "--skip-tz-utc", table_at(indexed->owner)->database, table_at(indexed->owner)->table, own);
        }
    }
    return true;
}

// Under the lock. Each statement of a trigger or function is judged by itself, with its own text and database.
static bool allows_targets(THD *thread, const struct evaluation *evaluation, const struct observed *observed) {
    char database[NAME_BYTES];
    if (!names_current_database(observed->thread_id, database)) {
        error_not_ready();
        return false;
    }
    const struct server_text query = server.query(thread);
    const struct bytes text = {(const uint8_t *)(query.at ? query.at : ""), query.length};
    struct text converted = {0};
    struct text targets = {0};
    const struct statement statement = names_readable(text, server.client_charset(thread), server_sql_mode(thread), &converted);
    const bool is_read = written_tables_add(&statement, database, &targets);
    names_fold(&targets);
    bool ok = true;
    if (is_read && !targets.failed && !converted.failed) {
        for (const char *its_database = NULL, *table = NULL; ok && names_next(&targets, &its_database, &table);) {
            ok = allows(evaluation, its_database, table);
        }
    } else {
        for (unsigned i = 0; ok && i < observed_caches(observed)->table_count; i++) {
            ok = allows(evaluation, "", observed_caches(observed)->tables[i].name);
        }
    }
    text_free(&converted);
    text_free(&targets);
    return ok;
}

bool virtual_indexes_allow(THD *thread, const struct observed *observed) {
    const struct evaluation evaluation = evaluation_of_session(thread);
    if (!evaluation_unlike_server(&evaluation, UINT_MAX)) {
        return true;
    }
    pthread_mutex_lock(&lock);
    const uint64_t now = catalog_changes();
    if (!is_known || as_of != now) {
        as_of = now;
        is_known = errand_run(read_tables, NULL);
    }
    if (!is_known) {
        error_not_ready();
    }
    const bool ok = is_known && (!has_suspect(&evaluation, observed_caches(observed)) || allows_targets(thread, &evaluation, observed));
    pthread_mutex_unlock(&lock);
    return ok;
}
