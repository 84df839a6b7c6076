// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "table_globals.h"

#include "base/park.h"
#include "base/provider.h"

#define PATIENCE (10 * SECOND)

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static _Atomic uint32_t users[2];

void table_globals_enter(enum globals_user user) {
    _Atomic uint32_t *others = &users[user == GLOBALS_CLIENT ? GLOBALS_APPLIER : GLOBALS_CLIENT];
    const int64_t deadline = now_ns() + PATIENCE;
    pthread_mutex_lock(&lock);
    for (uint32_t count; (count = *others) > 0 && now_ns() < deadline;) {
        pthread_mutex_unlock(&lock);
        park(others, count, deadline);
        pthread_mutex_lock(&lock);
    }
    users[user]++;
    pthread_mutex_unlock(&lock);
}

void table_globals_leave(enum globals_user user) {
    if (--users[user] == 0) {
        unpark_all(&users[user]);
    }
}
