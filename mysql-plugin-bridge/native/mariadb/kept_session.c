// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "kept_session.h"

#include "base/park.h"
#include "base/provider.h"

#include <pthread.h>

// Until it ends, a session keeps its memory, and the plugins that somebody may want to uninstall.
#define LIFETIME SECOND

enum state { CLOSED, IDLE, WORKING, ENDING };

static pthread_mutex_t of_caller = PTHREAD_MUTEX_INITIALIZER;
static struct {
    _Atomic uint32_t state;
    local_work *work;
    void *context;
    uint64_t globals;
    bool has_run;
    bool is_joinable;
    pthread_t thread;
} kept;

static bool change_state(enum state from, enum state to) {
    const bool is_changed = atomic_compare_exchange_strong(&kept.state, &(uint32_t){from}, to);
    if (is_changed) {
        unpark_all(&kept.state);
    }
    return is_changed;
}

static void serve(void *session, void *unused) {
    (void)unused;
    const int64_t until = now_ns() + LIFETIME;
    for (uint32_t state; (state = kept.state) != ENDING;) {
        if (state == WORKING) {
            kept.work(session, kept.context);
            kept.has_run = true;
            change_state(WORKING, now_ns() < until ? IDLE : ENDING);
        } else if (now_ns() < until) {
            park(&kept.state, IDLE, until);
        } else {
            change_state(IDLE, ENDING);
        }
    }
}

static void *keep(void *unused) {
    local_query_session(serve, unused);
    change_state(WORKING, ENDING); // the server has given no session
    return NULL;
}

static void close_session(void) {
    change_state(IDLE, ENDING);
    if (kept.is_joinable) {
        pthread_join(kept.thread, NULL);
    }
    kept.is_joinable = false;
    kept.state = CLOSED;
}

bool kept_session_run(local_work *work, void *context, uint64_t globals) {
    if (pthread_mutex_trylock(&of_caller) != 0) { // the other reading may be that of a large table
        return local_query_session(work, context);
    }
    kept.work = work;
    kept.context = context;
    kept.has_run = false;
    if (globals != kept.globals || !change_state(IDLE, WORKING)) {
        close_session();
        kept.globals = globals;
        kept.state = WORKING;
        kept.is_joinable = pthread_create(&kept.thread, NULL, keep, NULL) == 0;
    }
    while (kept.is_joinable && kept.state == WORKING) {
        park(&kept.state, WORKING, PARK_FOREVER);
    }
    const bool has_run = kept.has_run;
    pthread_mutex_unlock(&of_caller);
    return has_run;
}

void kept_session_end(void) {
    pthread_mutex_lock(&of_caller);
    close_session();
    pthread_mutex_unlock(&of_caller);
}
