// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "virtual_indexes.h"

#include "mysql/commit/catalog.h"
#include "mysql/commit/dependence.h"
#include "mysql/commit/evaluation.h"
#include "mysql/server/errand.h"
#include "mysql/server/errors.h"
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
static const char CASCADES[] =
    "SELECT unique_constraint_schema, referenced_table_name, constraint_schema, table_name FROM information_schema.referential_constraints "
    "WHERE delete_rule IN ('CASCADE', 'SET NULL') OR update_rule IN ('CASCADE', 'SET NULL')";

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct text tables; // those with such an index, and those whose cascades reach one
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
        ok = sql_select(sql, on_cascade, &has_grown, "%s", CASCADES);
    }
    return ok && !tables.failed;
}

// The server tells the names of the statement's tables, but neither their databases nor which of them it only reads.
static bool allows(const struct evaluation *evaluation, const char *table) {
    for (size_t i = 0; i < table_count(); i++) {
        const struct indexed *indexed = table_at(i);
        const char *own = strcasecmp(indexed->table, table) == 0 ? evaluation_unlike_server(evaluation, indexed->variables) : NULL;
        if (own) {
            return strict_allows("This statement may write to %s.%s, whose index has a virtual value that may depend on %s. Another value "
                                 "than the global one would damage the index. Set that value, or index a STORED column. Make dumps with "
                                 "--skip-tz-utc", table_at(indexed->owner)->database, table_at(indexed->owner)->table, own);
        }
    }
    return true;
}

bool virtual_indexes_allow(THD *thread, const struct observed_caches *caches) {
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
    bool ok = is_known;
    if (!ok) {
        error_not_ready();
    }
    for (unsigned i = 0; ok && i < caches->table_count; i++) {
        ok = allows(&evaluation, caches->tables[i].name);
    }
    pthread_mutex_unlock(&lock);
    return ok;
}
