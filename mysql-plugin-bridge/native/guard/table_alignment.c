// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "table_alignment.h"

#include "base/park.h"
#include "base/provider.h"
#include "mariadb/local_query.h"
#include "mariadb/server_locks.h"
#include "seeded_functions.h"
#include "sql/row_order.h"
#include "sql/template.h"

#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { TEMPLATE_BYTES = 512 };

#define LOOK_PERIOD (10 * MS)
// The rows shall be copied as they are. A lock that cannot be broken gets as long as it does against DDL.
#define SETTINGS                                                                                                                           \
    "SET lock_wait_timeout = 60, foreign_key_checks = 0, check_constraint_checks = 0, innodb_strict_mode = 0, time_zone = DEFAULT"

struct work {
    const struct alignment *alignment;
    void *session;         // as local_query.h has it
    void *thread;          // the server's own object for that
    _Atomic uint32_t is_over;
    struct row_order rows;
    uint32_t *ranks;
    size_t ranks_given;
    bool has_succeeded;
};

static void pass_over_row(void *context, const char *const *fields) {
    (void)context;
    (void)fields;
}

// A statement without a result gives UINT_MAX.
static bool execute(struct work *work, const char *template) {
    struct text sql = {0};
    template_fill(template, work->alignment->table.database, work->alignment->table.name, &sql);
    const unsigned error = sql.failed ? 1 : local_query_select(work->session, sql.at, pass_over_row, NULL);
    text_free(&sql);
    return error == 0 || error == UINT_MAX;
}

static void add_row(void *rows, const char *const *fields) { row_order_add(rows, fields[0]); }

// Without indexes the server reads the rows in the order in which ALTER TABLE copies them.
static bool read_rows(struct work *work, const char *limit) {
    const struct object_name table = work->alignment->table;
    struct text query = {0};
    text_format(&query, "SET STATEMENT time_zone = '+00:00' FOR SELECT ");
    bool is_read = catalog_read(table, ROW_ORDER_HASH, &query);
    template_fill(" FROM %t USE INDEX ()", table.database, table.name, &query);
    text_format(&query, "%s", limit);
    is_read = is_read && !query.failed && local_query_select(work->session, query.at, add_row, &work->rows) == 0;
    text_free(&query);
    return is_read;
}

static void list_rows(void *session, void *context) {
    struct work *work = context;
    char limit[sizeof " LIMIT 4294967295"];
    snprintf(limit, sizeof limit, " LIMIT %d", ROW_ORDER_MAX + 1);
    work->session = session;
    work->has_succeeded = read_rows(work, limit) && row_order_count(&work->rows) <= ROW_ORDER_MAX;
}

bool table_alignment_add_order(struct object_name table, struct text *list) {
    struct work work = {.alignment = &(struct alignment){.table = table}};
    local_query_session(list_rows, &work);
    if (work.has_succeeded) {
        row_order_write(&work.rows, list);
    }
    row_order_free(&work.rows);
    return work.has_succeeded;
}

// Only within a query does the server say which of its threads the session has.
static uint64_t next_rank(void *context) {
    struct work *work = context;
    if (!work->thread) {
        work->thread = server_thread();
    }
    return work->ranks && work->ranks_given < row_order_count(&work->rows) ? work->ranks[work->ranks_given++] : 0;
}

// A transaction that has used the table can commit only after the statement, so it would keep its lock for ever.
static void *clear_the_way(void *context) {
    struct work *work = context;
    while (!work->is_over) {
        struct lock_holder holders[LOCK_HOLDERS_MAX];
        const int count = server_lock_holders(work->thread, holders, LOCK_HOLDERS_MAX);
        for (int i = 0; i < count; i++) {
            if (!holders[i].is_applier) {
                server_abort_holder(work->thread, holders[i].connection);
            }
        }
        park(&work->is_over, false, now_ns() + LOOK_PERIOD);
    }
    return NULL;
}

// The column of ranks has a name that no other column has.
static bool alter(struct work *work, const char *before_column, const char *behind_column) {
    char template[TEMPLATE_BYTES];
    snprintf(template, sizeof template, "ALTER TABLE %%t %s carillon_%s %s", before_column, work->alignment->tag, behind_column);
    return execute(work, template);
}

// ALTER TABLE sorts only by columns. So the ranks become one, and a second copy drops it. No trigger fires. A crash may leave the column.
static bool reorder(struct work *work) {
    char sorting[TEMPLATE_BYTES / 2];
    snprintf(sorting, sizeof sorting, "SELECT COUNT(*) FROM information_schema.columns WHERE table_schema = %%d AND table_name = %%n "
             "AND column_name = 'carillon_%s'", work->alignment->tag);
    if ((catalog_ask(work->alignment->table, sorting) > 0 && !alter(work, "DROP", "")) || !read_rows(work, "") ||
        !(work->ranks = row_order_rank(&work->rows, work->alignment->order))) {
        return false;
    }
    if (row_order_ascends(work->ranks, row_order_count(&work->rows))) {
        return true;
    }
    if (!alter(work, "ADD", "BIGINT UNSIGNED INVISIBLE DEFAULT UUID_SHORT(), ALGORITHM = COPY, LOCK = EXCLUSIVE")) {
        return false;
    }
    snprintf(sorting, sizeof sorting, ", ALGORITHM = COPY, LOCK = EXCLUSIVE, ORDER BY carillon_%s", work->alignment->tag);
    const bool is_sorted = alter(work, "DROP", sorting);
    if (!is_sorted) {
        alter(work, "DROP", "");
    }
    return is_sorted;
}

static bool set_counter(struct work *work) {
    char template[TEMPLATE_BYTES];
    snprintf(template, sizeof template, "ALTER TABLE %%t AUTO_INCREMENT = %llu", strtoull(work->alignment->counter, NULL, 10));
    return execute(work, template);
}

static void align(void *session, void *context) {
    struct work *work = context;
    work->session = session;
    seeded_functions_begin_numbers(next_rank, work);
    pthread_t clearer;
    if (execute(work, SETTINGS) && execute(work, "SELECT UUID_SHORT()") && pthread_create(&clearer, NULL, clear_the_way, work) == 0) {
        work->has_succeeded = (!work->alignment->order || reorder(work)) && (!work->alignment->counter || set_counter(work));
        work->is_over = true;
        unpark_all(&work->is_over);
        pthread_join(clearer, NULL);
    }
    seeded_functions_end();
}

bool table_alignment_run(const struct alignment *alignment) {
    struct work work = {.alignment = alignment};
    local_query_session(align, &work);
    row_order_free(&work.rows);
    free(work.ranks);
    return work.has_succeeded;
}
