// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "preparers.h"

#include "base/park.h"
#include "base/provider.h"
#include "mysql/server/errand.h"
#include "mysql/server/settings.h"

#define MOMENT (5 * MS)
#define TIME_TO_FINISH (200 * MS)
// An interrupted session stays longer only if its client does not read the answer. It opens no table any more by then.
#define TIME_TO_STOP (2 * SECOND)

struct party {
    unsigned settings; // 0: it is not in the list
    bool is_ddl;
    uint32_t thread_id;
    struct party *next;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct party *parties;
static _Atomic uint32_t changes;
static _Thread_local struct party own;

// Under the lock.
static bool is_opponent(const struct party *party, bool is_ddl, unsigned concerned) {
    return party->is_ddl != is_ddl && party->settings & concerned;
}

// Under the lock, which it gives up meanwhile. Waits a moment if there is an opponent, and tells whether there was one.
static bool await_opponent(bool is_ddl, unsigned concerned) {
    const struct party *party = parties;
    while (party && !is_opponent(party, is_ddl, concerned)) {
        party = party->next;
    }
    if (!party) {
        return false;
    }
    const uint32_t seen = changes;
    pthread_mutex_unlock(&lock);
    park(&changes, seen, now_ns() + MOMENT);
    pthread_mutex_lock(&lock);
    return true;
}

bool preparers_enter(THD *thread, unsigned concerned) {
    preparers_leave();
    pthread_mutex_lock(&lock);
    while (await_opponent(false, concerned) && !server.is_killed(thread)) {
    }
    const bool is_killed = server.is_killed(thread);
    if (!is_killed) {
        own = (struct party){concerned, false, (uint32_t)*session_value(thread, SESSION_ID), parties};
        parties = &own;
    }
    pthread_mutex_unlock(&lock);
    if (is_killed) {
        server_raise(ER_QUERY_INTERRUPTED, "Query execution was interrupted");
    }
    return !is_killed;
}

// The lock keeps each session from going on to its next statement, which the KILL would hit instead.
static bool interrupt(struct sql *sql, void *concerned) {
    bool ok = true;
    pthread_mutex_lock(&lock);
    for (const struct party *party = parties; party; party = party->next) {
        if (is_opponent(party, true, *(unsigned *)concerned)) {
            ok &= sql_run(sql, "KILL QUERY %u", party->thread_id);
        }
    }
    pthread_mutex_unlock(&lock);
    return ok;
}

static bool await_preparers(unsigned concerned, int64_t patience) {
    const int64_t deadline = now_ns() + patience;
    bool remains;
    pthread_mutex_lock(&lock);
    while ((remains = await_opponent(true, concerned)) && now_ns() < deadline) {
    }
    pthread_mutex_unlock(&lock);
    return !remains;
}

void preparers_hold(unsigned concerned) {
    preparers_leave();
    pthread_mutex_lock(&lock);
    own = (struct party){concerned, true, 0, parties};
    parties = &own;
    pthread_mutex_unlock(&lock);
    if (!await_preparers(concerned, TIME_TO_FINISH) && errand_run(interrupt, &concerned)) {
        (void)await_preparers(concerned, TIME_TO_STOP);
    }
}

void preparers_leave(void) {
    if (!own.settings) {
        return;
    }
    pthread_mutex_lock(&lock);
    struct party **place = &parties;
    while (*place != &own) {
        place = &(*place)->next;
    }
    *place = own.next;
    own.settings = 0;
    changes++;
    pthread_mutex_unlock(&lock);
    unpark(&changes);
}
