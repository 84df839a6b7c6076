// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "absent_client.h"

#include "base/protections.h"
#include "base/symbols.h"

#include <pthread.h>
#include <stdlib.h>

enum { SESSION_WORDS = 8192, SOCKET_WORDS = 512 };

// A word of the session, or the two numbers that it has room for.
union word {
    void *pointer;
    int numbers[2];
};

static size_t kind_index; // among the session's numbers; 0: it is not known

static char is_not_connected(void *socket) {
    (void)socket;
    return false;
}

// The server asks for the kind of thread and for the socket. So a blank stand-in counts as connected only while its kind is not 0. Each of
// its words in turn points to a closed socket, which does no harm in the place of the real one.
static size_t find_kind(int (*is_connected)(void *session), union word *session) {
    char (*socket[SOCKET_WORDS])(void *);
    for (size_t i = 0; i < SOCKET_WORDS; i++) {
        socket[i] = is_not_connected;
    }
    for (size_t i = 1; i < SESSION_WORDS && !is_connected(session); i++) {
        session[i].pointer = socket;
        const bool has_kind = is_connected(session);
        session[i].pointer = NULL;
        for (size_t half = 0; has_kind && half < 2; half++) {
            session[i].numbers[half] = EVENT_WORKER;
            if (is_connected(session)) {
                return 2 * i + half;
            }
        }
    }
    return 0;
}

static void probe(void) {
    int (*is_connected)(void *session);
    union word *session = symbol_bind(&is_connected, SYMBOL_THD_IS_CONNECTED) ? calloc(SESSION_WORDS, sizeof *session) : NULL;
    kind_index = session ? find_kind(is_connected, session) : 0;
    free(session);
    if (!kind_index) {
        protection_turn_off(PROTECTION_LOCK_WAITS);
    }
}

int *absent_client_kind(void *session) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, probe);
    return kind_index > 0 ? (int *)session + kind_index : NULL;
}

bool absent_client_allow(void *session) {
    int *kind = absent_client_kind(session);
    const bool changes = kind && *kind == CLIENT;
    if (changes) {
        *kind = EVENT_WORKER;
    }
    return changes;
}

void absent_client_forbid(void *session) { ((int *)session)[kind_index] = CLIENT; }
