// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "broken_triggers.h"

#include "mariadb/server_classes.h"
#include "mariadb/vtable.h"
#include "server.h"

#include <pthread.h>
#include <string.h>

static struct {
    void (*switch_context)(const void *context, void *session);
    _Atomic unsigned long *cache_size;
} server;

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static int suspects;
static unsigned long own_cache_size;
// Has a value in the thread of a suspect. A killed event or replica may end its thread before the guard hears of its statement's end.
static pthread_key_t suspicion;

static void suspect(void *session) {
    pthread_mutex_lock(&mutex);
    if (pthread_setspecific(suspicion, session) == 0 && suspects++ == 0) {
        own_cache_size = *server.cache_size;
        *server.cache_size = 0;
    }
    pthread_mutex_unlock(&mutex);
}

static void acquit(void *session) {
    (void)session;
    pthread_mutex_lock(&mutex);
    if (--suspects == 0 && *server.cache_size == 0) { // else SET GLOBAL has come in between
        *server.cache_size = own_cache_size;
    }
    pthread_mutex_unlock(&mutex);
}

// The server calls this before and after it parses or runs a trigger.
static void switch_context(const void *context, void *session) {
    server.switch_context(context, session);
    if (mariadb.kill_error(session) && !pthread_getspecific(suspicion)) {
        suspect(session);
    }
}

bool broken_triggers_install(void) {
    void *const *methods = server_class_methods("Trigger_creation_ctx");
    const int index = server_class_index("View_creation_ctx", SYMBOL_CREATION_CONTEXT_SWITCH); // the method of triggers is inline
    server.cache_size = symbol_address(SYMBOL_TC_SIZE);
    if (!methods || index < 0 || !server.cache_size || pthread_key_create(&suspicion, acquit) != 0) {
        return false;
    }
    memcpy(&server.switch_context, methods + index, sizeof *methods);
    return vtable_put(methods + index, (void *)switch_context);
}

void broken_triggers_end_statement(void) {
    void *session = pthread_getspecific(suspicion);
    if (session) {
        pthread_setspecific(suspicion, NULL);
        acquit(session);
    }
}
