// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "unchecked_rows.h"

#include "parent_tables.h"
#include "server.h"
#include "sql/statement.h"
#include "write_set/unchecked_writes.h"
#include "write_set/write_set.h"

#include <pthread.h>
#include <stdatomic.h>
#include <string.h>

// Keeps the notes in the order of their moments.
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static struct bytes names_of(const struct write_set *ws) { return (struct bytes){ws->names.at, ws->names.length}; }

static bool is_unchecked(struct bytes event) {
    return binlog_is_any_rows_v1(event) && event.length > ROWS_FLAGS_OFFSET && event.at[ROWS_FLAGS_OFFSET] & ROWS_NO_FOREIGN_KEY_CHECKS;
}

// Whether unchecked rows of that table follow within the statement.
static bool has_unchecked_rows(struct bytes events, struct bytes table_map) {
    for (struct bytes event; binlog_next(&events, &event);) {
        if (is_unchecked(event) && table_map.length > ROWS_FLAGS_OFFSET &&
            memcmp(event.at + EVENT_HEADER, table_map.at + EVENT_HEADER, ROWS_FLAGS_OFFSET - EVENT_HEADER) == 0) {
            return true;
        }
        if (binlog_is_any_rows_v1(event) && event.length > ROWS_FLAGS_OFFSET && event.at[ROWS_FLAGS_OFFSET] & ROWS_END_STATEMENT) {
            break;
        }
    }
    return false;
}

static bool add_parents(struct write_set *ws, struct object_name child, uint32_t *flags) {
    struct text parents = {0};
    if (!parent_tables_add(child, &parents)) {
        names_add(&parents, child.database, child.name); // whoever cascades has a key of the child's table, too
    }
    bool ok = !parents.failed;
    for (const char *database = NULL, *name = NULL; ok && names_next(&parents, &database, &name);) {
        ok = ws_append_key(ws, (const wsrep_buf_t[]){{database, strlen(database)}, {name, strlen(name)}}, 2, WSREP_KEY_EXCLUSIVE);
        *flags |= WSREP_FLAG_IMPLICIT_DEPS;
    }
    text_free(&parents);
    return ok;
}

bool unchecked_rows_add_keys(struct write_set *ws, uint32_t *flags) {
    struct bytes events = {ws->data.at, ws->data.length};
    struct table_map map;
    for (struct bytes event; binlog_next(&events, &event);) {
        if (binlog_type(event) == BINLOG_TABLE_MAP && has_unchecked_rows(events, event) && binlog_read_table_map(event, &map) &&
            !add_parents(ws, (struct object_name){map.database, map.name}, flags)) {
            return false;
        }
    }
    return true;
}

// The note takes a query id of its own, so that it is between the statements that began before it and those that begin later.
static int64_t note(struct bytes names) {
    const int64_t moment = (int64_t)atomic_fetch_add(mariadb.next_query_id, 1);
    unchecked_writes_note(names, moment);
    return moment;
}

void unchecked_rows_note(struct bytes names) {
    pthread_mutex_lock(&lock);
    note(names);
    pthread_mutex_unlock(&lock);
}

void unchecked_rows_note_own(const struct write_set *ws, int64_t *since) {
    pthread_mutex_lock(&lock);
    const bool has_others = unchecked_writes_follow(names_of(ws), *since);
    const int64_t moment = note(names_of(ws));
    *since = has_others || *since > moment ? *since : moment;
    pthread_mutex_unlock(&lock);
}

bool unchecked_rows_matter_to(const struct write_set *ws) {
    struct bytes events = {ws->data.at, ws->data.length};
    for (struct bytes event; binlog_next(&events, &event);) {
        if ((binlog_plain_type(event) == BINLOG_UPDATE_V1 || binlog_plain_type(event) == BINLOG_DELETE_V1) && !is_unchecked(event)) {
            return true;
        }
    }
    return false;
}

bool unchecked_rows_may_be_missed(const struct write_set *ws, int64_t since) {
    return unchecked_writes_follow(names_of(ws), since) && unchecked_rows_matter_to(ws);
}
