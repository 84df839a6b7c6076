// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "session_author.h"

#include "base/symbols.h"
#include "write_set/author.h"

#include <pthread.h>
#include <string.h>

static struct {
    void *(*session)(void);
    const char *(*user)(void *session, size_t *length);
    const char *(*host)(void *session, size_t *length);
    const char *(*address)(void *session);
    bool is_complete;
} functions;

static void find_functions(void) {
    functions.is_complete = symbol_bind(&functions.session, SYMBOL_CURRENT_THD) && symbol_bind(&functions.user, SYMBOL_THD_PRIV_USER) &&
                            symbol_bind(&functions.host, SYMBOL_THD_PRIV_HOST) && symbol_bind(&functions.address, SYMBOL_THD_CLIENT_IP);
}

void session_author_annotate(struct write_set *ws) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, find_functions);
    void *session = functions.is_complete ? functions.session() : NULL;
    if (session) {
        const char *address = functions.address(session);
        struct author author = {.address = {address, address ? strlen(address) : 0}};
        author.user.ptr = functions.user(session, &author.user.len);
        author.host.ptr = functions.host(session, &author.host.len);
        author_annotate(ws, &author);
    }
}
