// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "error_hook.h"

#include "base/park.h"
#include "base/provider.h"
#include "errors.h"

#include <stdio.h>

// A statement that has not met its KILL QUERY by then had ended before.
#define ABORT_PATIENCE (10 * SECOND)

enum { ABORTS_MAX = 256 };

struct abort {
    uint32_t thread_id;
    int64_t until;
};

struct skips {
    bool is_watched;
    bool tolerates;
    unsigned error;
    char message[256];
};

static error_handler *servers_handler;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct abort aborts[ABORTS_MAX];
static size_t abort_count;
static _Thread_local struct skips skips;

static bool take_abort(uint32_t thread_id) {
    const int64_t now = now_ns();
    bool is_aborted = false;
    pthread_mutex_lock(&lock);
    for (size_t i = 0; i < ABORTS_MAX; i++) {
        if (aborts[i].thread_id == thread_id) {
            is_aborted |= now < aborts[i].until;
            aborts[i].until = 0;
        }
    }
    pthread_mutex_unlock(&lock);
    return is_aborted;
}

static bool is_tolerated(unsigned error) {
    return skips.tolerates &&
           (error == ER_KEY_NOT_FOUND || error == ER_DUP_ENTRY || error == ER_ROW_IS_REFERENCED || error == ER_NO_REFERENCED_ROW);
}

static void on_error(unsigned error, const char *message, int flags) {
    // A statement that meets its KILL QUERY just before the commit is rolled back with the error of a failed observer.
    THD *thread = error == ER_QUERY_INTERRUPTED || error == ER_RUN_HOOK_ERROR ? server.current_thread() : NULL;
    if (thread && take_abort((uint32_t)server.thread_id(thread))) {
        server.roll_back_all(thread, 1);
        error = ER_LOCK_DEADLOCK;
        message = ERROR_CONFLICT_TEXT;
    }
    if (skips.is_watched && !skips.error && server.is_skipped_error((int)error) && !is_tolerated(error)) {
        skips.error = error;
        snprintf(skips.message, sizeof skips.message, "%s", message);
    }
    servers_handler(error, message, flags);
}

void error_hook_install(void) {
    servers_handler = *server.error_handler;
    *server.error_handler = on_error;
}

void error_hook_remove(void) {
    error_handler *own = on_error;
    atomic_compare_exchange_strong(server.error_handler, &own, servers_handler);
}

bool error_hook_abort(struct sql *sql, uint32_t thread_id) {
    pthread_mutex_lock(&lock);
    aborts[abort_count++ % ABORTS_MAX] = (struct abort){thread_id, now_ns() + ABORT_PATIENCE};
    pthread_mutex_unlock(&lock);
    return sql_run(sql, "KILL QUERY %u", thread_id);
}

void error_hook_watch_skips(bool tolerates) {
    skips.is_watched = true;
    skips.tolerates = tolerates;
    skips.error = 0;
}

bool error_hook_has_skipped_nothing(struct sql *sql) {
    skips.is_watched = false;
    if (skips.error) {
        sql->error = skips.error;
        snprintf(sql->message, sizeof sql->message, "%s", skips.message);
    }
    return !skips.error;
}
