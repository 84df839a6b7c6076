// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "waiting_client.h"

#include "base/symbols.h"
#include "server_locks.h"

#include <pthread.h>

enum { ER_LOCK_DEADLOCK = 1213, SCOPE_SESSION = 1, DEFAULT_TIMEOUT = 86400 };

struct counted_string {
    const char *at;
    size_t length;
};

static struct {
    const char *(*set_state)(void *thread, const char *state, const char *function, const char *file, unsigned line);
    int (*kill_level)(const void *thread);
    void *(*find_variable)(void *thread, const char *name, size_t length, bool raises_error, bool has_lock);
    long long (*value_of)(void *variable, bool *is_null, void *thread, int scope, const struct counted_string *base);
    void (*raise_error)(unsigned error, const char *format, unsigned long flags, ...);
} server;

static void look_up(void) {
    *(void **)&server.set_state = symbol_address(SYMBOL_SET_THD_PROC_INFO);
    *(void **)&server.kill_level = symbol_address(SYMBOL_THD_KILL_LEVEL);
    *(void **)&server.find_variable = symbol_address(SYMBOL_FIND_SYS_VAR);
    *(void **)&server.value_of = symbol_address(SYMBOL_SYS_VAR_VAL_INT);
    *(void **)&server.raise_error = symbol_address(SYMBOL_MY_PRINTF_ERROR);
}

void waiting_client_begin(struct waiting_client *client, uint64_t connection, const char *state) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, look_up);
    *client = (struct waiting_client){0};
    if (!server.set_state || !server.kill_level) {
        return;
    }
    // Not the current thread of the server: it sends a fragment under a thread object of its own.
    client->thread = server_own_thread(connection);
    if (client->thread) {
        client->former_state = server.set_state(client->thread, state, __func__, __FILE__, __LINE__);
    }
}

void waiting_client_end(const struct waiting_client *client) {
    if (client->thread) {
        server.set_state(client->thread, client->former_state ? client->former_state : "", __func__, __FILE__, __LINE__);
    }
}

bool waiting_client_is_killed(const struct waiting_client *client) { return client->thread && server.kill_level(client->thread); }

int64_t waiting_client_timeout(const struct waiting_client *client) {
    static const char name[] = "lock_wait_timeout";
    const bool can_ask = client->thread && server.find_variable && server.value_of;
    void *variable = can_ask ? server.find_variable(client->thread, name, sizeof name - 1, false, false) : NULL;
    bool is_null = false;
    return variable ? server.value_of(variable, &is_null, client->thread, SCOPE_SESSION, &(struct counted_string){0}) : DEFAULT_TIMEOUT;
}

void waiting_client_fail(const char *message) {
    if (server.raise_error) {
        server.raise_error(ER_LOCK_DEADLOCK, "%s", 0, message);
    }
}
