// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "stored_times.h"

#include "common_globals.h"
#include "mariadb/local_query.h"
#include "sql/template.h"
#include "table_facts.h"

#include <pthread.h>

// A condition for a row that has another value in a stored column than its expression gives. The zone comes in by a TIMESTAMP, or by
// another generated column.
static const char IS_STALE[] =
    "SELECT GROUP_CONCAT(DISTINCT 'NOT (`', REPLACE(s.column_name, '`', '``'), '` <=> (', s.generation_expression, '))' SEPARATOR ' OR ') "
    "FROM information_schema.columns s, information_schema.columns c "
    "WHERE s.table_schema = %d AND s.table_name = %n AND c.table_schema = %d AND c.table_name = %n AND s.extra LIKE 'STORED%%' "
    "AND (c.data_type = 'timestamp' OR c.generation_expression IS NOT NULL) "
    "AND (c.column_name = s.column_name AND c.data_type = 'timestamp' "
    "OR INSTR(s.generation_expression, CONCAT('`', REPLACE(c.column_name, '`', '``'), '`')))";

struct search {
    struct text query;
    bool has_ended;
    bool has_found;
};

static void note_row(void *search, const char *const *fields) {
    (void)fields;
    ((struct search *)search)->has_found = true;
}

static void run(void *session, void *context) {
    struct search *search = context;
    search->has_ended = local_query_select(session, search->query.at, note_row, search) == 0;
}

static bool lacks_stale_row(struct object_name table) {
    struct search search = {0};
    template_fill("SET STATEMENT time_zone = @@global.time_zone FOR SELECT 1 FROM %t WHERE ", table.database, table.name, &search.query);
    if (catalog_read(table, IS_STALE, &search.query)) {
        text_format(&search.query, " LIMIT 1");
        if (!search.query.failed) {
            local_query_session(run, &search);
        }
    }
    text_free(&search.query);
    return search.has_ended && !search.has_found;
}

bool stored_times_are_current(struct object_name table) {
    static pthread_mutex_t one_at_a_time = PTHREAD_MUTEX_INITIALIZER;
    const uint64_t zone = common_globals_count_changes(GLOBAL_TIME_ZONE);
    if (table_facts_has_mark(table, zone)) {
        return true;
    }
    pthread_mutex_lock(&one_at_a_time);
    const bool are_current = table_facts_has_mark(table, zone) || lacks_stale_row(table);
    if (are_current) {
        table_facts_set_mark(table, zone);
    }
    pthread_mutex_unlock(&one_at_a_time);
    return are_current;
}
