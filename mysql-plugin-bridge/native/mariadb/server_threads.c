// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "server_threads.h"

#include "base/symbols.h"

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
