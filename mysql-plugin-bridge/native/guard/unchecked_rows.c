// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "unchecked_rows.h"

#include "server.h"
#include "write_set/unchecked_writes.h"
#include "write_set/write_set.h"

#include <pthread.h>
#include <stdatomic.h>

// Keeps the notes in the order of their moments.
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static struct bytes names_of(const struct write_set *ws) { return (struct bytes){ws->names.at, ws->names.length}; }

static bool is_unchecked(struct bytes event) {
    return binlog_is_any_rows_v1(event) && event.length > ROWS_FLAGS_OFFSET && event.at[ROWS_FLAGS_OFFSET] & ROWS_NO_FOREIGN_KEY_CHECKS;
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
