// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "server_threads.h"

#include <dlfcn.h>

void server_thread_enter(void) {
    char (*enter)(void);
    *(void **)&enter = dlsym(RTLD_DEFAULT, "my_thread_init");
    if (enter) {
        enter();
    }
}

void server_thread_leave(void) {
    void (*leave)(void);
    *(void **)&leave = dlsym(RTLD_DEFAULT, "my_thread_end");
    if (leave) {
        leave();
    }
}

bool server_start_applier(void) {
    bool (*fails_to_start)(long count, bool has_lock);
    *(void **)&fails_to_start = dlsym(RTLD_DEFAULT, "_Z21wsrep_create_applierslb");
    return fails_to_start && !fails_to_start(1, false);
}
