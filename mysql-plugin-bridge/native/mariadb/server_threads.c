// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "server_threads.h"

#include "base/symbols.h"

#include <pthread.h>

void server_thread_enter(void) {
    char (*enter)(void);
    *(void **)&enter = symbol_address(SYMBOL_MY_THREAD_INIT);
    if (enter) {
        enter();
    }
}

void server_thread_leave(void) {
    void (*leave)(void);
    *(void **)&leave = symbol_address(SYMBOL_MY_THREAD_END);
    if (leave) {
        leave();
    }
}

bool server_start_applier(void) {
    bool (*fails_to_start)(long count, bool has_lock);
    *(void **)&fails_to_start = symbol_address(SYMBOL_WSREP_CREATE_APPLIERS);
    return fails_to_start && !fails_to_start(1, false);
}

void server_dismiss_surplus_appliers(long *last_surplus) {
    pthread_mutex_t *lock = symbol_address(SYMBOL_LOCK_WSREP_SLAVE_THREADS);
    const long *setting = symbol_address(SYMBOL_WSREP_SLAVE_THREADS);
    const long *running = symbol_address(SYMBOL_WSREP_RUNNING_APPLIERS);
    int *change = symbol_address(SYMBOL_WSREP_SLAVE_COUNT_CHANGE); // above 0 while the statement waits; below 0, so many appliers exit
    if (!lock || !setting || !running || !change || *change <= 0 || pthread_mutex_trylock(lock) != 0) {
        *last_surplus = 0;
        return;
    }
    const long surplus = *change > 0 ? *running - *setting : 0;
    if (surplus > 0 && surplus == *last_surplus) {
        *change = (int)-surplus;
    }
    *last_surplus = surplus;
    pthread_mutex_unlock(lock);
}
