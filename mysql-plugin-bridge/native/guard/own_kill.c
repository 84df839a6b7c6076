// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "own_kill.h"

#include "base/symbols.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { SESSION_WORDS = 8192, REASON_BYTES = 256 };

struct reason {
    int error;
    char message[REASON_BYTES];
};

static struct {
    int (*error_of)(void *session);
    void (*lock)(const void *session);
    void (*unlock)(const void *session);
    void *(*allocate)(unsigned instrument, size_t bytes, unsigned long flags);
} server;

// Places within a session: the first counts its words, and the second its numbers.
static size_t reason_index, level_index;

// The server answers with the error of the kill's reason. Each word of a stand-in points to its own number, so the answer names the word.
static bool find_kill(void **session, int *numbers) {
    for (int i = 0; i < SESSION_WORDS; i++) {
        numbers[i] = i;
        session[i] = &numbers[i];
    }
    const int reason_word = server.error_of(session);
    if (reason_word <= 0 || reason_word >= SESSION_WORDS) {
        return false;
    }
    reason_index = (size_t)reason_word;
    for (level_index = 2 * reason_index - 2; level_index < 2 * reason_index; level_index++) { // in either half of the word before it
        memset(session, 0, SESSION_WORDS * sizeof *session);
        memcpy((int *)session + level_index, &(int){KILL_CONNECTION}, sizeof(int));
        if (server.error_of(session) == ER_CONNECTION_KILLED) {
            return true;
        }
    }
    return false;
}

bool own_kill_prepare(void) {
    void **session = calloc(SESSION_WORDS, sizeof *session);
    int *numbers = calloc(SESSION_WORDS, sizeof *numbers);
    const bool is_found = session && numbers && symbol_bind(&server.error_of, SYMBOL_THD_KILLED_ERRNO) &&
                          symbol_bind(&server.lock, SYMBOL_WSREP_THD_KILL_LOCK) &&
                          symbol_bind(&server.unlock, SYMBOL_WSREP_THD_KILL_UNLOCK) && symbol_bind(&server.allocate, SYMBOL_MY_MALLOC) &&
                          find_kill(session, numbers);
    free(session);
    free(numbers);
    return is_found;
}

void own_kill_name_error(void *session, int error, const char *message) {
    struct reason **reason = (struct reason **)session + reason_index;
    if (!*reason) {
        *reason = server.allocate(0, sizeof **reason, 0); // the server frees it
    }
    if (*reason) { // without memory the statement is stopped all the same
        (*reason)->error = error;
        snprintf((*reason)->message, REASON_BYTES, "%s", message);
    }
}

void own_kill(void *session, enum kill_level level, int error, const char *message) {
    volatile int *own_level = (int *)session + level_index;
    server.lock(session);
    if (*own_level <= (int)level) {
        *own_level = level;
        if (error) {
            own_kill_name_error(session, error, message);
        }
    }
    server.unlock(session);
}
